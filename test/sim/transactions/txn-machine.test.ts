// Tests the decisions of the transaction coordinator: epochs, repeated requests, fencing, timeouts and expiry.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { ProducerId } from '../../../common/base/brand.ts';
import type { Producer, TransactionState } from '../../../broker/core/txn/transaction.ts';
import { told, TxnFixture } from './txn-fixture.ts';

const producer = (producerId: number, producerEpoch: number): Producer => ({
  producerId: producerId as ProducerId,
  producerEpoch,
});

test('with version 2, each transaction has its own epoch, and a late request cannot change the next one', () => {
  const txn = new TxnFixture();
  const first = txn.init();
  assert.equal(told(first), '1000/0');
  assert.equal(txn.add(first), 'NONE');
  const second = txn.end(first, true);
  assert.equal(told(second), '1000/1');
  txn.writeMarkers();
  assert.equal(txn.add(second), 'NONE');
  assert.equal(txn.add(first, 1), 'PRODUCER_FENCED');
  assert.equal(told(txn.end(first, false)), 'PRODUCER_FENCED');
  assert.equal(txn.transaction.state, 'Ongoing');
});

test('an older client keeps its epoch', () => {
  const txn = new TxnFixture();
  const only = txn.init();
  for (const isCommitted of [true, false]) {
    assert.equal(txn.add(only, 0, 0), 'NONE');
    assert.equal(told(txn.end(only, isCommitted, 0)), '1000/0');
    assert.equal(txn.add(only, 0, 0), 'CONCURRENT_TRANSACTIONS');
    txn.writeMarkers();
    assert.equal(told(txn.end(only, isCommitted, 0)), '1000/0', 'repeated');
    assert.equal(told(txn.end(only, !isCommitted, 0)), 'INVALID_TXN_STATE');
  }
});

/** Brings a transaction of epoch 5 into a state. Returns the epoch that the client has then. */
function inState(state: TransactionState): { readonly txn: TxnFixture; readonly current: Producer } {
  const txn = new TxnFixture();
  let current: Producer = txn.init();
  while (current.producerEpoch < 5) current = txn.init();
  if (state === 'Empty') return { txn, current };
  txn.add(current);
  if (state === 'Ongoing') return { txn, current };
  const next = txn.end(current, state.endsWith('Commit'));
  if (state.startsWith('Complete')) txn.writeMarkers();
  assert.equal(txn.transaction.state, state);
  return { txn, current: next };
}

test('EndTxn of version 2 gives the same answers as Kafka in each state', () => {
  // Commit, repeated commit, abort, repeated abort. Only the client's first request has the current epoch.
  const cases: Partial<Record<TransactionState, readonly [string, string, string, string]>> = {
    Empty: ['INVALID_TXN_STATE', 'PRODUCER_FENCED', '1000/6', 'PRODUCER_FENCED'],
    Ongoing: ['1000/6', 'PRODUCER_FENCED', '1000/6', 'PRODUCER_FENCED'],
    PrepareCommit: [
      'CONCURRENT_TRANSACTIONS',
      'CONCURRENT_TRANSACTIONS',
      'CONCURRENT_TRANSACTIONS',
      'INVALID_TXN_STATE',
    ],
    PrepareAbort: [
      'CONCURRENT_TRANSACTIONS',
      'INVALID_TXN_STATE',
      'CONCURRENT_TRANSACTIONS',
      'CONCURRENT_TRANSACTIONS',
    ],
    CompleteCommit: ['INVALID_TXN_STATE', '1000/6', '1000/7', 'INVALID_TXN_STATE'],
    CompleteAbort: ['INVALID_TXN_STATE', 'INVALID_TXN_STATE', '1000/7', '1000/6'],
  };
  for (const [state, expected] of Object.entries(cases)) {
    const answers = [
      [0, true],
      [-1, true],
      [0, false],
      [-1, false],
    ].map(([shift, isCommitted]) => {
      const { txn, current } = inState(state as TransactionState);
      const asked = { ...current, producerEpoch: current.producerEpoch + (shift as number) };
      return told(txn.end(asked, isCommitted as boolean));
    });
    assert.deepEqual(answers, expected, state);
  }
});

test('InitProducerId fences the producer before, and aborts its transaction', () => {
  const txn = new TxnFixture();
  const zombie = txn.init();
  txn.add(zombie);
  assert.equal(told(txn.init()), 'CONCURRENT_TRANSACTIONS');
  assert.equal(txn.transaction.state, 'PrepareAbort');
  assert.equal(told(txn.init()), 'CONCURRENT_TRANSACTIONS');
  txn.writeMarkers();
  const next = txn.init();
  assert.equal(told(next), '1000/2');
  assert.equal(txn.add(zombie), 'PRODUCER_FENCED');
  assert.equal(told(txn.end(zombie, true)), 'PRODUCER_FENCED');
  assert.equal(told(txn.init(zombie)), 'PRODUCER_FENCED');
  assert.equal(txn.add(next), 'NONE');
});

test('a producer that continues after an error gets the next epoch, and the same one for a repeated request', () => {
  const txn = new TxnFixture();
  const first = txn.init();
  assert.equal(told(txn.init(first)), '1000/1');
  assert.equal(told(txn.init(first)), '1000/1');
  assert.equal(told(txn.init()), '1000/2');
  assert.equal(told(txn.init(first)), 'PRODUCER_FENCED');
});

test('a transaction is aborted after its timeout, and not earlier', () => {
  for (const [version, resumed] of [
    [2, '1000/1'],
    [1, 'PRODUCER_FENCED'],
  ] as const) {
    const txn = new TxnFixture(version);
    const slow = txn.init(undefined, 5_000);
    txn.pass(60_000);
    txn.add(slow);
    txn.pass(4_999);
    assert.equal(txn.transaction.state, 'Ongoing');
    txn.pass(1);
    assert.equal(txn.transaction.state, 'PrepareAbort');
    assert.equal(txn.transaction.producerEpoch, 1);
    txn.writeMarkers();
    assert.equal(txn.add(slow), 'PRODUCER_FENCED');
    assert.equal(told(txn.init(slow)), resumed);
    assert.equal(txn.machine.nextDeadline(), undefined);
  }
});

test('when the epochs are used up, the next transaction gets another producer id', () => {
  const txn = new TxnFixture();
  txn.init();
  const last = producer(1000, 32_766);
  txn.machine.apply({ transactionalId: 't', transaction: { ...txn.transaction, ...last } });
  txn.add(last);
  assert.equal(told(txn.end(last, true)), 'CONCURRENT_TRANSACTIONS', 'without a new producer id');
  const end = { transactionalId: 't', ...last, isCommitted: true, clientVersion: 2 };
  const next = txn.ask('end', { ...end, freshProducerId: 7 as ProducerId });
  assert.equal(told(next), '7/0');
  assert.deepEqual([txn.transaction.producerId, txn.transaction.producerEpoch], [1000, 32_767]);
  assert.equal(txn.add(next), 'CONCURRENT_TRANSACTIONS');
  txn.writeMarkers();
  assert.equal(told(txn.end(last, true)), '7/0', 'repeated');
  assert.equal(txn.add(next), 'NONE');
});

/** A producer with the last epoch that clients can have. */
function exhausted(): { readonly txn: TxnFixture; readonly last: Producer } {
  const txn = new TxnFixture();
  txn.init();
  const last = producer(1000, 32_766);
  txn.machine.apply({
    transactionalId: 't',
    transaction: { ...txn.transaction, ...last, lastProducerEpoch: 32_765 },
  });
  return { txn, last };
}

test('no client gets the epoch that fences it: after a timeout, the end of the transaction brings another producer id', () => {
  const { txn, last } = exhausted();
  txn.add(last);
  txn.pass(60_000);
  txn.writeMarkers();
  assert.equal(txn.transaction.producerEpoch, 32_767);
  assert.equal(told(txn.end(last, false)), 'CONCURRENT_TRANSACTIONS', 'without a new producer id');
  for (const freshProducerId of [7, 8]) {
    const end = { transactionalId: 't', ...last, isCommitted: false, clientVersion: 2 };
    const next = txn.ask('end', { ...end, freshProducerId: freshProducerId as ProducerId });
    assert.equal(told(next), '7/0');
  }
  assert.equal(txn.add(producer(7, 0)), 'NONE');
});

test('a repeated InitProducerId gets the same producer, also when the epochs are used up', () => {
  const { txn, last } = exhausted();
  const former = producer(1000, 32_765);
  for (let time = 0; time < 3; time++) assert.equal(told(txn.init(former)), '1000/32766');
  const next = txn.init(last);
  assert.equal(next.producerEpoch, 0);
  assert.notEqual(next.producerId, 1000);
  for (let time = 0; time < 3; time++) assert.equal(told(txn.init(last)), told(next));
});

test('a stall of the broker moves the timeout of a transaction, also if partitions are added later', () => {
  const txn = new TxnFixture();
  const only = txn.init(undefined, 5_000);
  txn.add(only);
  txn.machine.shiftDeadlines(30_000);
  txn.pass(30_000);
  txn.add(only, 1);
  txn.pass(4_999);
  assert.equal(txn.transaction.state, 'Ongoing');
  txn.pass(1);
  assert.equal(txn.transaction.state, 'PrepareAbort');
});

test('a producer without an id is never taken for the next one', () => {
  const txn = new TxnFixture();
  txn.init();
  assert.equal(txn.add(producer(-1, 0)), 'INVALID_PRODUCER_ID_MAPPING');
});

test('verification returns the partitions of the open transaction', () => {
  const txn = new TxnFixture();
  const only = txn.init();
  txn.add(only, 0);
  txn.add(only, 2);
  const command = { transactionalId: 't', ...only, topics: [], clientVersion: 0 };
  assert.deepEqual(txn.ask('openPartitions', command), [{ topic: 'a', partitionIds: [0, 2] }]);
  const next = txn.end(only, true);
  txn.writeMarkers();
  assert.deepEqual(txn.ask('openPartitions', { ...command, ...next }), []);
});

test('a transactional id expires without use, but not during a transaction', () => {
  const txn = new TxnFixture();
  txn.add(txn.init(undefined, 900_000));
  const sweep = (): number => txn.ask('removeUnused', { transactionalIds: ['t', 'unknown'] });
  txn.now = (txn.now + 8 * 86_400_000) as typeof txn.now;
  sweep();
  assert.equal(txn.transaction.state, 'Ongoing');
  txn.pass(0);
  txn.writeMarkers();
  txn.pass(7 * 86_400_000 - 1);
  sweep();
  assert.equal(txn.transaction.state, 'CompleteAbort');
  txn.pass(1);
  sweep();
  assert.equal(txn.machine.transaction('t'), undefined);
  assert.equal(told(txn.init()), '2000/0');
});
