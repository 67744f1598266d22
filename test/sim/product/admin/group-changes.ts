/** Resets the consumer group, and resets, deletes and hinders the share group. */
import { commitOffsets } from '../../../../client/groups/group-offsets.ts';
import { resetShareOffsets } from '../../../../client/share/share-offsets.ts';
import { orders } from '../../cluster/faulty-cluster.ts';
import { readersId } from '../clients/reading-group.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { groupId, letterTopic, takesLetters } from '../queue/queue-rules.ts';
import { shareSideOf } from '../queue/queue-scene.ts';
import { insist } from '../scene.ts';
import type { Action, Desk } from './desk.ts';
import { alter } from './topic-changes.ts';

/** The consumer group must be stopped. */
export async function resetGroupTo(
  { scene, cluster, group }: Desk,
  history: PartitionHistory,
  offset: number,
): Promise<void> {
  const topic = scene.topics.find(({ id }) => id === history.topicId)?.name;
  if (topic === undefined) return;
  scene.note(`resets the consumer group to offset ${offset} of ${history.name}`);
  group.onReset(history, offset);
  await insist(scene, 'reset the consumer group', async () => {
    const errors = await commitOffsets(cluster, readersId, [{ topic, partition: history.index, offset }]);
    // A fold may have removed the partition.
    return errors.length === 0 || scene.topicNamed(topic)?.fold !== undefined;
  });
}

export const resetGroup: Action = async (desk) => {
  const { scene, group } = desk;
  const topic = scene.topicNamed(scene.prng.pick(scene.topicNames));
  if (topic === undefined || !scene.setup.features.has('group')) return;
  const history = scene.ledger.of(topic.id, scene.prng.below(topic.partitions.length));
  await group.stop();
  await resetGroupTo(desk, history, scene.prng.between(0, history.records.length));
  scene.count('reset of the consumer group');
  group.start();
};

export const resetQueue: Action = async ({ scene, cluster, queue }) => {
  const topic = scene.topicNamed(orders.topic);
  // A fold may remove a partition at any time, which fails its reset.
  if (queue === undefined || topic === undefined || (topic.fold?.phase ?? 'done') !== 'done') return;
  const { histories } = queue;
  await queue.stopWorkers();
  queue.endLife();
  const offsets = histories.map(({ records }) => scene.prng.between(0, records.length));
  const wanted = offsets.map((offset, partition) => ({ topic: orders.topic, partition, offset }));
  scene.note(`resets the share group to ${offsets.join()}`);
  await insist(
    scene,
    'reset the share group',
    async () => (await resetShareOffsets(cluster, groupId, wanted)).length === 0,
  );
  scene.count('reset of the share group');
  queue.begin(offsets);
  queue.startWorkers();
};

export const deleteQueue: Action = async ({ scene, cluster, queue }) => {
  if (queue === undefined) return;
  await queue.stopWorkers();
  queue.endLife();
  const side = shareSideOf(scene, cluster);
  await insist(scene, 'delete the share group', async () =>
    /^NONE|^GROUP_ID_NOT_FOUND/.test(await side.delete()),
  );
  scene.count('deleted share group');
  queue.begin();
  queue.startWorkers();
};

export const takeLetters = (desk: Desk, takes: boolean): Promise<number> =>
  insist(desk.scene, 'change the topic of the dead letters', () =>
    alter(desk, letterTopic, { [takesLetters]: String(takes) }),
  );

/** The topic of the dead letters does not take them for a while. */
export const refuseLetters: Action = async (desk) => {
  if (desk.queue === undefined) return;
  await takeLetters(desk, false);
  await desk.scene.world.sleep(desk.scene.prng.below(4_000));
  await takeLetters(desk, true);
};
