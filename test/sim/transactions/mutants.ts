/** Bugs of transactions that are planted in the brokers of a cluster to test that the simulation finds them. */
import type { HuntedBug } from '../../env/mutants.contract.ts';
import type { PlantedBug } from '../../env/planted-bug.ts';

export const mutants: readonly (PlantedBug & HuntedBug)[] = [
  {
    name: 'a transaction has the producer epoch of the one before',
    file: 'broker/core/txn/transaction.ts',
    find: 'lastProducerEpoch: before.producerEpoch,',
    replace: 'lastProducerEpoch: before.producerEpoch, ...{ producerEpoch: before.producerEpoch },',
    words: ['lateRequests'],
  },
  {
    name: 'a new coordinator does not send the markers of its predecessor',
    file: 'broker/host/transactions/txn-shard.ts',
    find: 'if (isPrepared(transaction)) this.#sendWhenCommitted(transaction);',
    replace: '',
    words: ['killedCoordinator'],
  },
  {
    name: 'a new producer does not abort the open transaction of the one before',
    file: 'broker/core/txn/producer-init.ts',
    find: "if (before.state === 'Ongoing') {",
    replace: 'if (before === null) {',
  },
  {
    name: 'a batch is stored although the coordinator has refused its partition',
    file: 'broker/host/replication/transactional-batches.ts',
    find: 'code === errorCode.NONE ? verifications',
    replace: 'code >= 0 ? verifications',
  },
  {
    name: 'the marker of a transaction ends the verification of the next one',
    file: 'broker/host/replication/transaction-end.ts',
    find: 'marker.producerEpoch - (isNextEpoch ? 1 : 0)',
    replace: 'marker.producerEpoch - (isNextEpoch ? 0 : 0)',
  },
  {
    name: 'consumers read the records of open transactions',
    file: 'broker/host/replication/replica.ts',
    find: 'return Math.min(unstable, this.highWatermark) as Offset;',
    replace: 'return this.highWatermark;',
  },
  {
    name: 'aborted transactions are missing in Fetch responses',
    file: 'broker/log/transaction-index.ts',
    find: 'if (one.firstOffset < to) found.push(one);',
    replace: '',
  },
  {
    name: 'transactions have no timeout',
    file: 'broker/core/txn/txn-machine.ts',
    find: "if (transaction?.state !== 'Ongoing')",
    replace: 'if (transaction !== undefined)',
  },
  {
    name: 'a group shows its old offsets while a transaction ends',
    file: 'broker/core/group/offset-fetch.ts',
    find: 'requireStable && view.pending',
    replace: 'false && view.pending',
  },
  {
    name: 'a new coordinator takes pending offsets for committed ones',
    file: 'broker/host/coordinator/group-transactions.ts',
    find: "machine.apply({ ...producer, type: 'PendingOffset', key: record.key, value: record.value });",
    replace: 'machine.apply(record);',
  },
  {
    name: 'markers are sent before the decision is committed',
    file: 'broker/host/transactions/txn-shard.ts',
    find: 'partition.stored.log.logEndOffset',
    replace: 'partition.highWatermark',
    words: ['isolatedCoordinator'],
  },
  {
    name: 'a coordinator rejects a producer without the confirmation of its followers',
    file: 'broker/host/transactions/txn-shard.ts',
    find: '!this.partition.hasFollowers',
    replace: 'true',
    words: ['replacedCoordinator'],
  },
  {
    name: 'the coordinator accepts requests of earlier epochs',
    file: 'broker/core/txn/txn-view.ts',
    find: 'known.producerEpoch === producer.producerEpoch',
    replace: 'known.producerEpoch >= producer.producerEpoch',
    words: ['lateRequests'],
  },
  {
    name: 'a former member of a group commits offsets in a transaction',
    file: 'broker/core/group/consumer/consumer-offsets.ts',
    find: 'isTransactional && identity.isAnonymous',
    replace: 'isTransactional',
    words: ['copiedRecords'],
  },
  {
    name: 'compaction goes beyond the last stable offset',
    file: 'broker/host/background-work.ts',
    find: 'lastStableOffset',
    replace: 'highWatermark',
    words: ['rewrittenLog'],
  },
];
