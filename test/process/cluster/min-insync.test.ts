/** Three new brokers with default settings acknowledge no write of KafkaJS from one disk, however its topic was made. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import kafkajs from 'kafkajs';

import { describeQuorum } from '../../../client/admin/quorum-description.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { ownClient } from '../../support/own-client.ts';
import { registerOn } from '../../support/schemas/stored-schemas.ts';
import { untilPasses } from '../../support/until.ts';

const setting = 'min.insync.replicas';
const type = kafkajs.ConfigResourceTypes.TOPIC;
const replicated = ['plain', 'three', 'altered'];

test('the last of three brokers refuses writes, unless the topic has a minimum of 1', async (context) => {
  const cluster = await CaudalCluster.start(3, { 'offsets.topic.num.partitions': '1' }, undefined, {
    registry: true,
  });
  // The active controller stays, so that no stop has to wait for an election.
  const client = ownClient(cluster.bootstrap);
  const last = (await describeQuorum(client).finally(() => client.close()))!.leaderId;
  const kafka = foreignClient(cluster.broker(last).bootstrap);
  const admin = kafka.admin();
  const producer = kafka.producer({
    retry: { retries: 0 },
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  });
  context.after(async () => {
    await Promise.all([admin.disconnect(), producer.disconnect()]);
    await cluster.remove();
  });
  await admin.createTopics({
    waitForLeaders: false,
    topics: [
      { topic: 'plain' },
      { topic: 'three', replicationFactor: 3 },
      { topic: 'altered' },
      { topic: 'alone', replicationFactor: 3, configEntries: [{ name: setting, value: '1' }] },
    ],
  });
  const configEntries = [{ name: 'retention.ms', value: '86400000' }];
  await admin.alterConfigs({ validateOnly: false, resources: [{ type, name: 'altered', configEntries }] });
  await admin.describeGroups(['billing']);
  await untilPasses(() => registerOn(cluster.broker(last), 'Order'));
  await cluster.untilReplicated();
  const names = [...replicated, '__consumer_offsets', '_schemas'];
  await untilPasses(async () => {
    const { resources } = await admin.describeConfigs({
      includeSynonyms: false,
      resources: names.map((name) => ({ type, name, configNames: [setting] })),
    });
    assert.deepEqual(
      resources.map(({ configEntries: [entry] }) => [entry!.configValue, entry!.isDefault]),
      names.map(() => ['2', true]),
    );
  });

  for (const [id, broker] of cluster.brokers) if (id !== last) await broker.stop();
  await producer.connect();
  const send = (topic: string): Promise<unknown> =>
    producer.send({ topic, acks: -1, messages: [{ value: 'a' }] });
  // The last broker may begin to lead a little later.
  await untilPasses(() => send('alone'), { isRetried: (error) => error instanceof kafkajs.KafkaJSError });
  for (const topic of replicated)
    await assert.rejects(send(topic), /fewer in-sync replicas than required/, topic);
});
