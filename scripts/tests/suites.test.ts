// CI runs each test file, except the long forms.
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import { trackedFiles } from '../../test/support/repository.ts';
import { filesOf, jobsOf, quick, testFiles, weights } from './suites.ts';

const tracked = trackedFiles().map(({ path }) => path);
const shortForms = tracked.filter(
  (path) => /(?<!\.long)\.test\.ts$/.test(path) && !path.startsWith('examples/'),
);

test('make test and the rest of CI run each file once', () => {
  const files = ['quick', 'rest'].flatMap((name) => filesOf(name, false));
  assert.ok(shortForms.length > 900);
  assert.deepEqual(
    jobsOf(files, false)
      .flatMap((job) => job.files)
      // A new file runs before Git knows it.
      .filter((path) => tracked.includes(path))
      .toSorted(),
    shortForms.toSorted(),
  );
});

test('the long form runs all files', () => {
  assert.deepEqual([...filesOf('quick', true), ...filesOf('rest', true)].toSorted(), testFiles());
});

/** Turns `a/{b,c}` into `a/b` and `a/c`. */
function alternativesOf(glob: string): string[] {
  const found = /\{(.*?)\}/.exec(glob);
  if (found === null) return [glob];
  return found[1]!.split(',').flatMap((one) => alternativesOf(glob.replace(found[0], one)));
}

test('each name in the lists of make test and of the weights matches a file', () => {
  const globs = [...quick, ...weights.flatMap(([, list]) => list)].flatMap(alternativesOf);
  assert.deepEqual(
    globs.filter((glob) => globSync(glob).length === 0),
    [],
  );
});

test('a suite that is named runs whole, and has its mutation test only in the long form', () => {
  const mutation = 'test/sim/raft/mutants.long.test.ts';
  assert.deepEqual(filesOf('test/sim/raft/', false), ['test/sim/raft/raft.test.ts']);
  assert.deepEqual(filesOf('./test/sim/raft', true), [mutation, 'test/sim/raft/raft.test.ts']);
  assert.deepEqual([filesOf('raft', false), filesOf(mutation, false)], [[], []]);
});

test('the simulations of `make test` keep their priority, and those of CI give way', () => {
  const keeps = (name: string): boolean[] =>
    jobsOf(filesOf(name, false), false).map(({ keepsPriority }) => keepsPriority === true);
  assert.deepEqual(new Set(keeps('quick')), new Set([true]));
  assert.deepEqual(new Set(keeps('rest')), new Set([false]));
});
