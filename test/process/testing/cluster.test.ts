/** `startBroker` with three brokers: failover after `kill` and `pause`, a restart of all brokers, and security between them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import type { PartitionMetadata } from 'kafkajs';

import type { TestBroker } from '../../../cli/testing/testing.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { clientOf, receive, send, start, withAdmin } from './library.ts';

async function partitionAt({ address }: TestBroker): Promise<PartitionMetadata> {
  const { topics } = await withAdmin(clientOf([address]), (admin) =>
    admin.fetchTopicMetadata({ topics: ['orders'] }),
  );
  return topics[0]!.partitions[0]!;
}

test('records survive the kill and the pause of their leader, and a restart of all brokers', async () => {
  await using kafka = await start({ brokers: 3, topics: { orders: 1 } });
  assert.equal(kafka.bootstrapServers.split(',').length, 3);
  for (const broker of kafka.brokers) assert.equal((await partitionAt(broker)).isr.length, 3);
  const values = ['first'];
  await send(clientOf(kafka.addresses), 'orders', 'first');

  for (const [fault, repair] of [
    ['kill', 'restart'],
    ['pause', 'resume'],
  ] as const) {
    const leader = kafka.broker((await partitionAt(kafka.broker(1))).leader);
    const others = kafka.brokers.filter((broker) => broker !== leader);
    await leader[fault]();
    const deadline = performance.now() + patienceMs;
    for (const other of others)
      while ((await leaderAt(other)) === leader.id) {
        assert.ok(performance.now() < deadline, `no new leader after ${fault}`);
        await sleep(200);
      }
    const client = clientOf(others.map(({ address }) => address));
    await send(client, 'orders', fault);
    values.push(fault);
    if (fault === 'kill') assert.deepEqual(await receive(client, 'orders', values.length), values);
    await leader[repair]();
    assert.equal((await partitionAt(leader)).isr.length, 3, `after ${repair}`);
  }

  await Promise.all(kafka.brokers.map((broker) => broker.kill()));
  for (const broker of kafka.brokers) await broker.restart();
  assert.deepEqual(await receive(clientOf(kafka.addresses), 'orders', values.length), values);
});

/** Asks only this broker. A Kafka client could ask the paused one. */
async function leaderAt({ address }: TestBroker): Promise<number> {
  const client = ownClient(address, { requestTimeoutMs: patienceMs });
  const { partitions } = await client.route('orders').finally(() => client.close());
  return partitions[0]!.leaderId;
}

test('a cluster with TLS, users and access rules serves a super user, and denies another user', async () => {
  await using kafka = await start({
    brokers: 3,
    tls: true,
    users: { admin: 'a', guest: 'g' },
    topics: { orders: 3 },
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin',
    },
  });
  assert.equal(kafka.securityProtocol, 'SASL_SSL');
  const as = (username: string, password: string): ReturnType<typeof clientOf> =>
    clientOf(kafka.addresses, {
      ssl: { ca: kafka.ca! },
      sasl: { mechanism: 'scram-sha-512', username, password },
      authenticationTimeout: patienceMs,
    });
  await send(as('admin', 'a'), 'orders', 'allowed');
  assert.deepEqual(await receive(as('admin', 'a'), 'orders', 1), ['allowed']);
  await assert.rejects(send(as('guest', 'g'), 'orders', 'no'), /Topic authorization failed/);
  await kafka.broker(2).restart();
});
