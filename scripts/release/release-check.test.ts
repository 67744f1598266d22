/** The release check leaves out no extended test, and its table hides no failure and no skip. */
import assert from 'node:assert/strict';
import { globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { extendedFiles, subjectOf } from './extended-files.ts';
import { forgetResults, isComplete, readResults, storeResult } from './results.ts';
import { verdictOf } from './results-page.ts';
import { subjects } from './subjects.ts';

const files = extendedFiles();

test('each extended file has a subject, and each subject has a file', () => {
  const bySubject = Map.groupBy(files, subjectOf);
  assert.equal(bySubject.get(undefined), undefined);
  assert.deepEqual(
    subjects.filter((subject) => !bySubject.has(subject)),
    [],
  );
});

test('a file is extended if it is long, or if it or a helper asks for the long form', () => {
  assert.ok(files.includes('test/sim/raft/mutants.long.test.ts'));
  assert.ok(files.includes('test/sim/raft/raft.test.ts'));
  assert.ok(files.includes('test/process/hostile/frames-short.test.ts'));
  assert.ok(!files.includes('common/base/long.test.ts'));
});

test('no stored result belongs to a file that is gone', () => {
  assert.deepEqual(
    Object.keys(readResults()).filter((path) => !files.includes(path)),
    [],
  );
});

test('the tests name each version of a subject', () => {
  const sources = globSync('test/{clients,kubernetes,process,support}/**/*.{ts,mod,txt,xml}', {
    exclude: ['**/node_modules'],
  });
  const text = ['package.json', ...sources].map((path) => readFileSync(path, 'utf8')).join('\n');
  const versions = subjects.flatMap(({ programs }) => programs.match(/\d+(?:\.\d+)+/g) ?? []);
  assert.deepEqual(
    versions.filter((version) => !text.includes(version)),
    [],
  );
});

test('a failure, a skip and a missing result show in the table, and run again', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'release-check-'));
  const file = join(folder.path, 'results.json');
  writeFileSync(file, '{}');
  const run = { passed: 2, failures: [], skipped: [], seconds: 1 };
  storeResult('good', run, file);
  storeResult('bad', { ...run, failures: [{ files: ['bad'], test: 'one' }] }, file);
  storeResult('skipped', { ...run, passed: 0, skipped: ['it needs root'] }, file);
  const { good, bad, skipped } = readResults(file);

  assert.equal(verdictOf([good]), '2 passed');
  assert.equal(verdictOf([good, bad]), '**1 failed,** 4 passed');
  assert.equal(verdictOf([skipped]), 'Not run: it needs root');
  assert.equal(verdictOf([good, undefined]), '2 passed. Not run: 1 of 2 files have no result yet');
  const results = [good, bad, skipped, undefined, { ...good!, release: '0.1.0' }];
  assert.deepEqual(results.map(isComplete), [true, false, false, false, false]);
  forgetResults(['good'], file);
  assert.deepEqual(Object.keys(readResults(file)), ['bad', 'skipped']);
});
