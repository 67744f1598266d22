/**
 * The broker process of `many-copies.ts`. It runs the source, and reports its figures after each message.
 * It computes the bodies of the generated copies itself, because 2 million requests would take most of an hour.
 */
import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
// The code that a broker loads late. From the source, that would be the longest turn.
import '../../test/sim/world/sim-broker.ts';
import { runBroker } from '../../broker/main.ts';
import { S3Store } from '../../broker/os/s3.ts';
import { type AgedPartition, agedFiles, agedStartOffset } from '../../test/sim/world/aged-point.ts';

export interface WatchOrder {
  readonly dataDir: string;
  readonly listener: string;
  readonly settings: Readonly<Record<string, string>>;
  readonly partitions: readonly AgedPartition[];
}

/** The highest values since the last report. A turn is the time between two calls of a timer of 1 ms. */
export interface WatchedFigures {
  residentMib: number;
  turnMs: number;
  /** Only the time in which the thread of the event loop was running. */
  turnCpuMs: number;
}

function generateCopies(partitions: readonly AgedPartition[]): void {
  const series = partitions.map(agedFiles);
  const get = Object.getOwnPropertyDescriptor(S3Store.prototype, 'get')!.value as S3Store['get'];
  S3Store.prototype.get = async function (this: S3Store, key, position, into): Promise<void> {
    const [, index, baseOffset] = /\/copies\/[^/]+\/(\d+)\/.*-(\d+)-\d+-\w+$/.exec(key) ?? [];
    if (index === undefined) return get.call(this, key, position, into);
    await setImmediate();
    into.set(series[Number(index)]!.body(Number(baseOffset) - agedStartOffset));
  };
}

function times(): { wallMs: number; cpuMs: number } {
  const { user, system } = process.threadCpuUsage();
  return { wallMs: performance.now(), cpuMs: (user + system) / 1000 };
}

function watch(): void {
  let figures: WatchedFigures = { residentMib: 0, turnMs: 0, turnCpuMs: 0 };
  let last = times();
  setInterval(() => {
    const now = times();
    figures.residentMib = Math.max(figures.residentMib, process.memoryUsage.rss() / 2 ** 20);
    figures.turnMs = Math.max(figures.turnMs, now.wallMs - last.wallMs);
    figures.turnCpuMs = Math.max(figures.turnCpuMs, now.cpuMs - last.cpuMs);
    last = now;
  }, 1).unref();
  process.on('message', () => {
    process.send!(figures);
    figures = { residentMib: 0, turnMs: 0, turnCpuMs: 0 };
  });
}

const order = JSON.parse(readFileSync(process.argv[2]!, 'utf8')) as WatchOrder;
const { dataDir, listener, settings, partitions } = order;
generateCopies(partitions);
watch();
await runBroker({
  dataDir,
  listeners: [listener],
  settings: new Map(Object.entries({ ...settings, 'admin.listener': '' })),
  controller: undefined,
  peers: [],
  admin: undefined,
  configFile: undefined,
  clusterId: undefined,
  nodeId: undefined,
  scramUsers: [],
});
process.exit();
