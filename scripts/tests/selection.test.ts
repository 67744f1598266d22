// CI runs each test file, except the long forms and the edges that have passed with the same files.
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import { trackedFiles } from '../../test/support/repository.ts';
import { edges } from './edges.ts';
import { isProved, select } from './selection.ts';
import { jobsOf, quick, testFiles, weights } from './suites.ts';

const tracked = trackedFiles().map(({ path }) => path);
const shortForms = tracked.filter(
  (path) => /(?<!\.long)\.test\.ts$/.test(path) && !path.startsWith('examples/'),
);

test('make test and the rest of CI run each file once', () => {
  const files = ['quick', 'rest'].flatMap((name) => select([name], false, []).files);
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

test('unchanged edges leave out only their own files, and each keeps a test with the broker', () => {
  const files = new Set(select(['quick', 'rest'], false, edges).files);
  const ofEdge = /^test\/(?:clients\/(?:console|image)|process\/package|kubernetes)\//;
  assert.deepEqual(
    shortForms.filter((path) => files.has(path) === ofEdge.test(path)),
    [
      'test/clients/console/pages.test.ts',
      'test/clients/image/image.test.ts',
      'test/kubernetes/e2e/kubernetes.test.ts',
      'test/kubernetes/helm/chart.test.ts',
      'test/kubernetes/helm/mirror-alerts.test.ts',
      'test/kubernetes/workflows/workflows.test.ts',
      'test/process/package/bundle.test.ts',
      'test/process/package/tarball.test.ts',
    ],
  );
});

test('the long form leaves out no edge', () => {
  assert.deepEqual(select(['quick', 'rest'], true, edges).files.toSorted(), testFiles());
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

test('a suite that is named runs whole, and has its hunt only in the long form', () => {
  const hunt = 'test/sim/raft/mutants.long.test.ts';
  assert.deepEqual(select(['test/sim/raft/'], false, edges).files, ['test/sim/raft/raft.test.ts']);
  assert.deepEqual(select(['./test/sim/raft'], true, edges).files, [hunt, 'test/sim/raft/raft.test.ts']);
  assert.deepEqual(select(['raft', hunt, 'test/clients/image'], false, edges).unknown, ['raft', hunt]);
});

test('an edge is proved only if each of its files has passed', () => {
  for (const edge of edges) {
    const { files } = select([edge.suite], false, []);
    assert.deepEqual(
      [isProved(edge, new Set(files)), isProved(edge, new Set(files.slice(1)))],
      [true, false],
    );
  }
});
