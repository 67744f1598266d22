// AlterShareGroupOffsets (key 91, KIP-932), version 0. Sets the start offsets of a share group without members, and creates the group if
// necessary. The states and delivery counts of the records in these partitions are dropped. With the offset -1, `share.auto.offset.reset`
// applies again.

import type { TopicId } from '../../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../../common/base/uuid.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import {
  alterShareGroupOffsetsApi,
  type AlterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsRequestPartition as AskedPartition,
  type AlterShareGroupOffsetsResponse,
  alterShareGroupOffsetsResponse as response,
} from '../../../../../common/protocol/generated/alter-share-group-offsets.ts';
import {
  changedSincePlan,
  changedSincePlanMessage,
  ShownTopics,
} from '../../../../../common/protocol/history/shown-topics.ts';
import { hasShareGroups } from '../../../../core/metadata/features.ts';
import { listedCount } from '../../../../core/metadata/feature-records/fold.ts';
import type { TopicImage } from '../../../../core/metadata/topics.ts';
import { type AnyRoute, route } from '../../../../server/route.ts';
import { type ShareGroupDependencies, unknownPartitionMessage } from './share-group-dependencies.ts';
import { alterShareGroupOffsetsGuard } from '../guards.ts';
import { assert } from '../../../../../common/base/assert.ts';

export const alterShareGroupOffsetsRoute = (dependencies: ShareGroupDependencies): AnyRoute =>
  route(alterShareGroupOffsetsApi, {
    guard: alterShareGroupOffsetsGuard,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) => alter(dependencies, request),
    failure: (_request, code) => response({ errorCode: code }),
  });

type StateResult = Pick<AlterShareGroupOffsetsResponse, 'errorCode' | 'errorMessage'>;

function problemOf(topic: TopicImage | undefined, asked: AskedPartition): StateResult | undefined {
  const { partitionIndex, startOffset } = asked;
  if (topic === undefined || partitionIndex < 0 || partitionIndex >= listedCount(topic))
    return { errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: unknownPartitionMessage };
  if (startOffset >= -1 && startOffset < Number.MAX_SAFE_INTEGER) return undefined;
  return { errorCode: errorCode.INVALID_REQUEST, errorMessage: 'The start offset is out of range.' };
}

async function alter(
  { stateWorker, image }: ShareGroupDependencies,
  { groupId, topics, unknownTags }: AlterShareGroupOffsetsRequest,
): Promise<AlterShareGroupOffsetsResponse> {
  if (!hasShareGroups(image().features)) return response({ errorCode: errorCode.UNSUPPORTED_VERSION });
  if (groupId === '') return response({ errorCode: errorCode.INVALID_GROUP_ID });
  const { visibleByName } = image().topics;
  // A client that executes a plan adds a tag with the topics as the plan has shown them. The request is refused if the same names and
  // offsets may mean other records by now.
  const shown = ShownTopics.in(unknownTags);
  for (const { topicName, partitions } of shown === undefined ? [] : topics)
    if (
      partitions.some((one) => shown!.hasChanged(topicName, visibleByName.get(topicName), one.partitionIndex))
    )
      return response({ errorCode: changedSincePlan, errorMessage: changedSincePlanMessage });
  // If a partition is named twice, its last offset counts.
  const offsets = new Map<TopicId, Map<number, number>>();
  for (const { topicName, partitions } of topics) {
    const topic = visibleByName.get(topicName);
    for (const one of partitions)
      if (problemOf(topic, one) === undefined)
        offsets.set(
          topic!.id,
          (offsets.get(topic!.id) ?? new Map()).set(one.partitionIndex, one.startOffset),
        );
  }
  const wanted = Array.from(offsets, ([topicId, ofTopic]) => ({
    topicId,
    partitions: Array.from(ofTopic, ([partition, startOffset]) => ({ partition, startOffset })),
  }));
  const outcome = await stateWorker.reset(groupId, wanted);
  assert(outcome.kind !== 'repeated', 'only a reset with an id can be repeated');
  if (outcome.kind === 'refused')
    return response({ errorCode: outcome.refusal.errorCode, errorMessage: outcome.refusal.message ?? null });
  const found = new Map<string, StateResult>();
  for (const [at, { topicId, partitions }] of wanted.entries())
    for (const [index, { partition }] of partitions.entries())
      found.set(`${topicId}/${partition}`, outcome.results[at]![index]!);
  return response({
    responses: topics.map(({ topicName, partitions }) => {
      const topic = visibleByName.get(topicName);
      return {
        topicName,
        topicId: topic?.id ?? zeroUuid,
        partitions: partitions.map((one) => {
          const result = problemOf(topic, one) ?? found.get(`${topic!.id}/${one.partitionIndex}`)!;
          return {
            partitionIndex: one.partitionIndex,
            errorCode: result.errorCode,
            errorMessage: result.errorMessage,
          };
        }),
      };
    }),
  });
}
