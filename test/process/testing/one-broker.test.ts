/** `startBroker` with one broker: topics, settings, restarts, SASL and TLS. The client is kafkajs. */
import assert from 'node:assert/strict';
import { existsSync, globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import kafkajs, { type Kafka, type SASLOptions } from 'kafkajs';

import { caudalCommand } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { until } from '../../support/until.ts';
import { isAlive, isPaused } from '../../support/process-state.ts';
import { clientOf, libraryUrl, receive, send, start, withAdmin } from './library.ts';

const once = { retry: { retries: 0 } };

async function configOf(
  client: Kafka,
  type: 'TOPIC' | 'BROKER',
  name: string,
  key: string,
): Promise<unknown> {
  const resource = { type: kafkajs.ConfigResourceTypes[type], name, configNames: [key] };
  const { resources } = await withAdmin(client, (admin) =>
    admin.describeConfigs({ resources: [resource], includeSynonyms: false }),
  );
  return resources[0]?.configEntries[0]?.configValue;
}

test('the broker has the topics and settings, a group reads a record, and the end of the block leaves nothing', async () => {
  let left: { pid: number; folder: string };
  {
    await using kafka = await start({
      topics: { orders: 6, state: { config: { 'cleanup.policy': 'compact,delete' } } },
      settings: { 'num.partitions': 4 },
    });
    left = { pid: kafka.broker(1).pid!, folder: kafka.dataDir };
    assert.deepEqual([isAlive(left.pid), existsSync(left.folder)], [true, true]);
    assert.equal(statSync(join(left.folder, '1/wal/00000001.wal')).size, 4 << 20);
    assert.deepEqual([kafka.consoleUrl, kafka.schemaRegistryUrl], [undefined, undefined]);
    assert.match(kafka.bootstrapServers, /^127\.0\.0\.1:\d+$/);
    const client = clientOf(kafka.addresses);
    const { topics } = await withAdmin(client, (admin) => admin.fetchTopicMetadata());
    const counts = Object.fromEntries(topics.map(({ name, partitions }) => [name, partitions.length]));
    assert.deepEqual(counts, { orders: 6, state: 1 });
    assert.equal(await configOf(client, 'TOPIC', 'state', 'cleanup.policy'), 'compact,delete');
    assert.equal(await configOf(client, 'BROKER', '1', 'num.partitions'), '4');
    assert.equal(await configOf(client, 'BROKER', '1', 'group.initial.rebalance.delay.ms'), '0');
    await send(client, 'orders', 'first');
    assert.deepEqual(await receive(client, 'orders', 1), ['first']);
  }
  assert.deepEqual([isAlive(left.pid), existsSync(left.folder)], [false, false]);
});

test('a broker that is stopped at once leaves its compiled code for the next start', async (context) => {
  const cwd = await temporaryFolder('code-cache');
  context.after(() => removeFolder(cwd));
  const program = `const { startBroker } = await import('${libraryUrl}'); await (await startBroker()).stop();`;
  await mustRun(process.execPath, ['--input-type=module', '--eval', program], {
    env: { NODE_COMPILE_CACHE: cwd },
  });
  assert.equal(globSync('*/broker.broker-*.code', { cwd }).length, 1);
});

test('a broker keeps its records and its address through kill, pause and restart', async () => {
  await using kafka = await start({ topics: { orders: 1 } });
  const broker = kafka.broker(1);
  const client = clientOf(kafka.addresses, once);
  await send(client, 'orders', 'before');

  const killed = broker.pid!;
  await broker.kill();
  assert.deepEqual([broker.pid, isAlive(killed)], [undefined, false]);
  await assert.rejects(send(client, 'orders', 'lost'), /ECONNREFUSED/);
  await assert.rejects(broker.pause(), { name: 'BrokerError', message: /broker 1 does not run/ });
  await broker.restart();

  await broker.pause();
  await until('the broker is paused', () => isPaused(broker.pid!));
  const sending = send(client, 'orders', 'while paused');
  await broker.resume();
  await sending;

  const paused = broker.pid!;
  await broker.pause();
  await Promise.all([broker.restart(), broker.restart()]);
  assert.equal(isAlive(paused), false);
  assert.deepEqual(await receive(clientOf(kafka.addresses), 'orders', 2), ['before', 'while paused']);

  await broker.pause();
  await kafka.stop();
  await assert.rejects(broker.restart(), { name: 'BrokerError', message: 'the brokers were stopped' });
});

test('users log in with each mechanism and any password; a wrong password and no login fail', async () => {
  const password = 'a "b", \\ ${c} = ñ]';
  await using kafka = await start({
    users: { 'ada@example.org': password, bob: 'b' },
    topics: { orders: 1 },
  });
  assert.equal(kafka.securityProtocol, 'SASL_PLAINTEXT');
  const as = (mechanism: string, username: string, secret: string): Kafka =>
    clientOf(kafka.addresses, {
      ...once,
      authenticationTimeout: patienceMs,
      sasl: { mechanism, username, password: secret } as SASLOptions,
    });
  for (const mechanism of ['plain', 'scram-sha-256', 'scram-sha-512']) {
    await send(as(mechanism, 'ada@example.org', password), 'orders', mechanism);
    await assert.rejects(send(as(mechanism, 'bob', password), 'orders', 'no'), /authentication failed/i);
  }
  await assert.rejects(send(clientOf(kafka.addresses, once), 'orders', 'no'), /closed connection/i);
  await send(as('plain', 'bob', 'b'), 'orders', 'bob');
  const connection = ['--bootstrap-server', kafka.bootstrapServers, '--command-config', kafka.commandConfig!];
  const { stdout } = await mustRun(caudalCommand, [
    'consume',
    'orders',
    '--from',
    'start',
    '--exit',
    ...connection,
  ]);
  assert.equal(stdout.toString(), 'plain\nscram-sha-256\nscram-sha-512\nbob\n');
});

test('with tls, only a client that trusts the generated authority connects', async () => {
  await using kafka = await start({ tls: true, topics: { orders: 1 } });
  assert.equal(kafka.securityProtocol, 'SSL');
  const client = clientOf(kafka.addresses, { ssl: { ca: kafka.ca! } });
  await send(client, 'orders', 'secret');
  assert.deepEqual(await receive(client, 'orders', 1), ['secret']);
  const untrusting = clientOf(kafka.addresses, { ...once, ssl: true });
  await assert.rejects(send(untrusting, 'orders', 'no'), /unable to verify/);
});
