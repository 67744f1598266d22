/** Rows 90 and 92: one fast reader and many readers of records that are only in a bucket, whose requests take 50 ms. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { logBytesIn } from '../../test/support/log-bytes.ts';
import { type BenchBucket, metricOf, rawDownload, until, withBucket } from '../bench-bucket.ts';
import type { Broker } from '../broker.ts';
import type { Experiment, Reading, Size } from '../experiment.ts';
import { fetchLoad, produceLoad } from '../load-tools.ts';
import { cpuSecondsOf, residentBytesOf } from '../process-facts.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';

type Figures = Reading['figures'];
interface FilledTopic {
  readonly topic: string;
  readonly partitions: number;
}

export const requestMs = 50;
const mib = 1 << 20;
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
  await broker.withClient((client) => client.setTopicConfig(topic, config));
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

async function manyReaders(
  broker: Broker,
  { proxy }: BenchBucket,
  { seconds, share }: Size,
): Promise<Figures> {
  proxy.delayMs = 0;
  const old = await filled(broker, 100, 0.5e9 * share);
  await moveToBucket(broker, old);
  proxy.delayMs = requestMs;
  // The memory of the uploads must not serve the readers.
  await broker.peer.stop();
  await broker.peer.start();
  await until('the bucket is tested', async () => (await metricOf(broker, 'caudal_remote_stored_bytes')) > 0);
  const before = await residentBytesOf(broker.pid);
  const readers = Math.max(2, Math.round(50 * share));
  const reading = Promise.all(
    Array.from({ length: readers }, async (_, index) => {
      await sleep((1000 * seconds * index) / readers);
      return fetchLoad(broker.port, { ...old, seconds: Math.min(600, 10 / share) });
    }),
  );
  const started = performance.now();
  let buffers = 0;
  let resident = 0;
  while ((await Promise.race([reading, sleep(200)])) === undefined) {
    buffers = Math.max(buffers, await metricOf(broker, 'caudal_remote_read_buffer_bytes'));
    resident = Math.max(resident, await residentBytesOf(broker.pid));
  }
  const bytes = (await reading).reduce((sum, one) => sum + one.bytes, 0);
  return {
    readersResident: (resident - before) / mib,
    readersBuffers: buffers / mib,
    readersSpeed: bytes / 1000 / (performance.now() - started),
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
  {
    key: 'readersResident',
    row: 92,
    unit: 'MiB',
    metric: '50 readers of the bucket: growth of resident memory',
  },
  {
    key: 'readersBuffers',
    row: 92,
    unit: 'MiB',
    metric: '50 readers of the bucket: downloaded records in memory',
    target: { ratio: 'at most', value: Infinity, absoluteAtMost: 128 },
  },
  { key: 'readersSpeed', row: 92, unit: 'MB/s', metric: '50 readers of the bucket: speed of all' },
];

export const bucketReaders: Experiment = {
  name: 'readers of the bucket',
  how: 'one broker, and Garage behind a proxy that delays each request by 50 ms. One connection reads 1 GB in 4 partitions from the page cache, and later from the bucket. The raw download has 16 ranges of 8 MiB in flight. Then 50 connections begin one after the other to read 0.5 GB in 100 partitions from a restarted broker, for at most 10 s each; the highest of five samples a second counts',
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
        const figures = await replay(broker, bucket, size);
        return { figures: { ...figures, ...(await manyReaders(broker, bucket, size)) } };
      } finally {
        await broker.peer.remove();
      }
    });
  },
};
