/** The list of clients on three simulated brokers: what it counts, what it leaves out, and what it hides. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { clientListLimits } from '../../../broker/limits.ts';
import { clientText } from '../../../cli/client/describe.ts';
import { clientTable } from '../../../cli/client/list.ts';
import { gapsOf } from '../../../cli/client/words.ts';
import { producersOf, producersText } from '../../../cli/topic/producers.ts';
import { createAcls } from '../../../client/admin/acls.ts';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { describeClients, describeTopicClients } from '../../../client/admin/clients.ts';
import type { ClientDescription } from '../../../common/admin-api/client-description.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { alterQuotas } from '../../../client/admin/quotas.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Connection } from '../../../client/connection.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { produceApi, type ProduceRequest } from '../../../common/protocol/generated/produce.ts';
import { verifyReplicaApi, verifyReplicaRequest } from '../../../common/protocol/generated/verify-replica.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { produceOf } from '../../support/wire/requests.ts';
import { rule } from '../../support/access-rules.ts';
import { play, untilRules } from '../access/secured-cluster.ts';
import { Forwarding } from '../mirror/forward/forwarding.ts';
import { mirrorStory } from '../mirror/two-clusters.ts';
import { QueueFixture } from '../share-stories/queue-fixture.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { oldCommit, oldFetch, oldProduce } from '../world/old-client.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { verdicts } from '../world/sim-share-session.ts';
import { simEpochMs } from '../world/sim-clock.ts';

function onCluster(
  story: (three: ClusterOfThree, admin: Cluster) => Promise<void>,
  settings: string[] = [],
): Promise<void> {
  const three = new ClusterOfThree(1, settings);
  return three.world.run(async () => {
    await three.startAll();
    await three.create('orders', [1, 2, 3]);
    await story(three, three.client.cluster);
  }, 3_600_000);
}

let nextHost = 20;

function connect(three: ClusterOfThree, clientId: string, brokerId = 1): Promise<Connection> {
  const endpoint = { host: three.machines[brokerId - 1]!.address, port: brokerPort };
  const options = { clientId, connectTimeoutMs: 1_000, requestTimeoutMs: 60_000 };
  return Connection.open(three.newMachine(nextHost++).ports, endpoint, options);
}

const batch = batchOf(['one', 'two'].map((value) => record(value, { timestamp: simEpochMs })));

const writing = (topic: string, partition = 0, acks = -1): ProduceRequest =>
  produceOf(topic, batch, { partition, acks, timeoutMs: 5_000 });

async function write(connection: Connection, topic: string, partition = 0): Promise<string> {
  const { responses } = await connection.request(produceApi, writing(topic, partition), { versionMax: 12 });
  return errorName(responses[0]!.partitionResponses[0]!.errorCode);
}

async function clientNamed(admin: Cluster, clientId: string): Promise<ClientDescription> {
  const { clients } = await describeClients(admin, { clientId });
  assert.equal(clients.length, 1);
  return clients[0]!;
}

test('merges the writes, reads, groups and errors of a client from all brokers, and keeps it after it has left', () =>
  onCluster(async (three, admin) => {
    await three.create('refunds', [2, 3]);
    const shop = new SimClient(three.newMachine(10), three.machines);
    await shop.produce('orders', ['a', 'b', 'c']);
    await shop.produce('refunds', ['d']);
    await shop.read('orders');
    await shop.cluster.retry(() =>
      commitOffsets(shop.cluster, 'billing', [{ topic: 'orders', partition: 0, offset: 3 }]),
    );
    assert.equal(await write(await shop.cluster.node(3), 'orders'), 'NOT_LEADER_OR_FOLLOWER');
    const client = await clientNamed(admin, '10.0.0.10');
    assert.partialDeepStrictEqual(client, {
      user: 'User:ANONYMOUS',
      brokers: [1, 2, 3],
      connections: 3,
      addresses: ['10.0.0.10'],
      written: { records: 4 },
      reads: [
        { topic: 'orders', records: 3, bytes: client.writes.find(({ topic }) => topic === 'orders')!.bytes },
      ],
      groups: ['billing'],
      errors: [
        { error: 'NOT_LEADER_OR_FOLLOWER', api: 'Produce', topic: 'orders', count: 1, isRetriable: true },
      ],
      isOutdated: false,
    });
    assert.match(client.software.join(), /^caudal \S+$/);
    const found = await describeTopicClients(admin, 'refunds');
    assert.partialDeepStrictEqual(found.producers, [{ clientId: '10.0.0.10', records: 1 }]);
    assert.deepEqual([found.producers.length, found.consumers], [1, []]);
    for (const topics of [['refunds'], ['refunds', 'orders']])
      assert.match(
        producersText(await producersOf(admin, topics), 'refunds'),
        /^\nPRODUCER .*\n10\.0\.0\.10 .*\n$/,
      );

    shop.cluster.close();
    await three.world.sleep(120_000);
    const gone = await clientNamed(admin, '10.0.0.10');
    assert.partialDeepStrictEqual(gone, { connections: 0, written: { records: 4, bytesPerSecond: 0 } });
    assert.match(clientTable([gone], 'usual', admin.ports.clock.wall()), / 2m \ds ago\n$/);

    await deleteTopics(admin, ['refunds']);
    await three.world.sleep(1_000);
    await three.create('refunds', [2, 3]);
    assert.deepEqual((await describeTopicClients(admin, 'refunds')).producers, []);
  }));

test('says that producers may be missing if a client has too many topics, and frees the room of deleted topics', (context) =>
  onCluster(async (three, admin) => {
    context.mock.property(clientListLimits, 'topicsMax', 2);
    const shop = await connect(three, 'shop');
    await write(shop, 'orders');
    for (const topic of ['first', 'second', 'third']) {
      await three.create(topic, [1]);
      assert.equal(await write(shop, topic), 'NONE');
      const { producers, leftOut } = await describeTopicClients(admin, topic);
      assert.deepEqual([producers.length, leftOut], [1, 0], topic);
      await deleteTopics(admin, [topic]);
      await three.world.sleep(1_000);
    }
    for (const topic of ['fits', 'beyond']) {
      await three.create(topic, [1]);
      for (let sent = 0; sent < 3; sent++) await write(shop, topic);
    }
    assert.match(producersText(await producersOf(admin, ['beyond']), 'beyond'), /have left out 1;/);
  }));

test('leaves out the traffic between brokers, and lists a client that has the id of a broker', () =>
  onCluster(async (three, admin) => {
    await write(await connect(three, 'broker-2-fetcher-0'), 'orders');
    await admin.retry(() => commitOffsets(admin, 'billing', [{ topic: 'orders', partition: 0, offset: 1 }]));
    await three.world.sleep(120_000);
    const { clients } = await describeClients(admin);
    assert.deepEqual(
      clients.map(({ clientId }) => clientId),
      ['10.0.0.9', 'broker-2-fetcher-0'],
    );
    assert.deepEqual([clients[1]!.requests, clients[1]!.reads], [1, []]);
  }));

test('a read-back of another broker adds no client, but a verification by a person does', () =>
  onCluster(async (three, admin) => {
    const topicId = three.broker(1).metadata.image().topics.visibleByName.get('orders')!.id;
    const { leaderEpoch } = three.partition('orders');
    const request = verifyReplicaRequest({ topicId, partition: 0, endOffset: 1 });
    await (await connect(three, 'broker-2-read-back')).request(verifyReplicaApi, { ...request, leaderEpoch });
    await (await connect(three, 'person')).request(verifyReplicaApi, request);
    const { clients } = await describeClients(admin);
    assert.deepEqual(clients.map(({ clientId }) => clientId).sort(), ['10.0.0.9', 'person']);
  }));

test('gives the rates of a steady producer, the errors of acks=0, and the time of throttling', () =>
  onCluster(async (three, admin) => {
    const steady = await connect(three, 'steady');
    for (let sent = 0; sent < 80; sent++)
      await Promise.all([write(steady, 'orders'), three.world.sleep(1_000)]);
    const [orders] = (await clientNamed(admin, 'steady')).writes;
    assert.partialDeepStrictEqual(orders, { bytes: 80 * batch.length, records: 160, requests: 80 });
    assert.ok(Math.abs(orders!.recordsPerSecond - 2) < 0.1, String(orders!.recordsPerSecond));

    (await connect(three, 'careless')).send(produceApi, writing('missing', 0, 0), { versionMax: 12 });
    await alterQuotas(admin, { 'client-id': 'steady' }, { producer_byte_rate: 10 });
    await three.world.sleep(1_000);
    assert.partialDeepStrictEqual((await clientNamed(admin, 'careless')).errors, [
      { error: 'UNKNOWN_TOPIC_OR_PARTITION', topic: 'missing', count: 1 },
    ]);
    const startMs = admin.ports.clock.wall();
    for (let sent = 0; sent < 4; sent++) await write(steady, 'orders');
    await steady.request(metadataApi, metadataRequest());
    const { throttledMs, lastThrottledMs } = await clientNamed(admin, 'steady');
    const tookMs = admin.ports.clock.wall() - startMs;
    assert.ok(throttledMs > 10_000 && Math.abs(throttledMs - tookMs) < 1_000, `${throttledMs} of ${tookMs}`);
    assert.ok(lastThrottledMs! > startMs);
  }));

test('says why a client is outdated, and drops the mark ten minutes after its upgrade', () =>
  onCluster(async (three, admin) => {
    const hostile = 'legacy\x1b[2J\u202e';
    const connection = await connect(three, hostile);
    const target = { connection, topic: 'orders', partition: 0 };
    await oldProduce(
      target,
      2,
      ['a', 'b', 'c'].map((value) => ({ key: null, value, timestamp: 1 })),
    );
    assert.equal((await oldFetch(target, 1, 1)).messages.length, 2);
    const { clients } = await describeClients(admin, { isOutdated: true, topic: 'orders' });
    assert.equal(clients.length, 1);
    assert.partialDeepStrictEqual(clients[0], {
      writes: [{ topic: 'orders', records: 3 }],
      reads: [{ topic: 'orders', records: 2, requests: 1 }],
      outdatedReason: 'It sends Fetch v1 (Kafka 4 needs v4), Produce v2 (Kafka 4 needs v3).',
    });
    assert.match(clientTable(clients, 'outdated', 0), /\nlegacy\\x1b\[2J\\u202e .* Fetch v1, Produce v2\n$/);
    assert.match(clientText(clients[0]!, 0), /^Client id: +legacy\\x1b\[2J\\u202e\n/);

    connection.close();
    const upgraded = await connect(three, hostile);
    for (const [step, isOutdated] of [true, true, false].entries()) {
      if (step > 0) await three.world.sleep(310_000);
      await write(upgraded, 'orders');
      assert.equal((await clientNamed(admin, hostile)).isOutdated, isOutdated);
    }
  }));

test('lists the old clients that a broker refuses', () =>
  onCluster(
    async (three, admin) => {
      const connection = await connect(three, 'legacy');
      const target = { connection, topic: 'orders', partition: 0 };
      assert.equal(
        (await oldProduce(target, 2, [{ key: null, value: 'a', timestamp: 1 }])).error,
        'UNSUPPORTED_VERSION',
      );
      // The client would not send a version that the broker does not list.
      (connection.served as Map<number, { min: number; max: number }>).set(1, { min: 0, max: 3 });
      await assert.rejects(oldFetch(target, 3, 0), { name: 'ConnectionError' });
      assert.partialDeepStrictEqual(await clientNamed(admin, 'legacy'), {
        errorCount: 2,
        oldVersions: [
          { api: 'Fetch', version: 3, isRefused: true },
          { api: 'Produce', version: 2, isRefused: true },
        ],
      });
    },
    ['caudal.old.protocol.enable=false'],
  ));

test('counts a write to a closed partition once, for its producer', () =>
  onCluster(async (three, admin) => {
    await three.create('wide', 6);
    await foldPartitions(admin, { name: 'wide', count: 2 });
    const topic = () => three.broker(1).metadata.image().topics.visibleByName.get('wide')!;
    await three.until(() => topic().fold?.phase === 'drain' || topic().fold?.phase === 'fold');
    for (const [index, { leader }] of topic().partitions.entries())
      assert.equal(await write(await connect(three, 'shop', leader), 'wide', index), 'NONE');
    const { producers } = await describeTopicClients(admin, 'wide');
    assert.deepEqual(
      producers.map(({ clientId, records }) => [clientId, records]),
      [['shop', 12]],
    );
  }));

mirrorStory(
  'a write that a mirror forwards counts for its producer, and for the mirror in the source cluster',
  async (clusters) => {
    const forwarding = await Forwarding.begin(clusters);
    assert.equal(await forwarding.writeTo(0, batch), 'offset 0');
    const [here] = (await describeTopicClients(clusters.target.cluster, 'orders')).producers;
    assert.partialDeepStrictEqual(here, { records: 2, bytes: batch.length });
    const { producers } = await describeTopicClients(clusters.source.cluster, 'orders');
    assert.equal(producers.find(({ clientId }) => clientId.startsWith('caudal-mirror-'))?.records, 2);
  },
);

test('a share consumer reads the records that it has acquired', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.produce(10);
    const { records } = await (await fixture.member('worker')).fetch({ maxWaitMs: 3_000 });
    assert.equal(records.length, 10);
    assert.partialDeepStrictEqual(await clientNamed(fixture.three.client.cluster, 'worker'), {
      reads: [{ topic: 'jobs', records: 10 }],
      groups: ['workers'],
    });
  }));

test('dead letters, relayed commits and questions of other brokers add no client', () =>
  QueueFixture.play({ group: { 'errors.deadletterqueue.topic.name': 'dlq.jobs' } }, async (fixture) => {
    const { three } = fixture;
    await three.create('dlq.jobs', [1, 3], { 'errors.deadletterqueue.group.enable': 'true' });
    await fixture.produce(1);
    const worker = await fixture.member('worker');
    const { records } = await worker.fetch({ maxWaitMs: 3_000 });
    await worker.close(verdicts(records, 'reject'));
    await three.until(
      () => three.broker(1).replicas.visibleTopicByName('dlq.jobs')!.replicas[0]!.highWatermark > 0,
    );
    for (const id of [1, 2, 3]) {
      const target = { connection: await connect(three, 'legacy', id), topic: 'jobs', partition: 0 };
      assert.equal(await oldCommit(target, 0, 'billing', 1), 'NONE');
    }
    await fixture.sleep(60_000);
    const { clients } = await describeClients(three.client.cluster);
    const brokers = three.machines.map(({ address }) => address);
    const fromBrokers = clients.filter(({ addresses }) => addresses.some((one) => brokers.includes(one)));
    assert.deepEqual(
      fromBrokers.map(({ clientId }) => clientId),
      [],
    );
    assert.deepEqual(clients.find(({ clientId }) => clientId === 'legacy')?.groups, ['billing']);
  }));

test('names the broker that does not answer, and shows the clients of the others', () =>
  onCluster(async (three, admin) => {
    await write(await connect(three, 'shop'), 'orders');
    three.kill(3);
    for (const waitMs of [0, 30_000]) {
      await three.world.sleep(waitMs);
      const listing = await describeClients(admin, { topic: 'orders' });
      assert.deepEqual(
        [listing.answered, listing.clients.map(({ clientId }) => clientId)],
        [[1, 2], ['shop']],
      );
      assert.match(gapsOf(listing).join(), /^the clients of broker 3 are missing: /);
    }
  }));

test('needs Describe on the cluster, shows denied rights, and hides names that the caller may not describe', () =>
  play(async (three, { admin, ada, eve }) => {
    await admin.client.produce('secret', ['a']);
    await admin.client.produce('public', ['a']);
    const { cluster } = admin.client;
    await cluster.retry(() =>
      commitOffsets(cluster, 'secret', [{ topic: 'secret', partition: 0, offset: 1 }]),
    );
    const mayDescribe = { principal: 'User:ada', operation: 'Describe' } as const;
    await createAcls(cluster, [
      rule('Cluster', mayDescribe),
      rule('Topic', { ...mayDescribe, resourceName: 'public' }),
    ]);
    await untilRules(three, 2);
    assert.equal(await write(await eve.client.cluster.node(1), 'secret'), 'TOPIC_AUTHORIZATION_FAILED');
    await assert.rejects(describeClients(eve.client.cluster), /CLUSTER_AUTHORIZATION_FAILED/);
    assert.match(producersText(await producersOf(eve.client.cluster, ['public']), 'public'), /not known/);

    const all = await describeClients(cluster);
    assert.deepEqual(
      all.clients.map(({ user }) => user),
      ['User:admin', 'User:eve'],
    );
    assert.partialDeepStrictEqual((await describeClients(cluster, { user: 'eve' })).clients, [
      {
        errors: [{ error: 'TOPIC_AUTHORIZATION_FAILED', topic: 'secret' }],
        denials: [{ operation: 'Write', resourceType: 'Topic', resourceName: 'secret' }],
      },
    ]);
    const seen = await describeClients(ada.client.cluster);
    assert.doesNotMatch(JSON.stringify(seen), /secret/);
    assert.partialDeepStrictEqual(seen.clients, [
      { user: 'User:admin', writes: [{ topic: 'public' }], hasHiddenNames: true },
    ]);
    await assert.rejects(
      describeTopicClients(ada.client.cluster, 'secret'),
      /secret: TOPIC_AUTHORIZATION_FAILED/,
    );
  }));
