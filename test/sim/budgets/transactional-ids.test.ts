/** Finished transactional ids give way to living producers, and a restore finds the ids that it needs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, budgetTable, stateKinds } from '../../../broker/budget/budget-table.ts';
import { type ProducerResponse, RawProducer } from '../../support/wire/raw-producer.ts';
import { CheckpointedJobs, hourMs, topic } from './checkpointed-jobs.ts';

const refused = 'COORDINATOR_LOAD_IN_PROGRESS';
/** An id with a short name counts about 300 bytes. */
const roomFor = (ids: number) => budgetTable(ampleLimits, { transactions: 300 * ids });

/** Commits the checkpoints from 1 on, and returns the identity of the last one. */
async function run(jobs: CheckpointedJobs, prefix: string, checkpoints: number): Promise<ProducerResponse> {
  for (let checkpoint = 1; checkpoint < checkpoints; checkpoint++) {
    await jobs.commit(`${prefix}${checkpoint}`);
    await jobs.world.sleep(10);
  }
  return jobs.commit(`${prefix}${checkpoints}`);
}

/** The numbers of the ids that the broker still knows. */
async function known(jobs: CheckpointedJobs, prefix: string, last: number): Promise<number[]> {
  const numbers: number[] = [];
  for (let number = 1; number <= last; number++)
    if (await jobs.knows(`${prefix}${number}`)) numbers.push(number);
  return numbers;
}

const range = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, at) => first + at);

test('eight jobs take more ids than the budget holds, and none is refused', () =>
  CheckpointedJobs.play(roomFor(400), async (jobs) => {
    await jobs.runEight(1, 60, 30_000);
    // The broker has closed the idle connection.
    jobs.client = await jobs.connect();
    assert.equal(jobs.budget.measures.refused, 0);
    assert.deepEqual([await jobs.knows('clicks-0-1'), await jobs.knows('clicks-0-60')], [false, true]);
  }));

test('old ids go as fast as a burst of new ones comes', () =>
  CheckpointedJobs.play(roomFor(100), async (jobs) => {
    await run(jobs, 'old-0-', 70);
    await jobs.switchOff(hourMs);
    for (let count = 0; count < 60; count++)
      assert.equal((await new RawProducer(jobs.client, `new-0-${count}`).initOnce({})).code, 'NONE');
  }));

test('a job that has stopped for two hours restores, and only its oldest ids have expired', () =>
  CheckpointedJobs.play(roomFor(100), async (jobs) => {
    const saved = await run(jobs, 'stopped-0-', 40);
    await jobs.switchOff(2 * hourMs);
    await run(jobs, 'running-0-', 35);
    await jobs.world.sleep(5_000);
    const count = jobs.expiries.reduce((sum, line) => sum + Number(line['count']), 0);
    assert.ok(count > 0 && count < 10, `${count} ids have expired`);
    assert.deepEqual(await known(jobs, 'stopped-0-', 40), range(count + 1, 40));
    assert.ok(Number(jobs.expiries.at(-1)!['idleSeconds']) >= 7_200);
    assert.equal(await jobs.restore('stopped-0-40', saved), 'NONE');
  }));

test('the last ids of a stopped job stay while newer ids of other jobs expire, also after a restart', () =>
  CheckpointedJobs.play(roomFor(200), async (jobs) => {
    const saved = await run(jobs, 'stopped-0-', 20);
    await run(jobs, 'running-0-', 120);
    await jobs.switchOff(2 * hourMs);
    await run(jobs, 'running-1-', 30);
    await jobs.world.sleep(5_000);
    await jobs.switchOff(0);
    assert.equal(await jobs.knows('running-0-1'), false);
    assert.deepEqual(await known(jobs, 'stopped-0-', 20), range(13, 20));
    assert.equal(await jobs.restore('stopped-0-20', saved), 'NONE');
  }));

test('ids expire without any request when other state lowers the limit of their budget', () =>
  CheckpointedJobs.play({ ...budgetTable(), ...sharedPool() }, async (jobs) => {
    await run(jobs, 'job-', 60);
    await jobs.switchOff(2 * hourMs);
    await jobs.world.sleep(5_000);
    assert.deepEqual(jobs.expiries, []);
    jobs.broker.budgets.groups.charge(jobs.budget.limit - 300 * 40);
    await jobs.world.sleep(2_000);
    assert.deepEqual(await known(jobs, 'job-', 60), range(33, 60));
  }));

/** The budgets of state have no floors, so that each takes from the others. */
function sharedPool(): Pick<ReturnType<typeof budgetTable>, 'shares' | 'stateBytes'> {
  const { shares } = budgetTable();
  const stateBytes = 1_000_000;
  const free = Object.fromEntries(stateKinds.map((kind) => [kind, { floor: 0, max: stateBytes }]));
  return { stateBytes, shares: { ...shares, ...free } };
}

test('an id that is used after it was chosen for expiry stays', () =>
  CheckpointedJobs.play(roomFor(100), async (jobs) => {
    await run(jobs, 'job-', 1);
    await jobs.world.sleep(1_000);
    const shard = [...(await jobs.broker.transactions.coordinator()).shards()].find((one) =>
      one.machine!.transaction('job-1'),
    )!;
    const usedUntil = shard.machine!.transaction('job-1')!.lastUpdateMs;
    await jobs.commit('job-1');
    assert.equal(await shard.ask('removeUnused', { transactionalIds: ['job-1'], usedUntil }), 0);
    assert.ok(await jobs.knows('job-1'));
  }));

/** Other state takes the room, so that each id expires that may. */
async function squeeze(jobs: CheckpointedJobs): Promise<void> {
  jobs.broker.budgets.resize(budgetTable(ampleLimits, { transactions: 1_000 }));
  await jobs.world.sleep(5_000);
  jobs.broker.budgets.resize(jobs.machine.budgetTable);
}

test('a producer that repeats its commit learns that it has succeeded, however far its series has counted', () =>
  CheckpointedJobs.play(roomFor(1_000), async (jobs) => {
    const first = await jobs.commit('pool-1-0');
    await run(jobs, 'pool-1-', 110);
    await jobs.switchOff(hourMs / 6);
    await squeeze(jobs);
    assert.equal(await jobs.restore('pool-1-0', first), 'NONE');
  }));

test('a fenced producer stays fenced while the ids around it expire', () =>
  CheckpointedJobs.play(roomFor(1_000), async (jobs) => {
    const fenced = await jobs.commit('copy-0-0');
    await jobs.world.sleep(1_000);
    await jobs.commit('copy-0-0');
    await run(jobs, 'copy-0-', 20);
    await jobs.switchOff(2 * hourMs);
    await squeeze(jobs);
    assert.equal(await jobs.knows('copy-0-1'), false);
    const producer = new RawProducer(jobs.client, 'copy-0-0');
    assert.deepEqual(await producer.add(fenced, { [topic]: [0] }), ['PRODUCER_FENCED']);
  }));

test('a producer whose id has expired early cannot continue, but it can start again', () =>
  CheckpointedJobs.play(roomFor(40), async (jobs) => {
    const first = await jobs.commit('copy-0-0');
    await run(jobs, 'copy-0-', 30);
    await jobs.switchOff(2 * hourMs);
    await jobs.world.sleep(5_000);
    assert.equal(await jobs.restore('copy-0-0', first), 'INVALID_PRODUCER_ID_MAPPING');
    const { producerId, producerEpoch } = first;
    const producer = new RawProducer(jobs.client, 'copy-0-0');
    assert.equal((await producer.initOnce({ producerId, producerEpoch })).code, 'PRODUCER_FENCED');
    assert.equal((await producer.initOnce({})).code, 'NONE');
  }));

test('the refusal of a new id is held for three seconds, and its retry finds the room that appears meanwhile', () =>
  CheckpointedJobs.play(roomFor(40), async (jobs) => {
    const init = async (number: number): Promise<string> =>
      (await new RawProducer(jobs.client, `job-${number}`).initOnce({})).code;
    let number = 1;
    while (number < 100 && (await init(number)) === 'NONE') number++;
    await jobs.world.sleep(100);
    const askedMs = jobs.world.timers.nowMs;
    const held = init(number);
    await jobs.world.sleep(1_000);
    jobs.budget.release(6_000);
    assert.deepEqual([await held, Math.floor((jobs.world.timers.nowMs - askedMs) / 1_000)], [refused, 3]);
    assert.equal(await init(number), 'NONE');
  }));

test('new ids that are slowed together do not take the last room of other clients', () =>
  CheckpointedJobs.play(roomFor(100), async (jobs) => {
    await run(jobs, 'job-', 80);
    const clients = await Promise.all(range(1, 40).map(() => jobs.connect()));
    await Promise.all(clients.map((client, at) => new RawProducer(client, `burst-${at}`).initOnce({})));
    assert.ok(jobs.budget.room > 0, `${jobs.budget.used} of ${jobs.budget.limit} bytes`);
  }));
