/** Requests that try to get around the access rules, and the audit log. The administrator and the attacker differ by their addresses. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Broker } from '../../../broker/broker.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import { PeerConnection, PeerError } from '../../../common/peer/peer-connection.ts';
import type { LogFields } from '../../../common/port/logger.ts';
import type { Acl } from '../../../common/protocol/acl.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import { fetchApi, fetchRequest, type FetchRequest } from '../../../common/protocol/generated/fetch.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import {
  foldPartitionsApi,
  foldPartitionsRequest,
} from '../../../common/protocol/generated/fold-partitions.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../../common/protocol/generated/init-producer-id.ts';
import { offsetCommitApi } from '../../../common/protocol/generated/offset-commit.ts';
import { produceApi, type ProduceRequest } from '../../../common/protocol/generated/produce.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { createAcls, deleteAcls, describeAcls } from '../../../client/admin/acls.ts';
import { deleteTopics, createPartitions } from '../../../client/admin/admin.ts';
import { alterConfigs, alterTopicConfigs } from '../../../client/admin/configs.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { brokerPort, startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { askBroker, askOn } from '../world/sim-request.ts';
import { SimWorld } from '../world/sim-world.ts';
import { recordRequest } from '../../support/wire/transaction-requests.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { gzipWrapper, messageSet } from '../../support/wire/message-sets.ts';
import { fetchOf, type FetchSpec, offsetCommitOf, produceOf } from '../../support/wire/requests.ts';
import { withLog } from './logged-machine.ts';
import { errorsIn, flagsOf, resourceTypes, rule, withAuthorizer } from '../../support/access-rules.ts';
import { keptRanges } from '../../../broker/core/removal/reasons.ts';
import { describeKeptRecordsApi } from '../../../common/protocol/generated/describe-kept-records.ts';
import { destroyKeptRecordsApi } from '../../../common/protocol/generated/destroy-kept-records.ts';
import { readKeptRecordsApi } from '../../../common/protocol/generated/read-kept-records.ts';
import { describeDeletedTopicsApi } from '../../../common/protocol/generated/describe-deleted-topics.ts';
import { undeleteTopicsApi } from '../../../common/protocol/generated/undelete-topics.ts';
import { describeBackupProgressApi } from '../../../common/protocol/generated/describe-backup-progress.ts';
import { describeScrubApi } from '../../../common/protocol/generated/describe-scrub.ts';
import { verifyReplicaApi, verifyReplicaRequest } from '../../../common/protocol/generated/verify-replica.ts';
import { importScramCredentialsApi } from '../../../common/protocol/generated/import-scram-credentials.ts';
import { purgeTopicsApi } from '../../../common/protocol/generated/purge-topics.ts';

const address = '10.0.0.1';
const adminAddress = '10.0.0.9';
const eveAddress = '10.6.6.6';
const settings = flagsOf({
  ...withAuthorizer,
  'allow.everyone.if.no.acl.found': 'true',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'group.consumer.assignment.interval.ms': '0',
});

const forEve = (type: Acl['resourceType'], resourceName: string, operation: Acl['operation']): Acl =>
  rule(type, { resourceName, operation, host: '10.6.0.0/16' });

class Fixture {
  readonly world = new SimWorld(1);
  readonly machine = this.world.machine(address);
  readonly adminMachine = this.world.machine(adminAddress);
  readonly eveMachine = this.world.machine(eveAddress);
  readonly admin = new SimClient(this.adminMachine, this.machine);
  readonly lines: LogFields[] = [];
  broker!: Broker;
  #eve!: PeerConnection;

  async start(): Promise<void> {
    this.broker = await startBroker(withLog(this.machine, this.lines), { settings });
    this.#eve = await PeerConnection.open(
      this.eveMachine.ports,
      { host: address, port: brokerPort, timeoutMs: 1_000 },
      'eve',
    );
  }

  /** Sends a request of the attacker, always on the same connection. */
  eve<Request, Response>(api: Api<Request, Response>, version: number, request: Request): Promise<Response> {
    return askOn(this.#eve, { api, version, request });
  }

  idOf(topic: string): TopicId {
    return this.broker.metadata.image().topics.visibleByName.get(topic)!.id;
  }

  produceRequest(topic: string, acks = -1): ProduceRequest {
    const batch = batchOf([record('forged', { timestamp: -1 })]);
    return produceOf(topic, batch, { topicId: this.idOf(topic), acks, timeoutMs: 1_000 });
  }

  fetchRequest(topic: string, offset: number, spec: FetchSpec): FetchRequest {
    return fetchOf(topic, { topicId: this.idOf(topic), offset, ...spec });
  }
}

/** Runs a story on a broker with the topics `orders` and `salaries`, each with one record. */
function play(rules: readonly Acl[], story: (fixture: Fixture) => Promise<void>): Promise<void> {
  const fixture = new Fixture();
  return fixture.world.run(async () => {
    await fixture.start();
    for (const topic of ['orders', 'salaries']) await fixture.admin.produce(topic, ['first']);
    await createAcls(fixture.admin.cluster, [
      ...resourceTypes.map((type) => rule(type, { host: adminAddress })),
      ...rules,
    ]);
    await story(fixture);
  });
}

/** Kafka Streams commits such a text with its offsets. */
const streamsMetadata = 'AgAAAZRk0AAA';
const denied = ['TOPIC_AUTHORIZATION_FAILED'];

test('a topic id does not get around the rules for its name, and a denied request with acks=0 closes the connection', () =>
  play([forEve('Topic', 'orders', 'All')], async (fixture) => {
    assert.deepEqual(errorsIn(await fixture.eve(produceApi, 13, fixture.produceRequest('orders'))), []);
    assert.deepEqual(errorsIn(await fixture.eve(produceApi, 13, fixture.produceRequest('salaries'))), denied);
    assert.deepEqual(
      errorsIn(await fixture.eve(fetchApi, 17, fixture.fetchRequest('salaries', 0, {}))),
      denied,
    );
    const before = fixture.world.timers.nowMs;
    await assert.rejects(fixture.eve(produceApi, 13, fixture.produceRequest('salaries', 0)), PeerError);
    assert.ok(fixture.world.timers.nowMs - before < 1_000, 'the request has only timed out');
    assert.deepEqual(await fixture.admin.read('salaries'), ['first']);
  }));

test('an old producer needs the right on the topic, and no timestamp makes its messages look transactional', () =>
  play([forEve('Topic', 'orders', 'Write')], async (fixture) => {
    const send = async (name: string, records: Uint8Array): Promise<string[]> => {
      return errorsIn(
        await fixture.eve(produceApi, 2, produceOf(name, records, { acks: 1, timeoutMs: 1_000 })),
      );
    };
    // A batch has its flag for transactions where a message has this bit of its timestamp.
    const set = messageSet({ magic: 1, timestamp: 2 ** 28, value: 'old'.repeat(20) });
    assert.deepEqual(await send('orders', set), []);
    for (const records of [set, gzipWrapper({ magic: 1 }, set)])
      assert.deepEqual(await send('salaries', records), denied);
    const producer = {
      producerId: 1,
      producerEpoch: 0,
      baseSequence: 0,
      attributes: attribute.transactional,
    };
    assert.deepEqual(await send('orders', batchOf([record('forged')], producer)), [
      'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    ]);
    assert.deepEqual(await fixture.admin.read('salaries'), ['first']);
  }));

test('a refused fold names only those Streams applications that the client may describe', () =>
  play([forEve('Topic', 'orders', 'Alter'), forEve('Group', 'known', 'Describe')], async (fixture) => {
    const { cluster } = fixture.admin;
    await createPartitions(cluster, new Map([['orders', 2]]));
    for (const groupId of ['known', 'secret']) {
      // The first commit waits for the coordinator.
      await commitOffsets(cluster, groupId, [{ topic: 'orders', partition: 0, offset: 0 }]);
      const request = offsetCommitOf({ groupId, topic: 'orders', offsets: [0], metadata: [streamsMetadata] });
      await askBroker(fixture.adminMachine.ports, address, { api: offsetCommitApi, version: 8, request });
    }
    const { errorMessage } = await fixture.eve(
      foldPartitionsApi,
      0,
      foldPartitionsRequest({ name: 'orders', count: 1 }),
    );
    assert.match(errorMessage ?? '', /groups: known, groups that you may not describe\.$/);
  }));

test('a forged replica id gets no records and no session, even with all rights on the topic', () =>
  play([forEve('Topic', 'orders', 'All')], async (fixture) => {
    const { id: replicaId, epoch: replicaEpoch } = [...fixture.broker.metadata.image().brokers.values()][0]!;
    const sessions = fixture.broker.sessions.size;
    const request = fixture.fetchRequest('orders', 0, {
      replicaState: { replicaId, replicaEpoch },
      sessionEpoch: 0,
    });
    assert.deepEqual(errorsIn(await fixture.eve(fetchApi, 17, request)), denied);
    assert.equal(fixture.broker.sessions.size, sessions);
  }));

test('a hand-made transactional batch needs the right on a transactional id, also in an open transaction', () =>
  play([forEve('Topic', 'orders', 'Write')], async (fixture) => {
    const ask = <Request, Response>(
      api: Api<Request, Response>,
      version: number,
      request: Request,
    ): Promise<Response> => askBroker(fixture.adminMachine.ports, address, { api, version, request });
    await ask(findCoordinatorApi, 3, findCoordinatorRequest({ key: 'payments', keyType: 1 }));
    await fixture.world.sleep(1_000);
    const producer = await ask(
      initProducerIdApi,
      5,
      initProducerIdRequest({ transactionalId: 'payments', transactionTimeoutMs: 60_000 }),
    );
    assert.deepEqual(
      errorsIn(
        await ask(produceApi, 12, recordRequest('payments', producer, { topic: 'orders', value: 'own' })),
      ),
      [],
    );
    const forged = recordRequest('payments', producer, { topic: 'orders', value: 'forged', baseSequence: 1 });
    for (const transactionalId of ['payments', '', null])
      assert.deepEqual(errorsIn(await fixture.eve(produceApi, 12, { ...forged, transactionalId })), [
        'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
      ]);
    assert.deepEqual(await fixture.admin.read('orders'), ['first', 'own']);
  }));

test('an idle partition of a fetch session delivers nothing after its rule is deleted', () =>
  play([forEve('Topic', 'orders', 'Read')], async (fixture) => {
    const { sessionId } = await fixture.eve(
      fetchApi,
      17,
      fixture.fetchRequest('orders', 1, { sessionEpoch: 0 }),
    );
    const next = (sessionEpoch: number): FetchRequest =>
      fetchRequest({ sessionId, sessionEpoch, maxWaitMs: 2_000, minBytes: 1 });
    assert.deepEqual((await fixture.eve(fetchApi, 17, next(1))).responses, []);
    await deleteAcls(fixture.admin.cluster, [forEve('Topic', 'orders', 'Read')]);
    const response = fixture.eve(fetchApi, 17, next(2));
    await fixture.world.sleep(100);
    await fixture.admin.produce('orders', ['second']);
    assert.deepEqual(errorsIn(await response), denied);
  }));

test('a subscription by pattern gets only topics that the client may describe, and follows the rules', () =>
  play([forEve('Group', 'spies', 'Read'), forEve('Topic', 'orders', 'Read')], async (fixture) => {
    await fixture.eve(findCoordinatorApi, 3, findCoordinatorRequest({ key: 'spies' }));
    await fixture.world.sleep(1_000);
    const request = consumerGroupHeartbeatRequest({
      groupId: 'spies',
      memberId: 'eve',
      rebalanceTimeoutMs: 60_000,
      subscribedTopicRegex: '.*',
      topicPartitions: [],
    });
    const assigned = async (): Promise<Set<string>> => {
      const response = await fixture.eve(consumerGroupHeartbeatApi, 1, request);
      assert.deepEqual(errorsIn(response), []);
      request.memberEpoch = response.memberEpoch;
      return new Set(response.assignment?.topicPartitions.map(({ topicId }) => topicId));
    };
    assert.deepEqual(await assigned(), new Set([fixture.idOf('orders')]));
    await createAcls(fixture.admin.cluster, [forEve('Topic', 'salaries', 'Describe')]);
    assert.deepEqual(await assigned(), new Set([fixture.idOf('orders'), fixture.idOf('salaries')]));
  }));

test('a forged order barrier with a billion partitions neither ends the broker nor withholds records', () =>
  play([], async (fixture) => {
    const set = new Map([
      ['caudal.ordering', 'strict'],
      ['caudal.ordering.barrier', '999999999999999:999999999:1'],
    ]);
    await alterTopicConfigs(fixture.admin.cluster, 'orders', { set, remove: [] });
    await fixture.admin.produce('orders', ['second']);
    await createAcls(fixture.admin.cluster, [forEve('Topic', 'orders', 'Read')]);
    const { responses } = await fixture.eve(fetchApi, 13, fixture.fetchRequest('orders', 1, {}));
    assert.ok([responses[0]?.partitions[0]?.records ?? []].flat().some(({ length }) => length > 0));
  }));

test('the first request after a restart meets the rules, although a broker without rules would be open', () =>
  play([], async (fixture) => {
    const rules = await describeAcls(fixture.admin.cluster);
    const request = fixture.produceRequest('salaries');
    fixture.machine.kill();
    const first = (async (): Promise<unknown> => {
      for (;;) {
        const response = await askBroker(fixture.eveMachine.ports, address, {
          api: produceApi,
          version: 13,
          request,
        }).catch(() => undefined);
        if (response !== undefined) return response;
      }
    })();
    await fixture.start();
    assert.deepEqual(errorsIn(await first), denied);
    assert.deepEqual(await describeAcls(fixture.admin.cluster), rules);
  }));

test('the audit log names the author of each denial and change, and no value of a configuration', () =>
  play([], async (fixture) => {
    fixture.lines.length = 0;
    await fixture.eve(produceApi, 13, fixture.produceRequest('salaries'));
    await alterTopicConfigs(fixture.admin.cluster, 'orders', {
      set: new Map([['retention.ms', '123456']]),
      remove: [],
    });
    await createAcls(fixture.admin.cluster, [forEve('Topic', 'orders', 'Read')]);
    const client = { principal: 'User:ANONYMOUS', listener: 'PLAINTEXT' };
    const change = {
      ...client,
      level: 'info',
      message: 'administrative change',
      audit: 'changed',
      remoteAddress: adminAddress,
      clientId: adminAddress,
      resource: 'Topic:orders',
    };
    assert.deepEqual(
      fixture.lines.filter(({ audit }) => audit !== undefined),
      [
        {
          ...client,
          level: 'warn',
          message: 'access denied',
          audit: 'denied',
          remoteAddress: eveAddress,
          clientId: 'eve',
          request: 'Produce',
          operation: 'Write',
          resource: 'Topic:salaries',
        },
        { ...change, request: 'IncrementalAlterConfigs', reason: 'retention.ms' },
        {
          ...change,
          request: 'CreateAcls',
          reason: 'allow User:* from 10.6.0.0/16 to Read Topic literal orders',
        },
      ],
    );
  }));

test('a deleted topic is listed, undeleted and purged only with the rights on its former name', () =>
  play([forEve('Topic', 'mine', 'All')], async (fixture) => {
    const { cluster } = fixture.admin;
    const topicId = fixture.idOf('salaries');
    await alterConfigs(
      cluster,
      { type: 'broker', name: '' },
      { set: new Map([['caudal.topic.undelete.ms', '600000']]), remove: [] },
    );
    const produce = fixture.produceRequest('salaries');
    const fetch = fixture.fetchRequest('salaries', 0, {});
    await deleteTopics(cluster, ['salaries']);
    const listed = async (): Promise<string[]> =>
      (await fixture.eve(describeDeletedTopicsApi, 0, {})).topics.map(({ name }) => name);
    const undelete = async (name: string): Promise<string[]> =>
      errorsIn(await fixture.eve(undeleteTopicsApi, 0, { topics: [{ topicId, name }] }));
    assert.deepEqual(errorsIn(await fixture.eve(produceApi, 13, produce)), ['UNKNOWN_TOPIC_ID']);
    assert.deepEqual(errorsIn(await fixture.eve(fetchApi, 17, fetch)), ['UNKNOWN_TOPIC_ID']);
    assert.deepEqual([await listed(), await undelete('mine')], [[], denied]);
    assert.deepEqual(errorsIn(await fixture.eve(purgeTopicsApi, 0, { topicIds: [topicId] })), denied);

    await createAcls(cluster, [forEve('Topic', 'salaries', 'Delete')]);
    assert.deepEqual(
      [await listed(), await undelete('mine'), await undelete('salaries')],
      [['salaries'], denied, denied],
    );
    await createAcls(cluster, [forEve('Topic', 'salaries', 'Read')]);
    assert.deepEqual(await undelete('mine'), []);
    await deleteTopics(cluster, ['mine']);
    assert.deepEqual(errorsIn(await fixture.eve(purgeTopicsApi, 0, { topicIds: [topicId] })), []);
    const changes = fixture.lines.filter(
      ({ audit, remoteAddress }) => audit === 'changed' && remoteAddress === eveAddress,
    );
    assert.deepEqual(
      changes.map(({ request, resource, reason }) => [request, resource, reason]),
      [
        ['UndeleteTopics', 'Topic:mine', `was salaries, with id ${topicId}`],
        ['PurgeTopics', 'Topic:mine', `id ${topicId}`],
      ],
    );
  }));

test('a replica is verified with Alter on its topic, and the scrubber is described with Describe on the cluster', () =>
  play([forEve('Topic', 'salaries', 'Read')], async (fixture) => {
    const request = verifyReplicaRequest({ topicId: fixture.idOf('salaries'), endOffset: 9 });
    const verify = async (): Promise<unknown[]> => {
      const answer = await fixture.eve(verifyReplicaApi, 0, request);
      return [errorsIn(answer), answer.nextOffset];
    };
    assert.deepEqual(await verify(), [denied, 0]);
    await createAcls(fixture.admin.cluster, [forEve('Topic', 'salaries', 'Alter')]);
    assert.deepEqual(await verify(), [[], 1]);
    await deleteTopics(fixture.admin.cluster, ['salaries']);
    assert.deepEqual(await verify(), [['UNKNOWN_TOPIC_ID'], 0]);
    assert.deepEqual(errorsIn(await fixture.eve(describeScrubApi, 0, {})), ['CLUSTER_AUTHORIZATION_FAILED']);
  }));

test('the progress of restore points and restores needs Describe on the cluster', () =>
  play([forEve('Topic', 'salaries', 'Read')], async (fixture) => {
    const errors = errorsIn(await fixture.eve(describeBackupProgressApi, 0, {}));
    assert.deepEqual(errors, ['CLUSTER_AUTHORIZATION_FAILED']);
  }));

test('kept records are listed with Describe, read with Read and destroyed with Delete on the name of their deleted topic', () =>
  play([forEve('Topic', 'mine', 'All')], async (fixture) => {
    const { cluster } = fixture.admin;
    const topicId = fixture.idOf('salaries');
    const { store } = fixture.broker.storage;
    const { log } = fixture.broker.replicas.storedTopic(topicId)!.replicas[0]!.stored;
    await store.kept.keep(log, keptRanges('mirror-cut', 0, 1));
    await deleteTopics(cluster, ['salaries']);
    const { id } = store.kept.list()[0]!;
    const place = { topicId, partitionIndex: 0, isInBucket: false };
    const entries = [{ id, startOffset: 0, endOffset: 1 }];
    const tryAll = async (topic: string): Promise<unknown[]> => {
      const listed = await fixture.eve(describeKeptRecordsApi, 0, { topic: null, listsBucket: false });
      const read = await fixture.eve(readKeptRecordsApi, 0, {
        ...place,
        topic,
        id,
        offset: 0,
        listedStartOffset: -1,
      });
      const destroyed = await fixture.eve(destroyKeptRecordsApi, 0, { ...place, topic, entries });
      return [
        listed.entries.length,
        errorsIn(read),
        read.batches.length,
        errorsIn(destroyed),
        store.kept.list().length,
      ];
    };
    assert.deepEqual(await tryAll('salaries'), [0, denied, 0, denied, 1]);
    assert.deepEqual(await tryAll('mine'), [0, ['RESOURCE_NOT_FOUND'], 0, [], 1]);
    await createAcls(cluster, [forEve('Topic', 'salaries', 'Describe')]);
    assert.deepEqual(await tryAll('salaries'), [1, denied, 0, denied, 1]);
    await createAcls(cluster, [forEve('Topic', 'salaries', 'Read')]);
    assert.deepEqual(await tryAll('salaries'), [1, [], 1, denied, 1]);
    await createAcls(cluster, [forEve('Topic', 'salaries', 'Delete')]);
    assert.deepEqual(await tryAll('salaries'), [1, [], 1, [], 0]);
    const changes = fixture.lines.filter(
      ({ audit, remoteAddress }) => audit === 'changed' && remoteAddress === eveAddress,
    );
    assert.deepEqual(
      changes.map(({ request, resource, reason }) => [request, resource, reason]),
      [['DestroyKeptRecords', 'Topic:salaries', 'partition 0, offsets 0 to 0, on the disk']],
    );
  }));

test('an import of users needs Alter on the cluster, and the audit log names each changed user', () =>
  play([], async (fixture) => {
    const key = new Uint8Array(32).fill(7);
    const credentials = [
      { name: 'ada', mechanism: 1, iterations: 4096, salt: key, storedKey: key, serverKey: key },
    ];
    const importAda = async (validateOnly = false): Promise<string[]> =>
      errorsIn(await fixture.eve(importScramCredentialsApi, 0, { credentials, replace: true, validateOnly }));
    await createAcls(fixture.admin.cluster, [forEve('Cluster', 'kafka-cluster', 'AlterConfigs')]);
    assert.deepEqual(await importAda(), ['CLUSTER_AUTHORIZATION_FAILED']);
    await createAcls(fixture.admin.cluster, [forEve('Cluster', 'kafka-cluster', 'Alter')]);
    assert.deepEqual([await importAda(true), await importAda(), await importAda()], [[], [], []]);
    const changes = fixture.lines.filter(
      ({ audit, remoteAddress }) => audit === 'changed' && remoteAddress === eveAddress,
    );
    assert.deepEqual(
      changes.map(({ request, resource, reason }) => [request, resource, reason]),
      [['ImportScramCredentials', 'User:ada', 'created by an import']],
    );
  }));
