// Finds records that the source cluster has got after the promotion of their topic. They come from a producer that nobody has moved, and
// no consumer here will ever read them.
//
// After a failback, the former source grows too, but with the records of this cluster. It then has the reset marker of the promotion.

import type { Cluster } from '../../../../client/cluster.ts';
import { sendFetch } from '../../../../client/fetch-request.ts';
import { latestTimestamp } from '../../../../client/offsets.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
  listOffsetsRequestTopic,
} from '../../../../common/protocol/generated/list-offsets.ts';
import { describeMirrorsApi } from '../../../../common/protocol/generated/describe-mirrors.ts';
import {
  batchBaseOffset,
  batchHeaderBytes,
  batchProducerId,
} from '../../../../common/protocol/record-batch.ts';
import { resetProducerId } from '../../../core/partition/producer-id-ranges.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { lateOffsetsOf, type LateWriteTally } from '../rules/sync/late-write-tally.ts';

interface SourcePartition {
  readonly topic: string;
  readonly index: number;
  readonly leaderId: number;
}

async function partitionsAtSource(
  source: Cluster,
  promoted: ReadonlyMap<string, TopicImage>,
): Promise<SourcePartition[]> {
  const { topics } = await source.metadata([...promoted.keys()]);
  return topics.flatMap(({ name, topicId, partitions }) => {
    const local = promoted.get(name ?? '');
    const copiedId = local?.mirror?.sourceTopicId;
    if (local === undefined || (copiedId !== zeroUuid && copiedId !== topicId)) return [];
    return partitions.map(({ partitionIndex, leaderId }) => ({
      topic: local.name,
      index: partitionIndex,
      leaderId,
    }));
  });
}

/** Leaves out the partitions with an error. */
async function endOffsets(
  source: Cluster,
  leaderId: number,
  partitions: readonly SourcePartition[],
): Promise<(SourcePartition & { readonly end: number })[]> {
  const topics = [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, own]) =>
    listOffsetsRequestTopic({
      name,
      partitions: own.map(({ index }) =>
        listOffsetsRequestPartition({ partitionIndex: index, timestamp: latestTimestamp }),
      ),
    }),
  );
  const connection = await source.node(leaderId);
  const response = await connection.request(
    listOffsetsApi,
    listOffsetsRequest({ replicaId: -1, topics, timeoutMs: 10_000 }),
  );
  return response.topics.flatMap(({ name, partitions: answers }) =>
    answers
      .filter((answer) => answer.errorCode === errorCode.NONE)
      .map(({ partitionIndex, offset }) => ({ topic: name, index: partitionIndex, leaderId, end: offset })),
  );
}

async function hasResetMarker(
  source: Cluster,
  local: TopicImage,
  { index, leaderId }: SourcePartition,
): Promise<boolean> {
  const state = local.mirror?.partitions[index];
  // Only Caudal can mirror the topic back.
  if (state === undefined || !(await source.node(leaderId)).serves(describeMirrorsApi)) return false;
  // The markers of the transactions that were open stand before the reset marker.
  const commits = state.unmarkedTransactions.filter(({ isCommitted }) => isCommitted).length;
  const offset = state.resetOffset + state.abortedTransactionCount + commits;
  const route = { topic: local.name, topicId: zeroUuid as TopicId, partitions: [] };
  const positions = new Map([[index, offset]]);
  const [answer] = await sendFetch(source, {
    leaderId,
    route,
    positions,
    maxWaitMs: 0,
    readCommitted: false,
    partitionBytesMax: 1,
    passesBarrier: true,
  });
  if (answer === undefined || answer.records.length < batchHeaderBytes) return false;
  return (
    batchBaseOffset(answer.records, 0) === offset && batchProducerId(answer.records, 0) === resetProducerId
  );
}

/** Adds its findings to `tally`. Rejects with the errors of the client. */
export async function findLateWrites(
  source: Cluster,
  promoted: ReadonlyMap<string, TopicImage>,
  tally: LateWriteTally,
): Promise<void> {
  const partitions = (await partitionsAtSource(source, promoted)).filter(({ leaderId }) => leaderId >= 0);
  const probed = new Set<string>();
  for (const [leaderId, own] of Map.groupBy(partitions, (partition) => partition.leaderId)) {
    for (const partition of await endOffsets(source, leaderId, own)) {
      const { topic, index, end } = partition;
      const local = promoted.get(topic);
      if (local === undefined || tally.isCopiedBack(topic)) continue;
      const count = lateOffsetsOf(local, index, end);
      if (count > 0 && !probed.has(topic)) {
        probed.add(topic);
        if (await hasResetMarker(source, local, partition)) tally.onCopiedBack(topic);
      }
      tally.onCounted(topic, index, count);
    }
  }
}
