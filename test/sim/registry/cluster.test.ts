// The registry on several brokers: one writer, a copy on each broker, and changes of the leader.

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
  type RegistryStage,
  schemas,
  scenario,
} from './registry-stage.ts';

scenario(
  'reads create no topic, and the first write creates it compacted, with one partition and three replicas',
  async (stage) => {
    const { cluster } = stage;
    assert.deepEqual(await stage.succeed(1, { operation: 'listSubjects' }), []);
    await stage.assertUnknown(1);
    assert.deepEqual(cluster.partitions(schemas), []);
    const ids = await Promise.all([1, 2, 3].map((broker) => stage.register(broker, `First${broker}`)));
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
  async (stage) => {
    const names = Array.from({ length: 20 }, (_, index) => `Name${index}`);
    const ids = await Promise.all(
      names.flatMap((name) => [1, 2, 3].map((broker) => stage.register(broker, name))),
    );
    assert.equal(new Set(ids).size, names.length);
  },
);

scenario(
  'a broker without a replica serves an id and the latest version right after their acknowledgement',
  async (stage) => {
    const { cluster } = stage;
    await cluster.create(schemas, [1, 2], compact);
    await stage.succeed(1, { operation: 'setConfig', body: { compatibility: 'NONE' } });
    cluster.world.network.delay('10.0.0.1', '10.0.0.3', 200);
    for (const version of [1, 2, 3]) {
      const { id } = (await stage.succeed(2, registration(`V${version}`, 'orders'))) as { id: number };
      const latest = stage.succeed(3, { operation: 'getVersion', subject: 'orders', version: 'latest' });
      await stage.assertServed(id, `V${version}`, [3]);
      assert.partialDeepStrictEqual(await latest, { id, version });
    }
  },
);

scenario(
  'a broker that has not heard of the new topic yet does not answer 404 for its first id',
  async (stage) => {
    const { cluster } = stage;
    const late = [1, 2, 3].find((id) => id !== cluster.controller)!;
    const { controller } = cluster;
    cluster.world.network.delay(`10.0.0.${controller}`, `10.0.0.${late}`, 300);
    void cluster.create(schemas, [controller], compact);
    await cluster.until(() => cluster.partitions(schemas).length > 0);
    const id = await stage.register(controller, 'First');
    assert.equal(cluster.broker(late).metadata.image().topics.visibleByName.has(schemas), false);
    await stage.assertServed(id, 'First', [late]);
  },
);

scenario('after a power cut of the leader, writes go on, and all brokers serve all ids', async (stage) => {
  const { cluster } = stage;
  await cluster.create(schemas, [1, 2, 3], compact);
  const before = await stage.register(2, 'Before');
  cluster.cutPower(1);
  await cluster.until(() => stage.leader > 1);
  const after = await stage.register(3, 'After');
  assert.equal(after, before + 1);
  await cluster.start([1]);
  await stage.assertServed(before, 'Before');
  await stage.assertServed(after, 'After');
});

scenario(
  'a forwarded write does not wait for its timeout when the silent leader has been replaced',
  async (stage) => {
    const { cluster } = stage;
    await cluster.create(schemas, [1, 2, 3], compact);
    await stage.register(2, 'First');
    cluster.machine(1).pause();
    const beganMs = cluster.nowMs;
    assertFails(await stage.ask(2, registration('Second')), /The change may have been made/);
    assert.ok(cluster.nowMs - beganMs < 20_000, `it has waited for ${cluster.nowMs - beganMs} ms`);
  },
);

scenario(
  'an id that is not committed is never served, and the truncated leader serves the schema that got it',
  async (stage) => {
    const { cluster } = stage;
    await cluster.create(schemas, [1, 2, 3], compact);
    await stage.register(1, 'Committed');
    cluster.cut(1, 2, 3);
    const lost = stage.ask(1, registration('Lost'));
    await cluster.until(
      () => cluster.log(1, schemas).logEndOffset > cluster.replica(1, schemas).highWatermark,
    );
    await cluster.world.sleep(100);
    assert.notEqual((await stage.lookUp(1, 2)).status, 200);
    assertFails(await lost, /_schemas/);
    await cluster.until(() => stage.leader > 1);
    assert.equal(await stage.register(stage.leader, 'Kept'), 2);
    // Broker 1 may still believe that it leads. It must not answer 404.
    assertFails(await stage.lookUp(1, 2), /_schemas/);
    cluster.heal();
    await cluster.untilWhole();
    await stage.assertServed(2, 'Kept');
  },
);

scenario(
  'a leader that was replaced while it got no metadata does not answer 404 for an id of its successor',
  async (stage) => {
    const { cluster } = stage;
    const [old, next] = [1, 2, 3].filter((id) => id !== cluster.controller) as [number, number];
    await cluster.create(schemas, [old, next], compact);
    await stage.register(old, 'First');
    cluster.cut(cluster.controller, old);
    await stage.admin.beginMove([next], schemas).catch(() => undefined);
    await cluster.until(() => stage.leader === next);
    const id = await stage.register(next, 'Second');
    assert.notEqual(cluster.replica(old, schemas).leader, undefined);
    assert.notEqual((await stage.lookUp(old, id)).status, 404);
  },
);

scenario(
  'without a leader, known ids are served, also after a restart, and unknown ones get an error instead of 404',
  async (stage) => {
    const { cluster } = stage;
    await Promise.all([4, 5].map((id) => cluster.start([id])));
    await cluster.create(schemas, [4, 5], compact);
    const id = await stage.register(1, 'Known');
    await stage.assertServed(id, 'Known');
    await cluster.until(() => cluster.replica(5, schemas).highWatermark > 0);
    await cluster.stop(5);
    cluster.kill(4);
    await cluster.until(() => stage.leader < 0);
    await cluster.start([5]);
    await stage.assertServed(id, 'Known');
    assert.ok(stage.leader < 0);
    assertFails(await stage.lookUp(1, id + 1), /_schemas has no leader/);
    assertFails(await stage.ask(5, registration('New')), /_schemas has no leader/);
    assert.equal(stage.health(1), 'degraded The topic _schemas has no leader.');
    await cluster.start([4]);
    assert.equal(await stage.register(1, 'New'), id + 1);
    await cluster.until(() => stage.health(1) === 'ok');
  },
  { settings: ['quorum.voters.max=3'] },
);

scenario(
  'with too few replicas in sync, a new schema is refused, and a known one still gets its id',
  async (stage) => {
    const { cluster } = stage;
    await cluster.create(schemas, [1, 2], { ...compact, 'min.insync.replicas': '2' });
    const id = await stage.register(1, 'Known');
    await cluster.stop(2);
    await cluster.until(() => cluster.partition(schemas, 1).isr.length === 1);
    assertFails(await stage.ask(3, registration('New')), /min\.insync\.replicas/);
    assert.equal(await stage.register(3, 'Known'), id);
  },
);

const hasValueOf = async ({ cluster }: RegistryStage, name: string): Promise<boolean> =>
  (await cluster.client.read(schemas)).some((value) => value.includes(name));

scenario(
  'a copy that misses a tombstone before its compaction forgets the schema, and the id is not given again',
  async (stage) => {
    const { cluster } = stage;
    const leader = cluster.controller;
    const paused = [1, 2, 3].find((id) => id !== leader)!;
    const eager = { 'segment.ms': '100', 'delete.retention.ms': '100', 'min.cleanable.dirty.ratio': '0' };
    await cluster.create(schemas, [leader], { ...compact, ...eager });
    const kept = await stage.register(leader, 'Kept');
    const gone = await stage.register(leader, 'Gone');
    await stage.assertServed(gone, 'Gone');
    cluster.machine(paused).pause();
    await stage.succeed(leader, { operation: 'setConfig', body: { compatibility: 'FULL' } });
    await stage.purgeSubject(leader, 'Gone');
    for (const compatibility of ['NONE', 'FULL', 'NONE', 'FULL', 'NONE']) {
      await cluster.world.sleep(1_000);
      await stage.succeed(leader, { operation: 'setConfig', body: { compatibility } });
    }
    cluster.machine(paused).resume();
    await cluster.until(() => !cluster.isFenced(paused));
    assert.equal(await hasValueOf(stage, 'Gone'), false);
    await stage.succeed(paused, { operation: 'getVersion', subject: 'Kept', version: 'latest' });
    await stage.assertUnknown(gone);
    await stage.assertServed(kept, 'Kept');
    await cluster.stop(leader);
    await cluster.start([leader]);
    assert.equal(await stage.register(paused, 'Next'), gone + 1);
  },
  { settings: ['log.cleaner.backoff.ms=100'] },
);

scenario(
  'the leader checks the rights of the client whose write another broker forwards',
  async (stage) => {
    const { cluster } = stage;
    await cluster.create(schemas, [1], compact);
    const alice = { principal: 'User:alice', host: '10.1.1.1' };
    await createAcls(stage.admin.client, [
      rule('Topic', { ...alice, resourceName: 'orders', operation: 'Write' }),
    ]);
    await cluster.world.sleep(1_000);
    assert.equal((await stage.ask(2, registration('Order', 'orders-value'), alice)).status, 200);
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

    await createAcls(stage.admin.client, [rule('Topic', { principal: 'Group:shop', operation: 'Write' })]);
    await cluster.world.sleep(1_000);
    const inShop = { principal: 'User:bob', groups: new Set(['shop']), host: alice.host };
    assert.equal((await stage.ask(2, registration('Cart', 'carts-value'), inShop)).status, 200);
  },
  { settings: [...flagsOf(withAuthorizer), 'super.users=User:ANONYMOUS'] },
);

scenario('CallRegistry is forwarded only once, and refuses what is no operation', async (stage) => {
  const { cluster } = stage;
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
