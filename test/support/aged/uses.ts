/** The uses of an aged broker whose costs could follow its size. Each of them checks the answers. */
import assert from 'node:assert/strict';
import { earliestTimestamp, listOffsets, maxTimestamp } from '../../../client/offsets.ts';
import { foreignClient } from '../foreign-client.ts';
import { patienceMs } from '../patience.ts';
import { kcat } from '../programs/kcat.ts';
import { until } from '../until.ts';
import { untilAccepted, withPatientClient } from './age.ts';
import {
  type AgedShape,
  dayMs,
  readableFrom,
  readablePartitions,
  retentionMsFor,
  segmentBase,
  streamEnd,
  streamName,
  streamStart,
} from './shape.ts';

export interface AgedTarget {
  readonly bootstrap: string;
  readonly shape: AgedShape;
}

export const partitionsOf = ({ partitions }: AgedShape): number[] =>
  Array.from({ length: partitions }, (_, at) => at);

/** Shortens the retention of these streams, and waits until each partition has lost its oldest segment. */
export function expireOldest({ bootstrap, shape }: AgedTarget, streams: readonly string[]): Promise<void> {
  return withPatientClient(bootstrap, async (client) => {
    for (const topic of streams)
      await untilAccepted(() =>
        client.alterTopic(topic, { 'retention.ms': String(retentionMsFor(shape, 1)) }),
      );
    for (const topic of streams) {
      const query = { topic, partitions: partitionsOf(shape), timestamp: earliestTimestamp };
      const hasExpired = async (): Promise<boolean> =>
        (await listOffsets(client.cluster, query)).values().every((start) => start === segmentBase(shape, 1));
      await until(`retention of ${topic}`, hasExpired, { pauseMs: 500, limitMs: 5 * patienceMs });
    }
  });
}

/** Looks up the newest record of a stream, and each burst after its first segment. The timeline of the console sends such lookups. */
export function lookUpTimes({ bootstrap, shape }: AgedTarget, topic: string): Promise<void> {
  return withPatientClient(bootstrap, async (client) => {
    const offsetsAt = async (timestamp: number): Promise<Set<number>> =>
      new Set(
        (await listOffsets(client.cluster, { topic, partitions: partitionsOf(shape), timestamp })).values(),
      );
    assert.ok(Math.min(...(await offsetsAt(maxTimestamp))) >= streamEnd(shape) - 1);
    const oldest = await client.listOffset(topic, 0);
    const startMs = Number(oldest.timestamp) - (dayMs * (oldest.offset - streamStart)) / shape.segmentBatches;
    for (let day = 1; day <= shape.segments - 1; day += 0.5)
      assert.deepEqual(await offsetsAt(startMs + day * dayMs), new Set([segmentBase(shape, day)]));
  });
}

/** Ten consumers of librdkafka read the real batches of the history at the same time. */
export async function readHistory({ bootstrap, shape }: AgedTarget): Promise<void> {
  const from = readableFrom(shape);
  const offsets = Array.from({ length: streamEnd(shape) - from }, (_, at) => from + at);
  const read = async (partition: number): Promise<void> => {
    const place = ['-b', bootstrap, '-t', streamName(0), '-p', partition, '-o', from, '-c', offsets.length];
    const args = ['-C', '-m', patienceMs / 1000, '-f', '%o,', ...place].map(String);
    const { code, stdout, stderr } = await kcat(args, { timeoutMs: 2 * patienceMs });
    assert.equal(code, 0, stderr);
    assert.ok(stdout.toString() === `${offsets.join()},`, `partition ${partition} has other offsets`);
  };
  await Promise.all(partitionsOf(shape).slice(0, readablePartitions).map(read));
}

/** An idempotent producer of kafkajs writes a record to each partition of each topic, in the order of `topics`. */
export async function writeEverywhere(
  { bootstrap, shape }: AgedTarget,
  topics: readonly string[],
): Promise<void> {
  const producer = foreignClient(bootstrap).producer({ idempotent: true });
  const value = Buffer.alloc(16_000, 'new');
  const messages = partitionsOf(shape).map((partition) => ({ partition, key: 'new', value }));
  await producer.connect();
  try {
    for (const topic of topics) await producer.send({ topic, messages, timeout: patienceMs });
  } finally {
    await producer.disconnect();
  }
}

/** The checkpoints since the start. Until the first one, a crash discards the active indexes that release 0.3.0 has left. */
export async function checkpointsOf(admin: string): Promise<number> {
  const metrics = await (await fetch(`http://${admin}/metrics`)).text();
  return Number(/^caudal_checkpoints_total (\d+)/m.exec(metrics)?.[1]);
}
