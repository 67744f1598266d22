// A broker and controller of Apache Kafka joins a cluster of Caudal, copies a partition, and leads it. Then the active controller dies, and
// later this broker, which the official tools replace. Each record is there once, in order, whoever led when it was written.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { describeCluster } from '../../../client/admin/cluster-description.ts';
import { describeQuorum } from '../../../client/admin/quorum-description.ts';
import {
  describeConfigsApi,
  describeConfigsRequest,
} from '../../../common/protocol/generated/describe-configs.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { ownClient } from '../../support/own-client.ts';
import { kafkaNode } from '../../support/programs/kafka-peer.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { record } from '../../support/wire/batch.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { MixedCluster, payments } from './mixed-cluster.ts';

const skip = await skipWithout('java');
const cleanups: (() => Promise<void>)[] = [];
after(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup();
});

test('an Apache Kafka broker joins, follows, leads, dies and is replaced', { skip }, async () => {
  const caudal = await CaudalCluster.start(3, {
    'auto.replica.rebalance.enable': 'false',
    // Kafka's brokers send a heartbeat only every two seconds.
    'broker.session.timeout.ms': '9000',
  });
  cleanups.push(() => caudal.remove());
  const cluster = await MixedCluster.of(caudal.bootstrap);
  cleanups.push(() => cluster.close());
  const { orders } = cluster;
  await orders.create(3);
  await orders.write({ end: 100 });

  const { clusterId } = await describeCluster(orders.client);
  const kafka = await kafkaNode({
    id: 9,
    roles: 'broker,controller',
    controllers: caudal.controllers,
    clusterId,
    format: ['--no-initial-controllers'],
  });
  cleanups.push(() => kafka.remove());
  await kafka.start();
  await cluster.untilJoined(9);
  const metadataLog = join(caudal.broker(1).dataFolder, '__cluster_metadata-0/00000000000000000000.log');
  assert.match(
    await cluster.dump(metadataLog),
    /"REGISTER_CONTROLLER_RECORD","version":0,"data":\{"controllerId":9,/,
  );

  // The controller of Caudal stores a subscription to the metrics of clients, and the Kafka broker reads it.
  await cluster.run('client-metrics', '--alter --name all --metrics * --match client_id=a{2}.*');
  await cluster.move(1, 9);
  await orders.write({ from: 100, end: 200 });
  const resources = [{ resourceType: 16, resourceName: 'all', configurationKeys: ['match'] }];
  const { results } = await (await orders.client.node(9)).request(
    describeConfigsApi,
    describeConfigsRequest({ resources }),
  );
  assert.equal(results[0]!.configs[0]!.value, 'client_id=a{2}.*');
  await cluster.move(9, 1);
  await orders.write({ from: 200, end: 300 });

  // The partitions of a transaction have leaders of both kinds.
  await cluster.run('topics', `--create --topic ${payments} --replica-assignment 9:1,1:9`);
  await cluster.writeTransactions();
  await cluster.assertCommitted(300);

  const controller = (await describeQuorum(orders.client))!.leaderId;
  await caudal.broker(controller).kill();
  await orders.write({ from: 300, end: 400 });
  await caudal.broker(controller).start();

  await cluster.move(9, 2);
  await kafka.kill();
  await orders.write({ from: 400, end: 500 });
  await cluster.move(2, 3);
  await cluster.unregister(9);
  await orders.assertNumbers(500);
});

test('an Apache Kafka follower that has missed a deletion joins the ISR with it', { skip }, async () => {
  const caudal = await CaudalCluster.start(1, { 'broker.session.timeout.ms': '9000' });
  cleanups.push(() => caudal.remove());
  const own = ownClient(caudal.bootstrap);
  cleanups.push(async () => own.close());
  const { clusterId } = await describeCluster(own);
  const kafka = await kafkaNode({ id: 9, roles: 'broker', controllers: caudal.controllers, clusterId });
  cleanups.push(() => kafka.remove());
  await kafka.start();
  const client = new ClusterClient(own);
  await client.createTopic('trimmed', { replicas: [[1, 9]] });
  await client.append('trimmed', [record('a'), record('b'), record('c')]);
  assert.equal((await client.deleteRecords('trimmed', 1)).lowWatermark, 1);
  await kafka.stop();
  assert.equal((await client.deleteRecords('trimmed', 2)).lowWatermark, 2);
  await kafka.start();
  await caudal.untilReplicated();
  const cluster = await MixedCluster.of(caudal.bootstrap);
  cleanups.push(() => cluster.close());
  await cluster.moveTopic('trimmed', [9]);
  assert.equal(await client.logStart('trimmed'), 2);
});
