/** An application leaks producers or transactional ids, in a cluster with tiny budgets. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, type BudgetTable, budgetTable } from '../../../broker/budget/budget-table.ts';
import { nameOfClient } from '../../../broker/budget/client-key.ts';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import { transactionTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import type { RawClient } from '../../support/wire/raw-client.ts';
import { type ProducerResponse, RawProducer } from '../../support/wire/raw-producer.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { rawClientAt } from '../world/sim-request.ts';

/** The machines of the two applications. */
const leaker = 4;
const other = 5;
const noRoom = 'NOT_ENOUGH_REPLICAS';
const noRoomForId = 'COORDINATOR_LOAD_IN_PROGRESS';
const minuteMs = 60_000;

class LeakCluster extends ScriptedCluster {
  clientAt(from: number, broker: number): RawClient {
    return rawClientAt(this.machine(from).ports, this.machine(broker).address, minuteMs);
  }

  async write(from: number, producerId: number, baseSequence = 0): Promise<number | string> {
    const timestamp = this.machine(from).clock.wall();
    const batch = batchOf([record('x', { timestamp })], { producerId, producerEpoch: 0, baseSequence });
    const answer = await this.clientAt(from, this.partitions()[0]!.leader).produce(orders, batch);
    return answer.errorCode === 0 ? answer.baseOffset : errorName(answer.errorCode);
  }

  /** Each producer has the id of its offset. Returns the number of those that got in. */
  async leakProducers(countMax: number): Promise<number> {
    let count = 0;
    while (count < countMax && (await this.write(leaker, count)) === count) count++;
    return count;
  }

  producer(from: number, transactionalId: string): RawProducer {
    const partitions = this.partitions(transactionTopicName);
    const leader = partitions[coordinatorPartition(transactionalId, partitions.length || 1)]?.leader ?? 1;
    return new RawProducer(this.clientAt(from, leader), transactionalId);
  }

  async leakIds(count: number): Promise<string[]> {
    await this.producer(leaker, 'job-0').findCoordinator();
    await this.world.sleep(1_000);
    const codes: string[] = [];
    while (codes.length < count)
      codes.push((await this.producer(leaker, `job-${codes.length}`).initOnce({})).code);
    return codes;
  }

  async restart(id: number, table: BudgetTable = this.machine(id).budgetTable, downMs = 0): Promise<void> {
    await this.stop(id);
    this.machine(id).budgetTable = table;
    await this.world.sleep(downMs);
    await this.start([id]);
    await this.untilWhole();
    await this.world.sleep(1_000);
  }

  /** Time passes while all brokers are off, which is cheap to simulate. */
  async switchOff(ms: number): Promise<void> {
    this.kill(1, 2, 3);
    await this.world.sleep(ms);
    await this.start([1, 2, 3]);
  }
}

function story(
  title: string,
  tables: readonly BudgetTable[],
  run: (cluster: LeakCluster) => Promise<void>,
): void {
  test(title, () => {
    const cluster = new LeakCluster(1);
    cluster.settings.push('transaction.state.log.num.partitions=3', 'log.retention.check.interval.ms=20000');
    for (const [index, table] of tables.entries()) cluster.machine(index + 1).budgetTable = table;
    return cluster.world.run(async () => {
      await cluster.startAll();
      await run(cluster);
    }, 90 * minuteMs);
  });
}

const tiny = budgetTable(ampleLimits, { producers: 20_000, transactions: 20_000 });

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
    assert.equal(cluster.log(1).producers.size, 0);
    assert.equal(await cluster.write(other, 1_000, 1), count + 1, 'an expired producer goes on');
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
  const left = cluster.log(1).producers.active();
  assert.deepEqual(
    left.map(({ producerId }) => producerId),
    [identity.producerId],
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
