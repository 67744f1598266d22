// docs/reference/conditions.md explains every reason of a condition that reports a problem.

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { root } from '../../support/repository.ts';
import { blanked } from '../../support/source-text.ts';

/** Reasons that report no problem. */
const harmless = new Set(
  'AsAsked NotAsked Serving Taken Reconciled AtSize Scaling Waiting Rebalancing WithinMaxLag NoVolumes Growing Pending Reachable Copying Ended CaughtUp'.split(
    ' ',
  ),
);

/** Patterns that find a reason in the code: as an argument, a field or a member of a union type. */
const forms: readonly RegExp[] = [
  /\b(?:stalled|working|ready)\(\s*'(\w+)'/g,
  /\breason: '(\w+)'/g,
  /\bjudge\('\w+', '(?!True|False|Unknown)(\w+)'/g,
  /\breason: (?:\w+) \? '(\w+)'/g,
];
const types = /type (?:\w*Reason) =([^;]+);/g;

function reasons(): Set<string> {
  const found = new Set<string>();
  for (const file of globSync('operator/**/!(*.test).ts', { cwd: root })) {
    const code = blanked(readFileSync(join(root, file), 'utf8'), 'comments');
    for (const form of forms) for (const [, word = ''] of code.matchAll(form)) found.add(word);
    for (const [, words = ''] of code.matchAll(types))
      for (const [, word = ''] of words.matchAll(/'(\w+)'/g)) found.add(word);
  }
  return found;
}

test('docs/reference/conditions.md has every reason that reports a problem', () => {
  const page = readFileSync(join(root, 'docs/reference/conditions.md'), 'utf8');
  const documented = new Set([...page.matchAll(/`(\w+)`/g)].map(([, word = '']) => word));
  const all = [...reasons()];
  assert.ok(all.length > 50, `only ${all.length} reasons were found`);
  assert.deepEqual(
    all.filter((reason) => !documented.has(reason) && !harmless.has(reason)),
    [],
  );
});
