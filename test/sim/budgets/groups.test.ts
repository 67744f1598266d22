// Leaks of groups, members, share sessions and schemas, on whole brokers with tiny budgets.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, type BudgetTable, budgetTable } from '../../../broker/budget/budget-table.ts';
import { nameOfClient } from '../../../broker/budget/client-key.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import { deleteGroupsApi } from '../../../common/protocol/generated/delete-groups.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import { joinGroupApi, joinGroupRequest } from '../../../common/protocol/generated/join-group.ts';
import {
  shareGroupHeartbeatApi,
  shareGroupHeartbeatRequest,
} from '../../../common/protocol/generated/share-group-heartbeat.ts';
import { RawClient } from '../../support/wire/raw-client.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { anybody, assertFails, registration } from '../registry/registry-fixture.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { QueueFixture } from '../share-stories/queue-fixture.ts';
import { askBroker } from '../world/sim-request.ts';

const refused = 'COORDINATOR_LOAD_IN_PROGRESS';
const tiny = budgetTable(ampleLimits, { groups: 200_000, schemas: 20_000 });

class LeakCluster extends ScriptedCluster {
  readonly leaker = this.#clientAt(7);
  readonly newcomer = this.#clientAt(8);

  static play(story: (cluster: LeakCluster) => Promise<void>): Promise<void> {
    const cluster = new LeakCluster(1);
    cluster.settings.push(
      'share.coordinator.state.topic.num.partitions=1',
      'caudal.registry.listener=127.0.0.1:8081',
    );
    for (const machine of cluster.machines) machine.budgetTable = tiny;
    return cluster.world.run(async () => {
      await cluster.startAll();
      await cluster.create(orders, [1, 2, 3]);
      await cluster.leaker.request(
        findCoordinatorApi,
        4,
        findCoordinatorRequest({ coordinatorKeys: ['old'] }),
      );
      await cluster.leaker.mustCommit('old', orders, [1]);
      await story(cluster);
    });
  }

  get coordinator(): number {
    return this.partitions('__consumer_offsets')[0]?.leader ?? 1;
  }

  /** Its requests go to the coordinator of transactions. */
  newTransactionClient(): RawClient {
    return this.#clientAt(9, () => this.partitions('__transaction_state')[0]?.leader ?? 1);
  }

  #clientAt(host: number, broker = (): number => this.coordinator): RawClient {
    const { ports } = this.newMachine(host);
    return new RawClient(
      (api, version, request) => askBroker(ports, this.machine(broker()).address, { api, version, request }),
      ports.timers,
    );
  }

  async restartWith(table: BudgetTable): Promise<void> {
    for (const machine of this.machines) machine.budgetTable = table;
    this.kill(1, 2, 3);
    await this.start([1, 2, 3]);
    await this.world.sleep(15_000);
  }
}

/** Resolves to the name of the error code. */
type LeakAttempt = (client: RawClient, name: string) => Promise<string>;

const commit: LeakAttempt = async (client, groupId) =>
  (await client.commit({ groupId, topic: orders, offsets: [5] }))[0]!;

const join: LeakAttempt = async (client, groupId) => {
  const protocols = [{ name: 'range', metadata: new Uint8Array(10) }];
  const request = joinGroupRequest({ groupId, sessionTimeoutMs: 600_000, protocolType: 'other', protocols });
  const error = errorName((await client.request(joinGroupApi, 5, request)).errorCode);
  return error === 'MEMBER_ID_REQUIRED' ? 'NONE' : error;
};

const subscribedTopicNames = [orders];

const leaks: Record<string, LeakAttempt> = {
  'groups with offsets': commit,
  'groups with a pending member': join,
  async 'members of one consumer group'(client, memberId) {
    const request = consumerGroupHeartbeatRequest({
      groupId: 'one',
      memberId,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames,
      topicPartitions: [],
    });
    return errorName((await client.request(consumerGroupHeartbeatApi, 1, request)).errorCode);
  },
  async 'share groups'(client, groupId) {
    const request = shareGroupHeartbeatRequest({ groupId, memberId: 'm', subscribedTopicNames });
    return errorName((await client.request(shareGroupHeartbeatApi, 1, request)).errorCode);
  },
};

/** Returns the names that were served. */
async function leakUntilRefused(
  { leaker }: LeakCluster,
  attempt: LeakAttempt,
  prefix = 'leak',
): Promise<string[]> {
  const names: string[] = [];
  while (names.length < 300) {
    const name = `${prefix}-${names.length}`;
    const error = await attempt(leaker, name);
    if (error === refused) return names;
    assert.equal(error, 'NONE');
    names.push(name);
  }
  return assert.fail('the leak is never refused');
}

for (const [kind, attempt] of Object.entries(leaks))
  test(`a client that leaks ${kind} is slowed, refused and named, and the others go on`, () =>
    LeakCluster.play(async (cluster) => {
      await leakUntilRefused(cluster, attempt);
      const budget = cluster.broker(cluster.coordinator).budgets.groups;
      assert.ok(budget.isTight && budget.room > 0 && budget.measures.slowed > 0);
      assert.equal(await attempt(cluster.newcomer, 'new'), 'NONE');
      assert.match(nameOfClient(budget.largest(1)[0]!.client).address, /\.7$/);
      assert.equal(await commit(cluster.leaker, 'old'), 'NONE');
      assert.equal(
        await join(cluster.leaker, 'old'),
        'NONE',
        'an older group of the same client gets a member',
      );
    }));

test('the refusal of a join is held for three seconds', () =>
  LeakCluster.play(async (cluster) => {
    await leakUntilRefused(cluster, join);
    const askedMs = cluster.nowMs;
    assert.equal(await join(cluster.leaker, 'more'), refused);
    assert.equal(Math.floor((cluster.nowMs - askedMs) / 1_000), 3);
  }));

test('a coordinator serves groups above its budget, and their deletion makes room again', () =>
  LeakCluster.play(async (cluster) => {
    const { leaker, newcomer } = cluster;
    const groupsNames = await leakUntilRefused(cluster, commit);
    await cluster.restartWith(budgetTable(ampleLimits, { groups: 100_000 }));
    assert.equal(cluster.broker(cluster.coordinator).budgets.groups.room, 0);
    assert.ok((await leakUntilRefused(cluster, commit, 'again')).length <= 1);
    assert.equal(await commit(newcomer, 'new'), 'NONE');
    for (const name of groupsNames) assert.deepEqual(await leaker.committed(name, orders, [0]), [5]);
    await newcomer.request(deleteGroupsApi, 2, { groupsNames });
    assert.equal(await commit(leaker, 'later'), 'NONE');
    const { budgets } = cluster.broker(cluster.coordinator);
    await cluster.stop(cluster.coordinator);
    assert.deepEqual([budgets.groups.used, budgets.groups.largest(1)], [0, []]);
  }));

test('a broker whose groups exceed its heap serves its topics, and loses no offset', () =>
  LeakCluster.play(async (cluster) => {
    const names = await leakUntilRefused(cluster, commit);
    await cluster.restartWith(budgetTable({ ...ampleLimits, heapBytes: 60_000 }));
    assert.equal(await commit(cluster.newcomer, 'old'), 'COORDINATOR_NOT_AVAILABLE');
    assert.equal(cluster.broker(cluster.coordinator).budgets.groups.used, 0);
    await cluster.client.produce(orders, ['a']);
    await cluster.restartWith(tiny);
    assert.deepEqual(await cluster.leaker.committed(names.at(-1)!, orders, [0]), [5]);
  }));

test('with a full budget, new partitions are refused, and idle groups get no marks of losses', () =>
  LeakCluster.play(async (cluster) => {
    await leakUntilRefused(cluster, commit);
    const { groups } = cluster.broker(cluster.coordinator);
    const { used } = groups.budget;
    const topicId = cluster.image.topics.visibleByName.get(orders)!.id;
    const growth = await groups.askAll('announce', {
      growths: [{ topicId, from: 1, to: 100 }],
      expiries: [],
    });
    const expiry = {
      topicId,
      partition: 0,
      startOffset: 0,
      endOffset: 9,
      dataEndOffset: 9,
      firstTimestamp: 0,
      lastTimestamp: 0,
    };
    const loss = await groups.askAll('announce', { growths: [], expiries: [expiry] });
    assert.deepEqual([Array.isArray(growth), Array.isArray(loss), groups.budget.used], [false, true, used]);
  }));

test('a client that leaks schemas is refused, and a registry above the heap names the memory that it needs', () =>
  LeakCluster.play(async (cluster) => {
    const register = (name: string, host = anybody.host): Promise<Parameters<typeof assertFails>[0]> =>
      cluster.broker(1).registry!.handle(registration(name), { ...anybody, host });
    let count = 0;
    while (count < 100 && (await register(`Leak${count}`)).status === 200) count++;
    assertFails(await register('More'), /budget for schemas is full/);
    assert.equal((await register('Leak0')).status, 200);
    assert.equal((await register('New', '10.0.0.8')).status, 200);
    await cluster.restartWith(budgetTable({ ...ampleLimits, heapBytes: 10_000 }));
    assertFails(await register('More'), /at least \d+ MiB|budget for schemas is full/);
    assert.match(JSON.stringify(cluster.broker(2).registryHealth?.()), /at least \d+ MiB/);
  }));

test('leaked share sessions are refused, and their end releases the budget', () =>
  QueueFixture.play({}, async (fixture) => {
    const budget = fixture.leader.budgets.shares;
    const first = await fixture.member('first');
    await first.fetch();
    budget.charge(budget.room - 10_000);
    const { used } = budget;
    const leaked = await Promise.all(Array.from({ length: 10 }, (_, at) => fixture.member(`leak-${at}`)));
    const errors = await Promise.all(leaked.map(async (one) => (await one.fetch()).error));
    assert.ok(errors.includes('SHARE_SESSION_LIMIT_REACHED'));
    assert.equal((await first.fetch()).error, 'NONE');
    for (const one of [first, ...leaked]) one.disconnect();
    await fixture.sleep(1_000);
    assert.ok(budget.used < used);
  }));

test('abandoned transactions cannot pile up offsets of one partition, and an open one goes on', () =>
  LeakCluster.play(async (cluster) => {
    const transactions = cluster.newTransactionClient();
    const commits: (() => Promise<string>)[] = [];
    await leakUntilRefused(cluster, async (client, id) => {
      const producer = new RawProducer(transactions, id);
      await producer.findCoordinator();
      const identity = await producer.init({ timeoutMs: 900_000 });
      commits.push(() =>
        new RawProducer(client, id).commitOffset(identity, { groupId: 'old', topic: orders, offset: 2 }),
      );
      return commits.at(-1)!();
    });
    assert.ok(cluster.broker(cluster.coordinator).budgets.groups.room > 0);
    assert.equal(await commits[0]!(), 'NONE');
  }));
