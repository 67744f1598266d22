/** Producers at the boundaries of a fold. Partition 1 closes, and partition 0 is its target. */
import assert from 'node:assert/strict';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { appendFoldedApi, appendFoldedRequest } from '../../../common/protocol/generated/append-folded.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { batchOf, record, withFlippedBit } from '../../support/wire/batch.ts';
import { type Actors, assertPending } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { FoldingTopic, requestOf, type Sent } from './folding-topic.ts';
import { type ClientAge, TransactionControl } from './transaction-control.ts';

/** Broker 1 leads the target, broker 2 the source. */
export const apart = [
  [1, 2, 3],
  [2, 1, 3],
] as const;

const numbered = (sequence: number, producerId = 7): Sent => ({
  partition: 1,
  value: `${producerId}.${sequence}`,
  sender: { producerId, producerEpoch: 0 },
  sequence,
});

export async function retriesAcrossTheFold(actors: Actors): Promise<void> {
  const topic = await FoldingTopic.create(actors, apart);
  assert.equal(await topic.send(numbered(0)), 0);
  assert.equal(await topic.send({ ...numbered(0), partition: 0, value: 'own 0' }), 0);
  await topic.change(1, 'drain');
  assert.equal(
    await topic.send(numbered(2)),
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
    'the target continues the sequence of the source',
  );
  assert.equal(await topic.send(numbered(1)), 1);
  assert.equal(await topic.send({ ...numbered(1), partition: 0, value: 'own 1' }), 2);
  for (const fault of [() => topic.failOver(0), () => topic.failOver(1), () => restartAll(actors)]) {
    await fault();
    assert.deepEqual([await topic.send(numbered(0)), await topic.send(numbered(1))], [0, 1]);
  }
  assert.equal(await topic.send(numbered(2)), 3);
  assert.deepEqual(await topic.values(0), ['own 0', '7.1', 'own 1', '7.2']);
  assert.deepEqual(await topic.values(1), ['7.0']);
}

async function restartAll({ cluster }: Actors): Promise<void> {
  cluster.cutPower(1, 2, 3);
  await cluster.start([1, 2, 3]);
  await cluster.world.sleep(2_000);
  await cluster.untilWhole();
}

export async function sourceWithUnknownReplica(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const topic = await FoldingTopic.create(actors, apart, { 'min.insync.replicas': 1 });
  await actors.admin.move([1]);
  await topic.send(numbered(0));
  await cluster.world.sleep(200);
  // Broker 3 could have a batch of broker 2 that the next leader lacks.
  cluster.machine(3).pause();
  await actors.admin.beginMove([1, 3], orders, 1);
  assert.equal(await topic.askFold(1), 'NONE');
  await cluster.world.sleep(500);
  assert.equal(topic.fold!.phase, 'fold', 'the drain waits for all replicas of the source');
  assert.equal(topic.leaderOf(1), 1);
  const sent = topic.send(numbered(1));
  await assertPending(cluster, sent, 'the source forwards nothing before its content is final');
  cluster.machine(3).resume();
  assert.equal(await sent, 0);
}

export async function retriesAcrossTheUndo(actors: Actors): Promise<void> {
  const topic = await FoldingTopic.create(actors, apart);
  for (const producerId of [7, 8]) await topic.send(numbered(0, producerId));
  await topic.change(1, 'drain');
  for (const producerId of [7, 8]) await topic.send(numbered(1, producerId));
  await topic.change(2, 'undo');
  assert.equal(await topic.send(numbered(3)), 'OUT_OF_ORDER_SEQUENCE_NUMBER');
  assert.deepEqual(
    [await topic.send(numbered(1)), await topic.send(numbered(2))],
    [0, 2],
    'the reopened source recognises the retry of a folded batch',
  );
  await topic.failOver(1);
  for (const [sequence, offset] of [0, 0, 2, 3].entries())
    assert.equal(await topic.send(numbered(sequence)), offset);
  assert.match(await topic.askFold(1), /^REASSIGNMENT_IN_PROGRESS .* phase undo/);
  await topic.until('done');
  // The source has not seen this producer since its first batch. Its leader is new, and asks for one retry.
  assert.equal(await topic.send(numbered(2, 8)), 'NOT_ENOUGH_REPLICAS');
  assert.equal(await topic.send(numbered(2, 8)), 4, 'a sequence continues after the end of the undo');
  await topic.change(1, 'drain');
  assert.equal(await topic.send(numbered(4)), 2, 'a sequence continues in a second fold');
  assert.deepEqual(await topic.values(0), ['7.1', '8.1', '7.4']);
  assert.deepEqual(await topic.values(1), ['7.0', '8.0', '7.2', '7.3', '8.2']);
}

export async function undoWithUncommittedLane(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const topic = await FoldingTopic.create(actors, apart, { 'min.insync.replicas': 1 });
  await actors.admin.beginMove([2], orders, 1);
  await topic.change(1, 'drain');
  cluster.machine(3).pause();
  const first = topic.send(numbered(0));
  await cluster.until(() => cluster.log(1).logEndOffset === 1);
  assert.equal(await topic.askFold(2), 'NONE');
  await topic.until('undo', [1, 2]);
  const retry = topic.send(numbered(0));
  await assertPending(cluster, retry, 'a retry waits until its folded batch is committed');
  cluster.machine(3).resume();
  assert.deepEqual([await first, await retry, await topic.values(1)], [0, 0, []]);
}

export async function sourceThatMissedTheUndo(actors: Actors): Promise<void> {
  const topic = await FoldingTopic.create(actors, apart);
  const request = appendFoldedRequest({
    topicId: actors.cluster.image.topics.visibleByName.get(orders)!.id,
    source: 1,
    produceVersion: 12,
    acks: -1,
    timeoutMs: 1_000,
    batch: batchOf([record('late', { timestamp: 1 })]),
  });
  const forward = async (): Promise<string> =>
    errorName((await actors.client.ask(1, { api: appendFoldedApi, version: 0, request })).errorCode);
  await topic.change(1, 'drain');
  assert.equal(await forward(), 'NONE');
  await topic.change(2, 'undo');
  assert.equal(await forward(), 'NOT_LEADER_OR_FOLLOWER', 'the target refuses batches after the undo');
}

export async function batchesBehindARefusedOne(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  const topic = await FoldingTopic.create(actors, apart, { 'min.insync.replicas': 3 });
  await topic.send(numbered(0));
  await topic.change(1, 'drain');
  await client.keepConnection(2);
  // The producer 7 is known, the producer 8 is new.
  for (const [producerId, first] of [
    [7, 1],
    [8, 0],
  ] as const) {
    await cluster.stop(3);
    assert.equal(await topic.send(numbered(first, producerId)), 'NOT_ENOUGH_REPLICAS');
    await cluster.start([3]);
    await cluster.untilWhole();
    const behind = await topic.send(numbered(first + 1, producerId));
    assert.equal(typeof behind, 'string', 'a batch does not overtake a refused one');
    assert.equal(behind, 'NOT_LEADER_OR_FOLLOWER', 'a batch behind a refused one can be retried');
    await Promise.all([first, first + 1].map((sequence) => topic.send(numbered(sequence, producerId))));
  }
  assert.deepEqual(await topic.values(0), ['7.1', '7.2', '8.0', '8.1']);
}

export async function orderWithoutIdempotence(actors: Actors): Promise<void> {
  const topic = await FoldingTopic.create(actors, apart);
  await topic.change(1, 'drain');
  const values = ['a', 'b', 'c'];
  // The source forwards all batches in one turn, and has no connection to the target yet.
  const requests = values.map((value) => requestOf({ partition: 1, value }, actors.cluster.nowMs));
  const request = { ...requests[0]!, topicData: requests.flatMap(({ topicData }) => topicData) };
  await actors.client.ask(2, { api: produceApi, version: 12, request });
  assert.deepEqual(await topic.values(0), values, 'folded batches keep their order');
}

export async function writesWithoutAcknowledgement(actors: Actors): Promise<void> {
  const { cluster } = actors;
  const topic = await FoldingTopic.create(actors, [[3], [2]]);
  await topic.change(1, 'drain');
  const target = { host: cluster.machine(2).address, port: brokerPort, timeoutMs: 1_000 };
  const connection = await PeerConnection.open(cluster.world.machine('10.0.0.7').ports, target, 'client');
  const request = { ...requestOf({ partition: 1, value: 'a' }, cluster.nowMs), acks: 0, timeoutMs: 0 };
  const send = async (): Promise<void> => {
    connection.send({
      api: produceApi,
      version: 12,
      write: (writer) => produceApi.writeRequest(writer, request, 12),
    });
    await cluster.world.sleep(500);
  };
  await send();
  assert.deepEqual([await topic.values(0), connection.isOpen], [['a'], true]);
  cluster.kill(3);
  await send();
  assert.equal(connection.isOpen, false);
}

export async function slowCloseWithoutAcknowledgement(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  const topic = await FoldingTopic.create(actors, apart, { 'min.insync.replicas': 3 });
  await cluster.stop(3);
  const uncommitted = { ...requestOf({ partition: 1, value: 'before' }, cluster.nowMs), acks: 1 };
  await client.ask(2, { api: produceApi, version: 12, request: uncommitted });
  await topic.change(1, 'fold');
  await cluster.world.sleep(500);
  const target = { host: cluster.machine(2).address, port: brokerPort, timeoutMs: 1_000 };
  const connection = await PeerConnection.open(cluster.world.machine('10.0.0.7').ports, target, 'client');
  const request = { ...requestOf({ partition: 1, value: 'a' }, cluster.nowMs), acks: 0, timeoutMs: 0 };
  connection.send({
    api: produceApi,
    version: 12,
    write: (writer) => produceApi.writeRequest(writer, request, 12),
  });
  await cluster.world.sleep(5_000);
  await cluster.start([3]);
  await topic.until('drain');
  await cluster.world.sleep(1_000);
  assert.deepEqual([await topic.values(0), connection.isOpen], [['a'], true]);
}

export async function damagedBatch(actors: Actors): Promise<void> {
  const topic = await FoldingTopic.create(actors, apart);
  await topic.change(1, 'drain');
  const request = requestOf(numbered(0), 0);
  const data = request.topicData[0]!.partitionData[0]!;
  data.records = withFlippedBit(data.records as Uint8Array, 68);
  const { responses } = await actors.client.ask(2, { api: produceApi, version: 12, request });
  assert.equal(
    errorName(responses[0]!.partitionResponses[0]!.errorCode),
    'CORRUPT_MESSAGE',
    'a damaged batch is rejected',
  );
  assert.equal(await topic.send(numbered(0, 2 ** 36)), 'INVALID_RECORD');
}

async function transactionsAcrossBoundaries(actors: Actors, age: ClientAge): Promise<void> {
  const { cluster } = actors;
  const topic = await FoldingTopic.create(actors, apart);
  const control = await TransactionControl.init(actors.admin.client, 'payments', age);
  let sequence = 0;
  const write = async (value: string): Promise<void> => {
    await control.add(1);
    const sent = { partition: 1, value, sender: control.sender, sequence: sequence++ };
    const result = await topic.send(sent);
    assert.equal(typeof result, 'number', `the batch "${value}" is refused with ${result}`);
  };
  const repeat = async (): Promise<void> => {
    sequence--;
    await write('repeated');
  };
  const end = async (committed: boolean): Promise<void> => {
    await control.end(committed);
    await cluster.world.sleep(500);
    assert.ok(topic.isStable(0), 'the transaction ends in the target');
    if (age === 'new') sequence = 0;
  };
  await write('aborted before');
  await topic.change(1, 'drain');
  await repeat();
  await write('aborted after');
  const late = { partition: 1, value: 'late', sender: control.sender, sequence };
  await end(false);
  assert.notEqual(
    typeof (await topic.send(late)),
    'number',
    'a batch after the end of its transaction is refused',
  );
  await topic.send({ partition: 0, value: 'plain' });
  assert.deepEqual([await topic.values(0), await topic.values(1)], [['plain'], []]);
  await write('folded');
  await topic.failOver(0);
  await topic.change(2, 'undo');
  await repeat();
  await write('reopened');
  assert.deepEqual([await topic.values(0), await topic.values(1)], [['plain'], []]);
  await end(true);
  assert.deepEqual([await topic.values(0), await topic.values(1)], [['plain', 'folded'], ['reopened']]);
}

export const oldTransactions = (actors: Actors): Promise<void> => transactionsAcrossBoundaries(actors, 'old');
export const newTransactions = (actors: Actors): Promise<void> => transactionsAcrossBoundaries(actors, 'new');
