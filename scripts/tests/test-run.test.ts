/** A run of a test file reports its failures, wherever they are. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';

import { mustRun, removeFolder, temporaryFolder } from '../../test/env/process.ts';
import type { TestRun } from './test-run.ts';

const runner = new URL('test-run.ts', import.meta.url).href;

/** Runs a file in a process of its own: inside of another test run, Node's runner skips all files. */
async function runOf(
  folder: string,
  file: string,
  { exitLimitMs = 60_000, isFiller = false } = {},
): Promise<TestRun> {
  const script = join(folder, 'run.mjs');
  await writeFile(
    script,
    `import { runTests } from ${JSON.stringify(runner)};
     const job = { files: [${JSON.stringify(file)}], isSimulated: true, isFiller: ${isFiller} };
     console.log(JSON.stringify(await runTests(job, AbortSignal.timeout(60_000))));`,
  );
  const { stdout } = await mustRun('env', ['-u', 'NODE_TEST_CONTEXT', process.execPath, script], {
    env: { TEST_EXIT_LIMIT_MS: String(exitLimitMs) },
  });
  return JSON.parse(stdout.toString()) as TestRun;
}

test('a failure in a suite is reported with its error and the output of the file', async () => {
  const folder = await temporaryFolder('test-run');
  try {
    const file = join(folder, 'x.test.mjs');
    await writeFile(
      file,
      `import { suite, test } from 'node:test';
       suite('outer', () => {
         test('good', () => console.log('printed'));
         test('bad', () => { throw new Error('broken'); });
         test('left out', { skip: 'no reason' }, () => undefined);
       });`,
    );
    const { passed, failures, skipped, report } = await runOf(folder, file);
    const names = failures.map((failure) => failure.test);
    assert.deepEqual([passed, names, skipped], [1, ['bad'], ['left out: no reason']]);
    assert.match(report, /printed[^]*✖ bad \(.*x\.test\.mjs:4\)\nError: broken/);
  } finally {
    await removeFolder(folder);
  }
});

test('a process that hangs during its exit is killed, and the failure is no violation', async () => {
  const folder = await temporaryFolder('test-run');
  try {
    const file = join(folder, 'x.test.mjs');
    await writeFile(
      file,
      `import { test } from 'node:test';
       test('good', () => undefined);
       process.on('SIGTERM', () => undefined);
       process.on('exit', () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 120_000));`,
    );
    const { passed, failures, hasViolation } = await runOf(folder, file, { exitLimitMs: 200 });
    assert.deepEqual(
      [passed, failures.map(({ reason }) => reason), hasViolation],
      [1, ['the process was killed: it did not exit after its last test'], false],
    );
  } finally {
    await removeFolder(folder);
  }
});

test('a filler runs at a low priority, with a longer time limit', async () => {
  const folder = await temporaryFolder('test-run');
  try {
    const file = join(folder, 'x.test.mjs');
    await writeFile(
      file,
      `import assert from 'node:assert/strict';
       import { getPriority } from 'node:os';
       import { test } from 'node:test';
       test('priority', () => assert.ok(getPriority() >= 10));
       test('limit', () => assert.equal(process.env.TEST_FILE_LIMIT_MS, '2400000'));`,
    );
    const { passed, report } = await runOf(folder, file, { isFiller: true });
    assert.equal(passed, 2, report);
  } finally {
    await removeFolder(folder);
  }
});
