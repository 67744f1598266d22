/**
 * Kafka Streams: the official, unmodified word count (WordCountDemo). Its instances share the work by their own assignor. They pass
 * words on through a repartition topic, from which they delete processed records. They restore their counts from a changelog. With
 * `exactly_once_v2`, all this happens in transactions.
 */
import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { streamsMetadata } from '../../../broker/core/group/topic-readers.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import { clusterAt } from '../../support/history/chaos-cluster.ts';
import { logBytesIn } from '../../support/log-bytes.ts';
import { partitionFolders, type Peer, startPeer } from '../../support/peer.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { committedRecords } from '../../support/wire/committed-values.ts';
import { Jvm, propertiesText } from './jvm.ts';
import { isLongForm } from '../../support/length.ts';

const groupId = 'streams-wordcount';
const input = 'streams-plaintext-input';
const output = 'streams-wordcount-output';
const repartition = `${groupId}-KSTREAM-AGGREGATE-STATE-STORE-0000000003-repartition`;
const changelog = `${groupId}-KSTREAM-AGGREGATE-STATE-STORE-0000000003-changelog`;
const partitions = 2;
const segmentBytes = 1_048_576;
const limitMs = 180_000;

let broker: Peer;
let kafka: Kafka;
let folder: string;
const instances: Jvm[] = [];
let guarantee: 'at_least_once' | 'exactly_once_v2';

const skip = await skipWithout('java');

async function begin(): Promise<void> {
  folder = await temporaryFolder('streams');
  broker = await startPeer({
    settings: { 'group.initial.rebalance.delay.ms': '200', 'group.min.session.timeout.ms': '1000' },
  });
  kafka = new Kafka({ brokers: [broker.bootstrap], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.createTopics({
    topics: [
      { topic: input, numPartitions: partitions },
      { topic: output, numPartitions: partitions },
    ],
  });
  await admin.disconnect();
}

async function end(): Promise<void> {
  for (const instance of instances) await instance.kill();
  await broker?.remove();
  if (folder !== undefined) await removeFolder(folder);
  expectedCounts.clear();
}

async function startInstance(): Promise<Jvm> {
  const own = join(folder, `instance-${instances.length}`);
  await mkdir(own);
  const properties = {
    'bootstrap.servers': broker.bootstrap,
    'state.dir': join(own, 'state'),
    'processing.guarantee': guarantee,
    'commit.interval.ms': '200',
    'repartition.purge.interval.ms': '200',
    'session.timeout.ms': '5000',
    'heartbeat.interval.ms': '300',
    'topic.segment.bytes': String(segmentBytes),
  };
  await writeFile(join(own, 'streams.properties'), propertiesText(properties));
  const instance = await Jvm.start({
    mainClass: 'org.apache.kafka.streams.examples.wordcount.WordCountDemo',
    args: [join(own, 'streams.properties')],
    logFile: join(own, 'log'),
  });
  instances.push(instance);
  return instance;
}

const expectedCounts = new Map<string, number>();

/** Writes lines, each into the next partition, and counts their words. */
async function write(lines: readonly string[]): Promise<void> {
  const producer = kafka.producer({ allowAutoTopicCreation: false });
  await producer.connect();
  const messages = lines.map((value, at) => ({ value, partition: at % partitions }));
  await producer.send({ topic: input, acks: -1, messages });
  await producer.disconnect();
  for (const word of lines.flatMap((line) => line.split(' ')))
    expectedCounts.set(word, (expectedCounts.get(word) ?? 0) + 1);
}

/** The newest count of each word in the output topic. */
async function outputCounts(): Promise<Record<string, number>> {
  const cluster = clusterAt(broker.bootstrap, limitMs);
  const counts: Record<string, number> = {};
  for (let partition = 0; partition < partitions; partition++)
    for (const { key, value } of await committedRecords(cluster, output, partition))
      counts[Buffer.from(key!).toString()] = Number(Buffer.from(value!).readBigInt64BE());
  cluster.close();
  return counts;
}

/** Waits until the counts of all words that were written are correct. */
async function untilCounted(instance: Jvm): Promise<void> {
  const rightCounts = (counts: Record<string, number>): boolean =>
    expectedCounts.size === Object.keys(counts).length &&
    [...expectedCounts].every(([word, count]) => counts[word] === count);
  await instance.untilRecords(outputCounts, rightCounts, limitMs);
}

interface PartitionOffsets {
  readonly start: number;
  readonly end: number;
  readonly committed: number;
}

/** Start, end and committed offset of each partition. */
async function offsetsOf(topic: string): Promise<PartitionOffsets[]> {
  const admin = kafka.admin();
  await admin.connect();
  const ends = await admin.fetchTopicOffsets(topic);
  const [offsets] = await admin.fetchOffsets({ groupId, topics: [topic] });
  await admin.disconnect();
  return ends.map(({ partition, low, high }) => ({
    start: Number(low),
    end: Number(high),
    committed: Number(offsets?.partitions.find((one) => one.partition === partition)?.offset ?? -1),
  }));
}

async function untilCommitted(instance: Jvm): Promise<void> {
  // The last record of a partition may be the marker of a transaction.
  const markers = guarantee === 'exactly_once_v2' ? 1 : 0;
  for (const topic of [input, repartition])
    await instance.until(
      () => offsetsOf(topic),
      (all) => all.every((one) => one.end - Math.max(one.committed, 0) <= markers),
      limitMs,
    );
}

async function configsOf(topic: string): Promise<Map<string, string | null>> {
  const admin = kafka.admin();
  await admin.connect();
  const { resources } = await admin.describeConfigs({
    includeSynonyms: false,
    resources: [{ type: 2, name: topic }],
  });
  await admin.disconnect();
  return new Map(resources[0]!.configEntries.map(({ configName, configValue }) => [configName, configValue]));
}

async function members(): Promise<number> {
  const admin = kafka.admin();
  await admin.connect();
  const { groups } = await admin.describeGroups([groupId]);
  await admin.disconnect();
  return groups[0]!.state === 'Stable' ? groups[0]!.members.length : 0;
}

/** Size of a topic's log files in bytes. */
async function bytesOf(topic: string): Promise<number> {
  let bytes = 0;
  for (const [name, path] of await partitionFolders(broker.dataFolder))
    if (name.startsWith(`${topic}-`)) bytes += await logBytesIn(path);
  return bytes;
}

/** The brokers must also recognize the application by its commits alone, for the time in which it has no members. */
async function assertNeedsApproval(): Promise<void> {
  const cluster = clusterAt(broker.bootstrap, limitMs);
  try {
    for (const name of [input, changelog]) {
      const request = { name, count: 1, validateOnly: true };
      await assert.rejects(foldPartitions(cluster, request), /approval for these groups: streams-wordcount/);
      await foldPartitions(cluster, { ...request, approvedGroups: [groupId] });
    }
    const committed = await committedOffsets(cluster, groupId);
    assert.ok(
      committed.some(({ metadata }) => streamsMetadata.test(metadata)),
      JSON.stringify(committed),
    );
  } finally {
    cluster.close();
  }
}

const lines = (count: number, text: (line: number) => string): string[] =>
  Array.from({ length: count }, (_, line) => text(line));

for (const each of [...(isLongForm ? (['at_least_once'] as const) : []), 'exactly_once_v2'] as const)
  describe(`word count with ${each}`, { skip }, () => {
    let first: Jvm;
    let second: Jvm;

    before(async () => {
      guarantee = each;
      await begin();
    });
    after(end);

    test('one instance counts every word', async () => {
      first = await startInstance();
      await write(lines(200, (line) => `all streams lead to kafka and kafka leads ${line % 7}`));
      await untilCounted(first);
    });

    test('the internal topics have the requested configurations', async () => {
      const repartitionConfigs = await configsOf(repartition);
      assert.equal(repartitionConfigs.get('cleanup.policy'), 'delete');
      assert.equal(repartitionConfigs.get('retention.ms'), '-1');
      assert.equal(repartitionConfigs.get('segment.bytes'), String(segmentBytes));
      const changelogConfigs = await configsOf(changelog);
      assert.equal(changelogConfigs.get('cleanup.policy'), 'compact');
    });

    test('a fold of its input or its changelog needs an approval', {
      skip: process.env['CAUDAL_PEER'] === 'kafka' && 'Apache Kafka has no folds',
    }, async () => {
      await untilCommitted(first);
      await assertNeedsApproval();
    });

    test('two instances share the work and keep counting', async () => {
      second = await startInstance();
      await second.until(members, (count) => count === 2, limitMs);
      await write(lines(200, (line) => `two are faster than one ${line % 5}`));
      await untilCounted(second);
    });

    test('when one instance is killed, the other restores its counts from the changelog and continues', async () => {
      await untilCommitted(first);
      await first.kill();
      await write(lines(200, (line) => `one goes on counting kafka streams ${line % 7}`));
      await untilCounted(second);
    });

    // The topic has no retention. Without DeleteRecords, it would grow forever (KAFKA-6150).
    test('processed records are deleted from the repartition topic, and its size on disk stays bounded', async () => {
      const word = 'x'.repeat(10_000);
      for (let round = 0; round < 6; round++) {
        await write(lines(200, () => word));
        await untilCounted(second);
      }
      const all = await second.until(
        () => offsetsOf(repartition),
        (found) => found.every(({ start, end }) => start === end),
        limitMs,
      );
      assert.ok(
        all.some(({ end }) => end >= 1200),
        JSON.stringify(all),
      );
      // 12 MB were written. For each partition, less than one full segment and the active one may be left.
      await second.until(
        () => bytesOf(repartition),
        (bytes) => bytes <= partitions * 2 * segmentBytes,
        limitMs,
      );
    });

    test('the word count survives a kill of the broker', async () => {
      await untilCommitted(second);
      await broker.kill();
      await broker.start();
      await write(lines(200, (line) => `the broker came back ${line % 3}`));
      await untilCounted(second);
    });

    if (isLongForm)
      test('after a graceful stop, a new instance without any state has the same counts', async () => {
        await untilCommitted(second);
        await second.stop();
        const third = await startInstance();
        await write(['kafka once more']);
        await untilCounted(third);
        await third.stop();
      });
  });
