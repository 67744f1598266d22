/** Topics with chosen timestamps and committed offsets, for tests of the console. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { Producer } from '../../../client/producer.ts';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { patienceMs } from '../patience.ts';

export const minuteMs = 60_000;
export const hourMs = 3_600_000;

/** Appends one record for each timestamp. `timestamps` is by partition. */
export async function append(
  cluster: Cluster,
  topic: string,
  timestamps: readonly (readonly number[])[],
): Promise<void> {
  const codecs = { crc32c: nodeCrc32c, compression: undefined };
  const producer = await Producer.open(cluster, topic, {
    acks: -1,
    codec: 'none',
    codecs,
    deliveryTimeoutMs: patienceMs,
  });
  for (const [partition, times] of timestamps.entries())
    for (const timestamp of times)
      await producer.send(partition, {
        key: Buffer.from('key'),
        value: Buffer.from('value'),
        headers: [],
        timestamp,
      });
  await producer.flush();
}

/** Creates a topic with one replica, and a partition for each list of timestamps. */
export async function topicWith(
  cluster: Cluster,
  name: string,
  timestamps: readonly (readonly number[])[],
  settings: Readonly<Record<string, string>> = {},
): Promise<void> {
  const configs = new Map(Object.entries(settings));
  const [created] = await createTopics(cluster, [
    { name, partitions: timestamps.length, replicationFactor: 1, configs },
  ]);
  assert.ifError(created!.error);
  await cluster.retry(() => cluster.route(name));
  await append(cluster, name, timestamps);
}

/** `offsets` is by partition. */
export async function commit(
  cluster: Cluster,
  groupId: string,
  topic: string,
  offsets: readonly number[],
): Promise<void> {
  const places = offsets.map((offset, partition) => ({ topic, partition, offset }));
  assert.deepEqual(await commitOffsets(cluster, groupId, places), []);
}

/** The console answers from samples. A change by another client shows a moment later, and a sample lacks the facts of a slow broker. */
export async function sampled<T>(read: () => Promise<T>, isThere: (value: T) => boolean): Promise<T> {
  const deadline = performance.now() + patienceMs;
  for (;;) {
    const value = await read();
    if (isThere(value)) return value;
    assert.ok(performance.now() < deadline, JSON.stringify(value));
    await sleep(200);
  }
}
