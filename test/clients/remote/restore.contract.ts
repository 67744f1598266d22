// Three secured brokers tier a topic, lose all disks, and come back by `caudal restore`. The clients are kafkajs and kcat. The story
// runs on each kind of bucket.

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import kafkajs, { type Admin, type Kafka } from 'kafkajs';
import { caudalCommand, type CaudalPeer } from '../../support/caudal.ts';
import { untilReplicated } from '../../support/caudal-cluster.ts';
import { patienceMs } from '../../support/patience.ts';
import { type Output, removeFolder, run } from '../../support/process.ts';
import { kcat } from '../../support/programs/kcat.ts';
import type { TestBucket } from '../../support/programs/s3/s3-server.ts';
import { passwordLogin, scramArguments } from '../../support/sasl.ts';
import type { BucketFaults } from './bucket-faults.ts';
import { TieredLedger } from './tiered-ledger.ts';
import { bootstrapOf, clientOf, mechanism, newNodes } from './secured-nodes.ts';
import { eventually } from './tiered-cluster.ts';

export interface RestoreStage {
  /** Its prefix is `shop`. */
  readonly bucket: TestBucket;
  /** With these variables, and without `--credentials`, the login fails. */
  readonly wrongLogin: Record<string, string>;
  /** Without it, the bucket works all the time. */
  readonly faults?: BucketFaults;
}

const during: (stage: RestoreStage) => BucketFaults['during'] = ({ faults }) =>
  faults === undefined ? (_, work) => work() : (calls, work) => faults.during(calls, work);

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
      topic(TieredLedger.topic, { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }),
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

const asAlice = (nodes: readonly CaudalPeer[], topic: string, ...more: string[]): Promise<Output> =>
  kcat([
    '-C',
    '-e',
    '-q',
    ...more,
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

interface LostCluster {
  readonly clusterId: string;
  readonly point: { readonly time: string };
  readonly ledger: TieredLedger;
}

async function liveAndLose(stage: RestoreStage, old: readonly CaudalPeer[]): Promise<LostCluster> {
  await Promise.all(old.map((node) => node.start()));
  const admin = clientOf(old, 'node').admin();
  await fill(admin, clientOf(old, 'node'));
  const { clusterId } = await admin.describeCluster();
  await admin.disconnect();
  const ledger = new TieredLedger();
  await during(stage)(['put object'], () => ledger.tier(old));
  const point = await during(stage)(['put point file'], () => takePoint(old));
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
  // A tiered log continues after its newest object, so these records come back too.
  await ledger.tier(old);
  await Promise.all(old.map((node) => node.kill()));
  await Promise.all(old.map((node) => removeFolder(node.dataFolder)));
  return { clusterId, point, ledger };
}

/** Returns the arguments of the command. */
async function restore(
  stage: RestoreStage,
  { clusterId, point }: LostCluster,
  dataDir: string,
): Promise<string[]> {
  const { url, endpoint, credentials } = stage.bucket.location;
  const place = ['--bucket', url, '--endpoint', endpoint];
  const refused = await caudal(['restore', 'run', ...place, '-d', dataDir], stage.wrongLogin);
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /^caudal: the restore cannot use the bucket \(credentials\): .*\n$/);
  const access = credentials === '' ? place : [...place, '--credentials', credentials];
  const listed = jsonOf(await caudal(['restore', 'list', ...access, '-o', 'json'])) as {
    clusterBytes: number;
    takeover: string;
  }[];
  const writer = 'owner-000000-00000000';
  const clusterBytes = listed[0]?.clusterBytes ?? 0;
  assert.deepEqual(listed, [
    { clusterId, ...point, isCut: true, clusterBytes, writer, takeover: listed[0]?.takeover },
  ]);
  assert.ok(clusterBytes > 1_000, `the cluster has ${clusterBytes} bytes`);
  const command = ['restore', 'run', ...access, '-d', dataDir, '--node-id', '1', '--brokers', '1,2,3'];
  const output = await during(stage)(['list', 'get point'], () => caudal([...command, '-o', 'json']));
  assert.deepEqual(jsonOf(output), {
    clusterId,
    writer,
    cloneOf: null,
    reachesUpTo: point.time,
    topics: 5,
    partitions: 6,
    isCut: true,
    olderPartitions: [],
    emptyTopics: [],
    missingRecords: [],
    unusedRecords: [],
    isRetentionPaused: false,
    dataDir,
    nodeId: 1,
    brokers: [1, 2, 3],
  });
  assert.ok(
    (await caudal(command)).stdout.includes(`The data reaches up to ${point.time}.`),
    'the command can be repeated',
  );
  return command;
}

export async function restoreStory(context: TestContext, stage: RestoreStage): Promise<void> {
  Object.assign(process.env, stage.bucket.env);
  const uploadsSoon = ['--set', 'log.retention.check.interval.ms=500'];
  const old = await newNodes(stage.bucket, [...scramArguments('alice', 'alice-secret'), ...uploadsSoon]);
  // An estimate of the offset gap would bring the objects into the cache, so the consumer would meet no fault of the bucket.
  const fixedGap = stage.faults === undefined ? [] : ['--set', 'caudal.log.offset.gap=10000'];
  const nodes = await newNodes(stage.bucket, fixedGap);
  context.after(() => Promise.all([...old, ...nodes].map((node) => node.remove())));
  const lost = await liveAndLose(stage, old);
  const { clusterId, point, ledger } = lost;
  const command = await restore(stage, lost, nodes[0]!.dataFolder);
  await during(stage)(['get point file'], async () => {
    await Promise.all(nodes.map((node) => node.start()));
    await untilReplicated(nodes);
  });
  assert.match(
    await readFile(nodes[2]!.logFile, 'utf8'),
    new RegExp(`the logs are restored.*${point.time}|${point.time}.*the logs are restored`),
  );

  const read = await during(stage)(['get object'], () =>
    asAlice(nodes, TieredLedger.topic, '-X', 'check.crcs=true', '-f', '%o %s\\n'),
  );
  assert.equal(read.code, 0, read.stderr);
  assert.deepEqual(read.stdout.toString().trimEnd().split('\n'), ledger.acknowledged);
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
}
