/** The tables of guarantees name only tests that CI always runs. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import test from 'node:test';

import { edges } from '../../../scripts/tests/edges.ts';
import { isInside, isLong, testFiles } from '../../../scripts/tests/suites.ts';
import { root } from '../../support/repository.ts';
import { tableRowsOf } from './markdown.ts';

const pages = ['docs/concepts/how-caudal-works.md', 'docs/reference/guarantees.md'];

for (const page of pages)
  test(`each guarantee of ${page} links to tests that are neither long nor in an edge`, () => {
    const alwaysRun = testFiles().filter(
      (path) => !isLong(path) && !edges.some(({ suite }) => isInside(path, suite)),
    );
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
