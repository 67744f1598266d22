/**
 * The transaction coordinator gets sequences of requests, in order and out of order. The answers are those of Apache Kafka,
 * except for the documented differences (`onKafka`).
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  listTransactionsApi,
  listTransactionsRequest,
  type ListTransactionsRequest,
} from '../../../common/protocol/generated/list-transactions.ts';
import type { WireIdentity } from '../../support/wire/transaction-requests.ts';
import { untilFree, RawProducer } from '../../support/wire/raw-producer.ts';
import { brokerOfFile, eventually, onKafka } from '../../support/brokers/peer-fixture.ts';

const broker = brokerOfFile({
  'transaction.state.log.num.partitions': '4',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200',
});

let ids = 0;

async function producer(): Promise<RawProducer> {
  const one = new RawProducer(broker().client, `txn-${ids++}`);
  await one.findCoordinator();
  return one;
}

const epochAfter = ({ producerId, producerEpoch }: WireIdentity, count: number): WireIdentity => ({
  producerId,
  producerEpoch: producerEpoch + count,
});

test('a client of each older version commits and aborts, and keeps its epoch', async () => {
  const topic = await broker().topic({ partitions: 2 });
  for (let version = 0; version <= 4; version++) {
    const one = await producer();
    const who = await one.init({ version });
    assert.equal(who.code, 'NONE');
    for (const committed of [true, false]) {
      const adding = { version: Math.min(version, 3) };
      assert.deepEqual(await untilFree(() => one.add(who, { [topic]: [0, 1] }, adding)), ['NONE', 'NONE']);
      assert.equal(await one.addOffsets(who, 'g', version), 'NONE');
      const ended = await one.end(who, committed, version);
      assert.deepEqual(ended, { code: 'NONE', producerId: -1, producerEpoch: -1 });
      assert.equal(await one.settled(), committed ? 'CompleteCommit' : 'CompleteAbort');
      assert.equal((await one.end(who, committed, version)).code, 'NONE', 'repeated');
      assert.equal((await one.end(who, !committed, version)).code, 'INVALID_TXN_STATE');
    }
  }
});

test('a client of transaction version 2 gets a new epoch with each transaction', async () => {
  const topic = await broker().topic();
  const one = await producer();
  let who: WireIdentity = await one.init();
  for (const committed of [true, false, true]) {
    const adding = { version: 5 };
    assert.deepEqual(await untilFree(() => one.add(who, { [topic]: [0] }, adding)), ['NONE']);
    const ended = await one.end(who, committed);
    assert.deepEqual(ended, { code: 'NONE', ...epochAfter(who, 1) });
    await one.settled();
    assert.deepEqual(await one.end(who, committed), ended, 'repeated');
    assert.deepEqual(await one.add(who, { [topic]: [0] }, adding), ['PRODUCER_FENCED']);
    who = ended;
  }
});

test('EndTxn out of order', async () => {
  const topic = await broker().topic();
  const answers: string[] = [];
  const tell = async (one: RawProducer, who: WireIdentity): Promise<void> => {
    for (const committed of [true, false])
      for (const shift of [0, -1]) {
        answers.push((await one.end(epochAfter(who, shift), committed)).code);
        await one.settled();
      }
  };
  const empty = await producer();
  const first = await empty.init();
  answers.push((await empty.end(first, true)).code);
  answers.push((await empty.end(first, true, 4)).code);
  answers.push((await empty.end(first, false, 4)).code);
  for (const committed of [true, false]) {
    const one = await producer();
    const who = await one.init();
    await one.add(who, { [topic]: [0] }, { version: 5 });
    const next = await one.end(who, committed);
    await one.settled();
    await tell(one, next);
  }
  const expected = [
    ['INVALID_TXN_STATE', 'INVALID_TXN_STATE', 'INVALID_TXN_STATE'],
    // After a commit: commit, repeated commit, abort with the next epoch, and the epoch two before.
    ['INVALID_TXN_STATE', 'NONE', 'NONE', 'PRODUCER_FENCED'],
    ['INVALID_TXN_STATE', 'INVALID_TXN_STATE', 'NONE', 'PRODUCER_FENCED'],
  ];
  assert.deepEqual(answers, expected.flat());
});

test('requests of unknown and of fenced producers', async () => {
  const topic = await broker().topic();
  const one = await producer();
  const nobody = { producerId: 7, producerEpoch: 0 };
  assert.deepEqual(await one.add(nobody, { [topic]: [0] }), ['INVALID_PRODUCER_ID_MAPPING']);
  assert.equal((await one.end(nobody, true)).code, 'INVALID_PRODUCER_ID_MAPPING');
  assert.equal(await one.addOffsets(nobody, 'g'), 'INVALID_PRODUCER_ID_MAPPING');
  const zombie = await one.init();
  const current = await one.init();
  assert.deepEqual(current, { ...epochAfter(zombie, 1), code: 'NONE' });
  for (const [version, code] of [
    [1, 'INVALID_PRODUCER_EPOCH'],
    [2, 'PRODUCER_FENCED'],
  ] as const) {
    assert.deepEqual(await one.add(zombie, { [topic]: [0] }, { version }), [code]);
    assert.equal(await one.addOffsets(zombie, 'g', version), code);
    assert.equal((await one.end(zombie, true, version)).code, code);
  }
  assert.equal((await one.init({ ...zombie, version: 3 })).code, 'INVALID_PRODUCER_EPOCH');
  assert.equal((await one.init(zombie)).code, 'PRODUCER_FENCED');
  const other = { ...current, producerId: current.producerId + 1 };
  assert.deepEqual(await one.add(other, { [topic]: [0] }), ['INVALID_PRODUCER_ID_MAPPING']);
  assert.equal((await one.init(other)).code, 'PRODUCER_FENCED');
});

test('InitProducerId: invalid requests, continued producers, and an open transaction', async () => {
  const topic = await broker().topic();
  const one = await producer();
  assert.equal((await one.init({ timeoutMs: 0 })).code, 'INVALID_TRANSACTION_TIMEOUT');
  assert.equal((await one.init({ timeoutMs: 900_001 })).code, 'INVALID_TRANSACTION_TIMEOUT');
  assert.equal((await new RawProducer(broker().client, '').init()).code, 'INVALID_REQUEST');
  const first = await one.init();
  const second = await one.init(first);
  assert.deepEqual(second, { ...epochAfter(first, 1), code: 'NONE' });
  assert.deepEqual(await one.init(first), second, 'repeated');
  await one.add(second, { [topic]: [0] }, { version: 5 });
  const next = await untilFree(() => one.init());
  assert.deepEqual(next, { ...epochAfter(second, 2), code: 'NONE' });
  assert.equal((await one.describe()).transactionState, 'Empty');
});

test('a partition that does not exist adds none, and verification adds none either', async () => {
  const topic = await broker().topic({ partitions: 2 });
  const one = await producer();
  const who = await one.init();
  const partitions = { [topic]: [0, 5], unknown: [0] };
  for (const version of [3, 5])
    assert.deepEqual(await one.add(who, partitions, { version }), [
      'OPERATION_NOT_ATTEMPTED',
      'UNKNOWN_TOPIC_OR_PARTITION',
      'UNKNOWN_TOPIC_OR_PARTITION',
    ]);
  await one.add(who, { [topic]: [1] });
  const verify = { version: 5, verifyOnly: true };
  assert.deepEqual(await one.add(who, { [topic]: [0, 1] }, verify), ['TRANSACTION_ABORTABLE', 'NONE']);
  assert.deepEqual(await one.add(epochAfter(who, 1), { [topic]: [1] }, verify), ['PRODUCER_FENCED']);
  const { transactionState, topics, transactionTimeoutMs, producerEpoch } = await one.describe();
  assert.deepEqual([transactionState, transactionTimeoutMs, producerEpoch], ['Ongoing', 60_000, 0]);
  assert.deepEqual(
    topics.map((each) => [each.topic, each.partitions]),
    [[topic, [1]]],
  );
});

test('a transaction is aborted after its timeout, and its producer can continue', async () => {
  const topic = await broker().topic();
  const one = await producer();
  const slow = await one.init({ timeoutMs: 300 });
  await one.add(slow, { [topic]: [0] }, { version: 5 });
  await eventually(
    () => one.describe(),
    ({ transactionState }) => transactionState === 'CompleteAbort',
  );
  assert.deepEqual(await one.add(slow, { [topic]: [0] }, { version: 5 }), ['PRODUCER_FENCED']);
  assert.equal((await one.end(slow, true)).code, 'INVALID_TXN_STATE');
  const resumed = await one.init(slow);
  assert.deepEqual(resumed, { ...epochAfter(slow, 1), code: 'NONE' });
});

test('lists transactions by state, producer, duration and name', async () => {
  const topic = await broker().topic();
  const open = await producer();
  const idle = await producer();
  const who = await open.init();
  await idle.init();
  await open.add(who, { [topic]: [0] });
  const list = async (filter: Partial<ListTransactionsRequest>): Promise<string[]> => {
    const request = listTransactionsRequest(filter);
    const answer = await broker().client.connection.request(listTransactionsApi, 2, request);
    assert.equal(answer.errorCode, 0);
    const names = answer.transactionStates.map(({ transactionalId }) => transactionalId);
    const own = [open.transactionalId, idle.transactionalId];
    return [...own.filter((name) => names.includes(name)), ...answer.unknownStateFilters];
  };
  const openId = open.transactionalId;
  const idleId = idle.transactionalId;
  assert.deepEqual(await list({}), [openId, idleId]);
  assert.deepEqual(await list({ stateFilters: ['Ongoing'] }), [openId]);
  assert.deepEqual(await list({ stateFilters: ['Empty', 'Odd'] }), [idleId, 'Odd']);
  assert.deepEqual(await list({ producerIdFilters: [who.producerId] }), [openId]);
  // Apache Kafka counts a transactional id without a transaction as open since 1970.
  assert.deepEqual(await list({ durationFilter: 60_000 }), onKafka ? [idleId] : []);
  assert.deepEqual(await list({ transactionalIdPattern: `${idleId}$` }), [idleId]);
  assert.deepEqual(await list({ transactionalIdPattern: 'txn' }), []);
});
