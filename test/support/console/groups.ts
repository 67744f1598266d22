/** Topics and groups for the tests of the console. */
import assert from 'node:assert/strict';

import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { commitOffsets, committedOffsets } from '../../../client/groups/group-offsets.ts';
import type { Long } from '../../../common/base/long.ts';
import { batchOf, record } from '../wire/batch.ts';
import { WireClient } from '../wire/client.ts';

/** The record at offset N has the time `firstRecordMs` plus N minutes. */
export const firstRecordMs: number = Math.floor(Date.now() / 60_000 - 60) * 60_000;

export async function createTopic(client: Cluster, name: string, replicationFactor = 1): Promise<void> {
  const [created] = await createTopics(client, [
    { name, partitions: 2, replicationFactor, configs: new Map() },
  ]);
  assert.equal(created!.error, undefined);
  await client.routeWhenReady(name);
}

/** Creates topics of two partitions with ten records each, on a single broker without SASL. */
export async function fillTopics(bootstrap: string, names: readonly string[]): Promise<void> {
  const wire = await WireClient.connect(bootstrap);
  for (const name of names) {
    await wire.createTopic(name, { partitions: 2 });
    for (const partition of [0, 1])
      for (let at = 0; at < 10; at++)
        await wire.append(
          name,
          batchOf([record('value', { timestamp: firstRecordMs + at * 60_000 })]),
          partition,
        );
  }
  await wire.close();
}

/** `offsets` are those of partitions 0, 1 and so on. */
export async function commit(
  client: Cluster,
  groupId: string,
  topic: string,
  offsets: readonly Long[],
): Promise<void> {
  const places = offsets.map((offset, partition) => ({ topic, partition, offset }));
  assert.deepEqual(await commitOffsets(client, groupId, places), []);
}

export const offsetsOf = async (client: Cluster, groupId: string): Promise<Long[]> =>
  (await committedOffsets(client, groupId)).map(({ offset }) => offset);
