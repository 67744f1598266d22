/**
 * Notes checkpoints, pauses of the garbage collector and slow disk writes of Caudal's brokers, with a preloaded script. The script is
 * plain JavaScript, because a loader of TypeScript would cost memory. It rests until SIGUSR2 turns it on, and the next one turns it off.
 *
 * A checkpoint lasts from the first sync in a partition of the fleet to the sync of the data folder, with all pauses between them.
 * The script sees only the writes of the thread pool. After one slow write, the write-ahead log uses that pool.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CauseEvent } from './causes.ts';

/** An event is in its file after this time. */
export const probeDelayMs = 250;
/** After the sync of the data folder, a checkpoint still writes its own files. */
const checkpointTailMs = 100;
const slowWriteMs = 5;

const script = String.raw`
if (!require('node:worker_threads').isMainThread) return;
const fs = require('node:fs');
const { write } = fs;
let isOn = false;
let lines = '';
let file, timer, collections, checkpoint;

function note(cause, fromMs, toMs) {
  lines += JSON.stringify({ cause, fromMs, toMs }) + '\n';
}

function flush() {
  if (lines !== '') write(file, lines, () => {});
  lines = '';
}

function onCollections(list) {
  const originMs = Date.now() - performance.now();
  for (const { startTime, duration } of list.getEntries())
    note('Collection', originMs + startTime, originMs + startTime + duration);
}

function onSync(path) {
  if (checkpoint === undefined) {
    const folder = /^(.*)\/fleet-[\d-]+\/[^/]+$/.exec(path)?.[1];
    if (folder === undefined) return;
    checkpoint = { folder, fromMs: Date.now() };
    note('Checkpoint', checkpoint.fromMs, Number.MAX_VALUE);
  } else if (path === checkpoint.folder) {
    note('Checkpoint', checkpoint.fromMs, Date.now() + ${checkpointTailMs});
    checkpoint = undefined;
  }
}

for (const name of ['fsync', 'fdatasync']) {
  const sync = fs[name];
  fs[name] = (descriptor, done) => {
    if (isOn) onSync(fs.readlinkSync('/proc/self/fd/' + descriptor));
    sync(descriptor, done);
  };
}

fs.write = (...args) => {
  if (!isOn) return write(...args);
  const done = args.pop();
  const fromMs = Date.now();
  const idleBeforeMs = performance.nodeTiming.idleTime;
  write(...args, (...results) => {
    // A busy event loop delays this callback too, so only its idle time counts.
    if (performance.nodeTiming.idleTime - idleBeforeMs >= ${slowWriteMs}) note('Disk', fromMs, Date.now());
    done(...results);
  });
};

process.on('SIGUSR2', () => {
  isOn = !isOn;
  if (isOn) {
    lines = '';
    checkpoint = undefined;
    file ??= fs.openSync(__dirname + '/events-' + process.pid, 'a');
    timer = setInterval(flush, ${probeDelayMs - 50}).unref();
    collections = new PerformanceObserver(onCollections);
    collections.observe({ type: 'gc' });
  } else {
    clearInterval(timer);
    collections.disconnect();
  }
});
`;

export class BrokerProbe {
  /** Prefix of the brokers' command. */
  readonly within: readonly string[];
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
    writeFileSync(join(folder, 'probe.cjs'), script);
    this.within = ['env', `NODE_OPTIONS=--require="${join(folder, 'probe.cjs')}"`];
  }

  turnOn(pid: number, owned: AsyncDisposableStack): void {
    writeFileSync(this.#fileOf(pid), '');
    process.kill(pid, 'SIGUSR2');
    owned.defer(() => void process.kill(pid, 'SIGUSR2'));
  }

  /** The events since `turnOn`, or those of one cause. A running checkpoint ends in the far future. */
  eventsOf(pid: number, only?: CauseEvent['cause']): CauseEvent[] {
    const events = readFileSync(this.#fileOf(pid), 'utf8')
      .split('\n')
      .slice(0, -1)
      .filter((line) => only === undefined || line.includes(only))
      .map((line) => JSON.parse(line) as CauseEvent);
    // The second line of a checkpoint replaces its first.
    return [...new Map(events.map((event) => [event.cause + event.fromMs, event])).values()];
  }

  #fileOf(pid: number): string {
    return join(this.#folder, `events-${pid}`);
  }
}
