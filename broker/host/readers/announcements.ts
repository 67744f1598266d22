// Tells the coordinators of all groups about a change, before it happens.

import { partitionsPerRequestMax } from '../../core/controller/topic-creation.ts';
import { errorCode } from '../../protocol/error-codes.ts';
import {
  announceChangesApi,
  type AnnounceChangesRequest,
  type AnnounceChangesResponse,
} from '../../protocol/generated/announce-changes.ts';
import { CoordinatorRefusal } from '../coordinator/held-answers.ts';
import { offsetsTopicName } from '../coordinator/internal-topics.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';

/** Expiries in one request. */
export const expiriesMax = 1_000;

/** Answers AnnounceChanges, when the records that it causes are committed. */
export async function receiveAnnouncement(
  { groups, metadata }: ReaderDependencies,
  request: AnnounceChangesRequest,
): Promise<AnnounceChangesResponse> {
  const { shards, growths, expiries } = request;
  let added = 0;
  for (const { topicId, from, to } of growths) {
    const count = metadata.image().topics.byId.get(topicId)?.partitions.length ?? -1;
    // The metadata here may be older than that of the sender, which tries again.
    if (from > count) return { errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION };
    added += from < 0 ? Infinity : Math.max(1, to - from);
  }
  if (added > partitionsPerRequestMax || expiries.length > expiriesMax)
    return { errorCode: errorCode.INVALID_REQUEST };
  const led = new Set<number>(Array.from(groups.shards(), ({ partition }) => partition.partition));
  if (shards.some((shard) => !led.has(shard))) return { errorCode: errorCode.NOT_COORDINATOR };
  const answers = await groups.askAll('announce', request);
  return { errorCode: answers instanceof CoordinatorRefusal ? answers.errorCode : errorCode.NONE };
}

/** Resolves to undefined if all coordinators have stored the change. Otherwise it names one that has not. */
export async function announce(
  dependencies: ReaderDependencies,
  changes: Omit<AnnounceChangesRequest, 'shards'>,
): Promise<string | undefined> {
  const { metadata, calls } = dependencies;
  const partitions = metadata.image().topics.byName.get(offsetsTopicName)?.partitions ?? [];
  const byLeader = Map.groupBy(partitions.keys(), (index) => partitions[index]!.leader);
  const problems = await Promise.all(
    Array.from(byLeader, async ([leader, shards]) => {
      if (calls.lacksOwnApis(leader)) return undefined;
      const response = await calls.ask(leader, announceChangesApi, { ...changes, shards }, (request) =>
        receiveAnnouncement(dependencies, request),
      );
      if (response?.errorCode === errorCode.NONE) return undefined;
      return leader < 0
        ? `${offsetsTopicName}-${shards[0]} has no leader`
        : `the group coordinator on broker ${leader} is not available`;
    }),
  );
  return problems.find((problem) => problem !== undefined);
}
