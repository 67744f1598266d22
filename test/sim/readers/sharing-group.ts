/** A share group on three whole brokers. The story takes the role of the partition leader, and writes the progress of the group itself. */
import assert from 'node:assert/strict';
import { offsetsTopicName, shareStateTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { atCoordinator } from '../../../client/groups/coordinator.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import { ShareSide } from '../../support/groups/share-side.ts';
import { readers } from '../scenario/scenario-client.ts';
import type { Actors } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

export class SharingGroup extends ShareSide {
  readonly #actors: Actors;

  private constructor(actors: Actors) {
    const { cluster, client } = actors;
    super(
      {
        ask: (api, version, request) =>
          client.ask(cluster.partitions(offsetsTopicName)[0]!.leader, {
            api,
            version,
            request,
            timeoutMs: 20_000,
          }),
        nameOf: (topicId) => cluster.image.topics.visibleById.get(topicId)?.name ?? 'deleted',
        sleep: (ms) => cluster.world.sleep(ms),
      },
      readers,
    );
    this.#actors = actors;
  }

  /** The topic must exist. The group does not exist yet. Broker 3 is its coordinator, and broker 2 the share coordinator. */
  static async start(actors: Actors, stateReplicas: readonly number[] = [2, 3, 1]): Promise<SharingGroup> {
    const { cluster, admin } = actors;
    const group = new SharingGroup(actors);
    await atCoordinator(admin.client, readers, async () => {});
    await group.stored();
    await admin.move([3, 2, 1], offsetsTopicName);
    await admin.move(stateReplicas, shareStateTopicName);
    await cluster.world.sleep(500);
    return group;
  }

  get topicId(): TopicId {
    return this.#actors.cluster.image.topics.visibleByName.get(orders)!.id;
  }

  /** The start offset at the share coordinator; -1 without one. */
  async stored(partition = 0): Promise<number> {
    const key = { groupId: readers, topicId: this.topicId, partition };
    const { errorCode, startOffset } = await this.#actors.cluster.broker(1).shareStates.readSummary(key);
    assert.equal(errorCode, 0);
    return startOffset;
  }

  /** Loads the state as a leader does. The returned function writes a start offset, and resolves to the error code. */
  async lead(
    partition = 0,
  ): Promise<(startOffset: number, deliveryCompleteCount?: number) => Promise<number>> {
    const { shareStates } = this.#actors.cluster.broker(1);
    const key = { groupId: readers, topicId: this.topicId, partition, leaderEpoch: 0 };
    const { errorCode, stateEpoch } = await shareStates.read(key);
    assert.equal(errorCode, 0);
    return async (startOffset, deliveryCompleteCount = 0) =>
      (await shareStates.write({ ...key, stateEpoch, startOffset, deliveryCompleteCount, stateBatches: [] }))
        .errorCode;
  }

  async finish(startOffset: number, partition = 0): Promise<void> {
    assert.equal(await (await this.lead(partition))(startOffset), 0);
  }

  /** Joins, and waits for all partitions of the topic. */
  async enter(memberId = 'a'): Promise<void> {
    const count = this.#actors.cluster.partitions().length;
    const { error, assigned } = await this.join(memberId, [orders]);
    assert.equal(error, 'NONE');
    if (assigned?.length !== count) assert.equal((await this.untilAssigned(memberId, count)).error, 'NONE');
  }

  /** Writes one record each second. */
  async write(count: number): Promise<void> {
    const { cluster, client } = this.#actors;
    for (let done = 0; done < count; done++) {
      assert.equal(typeof (await client.write(cluster.partition().leader, 'job')), 'number');
      await cluster.world.sleep(1_000);
    }
  }
}
