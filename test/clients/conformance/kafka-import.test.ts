/**
 * `caudal import-kafka-logs` imports a log directory that Apache Kafka wrote. Cluster id, topic ids, configurations, records,
 * offsets, leader epochs and timestamps stay the same. The Java client reads the result. Topics that cannot be served like on
 * Apache Kafka are skipped with the reason. The source is not modified.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { cp, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import kafkajs from 'kafkajs';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  offsetForLeaderEpochApi,
  offsetForLeaderEpochRequest,
  offsetForLeaderEpochRequestPartition,
  offsetForLeaderEpochRequestTopic,
} from '../../../common/protocol/generated/offset-for-leader-epoch.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { listTopics } from '../../../client/admin/topics.ts';
import { caudalCommand, type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { type Peer, startPeer } from '../../support/peer.ts';
import { type Output, removeFolder, run, temporaryFolder } from '../../support/process.ts';
import { ownClient } from '../../support/own-client.ts';
import { compressionCodec } from '../../../common/port/compression.ts';
import {
  avroOf,
  batchOfPairs,
  confluentVersion,
  fillSchemasTopic,
  registerOn,
  schemaWithId,
} from '../../support/schemas/stored-schemas.ts';
import { java } from './clients.ts';
import type { Client, RecordToWrite } from './commands.ts';
import { skipWithoutJava } from './fixture.ts';
import { logContentConfigs, writeLogContent } from './log-content.ts';
import { assertSame } from './specimens.ts';

const skip = await skipWithoutJava();
const deletedBelow = 100;
const three: readonly RecordToWrite[] = [0, 1, 2, 2, 2].map((partition, index) => ({
  partition,
  key: null,
  value: Buffer.from(`value ${index}`),
}));

/** Facts about a cluster that must be the same before and after the import. */
interface Facts {
  readonly clusterId: string | null;
  readonly topicIds: ReadonlyMap<string, string>;
  /** End offset of leader epoch 0, for each partition of `big` and `three`. */
  readonly epochEnds: readonly string[];
  readonly offsets: readonly number[];
}

describe('an imported log directory of Apache Kafka', { skip }, () => {
  let folder: string;
  let source: string;
  let target: string;
  let sourceDigest: string;
  let notBeforeMs: number;
  let written: readonly RecordToWrite[];
  let expected: Facts;
  let imported: Output;
  let peer: CaudalPeer | undefined;
  let client: Client;

  before(async () => {
    folder = await temporaryFolder('import');
    source = join(folder, 'kafka');
    target = join(folder, 'caudal');
    notBeforeMs = Date.now() - 1;
    const kafka = await startPeer({ dataFolder: source }, 'kafka');
    try {
      written = await fill(kafka);
      const version = confluentVersion('Old', 1, 7, avroOf('Old'));
      await fillSchemasTopic(kafka.bootstrap, [batchOfPairs([version], compressionCodec.gzip)]);
      await kafka.stop();
      // The restart gives each partition a new leader epoch.
      await kafka.start();
      await writeMore(kafka);
      expected = await factsOf(kafka);
      await kafka.stop();
    } finally {
      await kafka.remove();
    }
    sourceDigest = await digestOf(source);
    imported = await importFolder(source, target);
    peer = await startCaudal({ dataFolder: target, registry: true });
    client = await java.start(peer.bootstrap);
  });
  after(async () => {
    await client?.close();
    await peer?.remove();
    await removeFolder(folder);
  });

  test('reports the imported and the skipped topics', () => {
    const output = imported.stdout.toString();
    for (const line of [
      'imported big, partitions: 1',
      'imported three, partitions: 3',
      'imported compacted, ',
    ])
      assert.ok(output.includes(line), output);
    assert.match(imported.stderr, /left out aborted: aborted-0 has records of aborted transactions/);
    assert.match(imported.stderr, /left out __transaction_state: it is an internal topic/);
    assert.doesNotMatch(output + imported.stderr, /gone/);
    // A user topic was skipped, so the exit code must not be 0.
    assert.equal(imported.code, 1);
  });

  test('does not modify the source', async () => {
    assert.equal(await digestOf(source), sourceDigest);
  });

  test('keeps the cluster id, the topic ids, the offsets and the ends of leader epochs', async () => {
    assert.ok(peer !== undefined);
    const facts = await factsOf(peer);
    assert.equal(facts.clusterId, expected.clusterId);
    assert.deepEqual(facts.epochEnds, expected.epochEnds);
    assert.deepEqual(facts.offsets, expected.offsets);
    const ids = [...facts.topicIds];
    assert.deepEqual(ids.map(([name]) => name).toSorted(), ['_schemas', 'big', 'compacted', 'three']);
    for (const [name, id] of ids) assert.equal(id, expected.topicIds.get(name), name);
  });

  test('the registry serves the schemas of the imported _schemas, and goes on after their ids', async () => {
    assert.equal(await schemaWithId(peer!, 7), avroOf('Old'));
    assert.equal(await registerOn(peer!, 'New'), 8);
  });

  test('keeps the configurations', async () => {
    const configs = await client.describeConfigs({ type: 'topic', name: 'big' });
    for (const [name, value] of Object.entries(logContentConfigs))
      assert.equal(configs.get(name)?.value, value);
    const compacted = await client.describeConfigs({ type: 'topic', name: 'compacted' });
    assert.equal(compacted.get('cleanup.policy')?.value, 'compact');
  });

  test('serves all records', async () => {
    const count = written.length - deletedBelow;
    const read = await client.read({ topic: 'big', offset: deletedBelow, count });
    assertSame(read, written.slice(deletedBelow), { offset: deletedBelow, notBeforeMs });
    for (const partition of [0, 1, 2]) {
      const own = three.filter((record) => record.partition === partition);
      const all = [...own, ...own];
      const records = await client.read({ topic: 'three', partition, offset: 0, count: all.length });
      assertSame(records, all, { offset: 0, notBeforeMs });
    }
  });

  test('accepts records from an idempotent producer with a new producer id', async () => {
    const offsets = await client.produce({ topic: 'big', records: written.slice(0, 3), idempotent: true });
    assert.deepEqual(
      offsets,
      [0, 1, 2].map((each) => written.length + each),
    );
    const read = await client.read({ topic: 'big', offset: written.length, count: 3 });
    assertSame(read, written.slice(0, 3), { offset: written.length, notBeforeMs });
  });

  test('recovers after a kill', async () => {
    assert.ok(peer !== undefined);
    await peer.kill();
    await peer.start();
    assert.equal(await client.listOffset('big', 0, 'earliest'), deletedBelow);
    assert.equal(await client.listOffset('big', 0, 'latest'), written.length + 3);
  });

  test('rejects an invalid source or target with one line', async () => {
    const again = await importFolder(source, folder);
    assert.match(again.stderr, /^caudal: .* an import creates a new data folder\n$/);
    assert.equal(again.code, 1);
    const copy = join(folder, 'copy');
    await cp(source, copy, { recursive: true });
    const direct = await brokerOn(copy);
    assert.match(direct.stderr, /^caudal: .* belongs to Apache Kafka; `caudal import-kafka-logs` [^\n]+\n$/);
    assert.equal(direct.code, 1);
    await rm(join(copy, '.kafka_cleanshutdown'));
    const unclean = await importFolder(copy, join(folder, 'other'));
    assert.match(unclean.stderr, /^caudal: .* was not shut down cleanly: [^\n]+\n$/);
    assert.equal(unclean.code, 1);
    const empty = await importFolder(folder, join(folder, 'other'));
    assert.match(empty.stderr, /^caudal: .* is not a log folder of Apache Kafka[^\n]+\n$/);
  });

  test('an interrupted import leaves a folder that no broker opens', async () => {
    const half = join(folder, 'half');
    await importFolder(source, half);
    await rename(join(half, 'meta.properties'), join(folder, 'meta.properties'));
    const broker = await brokerOn(half);
    assert.match(broker.stderr, /^caudal: .* no meta\.properties: it is not a broker's\n$/);
    assert.equal(broker.code, 1);
  });
});

function importFolder(source: string, target: string): Promise<Output> {
  return run(caudalCommand, ['import-kafka-logs', source, '--data-dir', target]);
}

/** Runs a broker that is expected to fail. It gets no settings from CAUDAL_ variables. */
function brokerOn(dataFolder: string): Promise<Output> {
  const ours = Object.keys(process.env).filter((name) => name.startsWith('CAUDAL_'));
  const addresses = ['--listener', '127.0.0.1:0', '--admin', '127.0.0.1:0'];
  const args = ['broker', '--data-dir', dataFolder, ...addresses];
  return run('env', [...ours.flatMap((name) => ['-u', name]), caudalCommand, ...args], { timeoutMs: 20_000 });
}

/** Creates topics of several kinds. Returns the records in `big`. */
async function fill(kafka: Peer): Promise<RecordToWrite[]> {
  const client = await java.start(kafka.bootstrap);
  try {
    await client.createTopic({ topic: 'big', configs: logContentConfigs });
    const written = await writeLogContent(client, 'big');
    await client.deleteRecords('big', 0, deletedBelow);
    await client.createTopic({ topic: 'three', partitions: 3 });
    await client.produce({ topic: 'three', records: three });
    await client.createTopic({ topic: 'compacted', configs: { 'cleanup.policy': 'compact' } });
    await client.createTopic({ topic: 'gone' });
    await client.deleteTopic('gone');
    await client.createTopic({ topic: 'aborted' });
    await abort(kafka.bootstrap, 'aborted');
    return written;
  } finally {
    await client.close();
  }
}

async function abort(bootstrap: string, topic: string): Promise<void> {
  const kafka = new kafkajs.Kafka({ brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING });
  const producer = kafka.producer({ transactionalId: 'aborts', idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages: [{ value: 'never was' }] });
  await transaction.abort();
  await producer.disconnect();
}

async function writeMore(kafka: Peer): Promise<void> {
  const client = await java.start(kafka.bootstrap);
  try {
    await client.produce({ topic: 'three', records: three });
  } finally {
    await client.close();
  }
}

async function factsOf(peer: Peer): Promise<Facts> {
  const cluster = ownClient(peer.bootstrap);
  const client = await java.start(peer.bootstrap);
  try {
    const { clusterId } = await cluster.metadata([]);
    const topicIds = new Map((await listTopics(cluster)).map(({ name, topicId }) => [name, topicId]));
    const offsets = [
      await client.listOffset('big', 0, 'earliest'),
      await client.listOffset('big', 0, 'latest'),
      await client.listOffset('big', 0, 'max-timestamp'),
      // Timestamps: long before all records, and between the old records and those of this run.
      await client.listOffset('big', 0, 1_000),
      await client.listOffset('big', 0, 1_600_000_000_000),
      await client.listOffset('three', 2, 'latest'),
      await client.listOffset('three', 2, 'max-timestamp'),
    ];
    return { clusterId, topicIds, epochEnds: await epochEnds(cluster), offsets };
  } finally {
    await client.close();
    cluster.close();
  }
}

async function epochEnds(cluster: Cluster): Promise<string[]> {
  const connection = await cluster.any();
  const ends: string[] = [];
  for (const [topic, partition] of [
    ['big', 0],
    ['three', 0],
    ['three', 1],
    ['three', 2],
  ] as const) {
    const partitions = [
      offsetForLeaderEpochRequestPartition({ partition, currentLeaderEpoch: -1, leaderEpoch: 0 }),
    ];
    const request = offsetForLeaderEpochRequest({
      replicaId: -1,
      topics: [offsetForLeaderEpochRequestTopic({ topic, partitions })],
    });
    const answer = (await connection.request(offsetForLeaderEpochApi, request)).topics[0]?.partitions[0];
    assert.equal(answer?.errorCode, errorCode.NONE);
    ends.push(`${topic}-${partition}: epoch ${answer?.leaderEpoch} ended at ${answer?.endOffset}`);
  }
  return ends;
}

/** One digest over the names and bytes of all files. */
async function digestOf(folder: string): Promise<string> {
  const hash = createHash('sha256');
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  for (const path of entries
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .toSorted())
    hash.update(path).update(await readFile(path));
  return hash.digest('hex');
}
