// Guards of the APIs for producer ids and transactions.

import { isInternalTopic } from '../../core/metadata/topic-name.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
} from '../../../common/protocol/generated/add-offsets-to-txn.ts';
import {
  type AddPartitionsToTxnRequest,
  type AddPartitionsToTxnResponse,
  addPartitionsToTxnResponse,
} from '../../../common/protocol/generated/add-partitions-to-txn.ts';
import type {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from '../../../common/protocol/generated/describe-transactions.ts';
import type {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../common/protocol/generated/init-producer-id.ts';
import type {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '../../../common/protocol/generated/list-transactions.ts';
import type {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '../../../common/protocol/generated/txn-offset-commit.ts';
import type {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../../common/protocol/generated/write-txn-markers.ts';
import { hasPartition } from '../api/groups/group-dependencies.ts';
import {
  after,
  denial,
  each,
  type Guard,
  onGroup,
  onTransaction,
  open,
  topicDenial,
  whole,
} from './guard.ts';

export const initProducerId: Guard<InitProducerIdRequest, InitProducerIdResponse> = (request, call) => {
  const { transactionalId } = request;
  let code: number | undefined;
  if (transactionalId !== null) code = denial(call, 'Write', 'TransactionalId', transactionalId);
  else if (!call.mayWriteSomeTopic) code = denial(call, 'IdempotentWrite', 'Cluster');
  return code === undefined ? call.pass(request) : call.refuse(request, code);
};

/** Only brokers send the newer versions. If a topic is denied, no partition is added. */
export const addPartitionsToTxn =
  (severalTransactionsVersion: number): Guard<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse> =>
  (request, call) => {
    if (call.apiVersion >= severalTransactionsVersion)
      return call.check('ClusterAction', 'Cluster')
        ? call.pass(request)
        : addPartitionsToTxnResponse({ errorCode: errorCode.CLUSTER_AUTHORIZATION_FAILED });
    const code = denial(call, 'Write', 'TransactionalId', request.v3AndBelowTransactionalId);
    if (code !== undefined) return call.refuse(request, code);
    const names = request.v3AndBelowTopics.map(({ name }) => name);
    const denied = new Set(
      names.filter((name) => !call.check('Write', 'Topic', name) || isInternalTopic(name)),
    );
    if (denied.size === 0) return call.pass(request);
    const response = call.refuse(request, errorCode.OPERATION_NOT_ATTEMPTED)!;
    for (const { name, resultsByPartition } of response.resultsByTopicV3AndBelow)
      for (const result of resultsByPartition) {
        if (denied.has(name)) result.partitionErrorCode = errorCode.TOPIC_AUTHORIZATION_FAILED;
        else if (!hasPartition(call.topics.visibleByName.get(name), result.partitionIndex))
          result.partitionErrorCode = errorCode.UNKNOWN_TOPIC_OR_PARTITION;
      }
    return response;
  };

export const addOffsetsToTxn: Guard<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse> = onTransaction(
  onGroup('Read'),
);

export const txnOffsetCommit = (
  txnTopicIdsVersion: number,
): Guard<TxnOffsetCommitRequest, TxnOffsetCommitResponse> =>
  onTransaction(
    onGroup(
      'Read',
      each(['topics', 'topics'], (topic, call) =>
        topicDenial(call, 'Read', topic, call.apiVersion >= txnTopicIdsVersion),
      ),
    ),
  );

/** Coordinators write markers. Administrators do it to end a hanging transaction. */
export const writeTxnMarkers: Guard<WriteTxnMarkersRequest, WriteTxnMarkersResponse> = whole((_, call) =>
  call.allows('Alter', 'Cluster') ? undefined : denial(call, 'ClusterAction', 'Cluster'),
);

export const describeTransactions: Guard<DescribeTransactionsRequest, DescribeTransactionsResponse> = after(
  each(['transactionalIds', 'transactionStates'], (id, call) =>
    denial(call, 'Describe', 'TransactionalId', id),
  ),
  ({ transactionStates }, call) => {
    for (const state of transactionStates)
      state.topics = state.topics.filter(({ topic }) => call.allows('Describe', 'Topic', topic));
  },
);

export const listTransactions: Guard<ListTransactionsRequest, ListTransactionsResponse> = after(
  open,
  (response, call) => {
    response.transactionStates = response.transactionStates.filter(({ transactionalId }) =>
      call.allows('Describe', 'TransactionalId', transactionalId),
    );
  },
);
