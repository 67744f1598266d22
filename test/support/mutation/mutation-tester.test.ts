// A planted bug counts as found only if its expected check fails, with a seed that passes without the bug.

import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import type { Mutant } from './planted-bug.ts';
import { mutants } from './fixture/mutants.ts';
import { type Find, MutationTester } from './mutation-tester.ts';

const folder = new URL('fixture/', import.meta.url);
const tester = new MutationTester(folder, 3);
after(() => tester.close());

const bugOf = (name: string): Mutant => mutants.find((bug) => bug.name === name)!;
const find = (t: TestContext, name: string, changes: Partial<Mutant> = {}): Promise<Find> =>
  tester.find({ ...bugOf(name), ...changes }, t.signal);

test('the expected check finds a bug, also in background work', async (t) => {
  const found = { seed: 1, message: 'the count stands still' };
  assert.deepEqual(await find(t, 'stands still'), found);
  assert.deepEqual(await find(t, 'stands still', { words: ['background'] }), found);
});

test('the seed of a bug runs first, and the nearest seeds follow if it finds nothing', async (t) => {
  assert.equal((await find(t, 'stands still at 3 and 70', { seed: 70 })).seed, 70);
  assert.equal((await find(t, 'stands still at 3 and 70', { seed: 71 })).seed, 70);
  assert.equal((await find(t, 'stands still at 3 and 70')).seed, 3);
});

test('the search continues after a seed that fails another check', async (t) => {
  assert.equal((await find(t, 'decreases, and stands still at 2')).seed, 2);
});

test('bugs with the same seed and words share one control run', async (t) => {
  const before = tester.controlRuns;
  await find(t, 'stands still', { seed: 70, words: ['shared'] });
  await find(t, 'stands still at 3 and 70', { seed: 70, words: ['shared'] });
  assert.equal(tester.controlRuns, before + 1);
});

test('a bug that no seed finds fails the mutation test', async (t) => {
  await assert.rejects(find(t, 'harmless'), /none of 3 seeds fails a check with \/the count stands still\/$/);
});

test('a wrong violation fails the mutation test, also if an outer error has the expected text', async (t) => {
  const expects = /the count stands still|a run of the counter/;
  await assert.rejects(find(t, 'decreases', { expects }), /seed 3, another check: the count decreases/);
});

test('a seed that also fails without the bug fails the mutation test, whichever check it fails', async (t) => {
  for (const expects of [/the count stands still/, /the count decreases/])
    await assert.rejects(
      find(t, 'stands still', { expects, words: ['faulty'] }),
      /seed 1 fails without the bug: .*the count stands still/,
    );
});

test('a TypeError with the expected text is no find, also if a check quotes it', async (t) => {
  await assert.rejects(find(t, 'type error'), /seed 1, no check: the count stands still/);
  await assert.rejects(find(t, 'type error', { words: ['quoting'] }), /seed 1, no check: the counter threw/);
});

test('the deadline of a story is no find, even if it is expected', async (t) => {
  await assert.rejects(
    find(t, 'stands still', { expects: /the story has not ended/, words: ['waiting'] }),
    /seed 1, no check: the story has not ended/,
  );
});

test('a broken setup fails the mutation test', async (t) => {
  await assert.rejects(find(t, 'unknown name'), /cannot run: .*ReferenceError/s);
  await assert.rejects(find(t, 'invalid syntax'), /cannot run: .*SyntaxError/s);
  await assert.rejects(find(t, 'fails at import'), /cannot run: .*the count stands still/s);
  await assert.rejects(find(t, 'exits'), /cannot run: the process ended with 9/);
  await assert.rejects(
    find(t, 'stands still', { name: 'other' }),
    /cannot run: .*no mutant is called other/s,
  );
});

test('a timeout fails the mutation test and ends the process', async () => {
  // A process that was left running would keep this file from ending.
  await assert.rejects(tester.find(bugOf('endless loop'), AbortSignal.timeout(500)), { name: 'AbortError' });
});
