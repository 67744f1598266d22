/** An unknown setting can stop an older broker. So the steps of a rollback name each setting that it lacks. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { brokerConfigs } from '../../../broker/core/config/config-tables.ts';
import { root } from '../../support/repository.ts';
import { releases } from './releases.ts';

const page = 'docs/operate/upgrades.md';
/** Oldest first. There is no rollback to the first release. */
const sections = [page, 'docs/reference/older-releases.md']
  .flatMap((path) => readFileSync(join(root, path), 'utf8').split('\n### Back to ').slice(1))
  .toReversed();
const targets = releases().slice(1);
const known = [
  ...targets.map(({ offers }) =>
    [...offers.keys()].flatMap((name) => /^setting broker (.+)/.exec(name)?.[1] ?? []),
  ),
  [...brokerConfigs.keys()],
];

const covers = (pattern: string, name: string): boolean =>
  pattern.endsWith('.*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;

test('each release after the first has its steps of a rollback', () => {
  assert.equal(sections.length, targets.length, `${page} needs one section "Back to …" for each`);
});

for (const [at, release] of targets.entries())
  test(`the settings to remove for ${release.name} are those that the next release has added`, () => {
    const list = /Remove these settings of the brokers:(.*?)\.(?:\s|$)/s.exec(sections[at]!)?.[1] ?? '';
    const patterns = Array.from(list.matchAll(/`(.+?)`/g), ([, pattern]) => pattern!);
    const isListed = (name: string): boolean => patterns.some((pattern) => covers(pattern, name));
    const added = known[at + 1]!.filter((name) => !known[at]!.includes(name));
    assert.deepEqual(
      {
        missing: added.filter((name) => !isListed(name)),
        knownToTheRelease: known[at]!.filter(isListed),
        neverAdded: patterns.filter((pattern) => !added.some((name) => covers(pattern, name))),
      },
      { missing: [], knownToTheRelease: [], neverAdded: [] },
    );
  });
