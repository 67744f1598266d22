// Share groups as readers of topics. The start offset of a share partition takes the place of a committed offset. It is at a share
// coordinator, so each function here fails while one of them does not respond.

import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { AnnounceChangesRequestExpiry as Expiry } from '../../../common/protocol/generated/announce-changes.ts';
import type { DescribeTopicReadersResponseGroup as TopicReader } from '../../../common/protocol/generated/describe-topic-readers.ts';
import { filtered, hasPartition, partitionsOf } from '../../core/group/consumer/partitions.ts';
import { CoordinatorRefusal } from '../../host/coordinator/held-answers.ts';
import { startOffsetsOf } from '../share-groups/group/start-offsets.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';

const unavailable = (): CoordinatorRefusal => new CoordinatorRefusal(errorCode.COORDINATOR_NOT_AVAILABLE);

/** Returns the share groups of this coordinator that read the topic. */
export async function shareReadersOf(
  dependencies: ReaderDependencies,
  topic: string,
): Promise<TopicReader[] | CoordinatorRefusal> {
  const { groups, metadata } = dependencies;
  const topicId = metadata.image().topics.visibleByName.get(topic)?.id;
  if (topicId === undefined) return [];
  const answers = await groups.askAll('shareReaders', topic);
  if (answers instanceof CoordinatorRefusal) return answers;
  const readers = await groups.inTurns(answers.flat(), async ({ reader, initialized }) => {
    const found = await startOffsetsOf(dependencies, reader.groupId, new Map([[topicId, initialized]]));
    if (found === undefined) return undefined;
    const offsets = reader.offsets.map((_, partition) => found.get(topicId)?.get(partition) ?? -1);
    // New partitions start at offset 0, also for members that may not read the topic.
    const hasRead = offsets.some((offset) => offset > 0 || (offset === 0 && reader.isSubscribed));
    return { ...reader, offsets, lastCommitMs: hasRead ? reader.lastCommitMs : -1 };
  });
  return readers.every((reader) => reader !== undefined) ? readers : unavailable();
}

/** Stores what the share groups of this coordinator lose by the expiries. */
export async function storeShareLosses(
  dependencies: ReaderDependencies,
  expiries: readonly Expiry[],
): Promise<'committed' | CoordinatorRefusal> {
  const { groups } = dependencies;
  const expiring = partitionsOf(
    expiries.map(({ topicId, partition }) => ({ topicId, partitions: [partition] })),
  );
  const all = [...groups.shards()].flatMap(({ machine }) => [...(machine?.shareGroups() ?? [])]);
  const refusals = await groups.inTurns(all, async ({ groupId, topics }) => {
    const read = filtered(expiring, (topicId, partition) =>
      hasPartition(topics.initialized, topicId, partition),
    );
    if (read.size === 0) return undefined;
    const startOffsets = await startOffsetsOf(dependencies, groupId, read);
    if (startOffsets === undefined) return unavailable();
    return groups.ask(groupId, 'shareLosses', { groupId, expiries, startOffsets });
  });
  return refusals.find((refusal) => refusal instanceof CoordinatorRefusal) ?? 'committed';
}
