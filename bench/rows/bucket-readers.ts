/** Row 90: one fast reader of records that are only in a bucket, whose requests take 50 ms. */
import { join } from 'node:path';
import { logBytesIn } from '../../test/support/log-bytes.ts';
import { type BenchBucket, rawDownload, until, withBucket } from '../bench-bucket.ts';
import type { Broker } from '../broker.ts';
import type { Experiment, Reading, Size } from '../experiment.ts';
import { fetchLoad, produceLoad } from '../load-tools.ts';
import { cpuSecondsOf } from '../process-facts.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';

type Figures = Reading['figures'];
interface FilledTopic {
  readonly topic: string;
  readonly partitions: number;
}

export const requestMs = 50;
export const bucketSettings: Readonly<Record<string, string>> = { 'log.retention.check.interval.ms': '1000' };

export async function filled(broker: Broker, partitions: number, maxBytes: number): Promise<FilledTopic> {
  const topic = await broker.createTopic({ partitions, regime: 'page cache' });
  const load = {
    ...batchOf16Kilobytes,
    depth: 8,
    connections: 4,
    seconds: 600,
    maxBytes,
  };
  await produceLoad(broker.port, { ...load, topic, partitions });
  return { topic, partitions };
}

export async function moveToBucket(broker: Broker, { topic, partitions }: FilledTopic): Promise<void> {
  const config = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' };
  await broker.withClient((client) => client.alterTopic(topic, config));
  for (let partition = 0; partition < partitions; partition++) {
    const folder = join(broker.peer.dataFolder, `${topic}-${partition}`);
    await until(`${folder} has no records`, async () => (await logBytesIn(folder)) === 0);
  }
}

async function replay(broker: Broker, bucket: BenchBucket, { share }: Size): Promise<Figures> {
  const { port, pid } = broker;
  const old = await filled(broker, 4, 1e9 * share);
  const local = await fetchLoad(port, { ...old, seconds: 600 });

  const cpuBeforeUpload = await cpuSecondsOf(pid);
  await moveToBucket(broker, old);
  const cpuBeforeReplay = await cpuSecondsOf(pid);
  bucket.proxy.delayMs = requestMs;
  const remote = await fetchLoad(port, { ...old, seconds: 600 });
  if (remote.records !== local.records) throw new Error(`read ${remote.records} of ${local.records} records`);
  const replayCpu = ((await cpuSecondsOf(pid)) - cpuBeforeReplay) / (remote.bytes / 1e9);
  const rawSpeed = await rawDownload(bucket, 16);
  return {
    bucketReplay: remote.MBPerSecond,
    bucketReplayShare: remote.MBPerSecond / Math.min(local.MBPerSecond, rawSpeed),
    localReplay: local.MBPerSecond,
    rawSpeed,
    replayCpu,
    uploadCpu: (cpuBeforeReplay - cpuBeforeUpload) / (local.bytes / 1e9),
  };
}

const measures: Experiment['measures'] = [
  { key: 'bucketReplay', row: 90, unit: 'MB/s', metric: 'replay from the bucket' },
  {
    key: 'bucketReplayShare',
    row: 90,
    unit: 'x',
    metric: 'replay from the bucket, compared with the slower of local replay and raw download',
    target: { ratio: 'at least', value: Infinity, absoluteAtLeast: 0.8 },
    limit:
      'Garage, the proxy and the broker fill both cores. A raw download neither verifies the bytes nor sends them on. In a profile of the broker, copies take a fifth of the time, and no other function stands out.',
  },
  { key: 'localReplay', row: 90, unit: 'MB/s', metric: 'local replay' },
  { key: 'rawSpeed', row: 90, unit: 'MB/s', metric: 'raw download' },
  { key: 'replayCpu', row: 90, unit: 'CPU-s/GB', metric: 'replay from the bucket: broker CPU' },
  { key: 'uploadCpu', row: 90, unit: 'CPU-s/GB', metric: 'upload: broker CPU' },
];

export const bucketReaders: Experiment = {
  name: 'readers of the bucket',
  how: 'one broker, and Garage behind a proxy that delays each request by 50 ms. One connection reads 1 GB in 4 partitions from the page cache, and later from the bucket. The raw download has 16 ranges of 8 MiB in flight',
  regime: 'durable',
  usesSharedBrokers: false,
  pairsMax: 1,
  warmUp: false,
  measures: measures.map((measure) => ({ ...measure, oursOnly: true })),
  async run(side, size) {
    if (!side.ours) return { figures: {} };
    return withBucket('proxy', async (bucket) => {
      const broker = await side.fresh({ settings: { ...bucketSettings, ...bucket.settings } });
      try {
        return { figures: await replay(broker, bucket, size) };
      } finally {
        await broker.peer.remove();
      }
    });
  },
};
