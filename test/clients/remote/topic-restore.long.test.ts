// Deleted topics come back from SeaweedFS into three secured brokers by `caudal restore topic`. The clients are kafkajs and kcat.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, suite, test } from 'node:test';
import kafkajs, { type Admin, type Kafka } from 'kafkajs';
import { caudalCommand, type CaudalPeer } from '../../support/caudal.ts';
import { untilReplicated } from '../../support/caudal-cluster.ts';
import { patienceMs } from '../../support/patience.ts';
import { type Output, run } from '../../support/process.ts';
import { kcat } from '../../support/programs/kcat.ts';
import type { S3Server } from '../../support/programs/s3/s3-server.ts';
import { skipWithoutSeaweedFs, startSeaweedFs } from '../../support/programs/s3/seaweedfs.ts';
import { passwordLogin, scramArguments } from '../../support/sasl.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { bootstrapOf, clientOf, mechanism, newNodes } from './secured-nodes.ts';
import { eventually } from './tiered-cluster.ts';

const skip = (await skipWithout('kcat')) || (await skipWithoutSeaweedFs());
const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, CompressionTypes, ResourcePatternTypes } =
  kafkajs;

let server: S3Server;
let nodes: CaudalPeer[] = [];
let client: Kafka;
let admin: Admin;

const loginOf = (user: string): string[] =>
  Object.entries({
    'security.protocol': 'SASL_PLAINTEXT',
    ...passwordLogin(mechanism, user, `${user}-secret`),
  }).map(([key, value]) => `${key}=${value}`);

async function connectionOf(user: string, bootstrap = bootstrapOf(nodes)): Promise<string[]> {
  const file = join(nodes[0]!.dataFolder, `../${user}.properties`);
  await writeFile(file, loginOf(user).join('\n'));
  return ['--bootstrap-server', bootstrap, '--command-config', file];
}

async function caudalRestore(args: string, user = 'node'): Promise<Output> {
  const connection = await connectionOf(user);
  return run(caudalCommand, ['restore', ...args.split(' '), ...connection], { timeoutMs: patienceMs });
}

async function outputOf(args: string): Promise<string> {
  const { code, stdout, stderr } = await caudalRestore(args);
  assert.equal(code, 0, stderr);
  return stdout.toString();
}

/** The committed records, each as `offset value`. */
async function readByAlice(topic: string): Promise<string[]> {
  const settings = [
    'security.protocol=SASL_PLAINTEXT',
    `sasl.mechanisms=${mechanism}`,
    'sasl.username=alice',
    'sasl.password=alice-secret',
    'check.crcs=true',
  ];
  const args = ['-C', '-e', '-q', '-b', bootstrapOf(nodes), '-t', topic, '-f', String.raw`%o %s\n`];
  const { code, stdout, stderr } = await kcat([...args, ...settings.flatMap((one) => ['-X', one])], {
    timeoutMs: patienceMs,
  });
  assert.equal(code, 0, stderr);
  return stdout.toString().trimEnd().split('\n');
}

async function commit(groupId: string, topic: string, offset: number): Promise<void> {
  const place = ['--topic', topic, '--to', `offset:${offset}`];
  const args = ['group', 'reset', ...place, '--execute', ...(await connectionOf('node')), '--', groupId];
  const { code, stderr } = await run(caudalCommand, args, { timeoutMs: patienceMs });
  assert.equal(code, 0, stderr);
}

async function offsetOf(groupId: string, topic: string): Promise<string | undefined> {
  const [found] = await admin.fetchOffsets({ groupId, topics: [topic] });
  return found?.partitions[0]?.offset;
}

async function createTopic(topic: string, configs: Record<string, string>): Promise<void> {
  const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }));
  await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 3, configEntries }] });
}

/** kcat exits at once if the broker that it asks does not know the topic yet. */
async function untilAllBrokersKnow(topic: string): Promise<void> {
  for (const { bootstrap } of nodes) {
    const args = ['topic', 'describe', topic, ...(await connectionOf('node', bootstrap))];
    await eventually(async () => {
      const { code, stderr } = await run(caudalCommand, args, { timeoutMs: patienceMs });
      assert.equal(code, 0, stderr);
    });
  }
}

suite('the restore of one topic', { skip }, () => {
  before(async () => {
    process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
    server = await startSeaweedFs();
    const settings = [
      'log.cleaner.backoff.ms=200',
      'transaction.state.log.num.partitions=1',
      'caudal.topic.undelete.ms=3600000',
      // A broker that only pauses must not be fenced. After a change of the leader, kafkajs may write a record twice.
      'broker.session.timeout.ms=30000',
    ];
    nodes = await newNodes(await server.newBucket({ prefix: 'shop' }), [
      ...scramArguments('alice', 'alice-secret'),
      ...settings.flatMap((one) => ['--set', one]),
    ]);
    await Promise.all(nodes.map((node) => node.start()));
    await untilReplicated(nodes);
    client = clientOf(nodes, 'node');
    admin = client.admin();
    const rule = {
      resourceType: AclResourceTypes.TOPIC,
      resourceName: 'shop-',
      resourcePatternType: ResourcePatternTypes.PREFIXED,
      principal: 'User:alice',
      host: '*',
      operation: AclOperationTypes.ALL,
      permissionType: AclPermissionTypes.ALLOW,
    };
    await admin.createAcls({ acl: [rule] });
  });
  after(async () => {
    await admin?.disconnect();
    await Promise.all([...nodes, server].map((one) => one?.remove()));
  });

  test('a deleted tiered topic comes back with its start, its transactions and its access rules', async (context) => {
    const topic = 'shop-orders';
    await createTopic(topic, { 'remote.storage.enable': 'true' });
    const producer = client.producer({ transactionalId: 'shop', idempotent: true, maxInFlightRequests: 1 });
    await producer.connect();
    context.after(() => producer.disconnect());
    for (const values of [['deleted', 'a', 'b'], ['aborted'], ['c']]) {
      const transaction = await producer.transaction();
      await transaction.send({
        topic,
        compression: CompressionTypes.GZIP,
        messages: values.map((value) => ({ value })),
      });
      await (values[0] === 'aborted' ? transaction.abort() : transaction.commit());
    }
    // kafkajs looks for the leader of a deletion only in its cached metadata.
    await admin.fetchTopicOffsets(topic);
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '1' }] });
    const records = ['1 a', '2 b', '6 c'];
    await eventually(async () => assert.deepEqual(await readByAlice(topic), records));
    await commit('billing', topic, 2);
    const { time } = JSON.parse(await outputOf('point -o json')) as { time: string };
    await admin.deleteTopics({ topics: [topic] });
    const purge = ['topic', 'purge', topic, '--yes', ...(await connectionOf('node'))];
    await eventually(async () => {
      const { stderr } = await run(caudalCommand, purge, { timeoutMs: patienceMs });
      assert.match(stderr, /The bucket may keep its records .* To erase them now/);
    });

    for (const args of [`topic ${topic}`, `topic ${topic} --list`])
      assert.match((await caudalRestore(args, 'alice')).stderr, /CLUSTER_AUTHORIZATION_FAILED/);
    assert.match(await outputOf(`topic ${topic} --list`), new RegExp(`^ +1 +${time} +1 +7 +in use `, 'm'));
    const { topicId, sourceTopicId, ...restored } = JSON.parse(
      await outputOf(`topic ${topic} -o json`),
    ) as Record<string, unknown>;
    assert.notEqual(topicId, sourceTopicId);
    assert.deepEqual(restored, {
      name: topic,
      source: topic,
      point: 1,
      time,
      replicationFactor: 3,
      wasFolding: false,
      isCut: true,
      isRetentionPaused: false,
      partitions: [{ partition: 0, startOffset: 1, endOffset: 8, time }],
      missing: [],
      otherTopics: [],
      groups: [{ groupId: 'billing', offsets: [{ partition: 0, offset: 2 }], problem: null }],
    });
    await untilAllBrokersKnow(topic);
    assert.equal(await offsetOf('billing', topic), '2');
    assert.deepEqual(await readByAlice(topic), records);
    // The producer is the one that has written to the deleted topic.
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: [{ value: 'd' }] });
    await transaction.commit();
    await eventually(async () => assert.deepEqual(await readByAlice(topic), [...records, '10008 d']));
    const again = await caudalRestore(`topic ${topic}`);
    assert.equal(again.code, 1);
    assert.match(
      again.stderr,
      /already exists\. A restore never overwrites a topic; choose another name with --as/,
    );
  });

  test('kcat and kafkajs read a compacted topic at its old offsets under another name', async (context) => {
    const topic = 'shop-prices';
    await createTopic(topic, {
      'cleanup.policy': 'compact',
      'segment.ms': '100',
      'min.cleanable.dirty.ratio': '0.01',
    });
    const producer = client.producer();
    await producer.connect();
    context.after(() => producer.disconnect());
    for (const key of 'aabbbc') await producer.send({ topic, messages: [{ key, value: key }] });
    // Only a later record closes the segment.
    let records: string[] = [];
    await eventually(async () => {
      await producer.send({ topic, messages: [{ key: 'd', value: 'd' }] });
      records = await readByAlice(topic);
      assert.deepEqual(records.slice(0, 3), ['1 a', '4 b', '5 c']);
    });
    const groupId = "-Ann's $group";
    await commit(groupId, topic, 4);
    await outputOf('point');
    const output = await outputOf(`topic ${topic} --as shop-copy`);
    assert.match(output, /^Restored shop-prices as shop-copy from restore point \d /);
    await untilAllBrokersKnow('shop-copy');
    assert.equal(await offsetOf(groupId, 'shop-copy'), '-1');
    const printed = /^ +(printf .*)$/m.exec(output)![1]!;
    const connection = (await connectionOf('node')).join(' ');
    const reset = await run(
      'sh',
      ['-c', printed.replace('caudal group reset', `${caudalCommand} group reset ${connection}`)],
      { timeoutMs: patienceMs },
    );
    assert.equal(reset.code, 0, reset.stderr);
    assert.equal(await offsetOf(groupId, 'shop-copy'), '4');
    const ends = (all: readonly string[]): string[] => [...all.slice(0, 3), all.at(-1)!];
    assert.deepEqual(ends(await readByAlice('shop-copy')), ends(records));
    const consumer = client.consumer({ groupId: 'prices' });
    context.after(() => consumer.disconnect());
    await consumer.subscribe({ topic: 'shop-copy', fromBeginning: true });
    const read: string[] = [];
    await consumer.run({
      eachMessage: async ({ message }) => void read.push(`${message.offset} ${String(message.value)}`),
    });
    await eventually(() => assert.deepEqual(ends(read), ends(records)));
  });
});
