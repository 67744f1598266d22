/** Resets the consumer group, and resets, deletes and hinders the share group. */
import { commitOffsets } from '../../../../client/groups/group-offsets.ts';
import { resetShareOffsets } from '../../../../client/share/share-offsets.ts';
import { orders } from '../../cluster/faulty-cluster.ts';
import { readersId } from '../clients/reading-group.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { groupId, letterTopic, takesLetters } from '../queue/queue-rules.ts';
import { shareSideOf } from '../queue/queue-fixture.ts';
import { insist } from '../fixture.ts';
import type { Action, Desk } from './desk.ts';
import { alter } from './topic-changes.ts';

/** The consumer group must be stopped. */
async function resetGroupTo(
  { fixture, cluster, group }: Desk,
  history: PartitionHistory,
  offset: number,
): Promise<void> {
  const topic = fixture.topics.find(({ id }) => id === history.topicId)?.name;
  if (topic === undefined) return;
  fixture.note(`resets the consumer group to offset ${offset} of ${history.name}`);
  group.onReset(history.records.slice(0, offset));
  await insist(fixture, 'reset the consumer group', async () => {
    const errors = await commitOffsets(cluster, readersId, [{ topic, partition: history.index, offset }]);
    // A fold may have removed the partition.
    return errors.length === 0 || fixture.topicNamed(topic)?.fold !== undefined;
  });
}

export const resetGroup: Action = async (desk) => {
  const { fixture, group } = desk;
  const topic = fixture.topicNamed(fixture.prng.pick(fixture.topicNames));
  if (topic === undefined || !fixture.setup.features.has('group')) return;
  const history = fixture.ledger.of(topic.id, fixture.prng.below(topic.partitions.length));
  await group.stop();
  await resetGroupTo(desk, history, fixture.prng.between(0, history.records.length));
  fixture.count('reset of the consumer group');
  group.start();
};

export const resetQueue: Action = async ({ fixture, cluster, queue }) => {
  const topic = fixture.topicNamed(orders.topic);
  // A fold may remove a partition at any time, which fails its reset.
  if (queue === undefined || topic === undefined || (topic.fold?.phase ?? 'done') !== 'done') return;
  const { histories } = queue;
  await queue.stopWorkers();
  queue.endLife();
  const offsets = histories.map(({ records }) => fixture.prng.between(0, records.length));
  const wanted = offsets.map((offset, partition) => ({ topic: orders.topic, partition, offset }));
  fixture.note(`resets the share group to ${offsets.join()}`);
  await insist(
    fixture,
    'reset the share group',
    async () => (await resetShareOffsets(cluster, groupId, wanted)).length === 0,
  );
  fixture.count('reset of the share group');
  queue.begin(offsets);
  queue.startWorkers();
};

export const deleteQueue: Action = async ({ fixture, cluster, queue }) => {
  if (queue === undefined) return;
  await queue.stopWorkers();
  queue.endLife();
  const side = shareSideOf(fixture, cluster);
  await insist(fixture, 'delete the share group', async () =>
    /^NONE|^GROUP_ID_NOT_FOUND/.test(await side.delete()),
  );
  fixture.count('deleted share group');
  queue.begin();
  queue.startWorkers();
};

export const takeLetters = (desk: Desk, takes: boolean): Promise<number> =>
  insist(desk.fixture, 'change the topic of the dead letters', () =>
    alter(desk, letterTopic, { [takesLetters]: String(takes) }),
  );

/** The topic of the dead letters does not take them for a while. */
export const refuseLetters: Action = async (desk) => {
  if (desk.queue === undefined) return;
  await takeLetters(desk, false);
  desk.fixture.count('closed topic of dead letters');
  await desk.fixture.world.sleep(desk.fixture.prng.below(4_000));
  await takeLetters(desk, true);
};
