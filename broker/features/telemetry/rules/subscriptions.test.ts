// Validation and matching of subscriptions, the clients of the built-in subscription, and the limits of the table of instances.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MonotonicMs, Uuid, WallMs } from '../../../../common/base/brand.ts';
import { getsBuiltInSubscription } from './built-in-clients.ts';
import type { TelemetryInstance } from './telemetry-instance.ts';
import { type InstanceCaller, instanceLimits, InstanceTable } from './instance-table.ts';
import { type ClientTraits, isRequested, SubscriptionSet } from './subscription-set.ts';
import { subscriptionChangeProblem } from './subscription.ts';

type Values = Readonly<Record<string, string>>;

const mapOf = (values: Values): Map<string, string> => new Map(Object.entries(values));

function setOf(subscriptions: readonly Values[], isEnabled = false): SubscriptionSet {
  const stored = new Map(subscriptions.map((values, at) => [`s${at}`, mapOf(values)]));
  return new SubscriptionSet(stored, { isEnabled, intervalMs: 30_000 }, 1);
}

const java: ClientTraits = {
  client_id: 'billing-1',
  client_instance_id: 'id',
  client_software_name: 'apache-kafka-java',
  client_software_version: '4.1.0',
  client_source_address: '10.0.0.9',
  client_source_port: '40000',
};

test('rejects invalid subscriptions with the errors of Kafka, and patterns that Kafka or RE2 cannot read', () => {
  const errorOf = (values: Values): string | undefined =>
    subscriptionChangeProblem(new Map(), mapOf(values))?.error;
  for (const values of [{ metric: 'a' }, { 'interval.ms': '99' }, { 'interval.ms': '3600001' }])
    assert.equal(errorOf(values), 'INVALID_REQUEST', JSON.stringify(values));
  const patterns = [
    '',
    'a=b',
    '(',
    '(?!a)',
    '(a)\\1',
    '(?P<n>a)',
    'a{',
    'é',
    '(a{100}){100}',
    'a'.repeat(1001),
  ];
  const invalid: Values[] = [
    { 'interval.ms': 'soon' },
    { metrics: 'a,,b' },
    { match: 'user=a' },
    { match: 'client_id' },
    ...patterns.map((pattern) => ({ match: `client_id=${pattern}` })),
  ];
  for (const values of invalid) assert.equal(errorOf(values), 'INVALID_CONFIG', JSON.stringify(values));
  const match = ' client_id = (?i)a{2}\\{\\p{L}.* , client_source_port=\\d+';
  assert.equal(errorOf({ metrics: '*', 'interval.ms': '100', match }), undefined);
});

test('a stored subscription that only Kafka can read has no effect, and can be repaired in steps', () => {
  const stored = { metrics: '*', match: 'client_id=(?!a).*' };
  assert.deepEqual([...setOf([stored]).unusable.keys()], ['s0']);
  assert.deepEqual(setOf([stored]).requestedFrom(java).prefixes, []);
  assert.equal(subscriptionChangeProblem(mapOf(stored), mapOf({ ...stored, metrics: 'a' })), undefined);
});

test('a client gets the prefixes of all subscriptions whose patterns match its whole values, and the shortest interval', () => {
  const requested = setOf([
    {
      metrics: 'org.b.,org.a.x',
      'interval.ms': '9000',
      match: 'client_id=billing-.*,client_source_port=4.*',
    },
    { metrics: 'org.a.', 'interval.ms': '5000' },
    { metrics: '*', 'interval.ms': '100', match: 'client_id=billing' },
    { metrics: '*', match: 'client_id=billing-1,client_software_name=librdkafka' },
  ]).requestedFrom(java);
  assert.deepEqual([requested.prefixes, requested.intervalMs], [['org.a.', 'org.b.'], 5000]);
  const names = ['org.', 'org.a.y', 'org.ab', 'org.b.', 'org.c'];
  assert.deepEqual(
    names.filter((name) => isRequested(requested, name)),
    ['org.a.y', 'org.b.'],
  );
});

test('a dot matches a character beyond ASCII, and a pattern with exponential backtracking ends', () => {
  const prefixesOf = (pattern: string, clientId: string): readonly string[] =>
    setOf([{ metrics: '*', match: `client_id=${pattern}` }]).requestedFrom({ ...java, client_id: clientId })
      .prefixes;
  assert.deepEqual(prefixesOf('caf.-.', 'café-🙂'), ['*']);
  for (const length of [100, 9_000, 32_000])
    assert.deepEqual(prefixesOf('(a+)+(a|aa)*b', 'a'.repeat(length)), []);
});

test('the built-in subscription adds its metrics, but does not shorten the interval of another subscription', () => {
  const alone = setOf([], true).requestedFrom(java);
  assert.deepEqual([alone.intervalMs, alone.subscriptionId], [30_000, 0]);
  const both = setOf([{ metrics: 'org.z' }], true).requestedFrom(java);
  assert.deepEqual([both.prefixes, both.intervalMs], [[...alone.prefixes, 'org.z'], 300_000]);
});

test('only versions without known faults in their telemetry get the built-in subscription', () => {
  const gets = (software: string): boolean =>
    getsBuiltInSubscription(...(software.split(' ') as [string, string]));
  const recent = [
    'apache-kafka-java 3.9.1',
    'apache-kafka-java 4.0.0',
    'apache-kafka-java 8.0.0-ccs',
    'librdkafka 2.10.1',
    'confluent-kafka-go 2.11.0',
    'confluent-kafka-python 2.16.1-rdkafka-2.16.1',
    'confluent-kafka-javascript 1.4.0-librdkafka-2.11.0',
  ];
  const others = [
    'apache-kafka-java 3.8.0',
    'apache-kafka-java 7.7.0-ccs',
    'apache-kafka-java unknown',
    'librdkafka 2.5.0',
    'librdkafka 2.10.0',
    'confluent-kafka-python 2.11.0-rdkafka-2.8.0',
    'sarama 9.9.9',
  ];
  assert.deepEqual([...recent, ...others].filter(gets), recent);
});

const subscriptions = setOf([], true);

function use(table: InstanceTable, id: string, fields: Partial<InstanceCaller> = {}): TelemetryInstance {
  const caller: InstanceCaller = {
    instanceId: id as Uuid,
    principal: 'User:ada',
    address: '10.0.0.9',
    port: 1,
    clientId: 'billing',
    softwareName: 'apache-kafka-java',
    softwareVersion: '4.1.0',
    connectionId: 0,
    ...fields,
  };
  return table.use(caller, subscriptions, 0 as MonotonicMs, 0 as WallMs);
}

test('100,000 instance ids on one connection evict no other client, and on many connections they fill only the table', () => {
  const table = new InstanceTable();
  const honest = use(table, 'honest');
  for (let id = 0; id < 100_000; id++) use(table, `one ${id}`, { connectionId: 1 });
  assert.equal(table.size(0 as MonotonicMs), 1 + instanceLimits.instancesPerConnectionMax);
  assert.equal(use(table, 'honest'), honest);
  for (let id = 0; id < 20_000; id++) use(table, `many ${id}`, { connectionId: 2 + id });
  assert.equal(table.size(0 as MonotonicMs), instanceLimits.instancesMax);
  assert.equal(table.size((instanceLimits.idleMsMax + 1) as MonotonicMs), 0);
});

test('a broker with little memory keeps fewer instances', () => {
  const table = new InstanceTable(10 * instanceLimits.instanceBytesMax);
  for (let id = 0; id < 20; id++) use(table, `many ${id}`, { connectionId: id });
  assert.equal(table.size(0 as MonotonicMs), 10);
});

test('another user with the same instance id has an instance of its own, and a long client id is cut off', () => {
  const table = new InstanceTable();
  const own = use(table, 'same');
  const other = use(table, 'same', { principal: 'User:eve', connectionId: 1, clientId: 'x'.repeat(30_000) });
  assert.equal(other.identity.clientId.length, instanceLimits.clientIdLengthMax);
  assert.equal(use(table, 'same'), own);
});
