// Reads the start offsets of share groups from the share coordinators.
//
// The start offset is the first offset that a group has not finished. A reset reports it as the old position, and
// `broker/features/protection` compares it with the records that retention removes.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { TopicPartitions } from '../../../core/group/assignors/assignment.ts';
import { each } from '../../../core/group/consumer/partitions.ts';
import type { SharePartitionKey, StateSummary } from '../rules/state/share-state.ts';
import type { ShareStates } from '../share-states.ts';

export interface SummaryDependencies {
  readonly shareStates: Pick<ShareStates, 'readSummary'>;
  readonly clock: Clock;
}

/** Retries end after this time. Another broker may wait for the result, and its timeout is longer. */
const waitMs = 2_000;

/** Reads the epochs and the start offset of one share partition. Unlike the read of a leader, it fences nobody. */
export function summaryOf(
  { shareStates, clock }: SummaryDependencies,
  key: SharePartitionKey,
): Promise<StateSummary> {
  const endMs = clock.monotonic() + waitMs;
  return shareStates.readSummary(key, () => clock.monotonic() < endMs);
}

/** Resolves to the start offsets by topic and partition, -1 where the group has none. Undefined if a share coordinator does not respond. */
export async function startOffsetsOf(
  dependencies: SummaryDependencies,
  groupId: string,
  partitions: TopicPartitions,
): Promise<ReadonlyMap<TopicId, ReadonlyMap<number, number>> | undefined> {
  const keys = Array.from(each(partitions), ([topicId, partition]) => ({ groupId, topicId, partition }));
  const summaries = await Promise.all(keys.map((key) => summaryOf(dependencies, key)));
  const offsets = new Map(Array.from(partitions.keys(), (topicId) => [topicId, new Map<number, number>()]));
  for (const [at, { topicId, partition }] of keys.entries()) {
    const { errorCode: code, startOffset } = summaries[at]!;
    if (code !== errorCode.NONE && code !== errorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined;
    offsets.get(topicId)!.set(partition, code === errorCode.NONE ? startOffset : -1);
  }
  return offsets;
}
