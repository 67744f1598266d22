// Compares all configurations with Kafka 4.4: names, types, defaults, bounds, importance and scope. The constants below list the
// intended differences.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { type ConfigDefinition, meaningOf } from './config-definition.ts';
import {
  brokerConfigs,
  brokerFieldConfigs,
  fieldName,
  topicConfigs,
  topicConfigsUnknownToKafka,
} from './config-tables.ts';
import { defaultText, parseConfigValue } from './config-value.ts';
import {
  effectiveBrokerConfig,
  noConfigLayers,
  topicConfigEntries,
  topicDefaults,
} from './effective-config.ts';

interface KafkaConfig {
  readonly name: string;
  readonly type: string;
  readonly default: string | null;
  readonly valid: string | null;
  readonly importance: string;
  readonly scope?: string;
  readonly synonyms?: readonly string[];
}

const kafkaConfigsUrl = new URL('../../../test/clients/golden/kafka-4.4-configs.json', import.meta.url);
const kafkaConfigs = JSON.parse(readFileSync(kafkaConfigsUrl, 'utf8')) as {
  topic: KafkaConfig[];
  broker: KafkaConfig[];
};

const otherDefaults = new Set([
  'retention.ms',
  'log.retention.hours',
  'offsets.retention.minutes',
  'max.decompressed.message.bytes',
  'node.id',
  'broker.heartbeat.interval.ms',
  'broker.session.timeout.ms',
  'log.dir',
  'process.roles',
  'controller.listener.names',
]);
/** Kafka can change the first two while it runs, Caudal only the others. */
const otherScopes = new Set([
  'listeners',
  'listener.security.protocol.map',
  'advertised.listeners',
  'default.replication.factor',
]);
/** Kafka reads a change of these only for new listeners. Caudal has none while it runs. */
const listenerScopes = new Set([
  'sasl.enabled.mechanisms',
  'sasl.jaas.config',
  'sasl.mechanism.inter.broker.protocol',
]);
/** Kafka also accepts the names of Java classes. */
const classesInKafka = new Set(['authorizer.class.name']);
const ownTopicConfigs = [
  'caudal.fold.grace.ms',
  'caudal.balance.enable',
  'caudal.offset.gap',
  'caudal.ordering',
  'caudal.ordering.barrier',
  'caudal.ordering.outcome',
  'caudal.ordering.timeout.ms',
  'caudal.owner',
  'caudal.performance',
  'caudal.record.validation',
  'caudal.replication.factor',
  'caudal.retention.keep.bytes',
  'caudal.retention.keep.for',
  'caudal.retention.keep.ms',
  'caudal.retention.paused',
  'caudal.registry.owned',
  'caudal.schema.content',
  'confluent.key.schema.validation',
  'confluent.key.subject.name.strategy',
  'confluent.schema.validation.context.name',
  'confluent.value.schema.validation',
  'confluent.value.subject.name.strategy',
  'flush.mode',
  // Kafka 4 has removed it.
  'message.downconversion.enable',
];
/** Kafka accepts these only as dynamic configurations, so its table of broker settings lacks them. */
const throttles = [
  'replica.alter.log.dirs.io.max.bytes.per.second',
  'follower.replication.throttled.rate',
  'leader.replication.throttled.rate',
];
const balanceConfigs = [
  'broker.drain',
  'broker.demoted',
  'broker.absence',
  'broker.restarting.grace.ms',
  'broker.gone.grace.ms',
  'quorum.voters.max',
  'auto.replica.rebalance.enable',
  'caudal.balance.by',
  'caudal.balance.delay.ms',
  'caudal.health.enable',
  'caudal.clock.check.enable',
  'caudal.remote.url',
  'caudal.remote.endpoint',
  'caudal.remote.region',
  'caudal.remote.addressing.style',
  'caudal.remote.restore',
  'caudal.remote.restore.brokers',
  'caudal.remote.restore.space.check.enable',
  'caudal.remote.restore.takeover',
  'caudal.remote.clone.url',
  'caudal.remote.clone.point',
  'caudal.remote.clone.endpoint',
  'caudal.remote.clone.region',
  'caudal.remote.clone.credentials',
  'caudal.remote.volumes.id',
  'caudal.remote.owner.name',
  'caudal.remote.heartbeat.ms',
  'caudal.remote.credentials',
  'caudal.remote.all.topics',
  'caudal.remote.deleted.topics.ms',
  'caudal.remote.compaction.lag.ms',
  'caudal.remote.recovery.window.ms',
  'caudal.remote.interval.ms',
  'caudal.remote.stop.wait.ms',
  'caudal.remote.invalid.keep.ms',
  'caudal.remote.election.wait.ms',
  'caudal.remote.election.open.transactions.enable',
  'caudal.registry.listener',
  'caudal.registry.advertised.url',
  'caudal.registry.security.listener',
  'caudal.registry.adopt.topic',
  'caudal.client.telemetry.builtin.enable',
  'caudal.client.telemetry.builtin.interval.ms',
  'caudal.oauthbearer.groups.claim',
];
/** In Kafka, these are system properties of Java. */
const javaProperties = ['java.security.auth.login.config', 'org.apache.kafka.sasl.oauthbearer.allowed.urls'];
const ownBrokerConfigs = [
  'log.message.downconversion.enable',
  'log.flush.mode',
  'caudal.verification.trust.ms',
  'caudal.log.offset.gap',
  'caudal.log.retention.paused',
  'caudal.scrub.bytes.per.second',
  'caudal.scrub.period.ms',
  'log.wal.file.bytes',
  'log.wal.bypass.bytes',
  'admin.listener',
  'admin.token.file',
  'admin.ssl.enable',
  'admin.administrators',
  'admin.readers',
  'broker.machine',
  'caudal.topic.undelete.ms',
  'caudal.kept.records.ms',
  'max.broker.partitions',
  'caudal.old.protocol.enable',
  'caudal.old.offset.records.enable',
  'caudal.mirror.source.dir',
  'caudal.mirror.aws.allowed.hosts',
  'super.users',
  'allow.everyone.if.no.acl.found',
  'ssl.keystore.key.location',
  'ssl.client.certificate.ids',
  'ssl.transition',
];

function validText({ valid }: ConfigDefinition): string | null {
  if (valid === undefined) return null;
  if ('oneOf' in valid) return `[${valid.oneOf.join(', ')}]`;
  if ('format' in valid) return '[partitionId]:[brokerId],[partitionId]:[brokerId],...';
  if ('bytesMax' in valid) return `at most ${valid.bytesMax} bytes`;
  const max = valid.max === undefined ? '' : `,${valid.max}`;
  return `[${valid.min},...${max}]${valid.or === undefined ? '' : ` or ${valid.or}`}`;
}

function compare(ours: ConfigDefinition, expected: KafkaConfig): void {
  assert.equal(ours.type, expected.type, `type of ${expected.name}`);
  assert.equal(ours.importance, expected.importance, `importance of ${expected.name}`);
  if (!otherDefaults.has(expected.name))
    assert.equal(ours.default, expected.default, `default of ${expected.name}`);
  // Kafka requires a non-empty text for some class names. Caudal accepts an empty one.
  const isText = expected.valid?.endsWith(' string') ?? false;
  const anyCase = ours.valid !== undefined && 'anyCase' in ours.valid;
  assert.equal(anyCase, expected.valid?.startsWith('(case') ?? false, `case of ${expected.name}`);
  if (!isText && !anyCase && !classesInKafka.has(expected.name))
    assert.equal(validText(ours), expected.valid, `bounds of ${expected.name}`);
}

test('topic configurations and their synonyms equal those of Kafka, except for our own', () => {
  const entries = topicConfigEntries(new Map(), noConfigLayers);
  for (const expected of kafkaConfigs.topic) {
    const ours = topicConfigs.get(expected.name);
    assert.ok(ours, `${expected.name} is missing`);
    compare(ours, expected);
    const { synonyms = [] } = expected;
    assert.deepEqual(
      ours.synonyms.map(({ name }) => name).filter((name) => !name.startsWith('caudal.')),
      synonyms,
    );
    const [finest] = synonyms;
    const described = entries.find(({ name }) => name === expected.name)!.synonyms[0]?.name;
    const isSet = finest !== undefined && brokerConfigs.get(finest)?.default !== null;
    assert.equal(described, isSet ? finest : undefined, `synonyms of ${expected.name}`);
  }
  const names = new Set(kafkaConfigs.topic.map(({ name }) => name));
  assert.deepEqual(
    [...topicConfigs.keys()].filter((name) => !names.has(name)),
    ownTopicConfigs,
  );
  assert.deepEqual(topicConfigsUnknownToKafka, new Set(ownTopicConfigs));
});

test('broker configurations equal those of Kafka, except for our own', () => {
  for (const expected of kafkaConfigs.broker) {
    const ours = brokerConfigs.get(expected.name);
    assert.ok(ours, `${expected.name} is missing`);
    compare(ours, {
      ...expected,
      valid: ['', 'non-empty list'].includes(expected.valid ?? '') ? null : expected.valid,
    });
    if (!otherScopes.has(expected.name) && !listenerScopes.has(expected.name))
      assert.equal(ours.scope, expected.scope, `scope of ${expected.name}`);
  }
  const names = new Set(kafkaConfigs.broker.map(({ name }) => name));
  assert.deepEqual(
    [...brokerConfigs.keys()].filter((name) => !names.has(name)),
    [...ownBrokerConfigs, ...throttles, ...balanceConfigs, ...javaProperties],
  );
});

test('every default is a valid value in canonical form, and every configuration has a description', () => {
  for (const definition of [...topicConfigs.values(), ...brokerConfigs.values()]) {
    const parsed = parseConfigValue(definition, definition.default);
    assert.ok(!('problem' in parsed), `${definition.name}: ${JSON.stringify(parsed)}`);
    assert.equal(defaultText(definition), definition.default, definition.name);
    assert.match(meaningOf(definition), /^[A-Z].*\.$/, definition.name);
  }
});

test('each topic default equals the default of its broker setting', () => {
  for (const entry of topicConfigEntries(new Map(), noConfigLayers)) {
    assert.equal(entry.value, entry.definition.default, entry.name);
    assert.equal(entry.source, 5, entry.name);
  }
});

test('the effective configuration objects have one field per configuration, except idle and protection settings', () => {
  assert.deepEqual(Object.keys(topicDefaults(noConfigLayers)), [...topicConfigs.keys()].map(fieldName));
  assert.deepEqual(
    Object.keys(effectiveBrokerConfig(noConfigLayers)),
    [...brokerFieldConfigs.keys()].map(fieldName),
  );
  assert.equal(topicDefaults(noConfigLayers).retentionMs, 336 * 60 * 60 * 1000);
});
