/** Fills a topic of the source cluster, and measures its first copy by the end offsets of the target broker. */
import { until } from '../../test/support/until.ts';
import type { Broker } from '../broker.ts';
import { produceLoad } from '../load-tools.ts';
import type { Observer } from '../neighbours/neighbour.ts';
import { cpuSecondsOf } from '../process-facts.ts';
import type { Copier } from './copiers.ts';

export const partitions = 16;
export const recordBytes = 1000;
const recordsPerBatch = 16;
const limitSeconds = 300;
const pollMs = 50;
/** The share of the records before the measurement begins. So the start of connectors and the creation of topics do not count. */
const uncountedShare = 0.1;

export interface Backlog {
  readonly source: Broker;
  readonly topic: string;
  readonly records: number;
}

export async function writeBacklog(source: Broker, bytes: number): Promise<Backlog> {
  const topic = await source.createTopic({ partitions, regime: 'page cache' });
  const load = { topic, partitions, recordBytes, recordsPerBatch, depth: 8, connections: 2 };
  await produceLoad(source.port, { ...load, acks: -1, seconds: limitSeconds, maxBytes: bytes });
  const records = await source.withClient((client) => client.endOffsets(topic, partitions));
  if (records === undefined || records === 0) throw new Error(`${topic} has no records to copy`);
  return { source, topic, records };
}

export interface FirstCopy {
  readonly megabytesPerSecond: number;
  readonly cpuSecondsPerGB: number;
}

interface Progress {
  readonly records: number;
  readonly atMs: number;
  readonly cpuSeconds: number;
}

/** Copies the backlog into a new topic, and deletes that topic again. The figures count the bytes of the values. */
export async function firstCopy(
  copier: Copier,
  backlog: Backlog,
  observed: Observer = (work) => work(),
): Promise<FirstCopy> {
  const progressAt = async (records: number): Promise<Progress> => ({
    records,
    atMs: performance.now(),
    cpuSeconds: await cpuSecondsOf(...copier.pids),
  });
  let first = await progressAt(0);
  let last = first;
  const copy = await observed(async () => {
    first = await progressAt(0);
    const begun = await copier.begin(backlog.source, backlog.topic, 'throughput');
    await copier.target.withClient(async (client) => {
      const isComplete = async (): Promise<boolean> => {
        last = await progressAt((await client.endOffsets(begun.topic, partitions)) ?? 0);
        if (last.records <= uncountedShare * backlog.records) first = last;
        return last.records >= backlog.records;
      };
      const missing = (): string => `the copy has ${last.records} of ${backlog.records} records`;
      await until(missing, isComplete, { limitMs: limitSeconds * 1000, pauseMs: pollMs });
    });
    return begun;
  });
  if (last.records !== backlog.records) throw new Error(`the copy has more records than ${backlog.topic}`);
  await copy.remove();
  const bytes = (last.records - first.records) * recordBytes;
  return {
    megabytesPerSecond: bytes / 1000 / (last.atMs - first.atMs),
    cpuSecondsPerGB: (last.cpuSeconds - first.cpuSeconds) / (bytes / 1e9),
  };
}
