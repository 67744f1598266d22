// Tests which value takes effect when several layers set one, the synonyms that DescribeConfigs returns, and the conversion from
// hours and minutes. A value that was not set on the topic must not look like an override.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { BrokerConfigLayers, ConfigEntry } from './effective-config.ts';
import {
  brokerConfigEntries,
  configSource,
  effectiveBrokerConfig,
  effectiveTopicConfig,
  noConfigLayers,
  topicConfigEntries,
} from './effective-config.ts';

const layersOf = (
  parts: Partial<Record<keyof BrokerConfigLayers, [string, string][]>>,
): BrokerConfigLayers => ({
  broker: new Map(parts.broker),
  cluster: new Map(parts.cluster),
  static: new Map(parts.static),
});

function entry(entries: readonly ConfigEntry[], name: string): ConfigEntry {
  const found = entries.find((one) => one.name === name);
  assert.ok(found, name);
  return found;
}

test('only the overridden configuration has source 1; the others have the source of the broker setting or the default', () => {
  const layers = layersOf({ static: [['log.segment.bytes', '2097152']] });
  const entries = topicConfigEntries(new Map([['retention.ms', '1000']]), layers);
  for (const { name, source, value } of entries) {
    const expected =
      name === 'retention.ms'
        ? configSource.dynamicTopic
        : name === 'segment.bytes'
          ? configSource.staticBroker
          : configSource.default;
    assert.equal(source, expected, name);
    assert.notEqual(value, null, name);
  }
  assert.equal(entry(entries, 'retention.ms').value, '1000');
  assert.equal(entry(entries, 'segment.bytes').value, '2097152');
});

test('precedence is topic, broker, cluster, static, default; the synonyms list every layer that has a value', () => {
  const layers = layersOf({
    broker: [['log.retention.ms', '2']],
    cluster: [['log.retention.ms', '3']],
    static: [
      ['log.retention.hours', '1'],
      ['log.retention.minutes', '7'],
    ],
  });
  const found = entry(topicConfigEntries(new Map([['retention.ms', '1']]), layers), 'retention.ms');
  assert.equal(found.value, '1');
  assert.deepEqual(found.synonyms, [
    { name: 'retention.ms', value: '1', source: 1 },
    { name: 'log.retention.ms', value: '2', source: 2 },
    { name: 'log.retention.ms', value: '3', source: 3 },
    { name: 'log.retention.minutes', value: '7', source: 4 },
    { name: 'log.retention.hours', value: '1', source: 4 },
    { name: 'log.retention.hours', value: '336', source: 5 },
  ]);
  assert.equal(effectiveTopicConfig(new Map(), layers).retentionMs, 2);
});

test('retention from log.retention.hours is described as a default, and is not listed as a synonym of an override', () => {
  const layers = layersOf({ static: [['log.retention.hours', '1']] });
  const plain = entry(topicConfigEntries(new Map(), layers), 'retention.ms');
  assert.deepEqual([plain.value, plain.source, plain.synonyms], ['3600000', configSource.default, []]);
  const set = entry(topicConfigEntries(new Map([['retention.ms', '5']]), layers), 'retention.ms');
  assert.deepEqual(set.synonyms, [{ name: 'retention.ms', value: '5', source: configSource.dynamicTopic }]);
});

test('within one layer, milliseconds take precedence over minutes and hours, in any order of the settings', () => {
  const given: [string, string][] = [
    ['log.retention.hours', '1'],
    ['log.retention.minutes', '7'],
    ['log.retention.ms', '11'],
    ['log.roll.hours', '2'],
  ];
  const effective = (static_: [string, string][]): [number, number] => {
    const { retentionMs, segmentMs } = effectiveTopicConfig(new Map(), layersOf({ static: static_ }));
    return [retentionMs, segmentMs];
  };
  assert.deepEqual(effective(given), [11, 7_200_000]);
  assert.deepEqual(effective(given.slice(0, 2)), [420_000, 604_800_000]);
  assert.deepEqual(effective(given.slice(0, 1)), [3_600_000, 604_800_000]);
  assert.deepEqual(effective([['log.retention.hours', '-1']])[0], -1);
  assert.deepEqual(effective([['log.retention.minutes', '-3']])[0], -1);
});

test('a broker describes its effective retention as log.retention.ms', () => {
  const layers = layersOf({ static: [['log.retention.hours', '1']] });
  const entries = brokerConfigEntries(layers);
  assert.equal(entry(entries, 'log.retention.ms').value, '3600000');
  assert.equal(entry(entries, 'log.retention.ms').source, configSource.staticBroker);
  assert.equal(entry(entries, 'log.retention.hours').value, '1');
  assert.equal(entry(entries, 'log.retention.minutes').value, null);
  assert.equal(entry(entries, 'node.id').readOnly, true);
  assert.equal(entry(entries, 'message.max.bytes').readOnly, false);
  assert.equal(effectiveBrokerConfig(layers).logRetentionMs, 3_600_000);
  assert.equal(entry(entries, 'log.flush.interval.messages').value, '9223372036854775807');
});

test('a broker describes its id under both names, and its roles, also if nobody has set them', () => {
  const identityOf = (...given: [string, string][]): (string | null)[] => {
    const entries = brokerConfigEntries(layersOf({ static: given }));
    return ['node.id', 'broker.id', 'process.roles'].map((name) => entry(entries, name).value);
  };
  assert.deepEqual(identityOf(), ['1', '1', 'broker,controller']);
  assert.deepEqual(identityOf(['node.id', '7']), ['7', '7', 'broker,controller']);
  assert.deepEqual(identityOf(['node.id', '0'], ['process.roles', 'broker']), ['0', '0', 'broker']);
});

test('the broker configurations that tools read exist', () => {
  const names = new Set(brokerConfigEntries(noConfigLayers).map(({ name }) => name));
  for (const name of [
    'auto.create.topics.enable',
    'message.max.bytes',
    'default.replication.factor',
    'num.partitions',
    'group.min.session.timeout.ms',
    'group.max.session.timeout.ms',
    'log.retention.ms',
    'offsets.retention.minutes',
  ]) {
    assert.ok(names.has(name), name);
  }
});

test('a stored number out of range is described as stored, and has the effect of the nearest valid one', () => {
  const overrides = new Map([['segment.bytes', '14']]);
  const layers = layersOf({ cluster: [['compression.zstd.level', '99']] });
  const { segmentBytes, compressionZstdLevel } = effectiveTopicConfig(overrides, layers);
  assert.deepEqual([segmentBytes, compressionZstdLevel], [1_048_576, 22]);
  const entries = topicConfigEntries(overrides, layers);
  const { value, source } = entry(entries, 'segment.bytes');
  assert.deepEqual([value, source], ['14', configSource.dynamicTopic]);
  assert.equal(entry(entries, 'compression.zstd.level').value, '99');
});

test('any other stored value that is not valid is described as stored, and the next layer takes effect', () => {
  const overrides = new Map([
    ['retention.ms', 'soon'],
    ['gone.setting', '1'],
  ]);
  const layers = layersOf({
    cluster: [['compression.type', 'brotli']],
    static: [
      ['log.retention.ms', '5'],
      ['compression.type', 'lz4'],
    ],
  });
  const { retentionMs, compressionType } = effectiveTopicConfig(overrides, layers);
  assert.deepEqual([retentionMs, compressionType], [5, 'lz4']);
  assert.equal(entry(topicConfigEntries(overrides, layers), 'retention.ms').value, 'soon');
  assert.equal(entry(brokerConfigEntries(layers), 'compression.type').value, 'brotli');
});
