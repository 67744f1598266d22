// The limits of the threads that check schemas: CPU time, memory and waiting jobs.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';

import { schemaCheckLimits } from '../../../broker/limits.ts';
import { ThreadChecks } from '../../../broker/os/schema-checks/thread-checks.ts';
import { LimitedThread, type ThreadLimits } from '../../../broker/os/threads/limited-thread.ts';
import { silentLogger as logger } from '../../../common/port/logger.ts';

test('a record with a slow pattern is a fault', async () => {
  const schema = { type: 'JSON', text: '{"type":"string","pattern":"^(a+)+$"}', references: [] } as const;
  const contents = ['a', `${'a'.repeat(60)}b`, 'b'].map((value) => ({
    bytes: Buffer.from(JSON.stringify(value)),
    headerRest: undefined,
  }));
  const checks = new ThreadChecks({ logger, limits: { ...schemaCheckLimits, jobCpuMsMax: 300 } });
  assert.deepEqual(await checks.checkContents(schema, contents), {
    kind: 'done',
    value: [{ position: 1, message: 'the check took more than 0.3 s' }],
  });
});

/** A thread that runs each message as a script. Its start uses more CPU time than a job may. */
function scriptThread(
  limits: Partial<ThreadLimits>,
  started: Worker[] = [],
): (script: string) => Promise<unknown> {
  const code = `
    const { parentPort, workerData } = require('node:worker_threads');
    const { JobStart } = require(${JSON.stringify(`${import.meta.dirname}/../../../broker/os/threads/job-start.ts`)});
    while (process.threadCpuUsage().user < 150_000);
    const jobStart = new JobStart(workerData);
    parentPort.on('message', (script) => { jobStart.note(); parentPort.postMessage(eval(script)); });`;
  const thread = new LimitedThread({ ...schemaCheckLimits, ...limits }, (options) => {
    started.push(new Worker(code, { ...options, eval: true }));
    return started.at(-1)!;
  });
  return async (script) => {
    const outcome = await thread.run({ bytes: script.length, message: () => ({ value: script, moved: [] }) });
    return outcome.kind === 'answered' ? outcome.answer : outcome.kind;
  };
}

test('only the CPU time of a job counts: neither the start of the thread, nor a time in which it does not run', async () => {
  const run = scriptThread({ jobCpuMsMax: 100 });
  const pause = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400)';
  assert.deepEqual(await Promise.all([pause, 'for (;;);', '1'].map(run)), ['timed-out', 'too-slow', 1]);
});

test('a job that needs too much memory, or ends its thread, fails alone', async () => {
  const run = scriptThread({ jobCpuMsMax: Infinity, jobBytesMax: 32 << 20 });
  const grow =
    'const kept = []; while (kept.length < 100) kept.push(new Array(100_000).fill(1)); while (kept.length > 0);';
  assert.deepEqual(await Promise.all([grow, '1', 'process.exit(3)', '2'].map(run)), [
    'too-large',
    1,
    'died',
    2,
  ]);
});

test('the queue is bounded by jobs and by bytes, and the thread starts at need and ends when idle', async () => {
  const started: Worker[] = [];
  const run = scriptThread({ waitingJobsMax: 2, waitingBytesMax: 5, idleThreadMs: 50 }, started);
  assert.equal(started.length, 0);
  assert.deepEqual(await Promise.all(['1', '2', '3', '4'].map(run)), [1, 2, 3, 'queue-full']);
  assert.deepEqual(await Promise.all(['1', '22222', '3'].map(run)), [1, 22222, 'queue-full']);
  const last = started.at(-1)!;
  last.ref();
  await once(last, 'exit');
  assert.equal(await run('5'), 5);
  assert.notEqual(started.at(-1), last);
});
