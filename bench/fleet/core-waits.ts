/**
 * Samples the scheduler's statistics of Caudal's brokers. A sample is an event if one event loop waited for a core for half of its time.
 * Its cause is the compiler if V8's background threads used half a core meanwhile. These threads also help the garbage collector.
 */
import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import type { CauseEvent } from './causes.ts';

const sampleMs = 20;
const columns = { running: 0, waiting: 1 } as const;

/** Returns a function that returns the milliseconds that the column has gained since the last call. */
function counterOf(thread: string, column: number, owned: DisposableStack): () => number {
  const file = owned.adopt(openSync(`${thread}/schedstat`, 'r'), closeSync);
  const bytes = Buffer.alloc(64);
  const totalMs = (): number => {
    const length = readSync(file, bytes, { position: 0 });
    return Number(bytes.toString('latin1', 0, length).split(' ')[column]) / 1e6;
  };
  let lastMs = totalMs();
  return () => {
    const beforeMs = lastMs;
    lastMs = totalMs();
    return lastMs - beforeMs;
  };
}

function backgroundThreadsOf(pid: number): string[] {
  const threads = readdirSync(`/proc/${pid}/task`)
    .map((id) => `/proc/${pid}/task/${id}`)
    .filter((thread) => readFileSync(`${thread}/comm`, 'utf8').includes('V8Worker'));
  if (threads.length === 0) throw new Error(`process ${pid} has no thread with the name V8Worker`);
  return threads;
}

/** Adds to `events` until `owned` is disposed. */
export function watchCoreWaits(pids: readonly number[], events: CauseEvent[], owned: DisposableStack): void {
  const waits = pids.map((pid) => counterOf(`/proc/${pid}/task/${pid}`, columns.waiting, owned));
  const compilers = pids
    .flatMap(backgroundThreadsOf)
    .map((thread) => counterOf(thread, columns.running, owned));
  let fromMs = Date.now();
  const sample = (): void => {
    const toMs = Date.now();
    const halfMs = (toMs - fromMs) / 2;
    const waitedMs = Math.max(...waits.map((gainedMs) => gainedMs()));
    const compiledMs = compilers.reduce((sum, gainedMs) => sum + gainedMs(), 0);
    if (waitedMs >= halfMs) events.push({ cause: compiledMs >= halfMs ? 'Compiler' : 'Cores', fromMs, toMs });
    fromMs = toMs;
  };
  owned.adopt(setInterval(sample, sampleMs), clearInterval);
}
