/** The changelog keeps the hazards of an upgrade apart from news and fixes, so that a reader misses none. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { root } from '../../support/repository.ts';
import { headingsOf } from './markdown.ts';

const releases = readFileSync(join(root, 'CHANGELOG.md'), 'utf8')
  .split(/^(?=## )/m)
  .slice(1);

test('the changelog has a section for the version of the package', () => {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
  assert.ok(releases.flatMap(headingsOf).includes(version), version);
});

test('each release after the first lists its changes under "Before you upgrade", "New" and "Fixed"', () => {
  for (const release of releases.slice(0, -1)) {
    const [name, ...headings] = headingsOf(release);
    assert.deepEqual(headings, ['Before you upgrade', 'New', 'Fixed'], `the headings of ${name}`);
    const introduction = release.slice(0, release.indexOf('\n### '));
    assert.doesNotMatch(introduction, /^[-|] /m, `${name} lists a change before its first heading`);
  }
});
