// Transactions, and the ids of all producers. The code of the coordinator is loaded when the cluster uses transactions.

import { ProducerIdAllocator } from '../host/controller/producer-id-allocator.ts';
import type { CoordinatorHost } from '../host/coordinator/coordinator-host.ts';
import { transactionTopic } from '../host/coordinator/internal-topics.ts';
import { TransactionMarkers } from '../host/coordinator/transaction-markers.ts';
import { Transactions } from '../host/transactions/transactions.ts';
import { batchBytesMax } from '../limits.ts';
import { observeTransactions } from '../observe/transaction-gauges.ts';
import { addOffsetsToTxnRoute } from '../server/api/transactions/add-offsets-to-txn.ts';
import {
  addPartitionsToTxn,
  addPartitionsToTxnRoute,
} from '../server/api/transactions/add-partitions-to-txn.ts';
import { describeTransactionsRoute } from '../server/api/transactions/describe-transactions.ts';
import { endTxnRoute } from '../server/api/transactions/end-txn.ts';
import { initProducerIdRoute } from '../server/api/transactions/init-producer-id.ts';
import { listTransactionsRoute } from '../server/api/transactions/list-transactions.ts';
import { writeTxnMarkersRoute } from '../server/api/transactions/write-txn-markers.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export interface TransactionsPart extends Part {
  readonly transactions: Transactions;
}

export function transactionsPart(
  context: BrokerContext,
  { replicas, membership, partitionVerifier, coordinatorReads }: PartitionsPart,
  groups: Pick<CoordinatorHost, 'endTransaction' | 'partitionOf'>,
): TransactionsPart {
  const { ports, brokerId, metadata, controller, config, image, cluster } = context;
  const producerIds = new ProducerIdAllocator({ metadata, controller, brokerId });
  const markers = new TransactionMarkers({ ...ports, replicas, groups, image: context.image });
  const tasks = context.tasks.child('transactions');
  const transactions = new Transactions({
    ...ports,
    tasks,
    nodeTasks: cluster.tasks,
    brokerId,
    metadata,
    membership,
    replicas,
    readPath: coordinatorReads,
    producerIds,
    writeMarkers: (request) => markers.write(request),
    peers: cluster.peers?.('txn-marker-sender'),
    config,
    batchBytesMax,
  });
  const dependencies = { transactions, producerIds, groups, image, topics: context.internalTopics };
  partitionVerifier.useCoordinator((request, version) => addPartitionsToTxn(dependencies, request, version));
  return {
    transactions,
    routes: [
      addOffsetsToTxnRoute(dependencies),
      addPartitionsToTxnRoute(dependencies),
      describeTransactionsRoute(dependencies),
      endTxnRoute(dependencies),
      initProducerIdRoute({ ...dependencies, producerBudget: ports.budgets.producers, tasks }),
      listTransactionsRoute(dependencies),
      writeTxnMarkersRoute(markers),
    ],
    coordinator: { keyType: 1, topic: transactionTopic },
    start: () => transactions.start(),
    observe: (registry) => observeTransactions({ ...context, replicas, transactions }, registry, ports.clock),
    onMetadata: (delta) => transactions.onMetadata(delta),
    onLateLeader: (topic) => transactions.onLateLeader(topic),
    stop: () => transactions.stop(),
  };
}
