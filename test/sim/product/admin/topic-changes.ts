/** Changes the partitions and the settings of a topic, and deletes records. The cluster may refuse each change. */
import { changePartitions } from '../../../../cli/topic/partition-change.ts';
import { alterTopicConfigs } from '../../../../client/admin/configs.ts';
import {
  type DeletedRange,
  deleteRecords,
  planRecordDeletion,
  type RecordDeletionPlan,
} from '../../../../client/admin/repair/record-deletion.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { divisorsBelow } from '../../../../common/base/divisors.ts';
import { orders } from '../../cluster/faulty-cluster.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import type { WrittenRecord } from '../model/written-records.ts';
import { attempted, type Fixture, requestLifeMs } from '../fixture.ts';
import type { Action, Desk } from './desk.ts';

type Settings = Readonly<Record<string, string>>;

/** Records leave the disks within a second. These settings also undo each of `tierings`. */
export const usualTiering: Settings = {
  'remote.storage.enable': 'true',
  'remote.log.copy.disable': 'false',
  'remote.log.delete.on.disable': 'false',
  'remote.copy.lag.ms': '0',
  'local.retention.ms': '500',
};

const turnedOff: Settings = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' };

const tierings: readonly Settings[] = [
  {},
  {},
  { 'remote.log.copy.disable': 'true', 'local.retention.ms': '-2' },
  { 'local.retention.ms': '-2' },
  { 'local.retention.ms': '4000', 'remote.copy.lag.ms': '2000' },
  turnedOff,
];

const partitionsMax = 4;

/** Returns true if the cluster has confirmed the change. */
export async function alter({ fixture, cluster }: Desk, name: string, settings: Settings): Promise<boolean> {
  fixture.note(`sets ${JSON.stringify(settings)} of ${name}`);
  const change = { set: new Map(Object.entries(settings)), remove: [] };
  return (await attempted(alterTopicConfigs(cluster, name, change).then(() => true))) ?? false;
}

export const changeTiering: Action = async (desk) => {
  const { prng, ledger, topicNames } = desk.fixture;
  const topic = desk.fixture.topicNamed(prng.pick(topicNames));
  const settings = prng.pick(tierings);
  if (topic === undefined) return;
  if (settings === turnedOff) ledger.abandoningTopics.add(topic.id);
  if (!(await alter(desk, topic.name, { ...usualTiering, ...settings }))) return;
  desk.fixture.count('changed tiering');
  // A broker applies a change a moment after the controller has confirmed it.
  if (settings === turnedOff)
    desk.fixture.world.timers.after(500, () => ledger.abandoningTopics.delete(topic.id));
};

export const changePolicy: Action = async (desk) => {
  const { prng, topicNames, setup } = desk.fixture;
  // Jobs need no key.
  const names = topicNames.filter((name) => name !== orders.topic || !setup.hasJobs);
  if (names.length === 0) return;
  const policy = prng.pick(['delete', 'compact', 'compact,delete']);
  if (await alter(desk, prng.pick(names), { 'cleanup.policy': policy })) desk.fixture.count('changed policy');
};

/** `choose` gets the present number of partitions. The same number undoes a fold. */
const changeCount =
  (result: string, choose: (count: number, desk: Desk) => number | undefined): Action =>
  async (desk) => {
    const { fixture, cluster, queue } = desk;
    const topic = fixture.topicNamed(fixture.prng.pick(fixture.topicNames));
    const count = topic && choose(topic.partitions.length, desk);
    if (topic === undefined || count === undefined) return;
    fixture.note(`gives ${topic.name} ${count} partitions`);
    const growsQueue = topic.name === orders.topic && count > topic.partitions.length;
    // Running workers would fetch from a new partition before it has its first record.
    const pausedQueue = growsQueue && queue !== undefined && fixture.prng.chance(0.5) ? queue : undefined;
    await pausedQueue?.stopWorkers();
    if (growsQueue) queue?.beforeGrowth(count);
    else if (topic.name === orders.topic) queue?.endLife();
    if (await attempted(changePartitions(cluster, topic.name, count, { dryRun: false, yes: true })))
      fixture.count(result);
    if (pausedQueue !== undefined) await fixture.world.sleep(5_000);
    pausedQueue?.startWorkers();
  };

export const addPartitions: Action = changeCount('new partition', (count) =>
  count < partitionsMax ? count + 1 : undefined,
);

export const foldPartitions: Action = changeCount('fold', (count, { fixture }) =>
  count > 1 ? fixture.prng.pick([...divisorsBelow(count), ...divisorsBelow(count), count]) : 2,
);

/** One range of a plan, and the records that it had when the administrator read it. */
interface ShownDeletion {
  readonly plan: RecordDeletionPlan;
  readonly range: DeletedRange;
  readonly history: PartitionHistory;
  readonly records: readonly WrittenRecord[];
}

export function shownBy({ ledger }: Fixture, plan: RecordDeletionPlan, range: DeletedRange): ShownDeletion {
  const history = ledger.of(plan.topicId as TopicId, range.partition);
  return { plan, range, history, records: history.records.slice(range.first, range.last + 1) };
}

/** Only the shown records may go. Returns true if the cluster has confirmed the deletion. */
export async function confirmDeletion({ fixture, cluster }: Desk, shown: ShownDeletion): Promise<boolean> {
  const { plan, range, history, records } = shown;
  fixture.note(`deletes the offsets ${range.first} to ${range.last} of ${history.name}`);
  history.release(records, 'deletion');
  const isDone = (await attempted(deleteRecords(cluster, plan, range).then(() => true))) ?? false;
  if (isDone) history.confirmedStart = Math.max(history.confirmedStart, range.last + 1);
  else await fixture.world.sleep(requestLifeMs(fixture));
  return isDone;
}

/** Returns true if the cluster has confirmed the deletion. */
export async function deleteBefore(desk: Desk, history: PartitionHistory, offset: number): Promise<boolean> {
  const { fixture, cluster } = desk;
  const topic = fixture.topics.find(({ id }) => id === history.topicId)?.name;
  if (topic === undefined) return false;
  const query = { topic, partition: history.index, before: { kind: 'offset', offset } } as const;
  const plan = await attempted(planRecordDeletion(cluster, query));
  const range = plan?.ranges[0];
  return range !== undefined && confirmDeletion(desk, shownBy(fixture, plan!, range));
}

export const deleteOldRecords: Action = async (desk) => {
  const { prng, ledger, topicNames } = desk.fixture;
  const topic = desk.fixture.topicNamed(prng.pick(topicNames));
  if (topic === undefined) return;
  const history = ledger.of(topic.id, prng.below(topic.partitions.length));
  if (await deleteBefore(desk, history, prng.between(0, history.records.length)))
    desk.fixture.count('deleted records');
};
