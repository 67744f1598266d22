// A quorum of Caudal and Apache Kafka. A controller of Kafka copies a snapshot of ours, joins the quorum by itself, and leads it when our
// node is removed. Then a new node of ours copies Kafka's snapshot and joins too. The two elect each other, and have the same log.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Uuid } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import type { MetadataRecord } from '../../../broker/core/metadata/metadata-record.ts';
import { type Voter, VoterSet } from '../../../broker/core/raft/voter-set.ts';
import { encodeMetadataBatch } from '../../../broker/host/metadata-log/metadata-batch.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { portsFor } from '../../../broker/process/adaptors.ts';
import { featureLevelRecord } from '../../../common/protocol/generated/record/feature-level-record.ts';
import { topicRecord } from '../../../common/protocol/generated/record/topic-record.ts';
import { batchBaseOffset, batchBytes } from '../../../common/protocol/record-batch.ts';
import { kafkaNode, type KafkaPeer } from '../../support/programs/kafka-peer.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { clusterId, type RunningNode, startQuorumNode } from '../../sim/quorum/start-quorum-node.ts';

const skip = await skipWithout('java');
const host = '127.0.0.1';
const kafkaId = 9;
/** Level of `metadata.version` in Kafka 4.4. */
const metadataVersion = 33;

describe('a controller of Apache Kafka in our quorum', { skip }, () => {
  let folder: string;
  const cleanups: (() => Promise<unknown>)[] = [];

  before(async () => {
    folder = await temporaryFolder('kafka-controller');
  });
  after(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
    await removeFolder(folder);
  });

  async function startOurs(id: number, kafka?: KafkaPeer): Promise<RunningNode> {
    const port = await reservePort();
    const self: Voter = {
      id,
      directoryId: `directory-of-node-00${id}A` as Uuid,
      endpoints: [{ name: 'CONTROLLER', host, port }],
    };
    const node = await startQuorumNode({
      ports: portsFor(silentLogger),
      folder: `${folder}/node-${id}`,
      self,
      listen: { host, port },
      first: new VoterSet(kafka === undefined ? [self] : []),
      bootstrap: kafka === undefined ? [] : [{ host, port: Number(kafka.controller.split(':')[1]) }],
      joins: kafka !== undefined,
      // The first node must lead until it is removed, also if the JVM stalls.
      ...(kafka === undefined && { fetchTimeoutMs: patienceMs }),
      onError: (error) => assert.fail(error),
    });
    let stopped: Promise<void> | undefined;
    const stop = (): Promise<void> => (stopped ??= node.stop());
    cleanups.push(stop);
    return { ...node, stop };
  }

  async function startKafka(founder: Voter): Promise<KafkaPeer> {
    const kafka = await kafkaNode({
      id: kafkaId,
      roles: 'controller',
      clusterId,
      controllers: [`${host}:${founder.endpoints[0]!.port}`],
      format: ['--no-initial-controllers'],
      // Without idle records, the log of Kafka is not ahead of ours when it stops.
      settings: { 'controller.quorum.auto.join.enable': 'true', 'metadata.max.idle.interval.ms': '0' },
    });
    cleanups.push(() => kafka.remove());
    await kafka.start();
    return kafka;
  }

  test('joins from a snapshot, leads, and elects a node of ours, which elects it again', async () => {
    const founder = await startOurs(1);
    const { node, log, metadata } = founder;
    const propose = (record: MetadataRecord): Promise<unknown> =>
      node.append((place) => encodeMetadataBatch([record], place, crc32c));
    const version = featureLevelRecord({ name: 'metadata.version', featureLevel: metadataVersion });
    await propose({ type: 'FeatureLevelRecord', value: version });
    for (const name of ['first', 'second']) {
      const value = topicRecord({ name, topicId: `${name.padEnd(21, '-')}A` as Uuid });
      await propose({ type: 'TopicRecord', value });
      await until('the record is applied', () => metadata.image.topics.visibleByName.get(name) !== undefined);
      await node.snapshot(metadata.image, log.endOffset);
    }
    assert.ok(log.position.startOffset > 0);

    const kafka = await startKafka(node.self);
    await until('Kafka votes', () => node.raft.voters.find(kafkaId) !== undefined);
    await until('the change is committed', () => node.raft.voterChangeProblem() === undefined);

    assert.equal((await founder.voters.remove(node.self)).code, 0);
    await until('Kafka leads', () => node.raft.leaderId === kafkaId);

    const newcomer = await startOurs(2, kafka);
    await until('our new node votes', () => newcomer.node.raft.isVoter);
    assert.ok(newcomer.log.position.startOffset > 0, 'it continues from the snapshot of Kafka');
    assert.equal(newcomer.metadata.image.topics.visibleByName.size, 2);

    // One of two voters needs the vote of the other, which it gets only with the whole log.
    await until('our log is committed', () => newcomer.node.raft.highWatermark === newcomer.log.endOffset);
    // Without Kafka, our node leads only for some seconds. The JVM may take longer to end.
    await Promise.all([
      until('our node leads', () => newcomer.node.raft.leadership !== undefined),
      kafka.stop(),
    ]);
    await kafka.start();
    const third = await startOurs(3, kafka);
    await until('three nodes vote', () => [newcomer, third].every(({ node }) => node.raft.voters.size === 3));

    // Our third node would win each race with the JVM. Without it, Kafka can win, and needs the vote of our other node.
    await third.stop();
    const { raft } = newcomer.node;
    await until('Kafka leads again', () => {
      // Kafka needs the whole log to win. A commit without the third node shows that it has the log.
      const isCopied = newcomer.log.epoch === raft.epoch && raft.highWatermark === newcomer.log.endOffset;
      if (isCopied) newcomer.node.resign();
      return raft.leaderId === kafkaId;
    });
    // Until then, our log may end with records that were never committed.
    await until('the last epoch has begun', () => newcomer.log.epoch === raft.epoch);

    const ours = await batchesIn(`${folder}/node-2`);
    const theirs = await batchesIn(join(kafka.dataFolder, '__cluster_metadata-0'));
    const common = [...ours.keys()].filter((offset) => theirs.has(offset));
    assert.ok(common.length >= 4, `${common.length} batches are in both logs`);
    for (const offset of common) assert.deepEqual(ours.get(offset), theirs.get(offset), `offset ${offset}`);
  });
});

/** Returns the bytes of all batches of a metadata log, by their first offset. */
async function batchesIn(folder: string): Promise<ReadonlyMap<number, Buffer>> {
  const batches = new Map<number, Buffer>();
  for (const name of await readdir(folder)) {
    if (!name.endsWith('.log')) continue;
    const bytes = await readFile(join(folder, name));
    for (let start = 0; start < bytes.length; start += batchBytes(bytes, start))
      batches.set(batchBaseOffset(bytes, start), bytes.subarray(start, start + batchBytes(bytes, start)));
  }
  return batches;
}
