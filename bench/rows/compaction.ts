/** Row 97: speed of the compaction of small gzip batches. Row 116 gets its log to compact from here too. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { compressionCodec } from '../../common/port/compression.ts';
import { encodeRecords, type KafkaRecord } from '../../common/protocol/record.ts';
import { segmentSizesIn } from '../../test/support/log-bytes.ts';
import { partitionFolders } from '../../test/support/peer.ts';
import type { Experiment } from '../experiment.ts';
import { produceLoad } from '../load-tools.ts';
import { OwnBrokers } from '../own-brokers.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';
import type { Broker } from '../broker.ts';
import { batchOf } from '../../test/support/wire/batch.ts';

const keys = 100_000;
const segmentBytes = 32 << 20;
const segmentBytesMin = 1 << 20;
const dayMs = 86_400_000;
const pollMs = 10;
const cleanLimitMs = 300_000;
/**
 * Upper bound for the size of the sealed segments after compaction, as a multiple of one record per key. It is above 1 because
 * several cleaned segments may each keep a record of the same key.
 */
const leftKeysMax = 3;
const recordBytes = 125;

export const cleanerSettings: Readonly<Record<string, string>> = { 'log.cleaner.backoff.ms': '100' };

const brokers = new OwnBrokers(async (side) => ({
  broker: await side.fresh({ settings: cleanerSettings }),
  prepared: undefined,
}));

/** Sizes of the log's segments, the active one last. */
async function segments(broker: Broker, topic: string): Promise<number[]> {
  const folder = (await partitionFolders(broker.peer.dataFolder)).get(`${topic}-0`);
  if (folder === undefined) {
    throw new Error(`${topic} has no folder`);
  }
  return segmentSizesIn(folder);
}

const sealedBytes = async (broker: Broker, topic: string): Promise<number> =>
  (await segments(broker, topic)).slice(0, -1).reduce((sum, size) => sum + size, 0);

interface Compacted {
  /** Size of the sealed segments before the compaction. */
  readonly bytes: number;
  readonly seconds: number;
}

/** Creates a topic that is not compacted before `compact` is called. */
const createTopic = (broker: Broker, bytesPerSegment: number): Promise<string> =>
  broker.createTopic({
    partitions: 1,
    regime: 'page cache',
    config: {
      'cleanup.policy': 'compact',
      'segment.bytes': String(Math.max(segmentBytesMin, Math.ceil(bytesPerSegment))),
      'min.cleanable.dirty.ratio': '0.01',
      'min.compaction.lag.ms': String(dayMs),
    },
  });

/** Allows the compaction, and waits until the sealed segments have shrunk to `endBytes`. */
async function compact(
  broker: Broker,
  topic: string,
  endBytes: (bytesBefore: number) => number,
): Promise<Compacted> {
  const bytes = await sealedBytes(broker, topic);
  const started = performance.now();
  await broker.withClient((client) => client.alterTopic(topic, { 'min.compaction.lag.ms': '0' }));
  while ((await sealedBytes(broker, topic)) > endBytes(bytes)) {
    if (performance.now() - started > cleanLimitMs) throw new Error(`${topic} was not compacted in time`);
    await sleep(pollMs);
  }
  const seconds = (performance.now() - started) / 1000;
  return { bytes, seconds };
}

interface DirtyLog {
  readonly topic: string;
  readonly compact: () => Promise<Compacted>;
}

/** Fills a topic with keys that repeat. */
export async function dirtyLog(broker: Broker, maxBytes: number, share: number): Promise<DirtyLog> {
  const keyCount = Math.ceil(keys * share);
  const topic = await createTopic(broker, segmentBytes * share);
  await produceLoad(broker.port, {
    ...batchOf16Kilobytes,
    topic,
    depth: 4,
    keys: keyCount,
    seconds: 120,
    maxBytes,
  });
  return { topic, compact: () => compact(broker, topic, () => leftKeysMax * keyCount * recordBytes) };
}

const gzipBatches = 20_000;
const replacedBytes = 100;
const batchesInFlight = 50;
const encoder = new TextEncoder();

/** The first record has a key of its own. The second one is replaced by the next batch. So compaction rewrites each batch. */
function gzipBatch(index: number): Uint8Array {
  const record = (offset: number, key: string, value: Uint8Array): KafkaRecord => ({
    offset,
    timestamp: Date.now(),
    key: encoder.encode(key),
    value,
    headers: [],
  });
  const records = [
    record(0, `kept-${index}`, encoder.encode(JSON.stringify({ order: index, state: 'paid' }))),
    record(1, 'replaced', randomBytes(replacedBytes)),
  ];
  const payload = gzipSync(encodeRecords(records, { offset: 0, timestamp: records[0]!.timestamp }));
  return batchOf(records, { attributes: compressionCodec.gzip, payload });
}

/** Fills the log with `count` small batches, and seals them all. */
async function fillWithGzip(broker: Broker, topic: string, count: number): Promise<void> {
  await broker.withClient(async (client) => {
    const send = (batch: Uint8Array): Promise<number> => client.append(topic, batch);
    for (let first = 0; first < count; first += batchesInFlight)
      await Promise.all(Array.from({ length: batchesInFlight }, (_, at) => send(gzipBatch(first + at))));
    await client.alterTopic(topic, { 'segment.ms': '1' });
    while ((await segments(broker, topic)).length === 1) await send(gzipBatch(count));
  });
}

export const compaction: Experiment = {
  name: 'compaction of small gzip batches',
  how:
    '20,000 gzip batches of two records in one segment. Compaction removes one record of each batch, and so compresses each batch' +
    ' again. Both brokers have log.cleaner.backoff.ms=100. The time starts when min.compaction.lag.ms is set to 0, and ends when the' +
    ' segment is replaced',
  regime: 'page cache',
  usesSharedBrokers: false,
  keepsOwnBrokers: true,
  measures: [
    {
      key: 'compactionGzip',
      row: 97,
      unit: 'ms',
      metric: 'compaction of 40,000 records in small gzip batches',
      target: { ratio: 'at most', value: 1 },
      limit:
        'Each batch needs three calls of zlib, and about five small buffers. In a profile, these buffers and their garbage collection take more time than zlib.',
    },
  ],
  run: async (side, { share }) => {
    const { broker } = await brokers.of(side, share);
    const topic = await createTopic(broker, segmentBytes);
    await fillWithGzip(broker, topic, gzipBatches * share);
    const { seconds } = await compact(broker, topic, (before) => 0.8 * before);
    return { figures: { compactionGzip: 1000 * seconds }, cleanUp: () => broker.deleteTopic(topic) };
  },
  finish: () => brokers.remove(),
};
