// AddPartitionsToTxn (key 24), versions 0-5. Adds partitions to a transaction before a producer writes to them. If one of the partitions
// does not exist, none is added: it gets UNKNOWN_TOPIC_OR_PARTITION, and the others get OPERATION_NOT_ATTEMPTED.
//
// Clients send a single transaction, up to version 3. Leaders of partitions send many, from version 4 on (KIP-890). They add the
// partitions of new clients, and only verify those of older clients: a partition that is not in the transaction gets
// TRANSACTION_ABORTABLE.
//
// In a fold, a leader that verifies a batch for a closed partition also names the target, and the coordinator adds the target.
// A leader that names no target sees the partition as open. If this broker sees it as closed, its metadata lacks the undo of the fold, and
// it might send no marker to the partition. So it answers with a temporary error until its metadata has caught up.
//
// A mirrored partition gets POLICY_VIOLATION, or a temporary error while it is being promoted or stopped.
//
// Changes by version: v2 PRODUCER_FENCED · v3 flexible · v4 several transactions, verification · v5 TRANSACTION_ABORTABLE

import type { ProducerId } from '../../../../common/base/brand.ts';
import { isClosed } from '../../../core/metadata/feature-records/fold.ts';
import { isWritable } from '../../../core/metadata/feature-records/topic-mirror.ts';
import type { TopicsImage } from '../../../core/metadata/topics.ts';
import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { foldTargetTag } from '../../../host/coordinator/partition-verifier.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  addPartitionsToTxnApi,
  addPartitionsToTxnRequestTransaction,
  addPartitionsToTxnResponse,
  type AddPartitionsToTxnRequest,
  type AddPartitionsToTxnRequestTransaction,
  type AddPartitionsToTxnResponse,
} from '../../../../common/protocol/generated/add-partitions-to-txn.ts';
import type { MirrorPhase } from '../../../../common/protocol/mirror/topic-mirror.ts';
import { numberIn } from '../../../../common/protocol/number-tag.ts';
import { hasPartition } from '../groups/group-dependencies.ts';
import { allInSlices, type SlicedRequest } from '../../request-slicer.ts';
import { route, type AnyRoute } from '../../route.ts';
import { knownCode, type TransactionDependencies } from './transaction-dependencies.ts';

const severalTransactionsVersion = 4;
const fencedVersion = 2;

type CodeOf = (topic: string, partition: number) => ErrorCode;

export function addPartitionsToTxnRoute(dependencies: TransactionDependencies): AnyRoute {
  return route(addPartitionsToTxnApi, {
    guard: (guards) => guards.addPartitionsToTxn(severalTransactionsVersion),
    quota: { kind: 'request', isFromBroker: (_, version) => version >= severalTransactionsVersion },
    cost: { kind: 'urgent' },
    handle: (request, context) => addPartitionsToTxn(dependencies, request, context.apiVersion, context),
    failure: (request, code, { apiVersion }) =>
      responseOf(
        transactionsOf(request, apiVersion).map((transaction) => ({
          transaction,
          codeOf: () => code as ErrorCode,
        })),
        apiVersion,
      ),
    overlaps: true,
  });
}

/** `PartitionVerifier` calls it directly if the coordinator is on this broker. */
export async function addPartitionsToTxn(
  dependencies: TransactionDependencies,
  request: AddPartitionsToTxnRequest,
  version: number,
  sliced?: SlicedRequest,
): Promise<AddPartitionsToTxnResponse> {
  const results = await allInSlices(sliced, transactionsOf(request, version), async (transaction) => ({
    transaction,
    codeOf: await decide(dependencies, transaction, version),
  }));
  return responseOf(results, version);
}

const transactionsOf = (
  request: AddPartitionsToTxnRequest,
  version: number,
): readonly AddPartitionsToTxnRequestTransaction[] =>
  version >= severalTransactionsVersion
    ? request.transactions
    : [
        addPartitionsToTxnRequestTransaction({
          transactionalId: request.v3AndBelowTransactionalId,
          producerId: request.v3AndBelowProducerId,
          producerEpoch: request.v3AndBelowProducerEpoch,
          topics: request.v3AndBelowTopics,
        }),
      ];

const endingPhases: readonly (MirrorPhase | undefined)[] = ['holding', 'promoting', 'stopping'];

/** Undefined if clients may write to all these partitions. They must exist. */
function mirrorRefusal(
  topics: AddPartitionsToTxnRequestTransaction['topics'],
  byName: TopicsImage['visibleByName'],
): CodeOf | undefined {
  const mirrored = topics.filter(({ name, partitions }) =>
    partitions.some((one) => !isWritable(byName.get(name)!, one)),
  );
  if (mirrored.length === 0) return undefined;
  const refused = mirrored.filter(({ name }) => !endingPhases.includes(byName.get(name)!.mirror?.phase));
  if (refused.length === 0) return () => errorCode.COORDINATOR_LOAD_IN_PROGRESS;
  const names = new Set(refused.map(({ name }) => name));
  return (topic) => (names.has(topic) ? errorCode.POLICY_VIOLATION : errorCode.OPERATION_NOT_ATTEMPTED);
}

async function decide(
  { transactions, image }: TransactionDependencies,
  {
    transactionalId,
    producerId,
    producerEpoch,
    verifyOnly,
    topics,
    unknownTags,
  }: AddPartitionsToTxnRequestTransaction,
  version: number,
): Promise<CodeOf> {
  const { visibleByName } = image().topics;
  const exists = (topic: string, partition: number): boolean =>
    hasPartition(visibleByName.get(topic), partition);
  if (topics.some(({ name, partitions }) => partitions.some((one) => !exists(name, one))))
    return (topic, partition) =>
      exists(topic, partition) ? errorCode.OPERATION_NOT_ATTEMPTED : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const refusal = mirrorRefusal(topics, visibleByName);
  if (refusal !== undefined) return refusal;
  const foldTarget = verifyOnly ? numberIn(unknownTags, foldTargetTag) : undefined;
  if (foldTarget !== undefined && !topics.every(({ name }) => exists(name, foldTarget)))
    return () => errorCode.INVALID_REQUEST;
  const isFromLeader = version >= severalTransactionsVersion && foldTarget === undefined;
  if (
    isFromLeader &&
    topics.some(({ name, partitions }) => partitions.some((one) => isClosed(visibleByName.get(name)!, one)))
  )
    return () => errorCode.COORDINATOR_LOAD_IN_PROGRESS;
  const command = {
    foldTarget,
    transactionalId,
    producerId: producerId as ProducerId,
    producerEpoch,
    topics: topics.map(({ name, partitions }) => ({ topic: name, partitionIds: partitions })),
    clientVersion: version >= severalTransactionsVersion ? 2 : 0,
  };
  const coordinator = await transactions.coordinator();
  const answer = verifyOnly
    ? await coordinator.openPartitions(command)
    : await coordinator.addPartitions(command);
  if (answer instanceof CoordinatorRefusal) return () => answer.errorCode;
  if (typeof answer === 'number') return () => knownCode(answer, version, fencedVersion);
  return (topic, partition) =>
    answer.some((one) => one.topic === topic && one.partitionIds.includes(partition))
      ? errorCode.NONE
      : errorCode.TRANSACTION_ABORTABLE;
}

interface Result {
  readonly transaction: AddPartitionsToTxnRequestTransaction;
  readonly codeOf: CodeOf;
}

function responseOf(results: readonly Result[], version: number): AddPartitionsToTxnResponse {
  const byTransaction = results.map(({ transaction: { transactionalId, topics }, codeOf }) => ({
    transactionalId,
    topicResults: topics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({
        partitionIndex,
        partitionErrorCode: codeOf(name, partitionIndex),
      })),
    })),
  }));
  return addPartitionsToTxnResponse(
    version >= severalTransactionsVersion
      ? { resultsByTransaction: byTransaction }
      : { resultsByTopicV3AndBelow: byTransaction[0]!.topicResults },
  );
}
