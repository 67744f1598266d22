// The number of jobs that run concurrently.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { sideBySide, withFillers } from './side-by-side.ts';

/** Returns the largest number of jobs that ran at the same time. */
async function mostAtOnce(hasRoom: boolean): Promise<number> {
  let running = 0;
  let most = 0;
  const machine = { least: 2, most: 4, hasRoom: async () => (await turn(), hasRoom) };
  const jobs = Array.from({ length: 20 }, (_, at) => ({ at, weight: 'light' as const }));
  const done: typeof jobs = [];
  await sideBySide(jobs, machine, async (job) => {
    most = Math.max(most, ++running);
    for (let at = 0; at < 10; at++) await turn();
    running--;
    done.push(job);
  });
  assert.deepEqual(
    done.toSorted((a, b) => a.at - b.at),
    jobs,
  );
  return most;
}

test('more jobs start while the processors are idle, up to a limit', async () => {
  assert.deepEqual([await mostAtOnce(false), await mostAtOnce(true)], [2, 4]);
});

const weights = ['filler', 'alone', 'heavy'] as const;
const jobOf = (name: string) => ({
  name,
  weight: weights.find((weight) => name.startsWith(weight)) ?? ('light' as const),
});

test('two heavy jobs never overlap, and light jobs run beside them', async () => {
  const machine = { least: 4, most: 4, hasRoom: async () => (await turn(), true) };
  const running = new Set<string>();
  const seen: string[] = [];
  await withFillers(['heavy 1', 'heavy 2', 'job'].map(jobOf), machine, async ({ name }) => {
    running.add(name);
    seen.push([...running].join(' + '));
    for (let at = 0; at < (name === 'job' ? 30 : 10); at++) await turn();
    running.delete(name);
  });
  assert.deepEqual(seen, ['heavy 1', 'heavy 1 + job', 'job + heavy 2']);
});

test('one filler runs beside the jobs, and one on each processor after them', async () => {
  const machine = { least: 3, most: 3, hasRoom: async () => (await turn(), false) };
  const fillers = Array.from({ length: 10 }, (_, at) => `filler ${at}`);
  const running = new Set<string>();
  const started: string[] = [];
  const most = { beside: 0, after: 0 };
  await withFillers(['job', ...fillers].map(jobOf), machine, async ({ name }) => {
    running.add(name);
    started.push(name);
    for (let at = 0; at < (name === 'job' ? 25 : 10); at++) await turn();
    if (running.has('job')) most.beside = Math.max(most.beside, running.size - 1);
    else most.after = Math.max(most.after, running.size);
    running.delete(name);
  });
  assert.deepEqual(most, { beside: 1, after: 3 });
  assert.deepEqual(started.toSorted(), [...fillers, 'job']);
});

test('only a filler runs beside a job that must be alone, also if the processors have room', async () => {
  const machine = { least: 2, most: 4, hasRoom: async () => (await turn(), true) };
  const running = new Set<string>();
  const seen = new Set<string>();
  const names = ['job 1', 'alone 1', 'job 2', 'alone 2', 'filler'];
  await withFillers(names.map(jobOf), machine, async ({ name }) => {
    running.add(name);
    seen.add([...running].join(' + '));
    for (let at = 0; at < (name === 'filler' ? 15 : 10); at++) await turn();
    running.delete(name);
  });
  assert.deepEqual([...seen], ['filler', 'filler + alone 1', 'filler + alone 2', 'job 1', 'job 1 + job 2']);
});
