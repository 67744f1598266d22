/** Row 91: a tiered topic of ten times the disk is written and read back. It needs the right to mount a tmpfs. */
import { statfs } from 'node:fs/promises';
import { startCaudal } from '../../test/support/caudal.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../test/support/process.ts';
import { type BenchBucket, until, withBucket } from '../bench-bucket.ts';
import { Broker } from '../broker.ts';
import type { Experiment, Reading } from '../experiment.ts';
import { fetchLoad, produceLoad } from '../load-tools.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';

const mib = 2 ** 20;
const gib = 2 ** 30;
const diskBytes = 400 * mib;
const config = { 'remote.storage.enable': 'true', 'local.retention.bytes': String(mib) };

async function withDisk<Result>(bytes: number, use: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = await temporaryFolder('disk');
  await mustRun('mount', ['-t', 'tmpfs', '-o', `size=${bytes}`, 'tmpfs', folder]);
  try {
    return await use(folder);
  } finally {
    await mustRun('umount', ['-l', folder]);
    await removeFolder(folder);
  }
}

async function measure(broker: Broker, { proxy }: BenchBucket, share: number): Promise<Reading> {
  const topic = await broker.createTopic({ partitions: 1, regime: 'durable', config });
  const step = { ...batchOf16Kilobytes, topic, depth: 16, seconds: 600, maxBytes: diskBytes / 10 };
  const hasRoom = async (): Promise<boolean> => {
    const { bavail, blocks } = await statfs(broker.peer.dataFolder);
    return bavail > 0.3 * blocks;
  };
  let records = 0;
  for (let bytes = 0; bytes < 10 * diskBytes * share; ) {
    await until('the disk has room', hasRoom);
    const { wireBytes, requests } = await produceLoad(broker.port, step);
    bytes += wireBytes;
    records += requests * step.recordsPerBatch;
  }
  const getsBefore = proxy.requests.get;
  const read = await fetchLoad(broker.port, { topic, seconds: 600 });
  const figures = {
    readBack: (100 * read.records) / records,
    putsPerGiB: proxy.requests.put / (read.bytes / gib),
    getsPerGiB: (proxy.requests.get - getsBefore) / (read.bytes / gib),
  };
  return { figures };
}

export const smallDisk: Experiment = {
  name: 'topic of ten times the disk',
  how: 'one broker on a tmpfs of 400 MiB, and Garage. One partition with 1 MiB of local retention gets 4,000 MiB. The writer pauses while the disk is 70 % full. Then one connection reads all records',
  regime: 'durable',
  usesSharedBrokers: false,
  pairsMax: 1,
  warmUp: false,
  measures: [
    {
      key: 'readBack',
      row: 91,
      unit: '%',
      metric: 'topic of ten times the disk: records read back',
      target: { ratio: 'at least', value: Infinity, absoluteAtLeast: 100 },
      oursOnly: true,
    },
    {
      key: 'putsPerGiB',
      row: 91,
      unit: 'per GiB',
      metric: 'topic of ten times the disk: PUT requests',
      target: { ratio: 'at most', value: Infinity, absoluteAtMost: 20 },
      oursOnly: true,
    },
    {
      key: 'getsPerGiB',
      row: 91,
      unit: 'per GiB',
      metric: 'topic of ten times the disk: GET requests of its reader',
      target: { ratio: 'at most', value: Infinity, absoluteAtMost: 200 },
      oursOnly: true,
    },
  ],
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    return withBucket('proxy', (bucket) =>
      withDisk(diskBytes, async (dataFolder) => {
        const peer = await startCaudal({ dataFolder, settings: bucket.settings });
        return measure(new Broker('caudal', peer), bucket, share).finally(() => peer.remove());
      }),
    );
  },
};
