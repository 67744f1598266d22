// Caudal nodes join a cluster of Apache Kafka. First a broker copies a partition, leads it, and leaves. Then a broker with a controller takes
// over the partition and the metadata, and Kafka's only node is removed. No record is lost, and no metadata.
//
// Some features of Apache Kafka do not exist in Caudal yet. Their level must be 0, otherwise a broker of ours is refused.

import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { describeFeatures } from '../../../client/admin/features.ts';
import { untilVoters } from '../../../client/admin/quorum-description.ts';
import { type CaudalPeer, caudalPeer } from '../../support/caudal.ts';
import { type KafkaPeer, startKafka } from '../../support/programs/kafka-peer.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { MixedCluster, payments } from './mixed-cluster.ts';

const skip = await skipWithout('java');
const missingFeatures = ['streams.version'];

describe('a cluster of Apache Kafka', { skip }, () => {
  const cleanups: (() => Promise<void>)[] = [];
  let kafka: KafkaPeer;
  let cluster: MixedCluster;
  /** Address of the controller that replaces Kafka's. */
  let successor: string;

  before(async () => {
    successor = `127.0.0.1:${await reservePort()}`;
    kafka = await startKafka({ settings: { 'controller.quorum.bootstrap.servers': successor } });
    cleanups.push(() => kafka.remove());
    cluster = await MixedCluster.of(kafka.bootstrap);
    cleanups.push(() => cluster.close());
    await cluster.orders.create(1);
    await cluster.orders.write({ end: 100 });
    await cluster.run('features', `disable ${missingFeatures.map((name) => `--feature ${name}`).join(' ')}`);
    const secret = 'SCRAM-SHA-256=[iterations=4096,password=secret]';
    await cluster.run('configs', `--alter --entity-type users --entity-name ada --add-config ${secret}`);
  });
  after(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  });

  const newBroker = (): Promise<CaudalPeer> =>
    caudalPeer({
      args: ['--node-id', '9'],
      settings: { 'process.roles': 'broker', 'controller.quorum.bootstrap.servers': kafka.controller },
    });

  test('a Caudal broker joins, follows, leads and leaves', async () => {
    const { orders } = cluster;
    const caudal = await newBroker();
    cleanups.push(() => caudal.remove());
    await caudal.start();
    await cluster.untilJoined(9);
    const client = ownClient(caudal.bootstrap);
    const features = await describeFeatures(client).finally(() => client.close());
    assert.equal(features.find(({ name }) => name === 'kraft.version')?.level, 0, 'the voters are fixed');
    await cluster.move(1, 9);
    await orders.write({ from: 100, end: 200 });
    await cluster.move(9, 1);
    await orders.write({ from: 200, end: 300 });
    await cluster.move(1);
    await caudal.stop();
    await cluster.unregister(9);
    await orders.write({ from: 300, end: 400 });
    await orders.assertNumbers(400);
  });

  test('a Caudal broker does not start if it lacks a feature of the cluster, and names it', async () => {
    await cluster.run('features', 'upgrade --feature streams.version=1');
    const caudal = await newBroker();
    cleanups.push(() => caudal.remove());
    await assert.rejects(caudal.start(), /does not support finalized version 1 of streams\.version/);
    await cluster.run('features', 'disable --feature streams.version');
  });

  test('a Caudal node takes over partitions, groups, transactions and metadata, and the last Kafka node is removed', async () => {
    await cluster.run('features', 'upgrade --feature kraft.version=1');
    const peers = `${kafka.controller},${successor}`;
    const caudal = await caudalPeer({
      args: ['--node-id', '10', '--controller', successor, '--peers', peers],
      // A snapshot after each change.
      settings: { 'metadata.log.max.record.bytes.between.snapshots': '1' },
    });
    cleanups.push(() => caudal.remove());
    await caudal.start();
    await cluster.untilJoined(10);
    await cluster.run('topics', `--create --topic ${payments} --replica-assignment 1:10,10:1`);
    await cluster.writeTransactions();
    const read = '--topic orders --group readers --from-beginning --max-messages 400';
    await cluster.run('console-consumer', read);
    await cluster.moveAll(10);
    const quorum = ownClient(caudal.bootstrap);
    await untilVoters(quorum, 2, patienceMs);
    // Kafka changes levels only if all voters have registered.
    await cluster.run('features', 'disable --feature group.version');
    await cluster.run('features', 'upgrade --feature group.version=1');
    const status = await cluster.run('metadata-quorum', 'describe --replication');
    const [, directory] = /^1\s+(\S+)/m.exec(status)!;
    const key = `--controller-id 1 --controller-directory-id ${directory}`;
    await cluster.run('metadata-quorum', `remove-controller ${key}`);
    quorum.close();
    await kafka.stop();

    const successors = await MixedCluster.of(caudal.bootstrap);
    cleanups.push(() => successors.close());
    await successors.unregister(1);
    await successors.orders.write({ from: 400, end: 500 });
    await caudal.stop();
    await caudal.start();
    await successors.orders.assertNumbers(500);
    await successors.writeTransactions();
    await successors.assertCommitted(600);
    const group = await successors.run('consumer-groups', '--describe --group readers');
    assert.match(group, /^readers +orders +0 +400 +500 +100 /m);
    const metadata = join(caudal.dataFolder, '__cluster_metadata-0');
    const snapshot = (await readdir(metadata))
      .filter((name) => name.endsWith('.checkpoint'))
      .sort()
      .at(-1)!;
    const dump = await successors.dump(join(metadata, snapshot));
    assert.match(dump, /"type":"USER_SCRAM_CREDENTIAL_RECORD","version":0,"data":\{"name":"ada"/);
  });
});
