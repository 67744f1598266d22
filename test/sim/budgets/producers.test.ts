/** An application leaks producers or transactional ids, in a cluster with tiny budgets. */
import assert from 'node:assert/strict';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';
import { nameOfClient } from '../../../broker/budget/client-key.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { type ProducerResponse, RawProducer } from '../../support/wire/raw-producer.ts';
import { produceOf } from '../../support/wire/requests.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { leaker, minuteMs, noRoom, other, story, tiny } from './leak-cluster.ts';

const noRoomForId = 'COORDINATOR_LOAD_IN_PROGRESS';

story(
  'a leak of producers is slowed, refused and named, and expires across a restart',
  [tiny],
  async (cluster) => {
    await cluster.create(orders, [1]);
    const budget = cluster.broker(1).budgets.producers;
    const count = await cluster.leakProducers(400);
    assert.ok(count > 120 && count < 200, `${count} producers`);
    assert.equal(await cluster.write(leaker, count), noRoom);
    assert.ok(budget.measures.slowed > 0);
    assert.equal(nameOfClient(budget.largest(1)[0]!.client).address, cluster.machine(leaker).address);
    assert.equal(await cluster.write(other, 1_000), count);
    await cluster.world.sleep(2 * minuteMs + 5_000);
    assert.equal(await cluster.write(leaker, 0), 0, 'a retry within the delivery timeout');
    await cluster.switchOff(10 * minuteMs);
    await cluster.world.sleep(minuteMs + 10_000);
    assert.ok(!cluster.broker(1).budgets.producers.isTight);
    assert.equal(cluster.log(1).producers.get(0), undefined);
    assert.equal(await cluster.write(other, 0, 5), count + 1, 'an expired producer goes on');
  },
);

story(
  'a follower keeps its budget, and as a leader stores no retry of an evicted producer',
  [tiny],
  async (cluster) => {
    await cluster.create(orders, [2, 1]);
    assert.equal(await cluster.leakProducers(300), 300);
    assert.ok(cluster.broker(1).budgets.producers.used <= 20_000);
    await cluster.restart(1);
    await cluster.restart(2);
    assert.equal(cluster.partitions()[0]!.leader, 1);
    assert.equal(await cluster.write(leaker, 0), noRoom);
    assert.equal(await cluster.write(leaker, 299), 299);
    assert.equal(await cluster.write(other, 1_000), 300);
    await cluster.world.sleep(minuteMs);
    await cluster.switchOff(10 * minuteMs);
    await cluster.world.sleep(minuteMs);
    assert.equal(cluster.log(1).producers.evictedUpTo, -1);
  },
);

story('the retry of an evicted batch gets no sequence error after a later batch', [tiny], async (cluster) => {
  await cluster.create(orders, [2, 1]);
  await cluster.leakProducers(200);
  assert.equal(await cluster.write(leaker, 0, 1), 200);
  await cluster.restart(2);
  // After a sequence error, the client would send the batch again in a new epoch.
  assert.equal(await cluster.write(leaker, 0), noRoom);
  assert.equal(await cluster.write(leaker, 0, 1), 200);
  assert.equal(await cluster.write(leaker, 0, 2), 201);
});

story('the refusal of a new or an evicted producer is held for three seconds', [tiny], async (cluster) => {
  await cluster.create(orders, [1]);
  const count = await cluster.leakProducers(400);
  const heldSeconds = async (producerId: number, baseSequence: number): Promise<number> => {
    const sentAt = cluster.nowMs;
    assert.equal(await cluster.write(leaker, producerId, baseSequence), noRoom);
    return Math.round((cluster.nowMs - sentAt) / 1_000);
  };
  assert.equal(await heldSeconds(count, 0), 3);
  cluster.log(1).producers.evictOldest();
  assert.equal(await heldSeconds(0, 1), 3);
});

story('a producer with a short timeout gets its held response in time', [tiny], async (cluster) => {
  await cluster.create(orders, [1]);
  const producerId = await cluster.leakProducers(400);
  const batch = batchOf([record('x')], { producerId, producerEpoch: 0, baseSequence: 0 });
  const sentAt = cluster.nowMs;
  const answer = await cluster.clientAt(leaker, 1).produce(orders, batch, { timeoutMs: 3_000 });
  assert.deepEqual([errorName(answer.errorCode), Math.round((cluster.nowMs - sentAt) / 1_000)], [noRoom, 1]);
});

story('the requests that a connection has in flight are held together', [], async (cluster) => {
  await cluster.create(orders, [1]);
  await cluster.leakProducers(1);
  cluster.log(1).producers.pack();
  cluster.log(1).producers.evictOldest();
  const target = { host: cluster.machine(1).address, port: brokerPort, timeoutMs: 1_000 };
  const connection = await PeerConnection.open(cluster.machine(leaker).ports, target, 'client');
  const send = async (baseSequence: number): Promise<string> => {
    const batch = batchOf([record('x')], { producerId: 0, producerEpoch: 0, baseSequence });
    const { responses } = await connection.ask(produceApi, produceOf(orders, batch), minuteMs, 12);
    return errorName(responses[0]!.partitionResponses[0]!.errorCode);
  };
  for (const attempt of ['first', 'second']) {
    const sentAt = cluster.nowMs;
    assert.deepEqual(new Set(await Promise.all([1, 2, 3, 4, 5].map(send))), new Set([noRoom]));
    assert.equal(Math.round((cluster.nowMs - sentAt) / 1_000), 3, attempt);
  }
  connection.close();
});

story('idle producers make room for a new one before it is refused', [tiny], async (cluster) => {
  await cluster.create(orders, [1]);
  assert.equal(await cluster.leakProducers(100), 100);
  await cluster.world.sleep(21_000);
  await cluster.switchOff(10 * minuteMs);
  await cluster.world.sleep(5_000);
  for (let id = 100; id < 210; id++) assert.equal(await cluster.write(leaker, id), id);
  assert.equal(await cluster.write(leaker, 100), 100, 'a retry');
});

story('no producer expires within the five minutes in which librdkafka retries', [], async (cluster) => {
  await cluster.create(orders, [1]);
  await cluster.leakProducers(100);
  const { budgets } = cluster.broker(1);
  cluster.log(1).producers.pack();
  budgets.resize(budgetTable(ampleLimits, { producers: budgets.producers.used }));
  await cluster.world.sleep(5 * minuteMs + 5_000);
  assert.notEqual(cluster.log(1).producers.idleSince(0), undefined);
  assert.equal(await cluster.write(leaker, 0), 0);
});

story(
  'a client that retries without end finds its batch after an outage, because older producers expire',
  [],
  async (cluster) => {
    await cluster.create(orders, [1]);
    for (let id = 1; id <= 170; id++) await cluster.write(leaker, id);
    await cluster.world.sleep(21_000);
    assert.equal(await cluster.write(other, 0), 170);
    await cluster.restart(1);
    await cluster.world.sleep(21_000);
    cluster.machine(1).budgetTable = tiny;
    await cluster.switchOff(60 * minuteMs);
    await cluster.world.sleep(25_000);
    assert.ok(cluster.log(1).producers.size < 150);
    assert.equal(await cluster.write(other, 0), 170);
  },
);

story('a closed partition forwards no retry of an evicted producer', [], async (cluster) => {
  const client = cluster.clientAt(other, 1);
  await client.createTopic(orders, { replicas: [[1], [1]] });
  const timestamp = cluster.machine(other).clock.wall();
  const batch = batchOf([record('x', { timestamp })], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
  await client.append(orders, batch, 1);
  assert.equal(cluster.log(1, orders, 1).producers.evictOldest(), 1);
  await foldPartitions(cluster.client.cluster, { name: orders, count: 1, drainUntilMs: -1 });
  await cluster.world.sleep(2_000);
  assert.equal(errorName((await client.produce(orders, batch, { partition: 1 })).errorCode), noRoom);
  assert.deepEqual(await cluster.values(1), []);
});

story('a transaction with its own epoch begins beside evicted producers', [], async (cluster) => {
  await cluster.create(orders, [1]);
  await cluster.leakIds(0);
  const identity = await cluster.producer(other, 'billing').init();
  await cluster.write(leaker, identity.producerId + 1);
  assert.equal(cluster.log(1).producers.evictOldest(), 1);
  const atLeader = new RawProducer(cluster.clientAt(other, 1), 'billing');
  const timestamp = cluster.machine(other).clock.wall();
  const written = { topic: orders, value: 'x', timestamp };
  assert.equal(await atLeader.produce(identity, written, 11), noRoom);
  assert.equal(await atLeader.produce(identity, written), 'NONE');
});

story('a quiet producer of transactions does not expire early', [tiny], async (cluster) => {
  await cluster.create(orders, [1]);
  await cluster.leakIds(0);
  const producer = cluster.producer(other, 'billing');
  const identity = await producer.init();
  await producer.add(identity, { [orders]: [0] });
  await producer.end(identity, false, 3);
  for (let id = 0; id < 200; id++) await cluster.write(leaker, 1_000_000 + id);
  await cluster.world.sleep(minuteMs + 5_000);
  await cluster.switchOff(10 * minuteMs);
  await cluster.world.sleep(minuteMs + 10_000);
  const { producers } = cluster.log(1);
  assert.deepEqual(
    [identity.producerId, 1_000_000].map((id) => producers.get(id) !== undefined),
    [true, false],
  );
});

story('a broker starts with a snapshot that exceeds its budget', [], async (cluster) => {
  await cluster.create(orders, [1]);
  await cluster.leakProducers(512);
  assert.equal(await cluster.write(leaker, 300, 1), 512);
  await cluster.restart(1);
  assert.equal(cluster.log(1).snapshots.current?.[0], 513, 'the snapshot in several pieces is valid');
  assert.equal(await cluster.write(leaker, 300), 300);
  await cluster.restart(1, tiny);
  assert.ok(cluster.broker(1).budgets.producers.used <= 20_000);
  assert.equal(await cluster.write(leaker, 0), noRoom);
});

story(
  'leaked transactional ids fit after a failover, and only they expire early',
  [tiny, tiny, tiny],
  async (cluster) => {
    const codes = await cluster.leakIds(120);
    assert.deepEqual([...new Set(codes)], ['NONE', noRoomForId]);
    assert.equal((await cluster.producer(leaker, 'job-0').initOnce({})).code, 'NONE');
    await cluster.stop(3);
    await cluster.world.sleep(1_000);
    for (const { budgets } of cluster.brokers.values())
      assert.ok(budgets.transactions.isTight && budgets.transactions.room > 0);
    assert.equal((await cluster.producer(other, 'billing').initOnce({})).code, 'NONE');
    await cluster.start([3]);
    await cluster.switchOff(60 * minuteMs);
    await cluster.world.sleep(2 * minuteMs);
    assert.equal(
      errorName((await cluster.producer(other, 'job-1').describe()).errorCode),
      'TRANSACTIONAL_ID_NOT_FOUND',
    );
    assert.equal((await cluster.producer(other, 'billing').describe()).transactionState, 'Empty');
  },
);

story(
  'no transaction begins while open ones fill the budget, and those can end',
  [tiny, tiny, tiny],
  async (cluster) => {
    await cluster.create(orders, [1]);
    await cluster.leakIds(60);
    const attempts: { producer: RawProducer; identity: ProducerResponse; code: string | undefined }[] = [];
    for (let job = 0; job < 60 && attempts.at(-1)?.code !== noRoomForId; job++) {
      const producer = cluster.producer(leaker, `job-${job}`);
      const identity = await producer.init();
      attempts.push({ producer, identity, code: (await producer.add(identity, { [orders]: [0] }))[0] });
    }
    const refused = attempts.find(({ code }) => code === noRoomForId)!;
    for (const { producer, identity } of attempts.filter(({ code }) => code === 'NONE'))
      assert.equal((await producer.end(identity, true, 3)).code, 'NONE');
    assert.deepEqual(await refused.producer.add(refused.identity, { [orders]: [0] }), ['NONE']);
  },
);

story('a coordinator does not load more transactional ids than its heap holds', [], async (cluster) => {
  await cluster.leakIds(60);
  for (const machine of cluster.machines)
    machine.budgetTable = { ...tiny, limits: { ...ampleLimits, heapBytes: 4_000 } };
  await cluster.switchOff(0);
  await cluster.until(() =>
    cluster.warnings.some((line) => line.endsWith('coordinator of a partition failed')),
  );
  await cluster.create(orders, [1]);
  assert.equal(await cluster.write(other, 1), 0);
});
