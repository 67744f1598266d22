// The files of rotating suites that one run of CI takes.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { removeFolder, temporaryFolder } from '../../test/support/process.ts';
import { isDue, recentlyChanged, rotationDays } from './rotation.ts';
import { jobsOf, testFiles } from './suites.ts';

const filesOf = (asked: string[], takes: (path: string) => boolean) =>
  jobsOf(asked, takes).flatMap(({ files }) => files);
const days = Array.from({ length: rotationDays }, (_, at) => 20_000 + at);
const dueOn = (day: number) => (path: string) => isDue(path, day, new Set());

test('a rotating file runs on exactly one of three days, and each other file on all of them', () => {
  const runs = Map.groupBy(
    days.flatMap((day) => filesOf(['quick', 'rest'], dueOn(day))),
    (path) => path,
  );
  const files = testFiles();
  for (const { path, rotates } of files)
    assert.equal(runs.get(path)?.length, rotates ? 1 : rotationDays, path);
  const expected = {
    'kubernetes/helm/install': 1,
    'clients/cluster/faults': 1,
    'sim/mirror/copy/divergence': 1,
    'sim/mirror/copy/records': 3,
    'process/console/safety': 3,
    'sim/operator/faulty/mutants': 3,
    'sim/product/product': 3,
    'sim/remote/restore': 3,
    'sim/log/wal-power-cuts': 3,
    'clients/chaos/kill': 3,
    'kubernetes/e2e/kubernetes': 3,
  };
  for (const [name, count] of Object.entries(expected))
    assert.equal(runs.get(`test/${name}.test.ts`)?.length, count, name);
});

test('a suite that is named runs whole', () => {
  assert.deepEqual(
    filesOf(['helm'], () => false),
    testFiles().flatMap(({ path, suite }) => (suite.name === 'helm' ? path : [])),
  );
});

test('a file of the last commits is due on each day, and an older one is not', async (context) => {
  const folder = await temporaryFolder('rotation');
  context.after(() => removeFolder(folder));
  assert.deepEqual(recentlyChanged(folder), new Set());
  const git = (args: string[], date = '') =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
      cwd: folder,
      env: { PATH: process.env['PATH'], GIT_COMMITTER_DATE: date },
    });
  git(['init', '--quiet']);
  for (const [name, hour] of Object.entries({ old: '01', earlier: '07', last: '12' })) {
    writeFileSync(join(folder, name), '');
    git(['add', name]);
    git(['commit', '--quiet', '--message', name], `2020-01-01T${hour}:00:00Z`);
  }
  const changed = recentlyChanged(folder);
  const dueDays = (name: string) => days.filter((day) => isDue(name, day, changed)).length;
  assert.deepEqual(['old', 'earlier', 'last'].map(dueDays), [1, rotationDays, rotationDays]);
});
