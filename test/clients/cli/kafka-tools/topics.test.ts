// kafka-topics, kafka-broker-api-versions and kafka-cluster of Caudal have the output and exit codes of the official tools.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { Comparison } from './comparison.ts';

let tools: Comparison;
before(async () => {
  tools = await Comparison.start();
});
after(() => tools.close());

const topics = 'kafka-topics --bootstrap-server BROKER';

test('kafka-topics creates, lists, describes, alters and deletes topics', async () => {
  assert.equal(await tools.same(0, `${topics} --list`), '\n');
  const settings =
    '--config retention.ms=5000 --config cleanup.policy=compact,delete --config max.message.bytes=9000';
  await tools.same(0, `${topics} --create --topic SIDE-a.b --partitions=2 -replication-factor 1 ${settings}`);
  await tools.same(0, `${topics} --create --if-not-exists --topic SIDE-c --replica-assignment 1,1,1`);
  assert.equal(await tools.same(0, `${topics} --create --if-not-exists --topic SIDE-c`), '');
  await tools.same(0, `${topics} --alter --topic SIDE-c --partitions 4 --replica-assignment 1,1,1,1`);
  assert.match(await tools.same(0, `${topics} --describe --topic node-c`), /PartitionCount: 4/);
  const described = await tools.same(0, `${topics} --describe --topic node-a.b`);
  const id = /TopicId: (\S+)/.exec(described)![1]!;
  await tools.same(0, `${topics} --describe --topic-id=${id} --topics-with-overrides`);
  assert.match(
    await tools.same(0, `${topics} --describe --topic node-c --at-min-isr-partitions`),
    /^\tTopic/,
  );
  await tools.same(
    0,
    `${topics} --describe --under-replicated-partitions --unavailable-partitions --under-min-isr-partitions`,
  );
  await tools.same(
    0,
    `kafka-topics.sh --list --bootstrap-server=PLAINTEXT://BROKER --exclude-internal --topic '.*-c, node-a.*'`,
  );
  await tools.same(0, `${topics} --delete --topic SIDE-.*`);
  assert.equal(await tools.same(0, `${topics} --list`), '\n');
});

test('kafka-topics fails for an existing topic, a missing topic and invalid values', async () => {
  await tools.same(0, `${topics} --create --topic SIDE-twice`);
  assert.match(await tools.same(1, `${topics} --create --topic SIDE-twice`), /already exists/);
  assert.match((await tools.ours(`${topics} --create --topic SIDE-twice`)).stderr, /TopicExistsException/);
  for (const line of ['--describe', '--delete', '--alter --partitions 2']) {
    await tools.same(1, `${topics} ${line} --topic absent`);
    await tools.same(0, `${topics} ${line} --topic absent --if-exists`);
  }
  for (const line of ['--replication-factor 3', '--partitions 0', '--config unknown=1'])
    await tools.same(1, `${topics} --create --topic invalid ${line}`);
  await tools.same(1, `${topics} --alter --topic SIDE-twice --partitions 1`);
  await tools.same(1, `${topics} --list --topic (`);
});

test('kafka-topics refuses wrong usage with exit code 1', async () => {
  await tools.same(1, `${topics} --list --colour`, { stderr: /colour is not a recognized option/ });
  await tools.same(1, `${topics} --lis`, { stderr: /lis is not a recognized option/ });
  await tools.same(1, `${topics} --list --create`, { stderr: /exactly one action/ });
  await tools.same(1, `${topics} --create`, { stderr: /Missing required argument "\[topic\]"/ });
  await tools.same(1, `${topics} --list --if-not-exists`, { stderr: /if-not-exists/ });
  await tools.same(1, 'kafka-topics --list', { stderr: /bootstrap-server/ });
  const { exit, stderr } = await tools.ours('kafka-topics --list --zookeeper zookeeper:2181');
  assert.equal(exit, 1);
  assert.match(stderr, /there is no ZooKeeper, so name a broker with --bootstrap-server/);
});

test('kafka-broker-api-versions and kafka-cluster describe the cluster', async () => {
  assert.match(
    await tools.same(0, 'kafka-broker-api-versions --bootstrap-server BROKER'),
    /\tProduce\(0\): /,
  );
  assert.match(await tools.same(0, 'kafka-cluster cluster-id --bootstrap-s BROKER'), /^Cluster ID: \S+\n$/);
  await tools.same(0, 'kafka-cluster list-endpoints -b BROKER');
  await tools.same(0, 'kafka-cluster api-versions -b BROKER');
});
