// Three secured brokers lose all disks, and come back from SeaweedFS by `caudal restore`. The clients are kafkajs and kcat.

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import kafkajs, { type Admin, type Kafka } from 'kafkajs';
import { caudalCommand, type CaudalPeer } from '../../support/caudal.ts';
import { untilReplicated } from '../../support/caudal-cluster.ts';
import { patienceMs } from '../../support/patience.ts';
import { type Output, removeFolder, run } from '../../support/process.ts';
import { skipWithoutConda } from '../../support/programs/conda-package.ts';
import { kcat } from '../../support/programs/kcat.ts';
import { S3Server } from '../../support/programs/s3/s3-server.ts';
import { seaweedFs } from '../../support/programs/s3/seaweedfs.ts';
import { passwordLogin, scramArguments } from '../../support/sasl.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { bootstrapOf, clientOf, mechanism, newNodes } from './secured-nodes.ts';
import { eventually } from './tiered-cluster.ts';

const skip = (await skipWithoutConda('SeaweedFS')) || (await skipWithout('kcat'));
const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = kafkajs;

async function fill(admin: Admin, writer: Kafka): Promise<void> {
  const topic = (name: string, configs: Record<string, string>): kafkajs.ITopicConfig => ({
    topic: name,
    numPartitions: 1,
    replicationFactor: 3,
    configEntries: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  });
  await admin.createTopics({
    topics: [
      topic('shop-orders', { 'remote.storage.enable': 'true' }),
      topic('shop-prices', { 'cleanup.policy': 'compact' }),
      topic('secrets', {}),
    ],
  });
  await admin.createAcls({
    acl: [
      {
        resourceType: AclResourceTypes.TOPIC,
        resourceName: 'shop-',
        resourcePatternType: ResourcePatternTypes.PREFIXED,
        principal: 'User:alice',
        host: '*',
        operation: AclOperationTypes.READ,
        permissionType: AclPermissionTypes.ALLOW,
      },
    ],
  });
  const producer = writer.producer();
  await producer.connect();
  for (const name of ['shop-orders', 'shop-prices', 'secrets'])
    await producer.send({
      topic: name,
      messages: ['a', 'b', 'c'].map((key) => ({ key, value: `${name} ${key}` })),
    });
  await producer.disconnect();
  await admin.setOffsets({
    groupId: 'billing',
    topic: 'shop-orders',
    partitions: [{ partition: 0, offset: '2' }],
  });
}

const asAlice = (nodes: readonly CaudalPeer[], topic: string): Promise<Output> =>
  kcat([
    '-C',
    '-e',
    '-q',
    '-b',
    bootstrapOf(nodes),
    '-t',
    topic,
    ...[
      'security.protocol=SASL_PLAINTEXT',
      `sasl.mechanisms=${mechanism}`,
      'sasl.username=alice',
      'sasl.password=alice-secret',
    ].flatMap((one) => ['-X', one]),
  ]);

const caudal = (args: readonly string[], env: Record<string, string> = {}): Promise<Output> =>
  run(caudalCommand, args, { env, timeoutMs: patienceMs });

function jsonOf<T>({ code, stdout, stderr }: Output): T {
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout.toString()) as T;
}

async function takePoint(nodes: readonly CaudalPeer[]): Promise<{ readonly time: string }> {
  const file = join(nodes[0]!.dataFolder, '../client.properties');
  const login = { 'security.protocol': 'SASL_PLAINTEXT', ...passwordLogin(mechanism, 'node', 'node-secret') };
  await writeFile(
    file,
    Object.entries(login)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(''),
  );
  return jsonOf(
    await caudal([
      'restore',
      'point',
      '--bootstrap-server',
      bootstrapOf(nodes),
      '--command-config',
      file,
      '-o',
      'json',
    ]),
  );
}

test('a cluster comes back with its records, users, access rules and offsets', { skip }, async (context) => {
  process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
  const server = await S3Server.start(seaweedFs);
  const bucket = await server.newBucket({ prefix: 'shop' });
  const old = await newNodes(bucket, scramArguments('alice', 'alice-secret'));
  const nodes = await newNodes(bucket);
  context.after(() => Promise.all([server, ...old, ...nodes].map((one) => one.remove())));
  await Promise.all(old.map((node) => node.start()));
  const admin = clientOf(old, 'node').admin();
  await fill(admin, clientOf(old, 'node'));
  const { clusterId } = await admin.describeCluster();
  await admin.disconnect();
  const point = await takePoint(old);
  assert.deepEqual(point, { number: 1, time: point.time, failedPartitions: 0 });
  // Only the active controller has these metrics. During an election, no node has them.
  await eventually(async () => {
    const metrics = await Promise.all(
      old.map(async (node) => (await fetch(`http://${node.admin}/metrics`)).text()),
    );
    assert.deepEqual(
      metrics
        .join('')
        .match(/^caudal_remote_restore_point.*/gm)
        ?.sort(),
      [
        'caudal_remote_restore_point_failed_partitions 0',
        `caudal_remote_restore_point_timestamp_seconds ${Date.parse(point.time) / 1000}`,
      ],
    );
  });
  await Promise.all(old.map((node) => node.kill()));
  await Promise.all(old.map((node) => removeFolder(node.dataFolder)));

  const { url, endpoint, credentials } = bucket.location;
  const place = ['--bucket', url, '--endpoint', endpoint];
  const wrongKeys = { ...server.secret, AWS_SECRET_ACCESS_KEY: 'wrong' };
  const refused = await caudal(['restore', 'run', ...place, '-d', nodes[0]!.dataFolder], wrongKeys);
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /^caudal: the restore cannot use the bucket \(credentials\): .*\n$/);
  const access = [...place, '--credentials', credentials];
  const listed = jsonOf(await caudal(['restore', 'list', ...access, '-o', 'json'])) as {
    clusterBytes: number;
    takeover: string;
  }[];
  const writer = 'owner-000000-00000000';
  const clusterBytes = listed[0]?.clusterBytes ?? 0;
  assert.deepEqual(listed, [{ clusterId, ...point, clusterBytes, writer, takeover: listed[0]?.takeover }]);
  assert.ok(clusterBytes > 1_000, `the cluster has ${clusterBytes} bytes`);
  const command = [
    'restore',
    'run',
    ...access,
    '-d',
    nodes[0]!.dataFolder,
    '--node-id',
    '1',
    '--brokers',
    '1,2,3',
  ];
  assert.deepEqual(jsonOf(await caudal([...command, '-o', 'json'])), {
    clusterId,
    writer,
    cloneOf: null,
    reachesUpTo: point.time,
    topics: 4,
    partitions: 5,
    olderPartitions: [],
    emptyTopics: [],
    missingRecords: [],
    unusedRecords: [],
    dataDir: nodes[0]!.dataFolder,
    nodeId: 1,
    brokers: [1, 2, 3],
  });
  assert.ok(
    (await caudal(command)).stdout.includes(`The data reaches up to ${point.time}.`),
    'the command can be repeated',
  );
  await Promise.all(nodes.map((node) => node.start()));
  await untilReplicated(nodes);
  assert.match(
    await readFile(nodes[2]!.logFile, 'utf8'),
    new RegExp(`the logs are restored.*${point.time}|${point.time}.*the logs are restored`),
  );

  for (const topic of ['shop-orders', 'shop-prices'])
    assert.equal((await asAlice(nodes, topic)).stdout.toString(), `${topic} a\n${topic} b\n${topic} c\n`);
  assert.match((await asAlice(nodes, 'secrets')).stderr, /Topic authorization failed/);
  const again = clientOf(nodes, 'node').admin();
  context.after(() => again.disconnect());
  const [offsets] = await again.fetchOffsets({ groupId: 'billing', topics: ['shop-orders'] });
  assert.deepEqual(
    [offsets!.partitions[0]!.offset, (await again.describeCluster()).clusterId],
    ['2', clusterId],
  );
  await nodes[0]!.stop();
  assert.match((await caudal(command)).stderr, /has data of cluster .*; a restore needs an empty folder/);
});
