/**
 * Deletes the oldest records of a topic (DeleteRecords). A plan first names the offsets, and the groups that have not read them.
 *
 * Invariant: a deletion removes no record that its plan does not name. So the plan has fixed offsets, also for "all records". It also has
 * the id of the topic and the leader epochs, because an offset means another record after an unclean election.
 */
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { deleteRecordsApi } from '../../../common/protocol/generated/delete-records.ts';
import {
  changedSincePlan,
  shownFields,
  type ShownTopic,
} from '../../../common/protocol/history/shown-topics.ts';
import type { Cluster } from '../../cluster.ts';
import { ApiError, KafkaClientError, PartitionError } from '../../errors.ts';
import { listGroupsChecked } from '../../groups/complete-listing.ts';
import { committedOffsets } from '../../groups/group-offsets.ts';
import type { GroupListing } from '../../groups/groups.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../../offsets.ts';
import { ChangedSincePlanError, unchangedRoute } from '../../plan-check.ts';
import { shareOffsets } from '../../share/share-offsets.ts';
import { describeTopicConfigs } from '../configs.ts';
import { hasLeftMirror, type MirroredTopicView, mirrorsIfAny } from '../mirrors.ts';

/** The time for which a leader waits for its followers. */
const replicationTimeoutMs = 20_000;

/** The position of the first record that stays. */
export type DeletionLimit =
  | { readonly kind: 'end' }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'timestamp'; readonly timestampMs: number };

/** The offsets from `first` to `last`, both included. */
export interface DeletedRange {
  readonly partition: number;
  readonly first: number;
  readonly last: number;
}

export interface UnreadRange extends DeletedRange {
  readonly group: string;
}

export interface RecordDeletionPlan extends ShownTopic {
  /** Partitions that have nothing to delete are left out. */
  readonly ranges: readonly DeletedRange[];
  /** Empty ranges of the other partitions. An earlier attempt may have moved their start without a confirmation. */
  readonly repeated: readonly DeletedRange[];
  readonly unread: readonly UnreadRange[];
  /** False if a coordinator is away. Its groups are then missing from `unread`. */
  readonly hasAllGroups: boolean;
}

export interface RecordDeletionQuery {
  readonly topic: string;
  /** Undefined for all partitions. */
  readonly partition: number | undefined;
  readonly before: DeletionLimit;
}

async function requireDeletePolicy(cluster: Cluster, topic: string): Promise<void> {
  const configs = await describeTopicConfigs(cluster, [topic], { keys: ['cleanup.policy'] });
  const policy = configs.get(topic)?.[0]?.value ?? 'delete';
  if (policy.includes('delete')) return;
  const detail = `records can be deleted only if cleanup.policy includes delete, but it is "${policy}"`;
  throw new ApiError(errorCode.POLICY_VIOLATION, `topic ${topic}`, detail);
}

const mirroredAdvice = 'delete the records in the source cluster, and the copy follows';

/** DeleteRecords has no field for a reason, so this text names all that a plan does not rule out. */
const refusalDetail = `the topic is mirrored, or belongs to the schema registry. If it is mirrored, ${mirroredAdvice}`;

const unconfirmedDetail =
  'fewer replicas are in sync than min.insync.replicas requires, so the deleted records can return; repeat the deletion when enough replicas are in sync';

/** Refuses a mirrored topic before a person confirms a plan. If the mirrors cannot be described, the leader refuses the deletion later. */
export async function requireUnmirrored(cluster: Cluster, topic: string): Promise<void> {
  const mirrors = await mirrorsIfAny(cluster).catch((error: unknown) => {
    if (error instanceof KafkaClientError) return [];
    throw error;
  });
  // Some partitions of a topic in these phases take deletions already.
  const isCopied = (one: MirroredTopicView): boolean =>
    !hasLeftMirror(one) && one.phase !== 'promoting' && one.phase !== 'stopping';
  const mirror = mirrors.find(({ topics }) => topics.some((one) => one.name === topic && isCopied(one)));
  if (mirror === undefined) return;
  const detail = `topic ${topic} is mirrored by ${mirror.name}, so its records cannot be deleted here; ${mirroredAdvice}`;
  throw new ApiError(errorCode.POLICY_VIOLATION, `topic ${topic}`, detail);
}

async function rangesOf(
  cluster: Cluster,
  { topic, before }: RecordDeletionQuery,
  partitions: readonly number[],
): Promise<DeletedRange[]> {
  const offsetsAt = (timestamp: number): Promise<Map<number, number>> =>
    listOffsets(cluster, { topic, partitions, timestamp });
  const starts = await offsetsAt(earliestTimestamp);
  // The ends come before the times. So a record that arrives in between is not taken for an old one.
  const ends = await offsetsAt(latestTimestamp);
  const atTime = before.kind === 'timestamp' ? await offsetsAt(before.timestampMs) : undefined;
  return partitions.map((partition) => {
    const first = starts.get(partition)!;
    const end = ends.get(partition)!;
    if (before.kind === 'offset' && before.offset > end)
      throw new PartitionError(
        errorCode.OFFSET_OUT_OF_RANGE,
        topic,
        partition,
        `the log ends at offset ${end}`,
      );
    const found = before.kind === 'offset' ? before.offset : (atTime?.get(partition) ?? -1);
    const kept = found < 0 ? end : found;
    return { partition, first, last: kept - 1 };
  });
}

/** Returns the next offset that the group reads, by partition. Undefined if the group does not read the topic. */
async function positionsOf(
  cluster: Cluster,
  { groupId, type }: GroupListing,
  topic: string,
): Promise<Map<number, number> | undefined> {
  const all =
    type === 'share'
      ? (await shareOffsets(cluster, groupId)).map((one) => ({ ...one, offset: one.startOffset ?? 0 }))
      : await committedOffsets(cluster, groupId);
  const own = all.filter((one) => one.topic === topic);
  return own.length === 0 ? undefined : new Map(own.map((one) => [one.partition, Number(one.offset)]));
}

async function unreadOf(
  cluster: Cluster,
  topic: string,
  ranges: readonly DeletedRange[],
): Promise<Pick<RecordDeletionPlan, 'unread' | 'hasAllGroups'>> {
  if (ranges.length === 0) return { unread: [], hasAllGroups: true };
  const { groups, isComplete } = await listGroupsChecked(cluster, topic);
  const unread: UnreadRange[] = [];
  for (const group of groups) {
    const positions = await positionsOf(cluster, group, topic);
    if (positions === undefined) continue;
    for (const { partition, first, last } of ranges) {
      const next = Math.max(first, positions.get(partition) ?? first);
      if (next <= last) unread.push({ group: group.groupId, partition, first: next, last });
    }
  }
  return { unread, hasAllGroups: isComplete };
}

/** Changes nothing. Rejects with ApiError. */
export async function planRecordDeletion(
  cluster: Cluster,
  query: RecordDeletionQuery,
): Promise<RecordDeletionPlan> {
  const { topic, partition } = query;
  const route = await cluster.route(topic);
  const all = route.partitions.map((one) => one.partition);
  if (partition !== undefined && !all.includes(partition))
    throw new ApiError(errorCode.INVALID_PARTITIONS, `topic ${topic}`, `there is no partition ${partition}`);
  await requireDeletePolicy(cluster, topic);
  const found = await rangesOf(cluster, query, partition === undefined ? all : [partition]);
  const ranges = found.filter(({ first, last }) => last >= first);
  const repeated = found.filter(({ first, last }) => last < first && last >= 0);
  return { ...route, ranges, repeated, ...(await unreadOf(cluster, topic, ranges)) };
}

/** Resolves to false if the leader has deleted the records, but has too few in-sync replicas to confirm that. */
function deleteRange(
  cluster: Cluster,
  plan: ShownTopic,
  { partition, last }: DeletedRange,
): Promise<boolean> {
  const { topic, topicId } = plan;
  const shown = { topic, topicId, partitions: plan.partitions.filter((one) => one.partition === partition) };
  return cluster.retry(async () => {
    const route = await unchangedRoute(cluster, shown, [{ partition, offset: last + 1 }]);
    const leaderId = route.partitions.find((one) => one.partition === partition)?.leaderId ?? -1;
    if (leaderId < 0) throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, topic, partition);
    const connection = await cluster.node(leaderId);
    const response = await connection.request(deleteRecordsApi, {
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, offset: last + 1 }] }],
      timeoutMs: replicationTimeoutMs,
      ...shownFields([shown]),
    });
    const code = response.topics[0]?.partitions[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR;
    if (code === changedSincePlan) throw new ChangedSincePlanError(`${topic}-${partition}`);
    if (code === errorCode.POLICY_VIOLATION) throw new PartitionError(code, topic, partition, refusalDetail);
    if (code === errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND) return false;
    if (code !== errorCode.NONE) throw new PartitionError(code, topic, partition);
    return true;
  });
}

/** A deletion cannot be undone, so its failure says how far it came. */
export class PartlyDeletedError extends KafkaClientError {
  override readonly name = 'PartlyDeletedError';
  readonly retriable = false;
  readonly done: readonly number[];

  constructor(cause: KafkaClientError, done: readonly number[]) {
    super(cause.message, { cause });
    this.done = done;
  }
}

/**
 * Deletes ranges of a plan. Rejects with ApiError, also if the offsets may have other records by now, or with PartlyDeletedError.
 * A partition with too few in-sync replicas does not hold up the others, because a full disk may wait for their space.
 */
export async function deleteRecords(
  cluster: Cluster,
  plan: ShownTopic,
  ...ranges: readonly DeletedRange[]
): Promise<void> {
  const left = new Set(ranges);
  try {
    await cluster.retry(async () => {
      for (const range of left) if (await deleteRange(cluster, plan, range)) left.delete(range);
      if (left.size === 0) return;
      const names = Array.from(left, ({ partition }) => `${plan.topic}-${partition}`);
      throw new ApiError(errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, names.join(', '), unconfirmedDetail);
    });
  } catch (error) {
    const done = ranges.filter((range) => !left.has(range)).map(({ partition }) => partition);
    throw error instanceof KafkaClientError && done.length > 0 ? new PartlyDeletedError(error, done) : error;
  }
}
