/** Previews and commits the reset of a group. Clients may commit any 64-bit offset, so all arithmetic uses bigint. */
import type { Cluster } from '../../../client/cluster.ts';
import { ApiError } from '../../../client/errors.ts';
import { resetGroupOffsets } from '../../../client/groups/group-control.ts';
import {
  byTopicAndPartition,
  commitPlannedOffsets,
  committedOffsets,
} from '../../../client/groups/group-offsets.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import { routeOf, type TopicRoute } from '../../../client/route.ts';
import { describeAnyGroup } from '../../../client/share/share-groups.ts';
import { resetShareOffsets, shareOffsets } from '../../../client/share/share-offsets.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { ShownTopic } from '../../../common/protocol/history/shown-topics.ts';
import type {
  ChangedOffsets,
  OffsetsChange,
  PreviewedOffset,
  ResetPreview,
  ResetQuery,
} from '../../api/resets.ts';
import { HttpError } from '../http/errors.ts';
import { shownTopicOf } from '../topics/shown-topic.ts';

const offsetMax = 2n ** 63n - 1n;
const parameterOf = { time: 'timeMs', offset: 'offset', shift: 'shift' } as const;

const clamp = (value: bigint, min: bigint, max: bigint): bigint =>
  value < min ? min : value > max ? max : value;

function offsetOf(text: string): bigint {
  const offset = BigInt(text);
  if (offset < 0n || offset > offsetMax)
    throw new HttpError(400, `An offset is from 0 to ${offsetMax}, not ${text}.`);
  return offset;
}

/** The partitions by topic. A topic of the group that no longer exists is left out, but a named one is an error. */
async function chosenPartitions(
  cluster: Cluster,
  query: ResetQuery,
  ofGroup: readonly string[],
): Promise<Map<TopicRoute, number[]>> {
  const metadata = await cluster.metadata([...new Set(query.topics?.split(',') ?? ofGroup)]);
  const named = query.partitions?.split(',').map(Number);
  const chosen = new Map<TopicRoute, number[]>();
  for (const { name, errorCode: code, partitions } of metadata.topics) {
    if (code === errorCode.UNKNOWN_TOPIC_OR_PARTITION && query.topics === undefined) continue;
    if (code !== errorCode.NONE) throw new ApiError(code, `topic ${name}`);
    const missing = named?.find((partition) => partition >= partitions.length);
    if (missing !== undefined) throw new HttpError(400, `Topic ${name} has no partition ${missing}.`);
    chosen.set(routeOf(name!, metadata), [...new Set(named ?? partitions.keys())]);
  }
  return chosen;
}

export async function previewReset(
  cluster: Cluster,
  groupId: string,
  query: ResetQuery,
): Promise<ResetPreview> {
  for (const [to, name] of Object.entries(parameterOf))
    if ((query.to === to) !== (query[name] !== undefined))
      throw new HttpError(400, `The parameter ${name} is required with to=${to}, and only allowed there.`);
  const fixed = query.offset === undefined ? undefined : offsetOf(query.offset);
  const { members, type } = await describeAnyGroup(cluster, groupId);
  const committed =
    type === 'share'
      ? (await shareOffsets(cluster, groupId)).map((one) => ({ ...one, offset: one.startOffset }))
      : await committedOffsets(cluster, groupId);
  const before = new Map(
    committed.map(({ topic, partition, offset }) => [
      `${partition} ${topic}`,
      offset === undefined ? undefined : BigInt(offset),
    ]),
  );
  const ofGroup = [...committed, ...members.flatMap(({ assignment }) => assignment ?? [])].map(
    ({ topic }) => topic,
  );
  const ofTopic = async ([route, partitions]: [TopicRoute, number[]]): Promise<PreviewedOffset[]> => {
    const { topic, topicId } = route;
    const at = (timestamp: number) => listOffsets(cluster, { topic, partitions, timestamp });
    const found = query.timeMs === undefined ? undefined : await at(query.timeMs);
    const starts = await at(earliestTimestamp);
    const ends = await at(latestTimestamp);
    return partitions.flatMap((partition) => {
      const start = BigInt(starts.get(partition)!);
      const end = BigInt(ends.get(partition)!);
      const current = before.get(`${partition} ${topic}`);
      const atTime = BigInt(found?.get(partition) ?? -1);
      const requested = {
        earliest: start,
        latest: end,
        time: atTime < 0n ? end : atTime,
        offset: fixed,
        shift: current === undefined ? undefined : current + BigInt(query.shift ?? 0),
      }[query.to];
      if (requested === undefined) return [];
      const offset = query.allowOutOfRange ? clamp(requested, 0n, offsetMax) : clamp(requested, start, end);
      return {
        topic,
        partition,
        topicId,
        leaderEpoch: route.partitions[partition]!.leaderEpoch,
        committedOffset: current?.toString(),
        offset: String(offset),
        // The pattern of an offset has 19 digits, but a sum may have more.
        requestedOffset: offset === requested ? undefined : String(clamp(requested, -offsetMax, offsetMax)),
        startOffset: String(start),
        endOffset: String(end),
      };
    });
  };
  const offsets = await Promise.all(Array.from(await chosenPartitions(cluster, query, ofGroup), ofTopic));
  return { offsets: offsets.flat().sort(byTopicAndPartition) };
}

export async function changeOffsets(
  cluster: Cluster,
  groupId: string,
  change: OffsetsChange,
): Promise<ChangedOffsets> {
  const offsets = change.offsets.map(({ topic, partition, offset }) => ({
    topic,
    partition,
    offset: offsetOf(offset),
  }));
  const shown = Array.from(
    Map.groupBy(change.offsets, ({ topic }) => topic),
    ([topic, places]) =>
      shownTopicOf(topic, places.find(({ topicId }) => topicId !== undefined)?.topicId, places),
  );
  // A commit would create a missing group, and would change the other partitions if one is unknown.
  const isShare = (await describeAnyGroup(cluster, groupId)).type === 'share';
  const { topics } = await cluster.metadata([...new Set(offsets.map(({ topic }) => topic))]);
  const byName = new Map(topics.map((one) => [one.name, one]));
  for (const { topic, partition } of offsets) {
    const { errorCode: code = errorCode.UNKNOWN_TOPIC_OR_PARTITION, partitions = [] } =
      byName.get(topic) ?? {};
    if (code !== errorCode.NONE) throw new ApiError(code, `topic ${topic}`);
    if (partition >= partitions.length)
      throw new HttpError(400, `Topic ${topic} has no partition ${partition}.`);
  }
  if (isShare) {
    await resetShareGroup(cluster, groupId, offsets, shown);
    return { offsets: offsets.map((one) => ({ ...one, offset: String(one.offset) })), fencedMembers: 0 };
  }
  const reset = change.fenceMembers ? await resetGroupOffsets(cluster, groupId, offsets, shown) : undefined;
  if (reset === undefined) await commitWithoutMembers(cluster, groupId, offsets, shown);
  return {
    offsets: (reset?.offsets ?? offsets).map((one) => ({ ...one, offset: String(one.offset) })),
    fencedMembers: reset?.fencedMembers ?? 0,
  };
}

/** A share group would skip all records up to an offset beyond the end, so that is refused. */
async function resetShareGroup(
  cluster: Cluster,
  groupId: string,
  offsets: readonly { topic: string; partition: number; offset: bigint }[],
  shown: readonly ShownTopic[],
): Promise<void> {
  for (const [topic, places] of Map.groupBy(offsets, (one) => one.topic)) {
    const ends = await listOffsets(cluster, {
      topic,
      partitions: places.map(({ partition }) => partition),
      timestamp: latestTimestamp,
    });
    const beyond = places.find(({ partition, offset }) => offset > ends.get(partition)!);
    if (beyond !== undefined)
      throw new HttpError(400, `Offset ${beyond.offset} is beyond the end of ${topic}-${beyond.partition}.`);
  }
  const starts = offsets.map((one) => ({ ...one, offset: Number(one.offset) }));
  const errors = await resetShareOffsets(cluster, groupId, starts, shown).catch((error: unknown) => {
    if (!(error instanceof ApiError) || error.code !== errorCode.NON_EMPTY_GROUP) throw error;
    throw new HttpError(409, 'The share group has members. Stop its workers, and try again.');
  });
  const [first] = errors;
  if (first !== undefined)
    throw new ApiError(
      first.code,
      first.resource,
      `${offsets.length - errors.length} of ${offsets.length} offsets were set`,
    );
}

async function commitWithoutMembers(
  ...[cluster, groupId, offsets, shown]: Parameters<typeof commitPlannedOffsets>
): Promise<void> {
  const errors = await commitPlannedOffsets(cluster, groupId, offsets, shown).catch((error: unknown) => {
    if (!(error instanceof ApiError) || error.code !== errorCode.UNKNOWN_MEMBER_ID) throw error;
    throw new HttpError(
      409,
      'The group has members, or a reset has just fenced them. Stop its consumers, and try again.',
    );
  });
  const [first] = errors;
  if (first !== undefined)
    throw new ApiError(
      first.code,
      first.resource,
      `${offsets.length - errors.length} of ${offsets.length} offsets were committed`,
    );
}
