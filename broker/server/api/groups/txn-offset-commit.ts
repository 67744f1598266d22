// TxnOffsetCommit (key 28), versions 0-6: commits offsets of a group as part of a transaction. They are pending until the marker of the
// transaction. `core/group/offsets/offset-commit.ts` has the rules for members.
//
// The first offsets of a transaction need a confirmation of its coordinator, like the first records of a partition (KIP-890). Up to
// version 4, the producer calls AddOffsetsToTxn first. From version 5 on, the confirmation also adds the group to the transaction.
//
// Changes by version: v2 leader epochs, COORDINATOR_LOAD_IN_PROGRESS · v3 flexible, member id and generation · v4 TRANSACTION_ABORTABLE ·
// v5 group added by the coordinator · v6 topic ids, GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  txnOffsetCommitApi,
  txnOffsetCommitResponse,
} from '../../../../common/protocol/generated/txn-offset-commit.ts';
import { commitKnownTopics, committedTopics } from './committed-topics.ts';
import type { GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

const txnTopicIdsVersion = 6;

/** Errors that producers handle only from some version on, and the error that they get before. */
const newerErrors = new Map<number, { readonly since: number; readonly before: number }>([
  [errorCode.COORDINATOR_LOAD_IN_PROGRESS, { since: 2, before: errorCode.COORDINATOR_NOT_AVAILABLE }],
  [errorCode.GROUP_ID_NOT_FOUND, { since: 6, before: errorCode.ILLEGAL_GENERATION }],
  [errorCode.STALE_MEMBER_EPOCH, { since: 6, before: errorCode.ILLEGAL_GENERATION }],
]);

export function txnOffsetCommitRoute({ groups, image }: GroupDependencies): AnyRoute {
  return route(txnOffsetCommitApi, {
    guard: (guards) => guards.txnOffsetCommit(txnTopicIdsVersion),
    quota: { kind: 'request' },
    cost: { kind: 'commit' },
    async handle(request, context) {
      const version = context.apiVersion;
      const { groupId, transactionalId, producerId, producerEpoch, memberId, groupInstanceId } = request;
      if (groupId === '')
        return txnOffsetCommitResponse({
          topics: committedTopics(request.topics, errorCode.INVALID_GROUP_ID),
        });
      const codes = await commitKnownTopics(
        image(),
        request.topics,
        version >= txnTopicIdsVersion,
        (topics) =>
          groups.commitInTransaction(
            {
              apiVersion: version,
              groupId,
              generation: request.generationIdOrMemberEpoch,
              memberId,
              groupInstanceId,
              retentionTimeMs: -1,
              topics,
              transaction: { producerId, producerEpoch },
            },
            { transactionalId, version },
            context,
          ),
      );
      const topics = committedTopics(request.topics, codes);
      for (const one of topics.flatMap(({ partitions }) => partitions)) {
        const newer = newerErrors.get(one.errorCode);
        if (newer !== undefined && version < newer.since) one.errorCode = newer.before;
      }
      return txnOffsetCommitResponse({ topics });
    },
    failure: ({ topics }, code) => txnOffsetCommitResponse({ topics: committedTopics(topics, code) }),
  });
}
