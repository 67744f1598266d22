/** A topic and a group whose coordinator has no replica of it, so everything between them needs the network. */
import assert from 'node:assert/strict';
import { commitOffsets, committedOffsets } from '../../../client/groups/group-offsets.ts';
import { groupRetention, type PartitionRetention } from '../../../client/groups/group-retention.ts';
import { readers } from '../scenario/scenario-client.ts';
import type { Actors } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

export const offsetsTopic = '__consumer_offsets';

export class ReadingGroup {
  readonly #actors: Actors;

  private constructor(actors: Actors) {
    this.#actors = actors;
  }

  /** Broker 1 leads the topic, 2 follows, and the first of `coordinators` has the group. The group has committed offset 0. */
  static async start(
    actors: Actors,
    configs: Readonly<Record<string, string>> = {},
    coordinators: readonly number[] = [3, 2, 1],
  ): Promise<ReadingGroup> {
    const group = new ReadingGroup(actors);
    await actors.cluster.create(orders, [1, 2], configs);
    await group.commit(0);
    await actors.admin.move(coordinators, offsetsTopic);
    return group;
  }

  async commit(offset: number, partition = 0): Promise<void> {
    const offsets = [{ topic: orders, partition, offset }];
    assert.deepEqual(await commitOffsets(this.#actors.admin.client, readers, offsets), []);
  }

  async offsets(groupId: string = readers): Promise<readonly number[]> {
    return (await committedOffsets(this.#actors.admin.client, groupId)).map(({ offset }) => Number(offset));
  }

  /** Writes one record each second. */
  async write(count: number, value = 'value'): Promise<void> {
    const { cluster, client } = this.#actors;
    for (let done = 0; done < count; done++) {
      assert.equal(typeof (await client.write(cluster.partition().leader, value)), 'number');
      await cluster.world.sleep(1_000);
    }
  }

  async retention(): Promise<PartitionRetention> {
    return (await groupRetention(this.#actors.admin.client, readers))[0]!;
  }

  /** The number of lost records, then the first and the end offset of each loss. */
  async lost(): Promise<readonly unknown[]> {
    const { lostRecords, losses } = await this.retention();
    return [lostRecords, ...losses.map(({ fromOffset, endOffset }) => [fromOffset, endOffset])];
  }
}
