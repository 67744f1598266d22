/** A client asks for ever new topics. The brokers stop it, and the log and the command name it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';
import { budgetsText } from '../../../cli/client/budgets.ts';
import { createPartitions, createTopics, deleteTopics } from '../../../client/admin/admin.ts';
import { describeBudgets } from '../../../client/admin/clients.ts';
import { Connection } from '../../../client/connection.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { brokerPort } from '../world/sim-broker.ts';

test('a client that creates topics without end is refused and named, and another one goes on', () => {
  const three = new ClusterOfThree(1, ['caudal.topic.undelete.ms=0']);
  const named: unknown[] = [];
  for (const machine of three.machines) {
    machine.budgetTable = budgetTable(ampleLimits, { topics: 200_000 });
    machine.logger = {
      ...silentLogger,
      warn: (_, fields) => void (fields?.['budget'] === 'topics' && named.push(fields['clientId'])),
    };
    machine.kill();
  }
  const { ports } = three.newMachine(20);
  const ask = async (clientId: string, names: readonly string[]): Promise<string[]> => {
    const options = { clientId, connectTimeoutMs: 1_000, requestTimeoutMs: 60_000 };
    const connection = await Connection.open(ports, { host: '10.0.0.2', port: brokerPort }, options);
    const topics = names.map((name) => ({ name, topicId: zeroUuid }));
    const request = metadataRequest({ topics, allowAutoTopicCreation: true });
    return (await connection.request(metadataApi, request)).topics.map((one) => errorName(one.errorCode));
  };
  return three.world.run(async () => {
    await three.startAll();
    const { cluster } = three.client;
    const names = Array.from({ length: 100 }, (_, at) => `reply-${at}`);
    assert.equal((await ask('job-1', names)).filter((error) => error === 'NONE').length, 18);
    assert.deepEqual(await ask('job-2', ['more']), ['UNKNOWN_TOPIC_OR_PARTITION']);
    assert.deepEqual(await ask('shop', ['orders']), ['NONE']);
    assert.deepEqual(named, ['job-*']);
    const text = budgetsText((await describeBudgets(cluster)).budgets, 1);
    assert.match(text, /^ *2 +topics +92% .* 0 +2 +0 +job-\* +ANONYMOUS +10\.0\.0\.20 /m);

    const { used } = three.broker(2).budgets.topics;
    three.kill(2);
    await three.start([2]);
    assert.equal(three.broker(2).budgets.topics.used, used);
    await deleteTopics(cluster, [...names.slice(0, 18), 'orders']);
    await three.until(() => three.broker(2).budgets.topics.used === 0);
  }, 120_000);
});

test('new topics and partitions are refused at half of the memory, and topics that exist are reported', () => {
  const three = new ClusterOfThree(1, ['caudal.topic.undelete.ms=0']);
  const named = new Set<unknown>();
  for (const machine of three.machines) {
    machine.budgetTable = { ...budgetTable(), limits: { ...ampleLimits, memoryBytes: 48_000 } };
    machine.logger = {
      ...silentLogger,
      warn: (_, fields) => void (fields?.['budget'] === 'topics' && named.add(fields['address'])),
    };
    machine.kill();
  }
  const create = async (...names: string[]): Promise<string> => {
    const topics = names.map((name) => ({ name, partitions: 1, replicationFactor: 3, configs: new Map() }));
    const results = await createTopics(three.client.cluster, topics);
    return results.map(({ error }) => error?.message ?? 'created').join('\n');
  };
  return three.world.run(async () => {
    await three.startAll();
    assert.match(await create('a', 'b', 'c'), /^created\ncreated\n.*half of the memory/);
    assert.match(await create('c'), /half of the memory/);
    assert.match(await create('a', 'c'), /already exists.*\n.*half of the memory/);
    assert.equal(named.size, 1);
    await deleteTopics(three.client.cluster, ['a']);
    const grow = async (count: number): Promise<string> =>
      (await createPartitions(three.client.cluster, new Map([['b', count]])))[0]!.error?.message ?? 'grown';
    assert.match(await grow(4), /half of the memory/);
    assert.equal(await create('c'), 'created');
    await deleteTopics(three.client.cluster, ['c']);
    assert.equal(await grow(2), 'grown');
  }, 120_000);
});
