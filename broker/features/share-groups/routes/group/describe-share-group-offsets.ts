// DescribeShareGroupOffsets (key 90, KIP-932), versions 0-1. Returns the start offsets of share partitions: those in the request, or all that
// the group has initialized. An unknown group, topic or partition has the offset -1 and no error.
//
// Changes by version: v1 lag, the number of unfinished offsets below the high watermark (KIP-1226)

import { zeroUuid } from '../../../../../common/base/uuid.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import {
  describeShareGroupOffsetsApi,
  type DescribeShareGroupOffsetsRequestGroup as AskedGroup,
  describeShareGroupOffsetsResponse,
  type DescribeShareGroupOffsetsResponseGroup as GroupOffsets,
  describeShareGroupOffsetsResponseGroup as groupOffsets,
  type DescribeShareGroupOffsetsResponsePartition as PartitionOffset,
} from '../../../../../common/protocol/generated/describe-share-group-offsets.ts';
import { hasShareGroups } from '../../../../core/metadata/features.ts';
import { CoordinatorRefusal } from '../../../../host/coordinator/held-answers.ts';
import type { PartitionEnds, PartitionOfTopic } from '../../../../host/replication/read/leader-offsets.ts';
import { summaryOf } from '../../group/start-offsets.ts';
import { type AnyRoute, route } from '../../../../server/route.ts';
import type { ShareGroupDependencies } from './share-group-dependencies.ts';
import { describeShareGroupOffsetsGuard } from '../guards.ts';
import { offsetsBetween } from '../../../../../common/protocol/history/offset-gaps.ts';

const lagVersion = 1;

const withoutOffset = (partitionIndex: number, code: number): PartitionOffset => ({
  partitionIndex,
  startOffset: -1,
  leaderEpoch: 0,
  lag: -1,
  errorCode: code,
  errorMessage: null,
});

export const describeShareGroupOffsetsRoute = (dependencies: ShareGroupDependencies): AnyRoute =>
  route(describeShareGroupOffsetsApi, {
    guard: (guards) => describeShareGroupOffsetsGuard(guards, withoutOffset),
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: ({ groups }) => groups[0]?.groupId },
    async handle(request, { apiVersion }) {
      const groups = await dependencies.groups.inTurns(request.groups, (group) =>
        describe(dependencies, group, apiVersion >= lagVersion),
      );
      return describeShareGroupOffsetsResponse({ groups });
    },
    failure: ({ groups }, code) =>
      describeShareGroupOffsetsResponse({
        groups: groups.map(({ groupId }) => groupOffsets({ groupId, errorCode: code })),
      }),
  });

async function describe(
  dependencies: ShareGroupDependencies,
  { groupId, topics: asked }: AskedGroup,
  withLag: boolean,
): Promise<GroupOffsets> {
  const { groups, image } = dependencies;
  if (!hasShareGroups(image().features))
    return groupOffsets({ groupId, errorCode: errorCode.UNSUPPORTED_VERSION });
  const initialized = await groups.ask(groupId, 'sharePartitions', groupId);
  if (initialized instanceof CoordinatorRefusal)
    return groupOffsets({ groupId, errorCode: initialized.errorCode });
  const { visibleById, visibleByName } = image().topics;
  const topics =
    asked ??
    [...initialized].flatMap(([topicId, partitions]) => {
      const topicName = visibleById.get(topicId)?.name;
      return topicName === undefined ? [] : [{ topicName, partitions: [...partitions] }];
    });
  // Each partition is read once, however often the request names it. Others have no state.
  const places = new Map<string, PartitionOfTopic>();
  for (const { topicName, partitions } of topics) {
    const topic = visibleByName.get(topicName);
    for (const partition of partitions)
      if (topic !== undefined && initialized.get(topic.id)?.has(partition) === true)
        places.set(`${partition}/${topicName}`, { topicId: topic.id, partition });
  }
  const offsets = await offsetsOf(dependencies, groupId, [...places.values()], withLag);
  const found = new Map(Array.from(places.keys(), (key, at) => [key, offsets[at]!]));
  return groupOffsets({
    groupId,
    topics: topics.map(({ topicName, partitions }) => ({
      topicName,
      topicId: visibleByName.get(topicName)?.id ?? zeroUuid,
      partitions: partitions.map(
        (one) => found.get(`${one}/${topicName}`) ?? withoutOffset(one, errorCode.NONE),
      ),
    })),
  });
}

async function offsetsOf(
  dependencies: ShareGroupDependencies,
  groupId: string,
  places: readonly PartitionOfTopic[],
  withLag: boolean,
): Promise<PartitionOffset[]> {
  const summaries = await Promise.all(places.map((place) => summaryOf(dependencies, { groupId, ...place })));
  const counted = places.filter((_, at) => {
    const { errorCode: code, startOffset, deliveryCompleteCount } = summaries[at]!;
    return withLag && code === errorCode.NONE && startOffset >= 0 && deliveryCompleteCount >= 0;
  });
  // The ends are read later than the start offsets, so they are not older.
  const ends = await endsOf(dependencies, counted);
  return places.map((place, at) => {
    const { errorCode: code, startOffset, leaderEpoch, deliveryCompleteCount } = summaries[at]!;
    const end = ends.get(place);
    if (code !== errorCode.NONE) return withoutOffset(place.partition, code);
    if (typeof end === 'number') return withoutOffset(place.partition, end);
    const found = { ...withoutOffset(place.partition, code), startOffset, leaderEpoch };
    if (end === undefined) return found;
    // With the start offset 100, the high watermark 150, and 20 finished records between them, the lag is 30.
    const gaps = dependencies.image().topics.visibleById.get(place.topicId)?.partitions[
      place.partition
    ]?.gaps;
    const all = end.endOffset - startOffset;
    // A gap is among the finished offsets once the group has passed it.
    const inGaps = all - offsetsBetween(gaps, startOffset, end.endOffset);
    const unfinished = all - deliveryCompleteCount - (deliveryCompleteCount < inGaps ? inGaps : 0);
    // The start offset passes deleted records only when the leader has loaded the share partition.
    return { ...found, lag: Math.max(0, Math.min(unfinished, end.endOffset - end.startOffset)) };
  });
}

/** Resolves to the ends of each partition, or an error code. */
async function endsOf(
  { replicas, leaderOffsets }: ShareGroupDependencies,
  places: readonly PartitionOfTopic[],
): Promise<ReadonlyMap<PartitionOfTopic, PartitionEnds | number>> {
  const ends = new Map<PartitionOfTopic, PartitionEnds | number>();
  for (const place of places) {
    const leader = replicas.visibleTopicById(place.topicId)?.replicas[place.partition]?.leader;
    if (leader !== undefined)
      ends.set(place, { startOffset: leader.stored.log.logStartOffset, endOffset: leader.highWatermark });
  }
  const elsewhere = places.filter((place) => !ends.has(place));
  for (const [at, end] of (await leaderOffsets.findEnds(elsewhere)).entries()) ends.set(elsewhere[at]!, end);
  return ends;
}
