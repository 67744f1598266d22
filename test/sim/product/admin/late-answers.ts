/** The administrator reads a preview, and confirms it only after the history of its topic has changed. It must act on the shown records only. */
import { planRecordDeletion } from '../../../../client/admin/repair/record-deletion.ts';
import { commitPlannedOffsets } from '../../../../client/groups/group-offsets.ts';
import type { TopicImage } from '../../../../broker/core/metadata/topics.ts';
import { readersId } from '../clients/reading-group.ts';
import { attempted, requestLifeMs } from '../fixture.ts';
import type { Action, Desk } from './desk.ts';
import { loseLeaderOf } from './elections.ts';
import { restoreNewest, restoreOlder } from './restores.ts';
import { confirmDeletion, shownBy } from './topic-changes.ts';

const regrowthMsMax = 12_000;

/** Resolves when new records have the offsets that the topic has lost, or when that takes too long. The group has not read them, and is stopped. */
async function changeHistory(desk: Desk, { id, name }: TopicImage): Promise<void> {
  const { setup, prng, ledger, world } = desk.fixture;
  const ends = ledger.partitionsOf(id).map((history) => ({ history, end: history.records.length }));
  if (setup.hasFewCopies) await loseLeaderOf(desk, name, { isAtOnce: true });
  else await prng.pick([restoreNewest, restoreOlder])(desk);
  await desk.group.stop();
  const endMs = world.timers.nowMs + regrowthMsMax;
  while (world.timers.nowMs < endMs && ends.some(({ history, end }) => history.records.length < end))
    await world.sleep(500);
}

const anyTopic = ({ fixture }: Desk): TopicImage | undefined =>
  fixture.topicNamed(fixture.prng.pick(fixture.topicNames));

export const deleteRecordsLate: Action = async (desk) => {
  const { fixture, cluster } = desk;
  const topic = anyTopic(desk);
  if (topic === undefined) return;
  const query = { topic: topic.name, partition: undefined, before: { kind: 'end' } } as const;
  const plan = await attempted(planRecordDeletion(cluster, query));
  if (plan === undefined) return;
  const shown = plan.ranges.map((range) => shownBy(fixture, plan, range));
  await changeHistory(desk, topic);
  desk.group.start();
  for (const one of shown) if (!(await confirmDeletion(desk, one))) break;
  fixture.count('late deletion');
};

export const resetGroupLate: Action = async (desk) => {
  const { fixture, cluster, group } = desk;
  const topic = anyTopic(desk);
  if (topic === undefined || !fixture.setup.features.has('group')) return;
  const route = await attempted(cluster.route(topic.name));
  if (route?.topicId !== topic.id) return;
  const shown = route.partitions.map(({ partition }) =>
    fixture.ledger.of(topic.id, partition).records.slice(),
  );
  const offsets = shown.map(({ length }, partition) => ({ topic: topic.name, partition, offset: length }));
  await changeHistory(desk, topic);
  fixture.note(`resets the consumer group to ${offsets.map(({ offset }) => offset).join()} of ${topic.name}`);
  group.onReset(shown.flat());
  const errors = await attempted(commitPlannedOffsets(cluster, readersId, offsets, [route]));
  if (errors === undefined) await fixture.world.sleep(requestLifeMs(fixture));
  fixture.count('late reset');
  group.start();
};
