// The registry on several brokers: one writer, a view on each broker, and changes of the leader.

import assert from 'node:assert/strict';
import { createAcls } from '../../../client/admin/acls.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { callRegistryApi } from '../../../common/protocol/generated/call-registry.ts';
import { flagsOf, rule, withAuthorizer } from '../../support/access-rules.ts';
import { askBroker } from '../world/sim-request.ts';
import {
  assertFails,
  compact,
  registration,
  type RegistryFixture,
  schemas,
  scenario,
} from './registry-fixture.ts';

scenario(
  'reads create no topic, and the first write creates it compacted, with one partition and three replicas',
  async (fixture) => {
    const { cluster } = fixture;
    assert.deepEqual(await fixture.succeed(1, { operation: 'listSubjects' }), []);
    await fixture.assertUnknown(1);
    assert.deepEqual(cluster.partitions(schemas), []);
    const ids = await Promise.all([1, 2, 3].map((broker) => fixture.register(broker, `First${broker}`)));
    assert.deepEqual(ids.toSorted(), [1, 2, 3]);
    assert.deepEqual(
      cluster.partitions(schemas).map(({ replicas }) => replicas.length),
      [3],
    );
    assert.deepEqual(cluster.broker(1).configs.topicConfig(cluster.image, schemas).cleanupPolicy, [
      'compact',
    ]);
  },
);

scenario(
  'concurrent writers on all brokers get different ids for different schemas, and one id for the same schema',
  async (fixture) => {
    const names = Array.from({ length: 20 }, (_, index) => `Name${index}`);
    const ids = await Promise.all(
      names.flatMap((name) => [1, 2, 3].map((broker) => fixture.register(broker, name))),
    );
    assert.equal(new Set(ids).size, names.length);
  },
);

scenario(
  'a broker without a replica serves an id and the latest version right after their acknowledgement',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(schemas, [1, 2], compact);
    await fixture.succeed(1, { operation: 'setConfig', body: { compatibility: 'NONE' } });
    cluster.world.network.delay('10.0.0.1', '10.0.0.3', 200);
    for (const version of [1, 2, 3]) {
      const { id } = (await fixture.succeed(2, registration(`V${version}`, 'orders'))) as { id: number };
      const latest = fixture.succeed(3, { operation: 'getVersion', subject: 'orders', version: 'latest' });
      await fixture.assertServed(id, `V${version}`, [3]);
      assert.partialDeepStrictEqual(await latest, { id, version });
    }
  },
);

scenario(
  'a broker that has not heard of the new topic yet does not answer 404 for its first id',
  async (fixture) => {
    const { cluster } = fixture;
    const late = [1, 2, 3].find((id) => id !== cluster.controller)!;
    const { controller } = cluster;
    cluster.world.network.delay(`10.0.0.${controller}`, `10.0.0.${late}`, 300);
    void cluster.create(schemas, [controller], compact);
    await cluster.until(() => cluster.partitions(schemas).length > 0);
    const id = await fixture.register(controller, 'First');
    assert.equal(cluster.broker(late).metadata.image().topics.visibleByName.has(schemas), false);
    await fixture.assertServed(id, 'First', [late]);
  },
);

scenario('after a power cut of the leader, writes go on, and all brokers serve all ids', async (fixture) => {
  const { cluster } = fixture;
  await cluster.create(schemas, [1, 2, 3], compact);
  const before = await fixture.register(2, 'Before');
  cluster.cutPower(1);
  await cluster.until(() => fixture.leader > 1);
  const after = await fixture.register(3, 'After');
  assert.equal(after, before + 1);
  await cluster.start([1]);
  await fixture.assertServed(before, 'Before');
  await fixture.assertServed(after, 'After');
});

scenario(
  'a forwarded write does not wait for its timeout when the silent leader has been replaced',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(schemas, [1, 2, 3], compact);
    await fixture.register(2, 'First');
    cluster.machine(1).pause();
    const beganMs = cluster.nowMs;
    assertFails(await fixture.ask(2, registration('Second')), /The change may have been made/);
    assert.ok(cluster.nowMs - beganMs < 20_000, `it has waited for ${cluster.nowMs - beganMs} ms`);
  },
);

scenario(
  'an id that is not committed is never served, and the truncated leader serves the schema that got it',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(schemas, [1, 2, 3], compact);
    await fixture.register(1, 'Committed');
    cluster.cut(1, 2, 3);
    const lost = fixture.ask(1, registration('Lost'));
    await cluster.until(
      () => cluster.log(1, schemas).logEndOffset > cluster.replica(1, schemas).highWatermark,
    );
    await cluster.world.sleep(100);
    assert.notEqual((await fixture.lookUp(1, 2)).status, 200);
    assertFails(await lost, /_schemas/);
    await cluster.until(() => fixture.leader > 1);
    assert.equal(await fixture.register(fixture.leader, 'Kept'), 2);
    // Broker 1 may still believe that it leads. It must not answer 404.
    assertFails(await fixture.lookUp(1, 2), /_schemas/);
    cluster.heal();
    await cluster.untilWhole();
    await fixture.assertServed(2, 'Kept');
  },
);

scenario(
  'a leader that was replaced while it got no metadata does not answer 404 for an id of its successor',
  async (fixture) => {
    const { cluster } = fixture;
    const [old, next] = [1, 2, 3].filter((id) => id !== cluster.controller) as [number, number];
    await cluster.create(schemas, [old, next], compact);
    await fixture.register(old, 'First');
    cluster.cut(cluster.controller, old);
    await fixture.admin.beginMove([next], schemas).catch(() => undefined);
    await cluster.until(() => fixture.leader === next);
    const id = await fixture.register(next, 'Second');
    assert.notEqual(cluster.replica(old, schemas).leader, undefined);
    assert.notEqual((await fixture.lookUp(old, id)).status, 404);
  },
);

scenario(
  'without a leader, known ids are served, also after a restart, and unknown ones get an error instead of 404',
  async (fixture) => {
    const { cluster } = fixture;
    await Promise.all([4, 5].map((id) => cluster.start([id])));
    await cluster.create(schemas, [4, 5], compact);
    const id = await fixture.register(1, 'Known');
    await fixture.assertServed(id, 'Known');
    await cluster.until(() => cluster.replica(5, schemas).highWatermark > 0);
    await cluster.stop(5);
    cluster.kill(4);
    await cluster.until(() => fixture.leader < 0);
    await cluster.start([5]);
    await fixture.assertServed(id, 'Known');
    assert.ok(fixture.leader < 0);
    assertFails(await fixture.lookUp(1, id + 1), /_schemas has no leader/);
    assertFails(await fixture.ask(5, registration('New')), /_schemas has no leader/);
    assert.equal(fixture.health(1), 'degraded The topic _schemas has no leader.');
    await cluster.start([4]);
    assert.equal(await fixture.register(1, 'New'), id + 1);
    await cluster.until(() => fixture.health(1) === 'ok');
  },
  { settings: ['quorum.voters.max=3'] },
);

scenario(
  'with too few replicas in sync, a new schema is refused, and a known one still gets its id',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(schemas, [1, 2], { ...compact, 'min.insync.replicas': '2' });
    const id = await fixture.register(1, 'Known');
    await cluster.stop(2);
    await cluster.until(() => cluster.partition(schemas, 1).isr.length === 1);
    assertFails(await fixture.ask(3, registration('New')), /min\.insync\.replicas/);
    assert.equal(await fixture.register(3, 'Known'), id);
  },
);

const hasValueOf = async ({ cluster }: RegistryFixture, name: string): Promise<boolean> =>
  (await cluster.client.read(schemas)).some((value) => value.includes(name));

scenario(
  'a view that misses a tombstone before its compaction forgets the schema, and the id is not given again',
  async (fixture) => {
    const { cluster } = fixture;
    const leader = cluster.controller;
    const paused = [1, 2, 3].find((id) => id !== leader)!;
    const eager = { 'segment.ms': '100', 'delete.retention.ms': '100', 'min.cleanable.dirty.ratio': '0' };
    await cluster.create(schemas, [leader], { ...compact, ...eager });
    const kept = await fixture.register(leader, 'Kept');
    const gone = await fixture.register(leader, 'Gone');
    await fixture.assertServed(gone, 'Gone');
    cluster.machine(paused).pause();
    await fixture.succeed(leader, { operation: 'setConfig', body: { compatibility: 'FULL' } });
    await fixture.purgeSubject(leader, 'Gone');
    for (const compatibility of ['NONE', 'FULL', 'NONE', 'FULL', 'NONE']) {
      await cluster.world.sleep(1_000);
      await fixture.succeed(leader, { operation: 'setConfig', body: { compatibility } });
    }
    cluster.machine(paused).resume();
    await cluster.until(() => !cluster.isFenced(paused));
    assert.equal(await hasValueOf(fixture, 'Gone'), false);
    await fixture.succeed(paused, { operation: 'getVersion', subject: 'Kept', version: 'latest' });
    await fixture.assertUnknown(gone);
    await fixture.assertServed(kept, 'Kept');
    await cluster.stop(leader);
    await cluster.start([leader]);
    assert.equal(await fixture.register(paused, 'Next'), gone + 1);
  },
  { settings: ['log.cleaner.backoff.ms=100'] },
);

scenario(
  'the leader checks the rights of the client whose write another broker forwards',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(schemas, [1], compact);
    const alice = { principal: 'User:alice', host: '10.1.1.1' };
    await createAcls(fixture.admin.client, [
      rule('Topic', { ...alice, resourceName: 'orders', operation: 'Write' }),
    ]);
    await cluster.world.sleep(1_000);
    assert.equal((await fixture.ask(2, registration('Order', 'orders-value'), alice)).status, 200);
    const forwarded = async (principal: string, host: string): Promise<unknown> => {
      const request = {
        request: Buffer.from(JSON.stringify(registration('Order', 'orders-key'))),
        principal,
        groups: [],
        host,
      };
      const { response } = await askBroker(cluster.machine(5).ports, '10.0.0.1', {
        api: callRegistryApi,
        version: 0,
        request,
      });
      return (JSON.parse(Buffer.from(response).toString()) as { status: number }).status;
    };
    assert.equal(await forwarded('User:bob', alice.host), 403);
    assert.equal(await forwarded(alice.principal, '10.2.2.2'), 403);
    assert.equal(await forwarded(alice.principal, alice.host), 200);

    await createAcls(fixture.admin.client, [rule('Topic', { principal: 'Group:shop', operation: 'Write' })]);
    await cluster.world.sleep(1_000);
    const inShop = { principal: 'User:bob', groups: new Set(['shop']), host: alice.host };
    assert.equal((await fixture.ask(2, registration('Cart', 'carts-value'), inShop)).status, 200);
  },
  { settings: [...flagsOf(withAuthorizer), 'super.users=User:ANONYMOUS'] },
);

scenario('CallRegistry is forwarded only once, and refuses what is no operation', async (fixture) => {
  const { cluster } = fixture;
  await cluster.create(schemas, [1], compact);
  const call = async (text: string, principal: string | null): Promise<string> => {
    const request = { request: Buffer.from(text), principal, groups: [], host: '' };
    const answer = await askBroker(cluster.machine(5).ports, '10.0.0.2', {
      api: callRegistryApi,
      version: 0,
      request,
    });
    return `${errorName(answer.errorCode)} ${Buffer.from(answer.response).toString()}`.trim();
  };
  const write = JSON.stringify(registration('Order'));
  assert.equal(await call(write, 'User:alice'), 'NOT_LEADER_OR_FOLLOWER');
  assert.match(await call(write, null), /^NONE .*"id":1\b/);
  const wrong = [
    '',
    'null',
    '[]',
    '{"operation":"explode"}',
    '{"operation":"register"}',
    '{"operation":"getSchema","id":1}',
  ];
  for (const text of wrong) assert.equal(await call(text, null), 'INVALID_REQUEST', text);
});
