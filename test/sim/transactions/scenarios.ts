/** Known ways in which transactions tear, hang or repeat. Random faults reach some of them only rarely. */
import assert from 'node:assert/strict';
import { offsetsTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { describeTransaction } from '../../../client/admin/transactions.ts';
import type { WireIdentity } from '../../support/wire/transaction-requests.ts';
import { SimClient } from '../world/sim-client.ts';
import { simProducer } from './sim-producer.ts';
import { copiedRecords } from './copied-records.ts';
import { endedElsewhere, replacedCoordinator } from './replaced-coordinator.ts';
import { rewrittenLog } from './rewritten-log.ts';
import { groupId, type Fixture, topic } from './fixture.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';

const staleEpoch = { code: errorCode.INVALID_PRODUCER_EPOCH };
const fenced = { code: errorCode.PRODUCER_FENCED };

/** The outcome if exactly these transactions of `Fixture.writeAll` were committed. */
const outcomeOf = (numbers: readonly number[]) => ({
  values: Array(3).fill(numbers.join()),
  offset: numbers.at(-1) ?? 0,
});

async function assertCannotWrite({ producer }: Fixture, identity: WireIdentity): Promise<void> {
  for (const partition of [0, 1, 2])
    await assert.rejects(
      producer.produce(identity, { topic, partition, value: 'late' }),
      staleEpoch,
      'a write with an old epoch is refused',
    );
  await assert.rejects(producer.commitOffset(identity, { topic, groupId, offset: 999 }), staleEpoch);
}

async function lateRequests(fixture: Fixture): Promise<void> {
  const { producer, client } = fixture;
  const first = await producer.init();
  await producer.produce(first, { topic, value: 'first' });
  const second = await producer.end(first, false);
  await producer.produce(second, { topic, value: 'second' });
  // The leaders of the other partitions do not know the producer. They send AddPartitionsToTxn with its earlier epoch.
  await assertCannotWrite(fixture, first);
  for (const committed of [true, false]) await assert.rejects(producer.end(first, committed), fenced);
  const { state, topics } = await describeTransaction(client.cluster, producer.transactionalId);
  assert.deepEqual([state, topics], ['Ongoing', [{ topic, partitions: [0] }]]);
  await producer.end(second, true);
  assert.deepEqual(
    await fixture.outcome(),
    { values: ['second', '', ''], offset: 0 },
    'consumers skip the aborted transaction',
  );
}

async function vanishedClient(fixture: Fixture): Promise<void> {
  const { producer, client, world } = fixture;
  const timeoutMs = 15_000;
  const identity = await producer.init({ timeoutMs });
  const beganMs = world.timers.nowMs;
  await producer.produce(identity, { topic, value: 'abandoned' });
  await client.produce(topic, ['behind']);
  await world.sleep(timeoutMs - 2_000);
  assert.equal(await fixture.read(topic), '', 'consumers stop at an open transaction');
  await fixture.restart(fixture.coordinator);
  await fixture.outcome();
  assert.ok(world.timers.nowMs - beganMs <= timeoutMs + 10_000, 'the next coordinator keeps the deadline');
  await assertCannotWrite(fixture, identity);
  assert.deepEqual(await fixture.outcome(), { values: ['behind', '', ''], offset: 0 });
}

/** All clocks jump by an hour before the transaction. That of the first coordinator is then ahead of the others, in the last round. */
async function jumpingClocks(fixture: Fixture): Promise<void> {
  const { producer, world, machines } = fixture;
  const hourMs = 3_600_000;
  const timeoutMs = 10_000;
  // Otherwise the brokers would correct the clocks.
  const change = { set: new Map([['caudal.health.enable', 'false']]), remove: [] };
  await alterConfigs(fixture.client.cluster, { type: 'broker', name: '' }, change);
  await fixture.until(() => fixture.brokers.values().every(({ config }) => !config.caudalHealthEnable));
  for (const [skewMs, aheadMs] of [
    [-hourMs, 0],
    [0, 0],
    [hourMs, hourMs],
  ] as const) {
    for (const { clock } of machines) clock.skewMs = skewMs;
    machines[fixture.coordinator - 1]!.clock.skewMs += aheadMs;
    await producer.produce(await producer.init({ timeoutMs }), { topic, value: 'abandoned' });
    const beganMs = world.timers.nowMs;
    await fixture.restart(fixture.coordinator);
    await fixture.outcome();
    const openMs = world.timers.nowMs - beganMs;
    assert.ok(openMs > timeoutMs - 2_000 && openMs <= timeoutMs + 10_000, `open for ${openMs} ms`);
  }
}

async function rivalProducers(fixture: Fixture): Promise<void> {
  const { producer } = fixture;
  const rounds = [1, 2, 3, 4];
  let zombie = await producer.init();
  for (const round of rounds) {
    await fixture.writeAll(zombie, 100 + round);
    const winner = await producer.init();
    assert.deepEqual(await fixture.outcome(), outcomeOf(rounds.slice(0, round - 1)));
    if (round % 2 === 0) await fixture.restart(fixture.coordinator);
    await assertCannotWrite(fixture, zombie);
    await fixture.writeAll(winner, round);
    for (const committed of [true, false]) await assert.rejects(producer.end(zombie, committed), fenced);
    zombie = await producer.end(winner, true);
  }
  assert.deepEqual(await fixture.outcome(), outcomeOf(rounds));
}

/** Sends EndTxn from another machine. Returns a function that kills this client, and tells if it got its response. */
function beginEnd(fixture: Fixture, identity: WireIdentity, committed: boolean): () => boolean {
  const machine = fixture.world.machine('10.0.0.8');
  const producer = simProducer(
    new SimClient(machine, fixture.machines).cluster,
    fixture.producer.transactionalId,
  );
  let isAcknowledged = false;
  fixture.world.watch(producer.end(identity, committed).then(() => (isAcknowledged = true)));
  return () => {
    machine.kill();
    return isAcknowledged;
  };
}

async function killedCoordinator(fixture: Fixture): Promise<void> {
  // A step is an append to any replica. Three replicas get the decision, four markers and the completion.
  const steps = 3 * 6;
  const appended = (): number =>
    fixture.replicas.reduce((sum, { stored }) => sum + stored.log.logEndOffset, 0);
  const visible: number[] = [];
  let identity = await fixture.producer.init();
  for (let number = 1; number <= 2 * steps; number++) {
    const committed = number <= steps;
    await fixture.writeAll(identity, number);
    const until = appended() + (committed ? number : number - steps);
    const killClient = beginEnd(fixture, identity, committed);
    while (appended() < until) await fixture.world.sleep(0.1);
    const isAcknowledged = killClient();
    await fixture.restart(fixture.coordinator);
    await fixture.untilWithin('the next coordinator completes a decided transaction', async () => {
      const { state } = await describeTransaction(fixture.client.cluster, fixture.producer.transactionalId);
      return !state.startsWith('Prepare');
    });
    // This aborts the transaction, unless its result was decided.
    identity = await fixture.producer.init();
    const outcome = await fixture.outcome();
    if (committed && (isAcknowledged || outcome.offset === number)) visible.push(number);
    assert.deepEqual(outcome, outcomeOf(visible));
  }
}

async function isolatedCoordinator(fixture: Fixture): Promise<void> {
  const { producer, coordinator, world } = fixture;
  // The coordinator can commit a marker in this partition without the other brokers.
  await fixture.create('local', [coordinator]);
  const identity = await producer.init();
  await fixture.writeAll(identity, 1);
  await producer.produce(identity, { topic: 'local', value: '1' });
  fixture.isolate(coordinator);
  const killClient = beginEnd(fixture, identity, true);
  await world.sleep(1_000);
  assert.equal(killClient(), false);
  await fixture.until(
    () => !fixture.partition(topic, (coordinator % 3) + 1).isr.some((one) => one === coordinator),
  );
  await world.sleep(1_000);
  world.network.heal();
  assert.deepEqual(
    [await fixture.outcome(), await fixture.read('local')],
    [outcomeOf([]), ''],
    'a commit that was not replicated is visible nowhere',
  );
}

async function pendingOffsets(fixture: Fixture): Promise<void> {
  const { producer, world } = fixture;
  const identity = await producer.init({ timeoutMs: 60_000 });
  await fixture.writeAll(identity, 1);
  const fetched = fixture.offset();
  const early = await Promise.race([fetched, world.sleep(500)]);
  assert.equal(early, undefined, 'a stable offset waits for the end of the transaction');
  const next = await producer.end(identity, true);
  assert.equal(await fetched, 1);
  await fixture.writeAll(next, 2);
  await fixture.restart(fixture.partition(offsetsTopicName).leader);
  await producer.end(next, false);
  assert.deepEqual(
    await fixture.outcome(),
    outcomeOf([1]),
    'the next coordinator drops the offsets of an aborted transaction',
  );
}

export const scenarios: Readonly<Record<string, (fixture: Fixture) => Promise<void>>> = {
  'requests of a transaction that arrive during the next one are rejected, and leave it intact': lateRequests,
  'a client that vanishes holds up consumers for its timeout only, also if the coordinator moves':
    vanishedClient,
  'a transaction keeps its timeout if the next coordinator has a clock that has jumped, or is behind':
    jumpingClocks,
  'of two producers that take a transactional id from each other, only the newer one can write and commit':
    rivalProducers,
  'a transaction has one result in all partitions, at whichever step of its end the coordinator is killed':
    killedCoordinator,
  'offsets of an open transaction are pending, also for the next coordinator of the group': pendingOffsets,
  'a commit that an isolated coordinator could not replicate reaches no partition': isolatedCoordinator,
  'a coordinator that does not know of its successor gives no fatal error to a producer': replacedCoordinator,
  'a replaced coordinator confirms no batch of a transaction that its successor has ended': endedElsewhere,
  'a group copies each record once and in order, while its members are killed and paused, and brokers are killed':
    copiedRecords,
  'compaction, retention, lost indexes and new leaders show no aborted record, and hide no committed one':
    rewrittenLog,
};
