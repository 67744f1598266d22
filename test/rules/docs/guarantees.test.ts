/** The tables of guarantees name only tests that CI always runs. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import test from 'node:test';

import { isLong, testFiles } from '../../../scripts/tests/suites.ts';
import { root } from '../../support/repository.ts';
import { tableRowsOf } from './markdown.ts';

const pages = ['docs/concepts/how-caudal-works.md', 'docs/reference/guarantees.md'];

for (const page of pages)
  test(`each guarantee of ${page} links to tests that exist and are not long`, () => {
    const alwaysRun = testFiles().filter((path) => !isLong(path));
    for (const [guarantee, conditions, tests] of tableRowsOf(
      readFileSync(join(root, page), 'utf8'),
      'Guarantee',
    )) {
      const isHeading = conditions === '' && tests === '';
      if (isHeading) continue;
      const linked = Array.from(tests!.matchAll(/\]\(([^)]+)\)/g), ([, target]) =>
        posix.join(posix.dirname(page), target!),
      );
      assert.ok(linked.length > 0, `no test for: ${guarantee}`);
      assert.deepEqual(
        linked.filter((path) => !alwaysRun.includes(path)),
        [],
        `CI does not always run these tests of: ${guarantee}`,
      );
    }
  });
