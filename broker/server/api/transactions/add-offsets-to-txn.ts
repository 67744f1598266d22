// AddOffsetsToTxn (key 25), versions 0-4. Adds the partition with the offsets of a group to a transaction, before the producer commits
// these offsets. Clients of transaction version 2 do not need it: the group coordinator adds the partition.
//
// Changes by version: v2 PRODUCER_FENCED · v3 flexible · v4 TRANSACTION_ABORTABLE

import type { ProducerId } from '../../../../common/base/brand.ts';
import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import type { CoordinatorHost } from '../../../host/coordinator/coordinator-host.ts';
import { type InternalTopics, offsetsTopic } from '../../../host/coordinator/internal-topics.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  addOffsetsToTxnApi,
  addOffsetsToTxnResponse,
} from '../../../../common/protocol/generated/add-offsets-to-txn.ts';
import { route, type AnyRoute } from '../../route.ts';
import { knownCode, type TransactionDependencies } from './transaction-dependencies.ts';

const fencedVersion = 2;

export function addOffsetsToTxnRoute({
  transactions,
  topics,
  groups,
}: Pick<TransactionDependencies, 'transactions'> & {
  readonly topics: Pick<InternalTopics, 'ensure'>;
  readonly groups: Pick<CoordinatorHost, 'partitionOf'>;
}): AnyRoute {
  return route(addOffsetsToTxnApi, {
    guard: (guards) => guards.addOffsetsToTxn,
    quota: { kind: 'request' },
    cost: { kind: 'urgent' },
    async handle({ transactionalId, producerId, producerEpoch, groupId }, { apiVersion }) {
      await topics.ensure(offsetsTopic);
      const partition = groups.partitionOf(groupId);
      if (partition === undefined)
        return addOffsetsToTxnResponse({ errorCode: errorCode.COORDINATOR_NOT_AVAILABLE });
      const coordinator = await transactions.coordinator();
      const answer = await coordinator.addPartitions({
        transactionalId,
        producerId: producerId as ProducerId,
        producerEpoch,
        topics: [{ topic: offsetsTopic.name, partitionIds: [partition] }],
        clientVersion: 0,
      });
      const code = answer instanceof CoordinatorRefusal ? answer.errorCode : answer;
      return addOffsetsToTxnResponse({ errorCode: knownCode(code, apiVersion, fencedVersion) });
    },
    failure: (_request, code) => addOffsetsToTxnResponse({ errorCode: code }),
  });
}
