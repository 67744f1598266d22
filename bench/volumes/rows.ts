/** Rows 124 and 125: large durable batches on a volume of their own. Only Caudal is measured. */
import { join } from 'node:path';
import { ApiError } from '../../client/errors.ts';
import { mustRun } from '../../test/support/process.ts';
import type { Broker } from '../broker.ts';
import type { Experiment, Measure, Size } from '../experiment.ts';
import { type ProduceLoad, produceDuring, produceLoad } from '../load-tools.ts';
import { ownedBroker, steadyProducer } from '../neighbours/neighbour.ts';
import type { Side } from '../side.ts';
import { deviceBytesOf, type FileSystemName, type LoopVolume, mountVolume } from './loop-volume.ts';
import { throttleWrites } from './write-throttle.ts';

const largeBatches = { recordBytes: 1024, recordsPerBatch: 250, partitions: 4, depth: 4, connections: 4 };
const largeHow =
  'Batches of 256 KB go to 4 partitions, at depth 4 on 4 connections. The feature `caudal.wal.version` has level 1';
const limitMBPerSecond = 40;
/** The kernel allows a short burst after a pause. */
const burstSeconds = 0.2;
/** A new broker adds files to its write-ahead log, and fills them with zeros. That must be over before the runs. */
const preparationBytes = 300e6;

type VolumeRun = () => Promise<Record<string, number>>;

interface VolumeRow extends Pick<Experiment, 'name' | 'how' | 'measures'> {
  start(side: Side, size: Size, owned: AsyncDisposableStack): Promise<VolumeRun>;
}

function volumeExperiment(row: VolumeRow): Experiment {
  let owned = new AsyncDisposableStack();
  const runs = new Map<Side, VolumeRun>();
  return {
    name: row.name,
    how: row.how,
    measures: row.measures.map((measure) => ({ ...measure, oursOnly: true })),
    regime: 'durable',
    usesSharedBrokers: false,
    async run(side, size) {
      if (!side.ours) return { figures: {} };
      const run = runs.get(side) ?? (await row.start(side, size, owned));
      runs.set(side, run);
      return { figures: await run() };
    },
    async finish() {
      runs.clear();
      await owned.disposeAsync();
      owned = new AsyncDisposableStack();
    },
  };
}

const flush = ({ folder }: LoopVolume): Promise<unknown> => mustRun('sync', ['--file-system', folder]);

async function brokerOn(
  volume: LoopVolume,
  side: Side,
  { seconds, bytesMax, share }: Size,
  owned: AsyncDisposableStack,
): Promise<{ broker: Broker; large: ProduceLoad }> {
  const broker = ownedBroker(await side.fresh({ dataFolder: join(volume.folder, 'data') }), owned);
  await broker.setFeatureLevel('caudal.wal.version', 1).catch((error: unknown) => {
    // An older build lacks the feature. A stored result must have it.
    if (!(error instanceof ApiError) || side.build === undefined) throw error;
    console.error(`${side.build.program.at(-1)} runs without the feature: ${error.message}`);
  });
  const topic = await broker.createTopic({ partitions: largeBatches.partitions, regime: 'durable' });
  await produceLoad(broker.port, { ...largeBatches, topic, seconds: 60, maxBytes: preparationBytes * share });
  await flush(volume);
  return { broker, large: { ...largeBatches, topic, seconds, maxBytes: bytesMax } };
}

const limitedVolume = volumeExperiment({
  name: 'a volume with limited bandwidth',
  how: `ext4 with a journal on a loop device, to which a cgroup lets the broker write ${limitMBPerSecond} MB/s. ${largeHow}. The time and the bytes include a sync of the segments after the load. The device counts the bytes. A broker that writes each byte twice reaches at most half of the limit`,
  measures: [
    {
      key: 'limitedRate',
      row: 124,
      unit: 'MB/s',
      metric: 'rate',
      target: { ratio: 'at most', value: Infinity, absoluteAtLeast: 1.8 * (limitMBPerSecond / 2) },
    },
    {
      key: 'limitedDiskBytes',
      row: 124,
      unit: 'x',
      metric: 'bytes to the disk for each byte',
      target: { ratio: 'at most', value: Infinity, absoluteAtMost: 1.1 },
    },
  ],
  async start(side, size, owned) {
    const volume = await mountVolume('ext4', owned);
    const throttle = await throttleWrites(volume, limitMBPerSecond * 1e6, owned);
    const { broker, large } = await brokerOn(volume, side, size, owned);
    await throttle.add(broker.pid);
    return async () => {
      // The kernel writes a file back by itself, outside the limit, when it has been listed as dirty for 30 s.
      await flush(volume);
      const bytesBefore = await deviceBytesOf(volume);
      const started = performance.now();
      const { wireBytes } = await produceLoad(broker.port, large);
      await throttle.syncSegments();
      const seconds = (performance.now() - started) / 1000;
      const bytes = (await deviceBytesOf(volume)) - bytesBefore;
      if (bytes > limitMBPerSecond * 1e6 * (seconds + burstSeconds))
        throw new Error(`the limit did not hold: the device wrote ${bytes} bytes in ${seconds} s`);
      return { limitedRate: wireBytes / 1e6 / seconds, limitedDiskBytes: bytes / wireBytes };
    };
  },
});

function smallBesideLarge(fileSystem: FileSystemName): Experiment {
  const measure = (name: string, unit: string, metric: string): Measure => ({
    key: fileSystem + name,
    row: 125,
    unit,
    metric,
  });
  return volumeExperiment({
    name: `a small producer beside a large one, on ${fileSystem}`,
    how: `${fileSystem} with a journal on a loop device, without a limit. The small producer sends 1,000 single records a second in an open loop. Both topics are durable. ${largeHow}. The loop device makes each sync slower than on the disk itself`,
    measures: [
      measure('Quiet', 'ms', 'p99 alone'),
      measure('PacedP99', 'ms', 'p99 beside 20 MB/s'),
      measure('FullP99', 'ms', 'p99 beside full speed'),
      measure('Rate', 'MB/s', 'that full speed'),
    ],
    async start(side, size, owned) {
      const volume = await mountVolume(fileSystem, owned);
      const { broker, large } = await brokerOn(volume, side, size, owned);
      const { port } = broker;
      const small = {
        ...steadyProducer,
        topic: await broker.createTopic({ partitions: 1, regime: 'durable' }),
      };
      return async () => {
        const quiet = await produceLoad(port, { ...small, seconds: size.seconds });
        const paced = await produceDuring(port, small, () => produceLoad(port, { ...large, rate: 78 }));
        const full = await produceDuring(port, small, () => produceLoad(port, large));
        await flush(volume);
        return {
          [`${fileSystem}Quiet`]: quiet.p99Us / 1000,
          [`${fileSystem}PacedP99`]: paced.figures.p99Us / 1000,
          [`${fileSystem}FullP99`]: full.figures.p99Us / 1000,
          [`${fileSystem}Rate`]: full.result.payloadMBPerSecond,
        };
      };
    },
  });
}

export const volumeRows: readonly Experiment[] = [
  limitedVolume,
  smallBesideLarge('ext4'),
  smallBesideLarge('XFS'),
];
