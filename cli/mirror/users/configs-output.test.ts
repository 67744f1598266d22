// The output of kafka-configs.sh, as Kafka prints it and as people damage it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { zooKeeperUsers } from '../../../test/support/zookeeper-users.ts';
import { parseConfigsOutput } from './configs-output.ts';

function linesOf(text: string): string[] {
  const { credentials, quotas } = parseConfigsOutput('users.txt', text);
  return [
    ...credentials.map(
      ({ name, mechanism, iterations, storedKey }) =>
        `${name} ${mechanism} ${iterations} ${storedKey.length}`,
    ),
    ...quotas.map(({ entity, key, value }) => {
      const owner = entity.map(({ entityType, entityName }) => `${entityType}:${entityName}`);
      return `${owner.join(' ')} ${key} ${value}`;
    }),
  ];
}

test('credentials and quotas are found among warnings, also for names with commas and quotes', () => {
  const expected = [
    'alice 2 4096 64',
    'alice 1 8192 32',
    "CN=o'bob, OU=a b+c% 2 4096 64",
    'user:alice producer_byte_rate 1024',
    'user:null request_percentage 12.5',
    'user:null consumer_byte_rate 2048',
    'user:alice client-id:app consumer_byte_rate 4096',
  ];
  assert.deepEqual(linesOf(zooKeeperUsers), expected);
  assert.deepEqual(linesOf(zooKeeperUsers.replaceAll('\n', ' \r\n\r\n')), expected);
  assert.deepEqual(linesOf("Configs for user-principal 'deleted' are \n"), []);
});

test('quotas are also read in the form of --bootstrap-server', () => {
  const text = [
    "Quota configs for client-id 'app' are consumer_byte_rate=1.048576E7, producer_byte_rate=1024.0",
    'Quota configs for the default user-principal, the default client-id are request_percentage=50.0',
  ].join('\n');
  assert.deepEqual(linesOf(text), [
    'client-id:app consumer_byte_rate 10485760',
    'client-id:app producer_byte_rate 1024',
    'user:null client-id:null request_percentage 50',
  ]);
});

test('the quotas of addresses are read in both forms of Kafka 2.8', () => {
  const expected = ['ip:null connection_creation_rate 500', 'ip:127.0.0.9 connection_creation_rate 50'];
  const fromZooKeeper = [
    'Configs for default ips are connection_creation_rate=500',
    "Configs for ips '127.0.0.9' are connection_creation_rate=50",
  ];
  const fromBroker = [
    'Quota configs for the default ip are connection_creation_rate=500.0',
    "Quota configs for ip '127.0.0.9' are connection_creation_rate=50.0",
  ];
  assert.deepEqual(linesOf(fromZooKeeper.join('\n')), expected);
  assert.deepEqual(linesOf(fromBroker.join('\n')), expected);
});

test('an error names the line, and shows no key', () => {
  const broken = /^users\.txt, line 3: it is incomplete or changed; [a-z -.]+$/;
  const wrappedAt = (text: string): string => zooKeeperUsers.replace(text, `\n${text}`);
  for (const text of ['stored_key', 'PxopGS', 'SCRAM-SHA-256', "'alice'"])
    assert.throws(() => linesOf(wrappedAt(text)), { name: 'CommandError', message: broken }, text);
  assert.throws(
    () => linesOf("SCRAM credential configs for user-principal 'alice' are SCRAM-SHA-256=iterations=8192"),
    /line 1: it has no keys.*--zookeeper/,
  );
  assert.throws(() => linesOf("Configs for topic 'orders' are retention.ms=1"), /--entity-type users/);
});
