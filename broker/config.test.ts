// Tests the precedence of flags, environment, file and defaults. Each wrong key or value is reported with its source, its key and
// the most similar valid key.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { ConfigInput, LoadedConfig } from './config.ts';
import { ConfigError, environmentName, loadConfig } from './config.ts';

const load = (parts: Partial<ConfigInput>): LoadedConfig =>
  loadConfig({ flags: [], environment: {}, file: undefined, ...parts });

function problems(parts: Partial<ConfigInput>): readonly string[] {
  try {
    load(parts);
  } catch (error) {
    assert.ok(error instanceof ConfigError, String(error));
    return error.problems;
  }
  assert.fail('no problem was found');
}

test('defaults: two weeks of retention, one listener on port 9092, admin listener on port 9644', () => {
  const { config, listeners, admin, dataDirectories, advertisedListeners } = load({});
  assert.equal(config.logRetentionMs, 336 * 3_600_000);
  assert.deepEqual(listeners, [{ name: 'PLAINTEXT', host: '', port: 9092 }]);
  assert.deepEqual(advertisedListeners, []);
  assert.deepEqual(admin, { host: '127.0.0.1', port: 9644 });
  assert.deepEqual(dataDirectories, ['./data']);
  assert.equal(config.autoCreateTopicsEnable, true);
});

test('flags take precedence over environment, then file, then defaults', () => {
  const file = { 'num.partitions': 2, 'message.max.bytes': 2000, log: { segment: { bytes: 3_000_000 } } };
  const environment = { CAUDAL_NUM_PARTITIONS: '3', CAUDAL_MESSAGE_MAX_BYTES: '3000', PATH: '/bin' };
  const flags = ['num.partitions=4', 'num.partitions=5'];
  const loaded = load({ file, environment, flags });
  assert.equal(loaded.config.numPartitions, 5);
  assert.equal(loaded.config.messageMaxBytes, 3000);
  assert.equal(loaded.config.logSegmentBytes, 3_000_000);
  assert.deepEqual([...loaded.static.keys()].toSorted(), [
    'log.segment.bytes',
    'message.max.bytes',
    'num.partitions',
  ]);
});

test('reads lists, booleans, large numbers and empty values from the file, and values that contain an equals sign', () => {
  const loaded = load({
    file: {
      'log.dirs': ['/a'],
      'auto.create': { 'topics.enable': false },
      'log.flush.interval.messages': 9223372036854775807n,
      'broker.rack': null,
    },
    flags: ['broker.rack=a=b'],
  });
  assert.deepEqual(loaded.dataDirectories, ['/a']);
  assert.equal(loaded.config.autoCreateTopicsEnable, false);
  assert.equal(loaded.static.get('log.flush.interval.messages'), '9223372036854775807');
  assert.equal(loaded.config.brokerRack, 'a=b');
});

test('reports every problem with its source and the most similar valid key', () => {
  assert.deepEqual(
    problems({
      file: { log: { retension: { hours: 4 } }, 'num.partitions': 'many', nested: [{ a: 1 }] },
      environment: { CAUDAL_LOG_RETENTION_HOUR: '5', CAUDAL_NUM_PARTITIONS: '0' },
      flags: ['message.max.byte=5', 'novalue', '=x', 'authorizer.class.name=x', 'retention.ms=5'],
    }),
    [
      'file nested: a list must hold plain values',
      'environment CAUDAL_LOG_RETENTION_HOUR: no such setting. Did you mean CAUDAL_LOG_RETENTION_HOURS?',
      'novalue: a setting must look like key=value',
      '=x: a setting must look like key=value',
      'file: Unknown broker config name: log.retension.hours. Did you mean log.retention.hours?',
      'file: Invalid value many for configuration num.partitions: Not a number of type INT',
      'environment CAUDAL_NUM_PARTITIONS: Invalid value 0 for configuration num.partitions: Value must be at least 1',
      'flag: Unknown broker config name: message.max.byte. Did you mean message.max.bytes?',
      'flag: Invalid value x for configuration authorizer.class.name: String must be one of: org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'flag: Unknown broker config name: retention.ms. Did you mean log.retention.ms?',
    ],
  );
  assert.deepEqual(problems({ file: ['x'] }), [
    'file: it must hold settings by name, in YAML or as Java properties',
  ]);
  assert.deepEqual(problems({ file: 'x' }), [
    'file: it must hold settings by name, in YAML or as Java properties',
  ]);
});

test('ignores the variables that Kubernetes sets for a Service named caudal', () => {
  const environment = {
    CAUDAL_SERVICE_HOST: '10.0.0.1',
    CAUDAL_SERVICE_PORT_KAFKA: '9092',
    CAUDAL_PORT: 'tcp://10.0.0.1:9092',
    CAUDAL_PORT_9092_TCP_ADDR: '10.0.0.1',
    CAUDAL_BOOTSTRAP_PORT_9092_TCP: 'tcp://10.0.0.1:9092',
    CAUDAL_LOG_LEVEL: 'debug',
  };
  assert.equal(load({ environment }).static.size, 0);
  assert.equal(environmentName('log.retention.hours'), 'CAUDAL_LOG_RETENTION_HOURS');
});

test('the variables of other commands neither stop a broker nor cause a warning', () => {
  const names =
    'SCHEMA_REGISTRY_URL SCHEMA_REGISTRY_TOKEN CONSOLE_READ_ONLY CONSOLE_PORT BROKER_IMAGE ADMIN_CLIENTS NODE';
  const environment = Object.fromEntries(names.split(' ').map((name) => [`CAUDAL_${name}`, 'a']));
  const loaded = load({ environment });
  assert.deepEqual([loaded.static.size, loaded.unusedKeys], [0, []]);
});

test('a variable that no command reads stops a broker, because it may ask for a protection', () => {
  for (const [variable, hint] of [
    ['CAUDAL_LISTENER', ' Did you mean CAUDAL_LISTENERS?'],
    ['CAUDAL_RETENTION_MS', ' Did you mean CAUDAL_LOG_RETENTION_MS?'],
    ['CAUDAL_REMOTE_URL', ' Did you mean CAUDAL_CAUDAL_REMOTE_URL?'],
    ['CAUDAL_DATA_DIR', ' Did you mean CAUDAL_LOG_DIR?'],
    ['CAUDAL_ADD_SCRAMS', ' Did you mean CAUDAL_ADD_SCRAM?'],
    ['CAUDAL_TLS', ''],
    ['CAUDAL_MTLS', ''],
    ['CAUDAL_ADMIN_TOKEN', ''],
    ['CAUDAL_MIN_ISR', ''],
    ['CAUDAL_BUCKET', ''],
  ] as const)
    assert.deepEqual(problems({ environment: { [variable]: 'a' } }), [
      `environment ${variable}: no such setting.${hint}`,
    ]);
});

test('parses several listeners with names and IPv6 addresses, and their advertised addresses', () => {
  const loaded = load({
    flags: [
      'listeners=PLAINTEXT://[::1]:0,inside://10.0.0.1:9093',
      'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,INSIDE:PLAINTEXT',
      'advertised.listeners=PLAINTEXT://broker-0.example:19092',
      'admin.listener=',
    ],
  });
  assert.deepEqual(loaded.listeners, [
    { name: 'PLAINTEXT', host: '::1', port: 0 },
    { name: 'INSIDE', host: '10.0.0.1', port: 9093 },
  ]);
  assert.deepEqual(loaded.advertisedListeners, [
    { name: 'PLAINTEXT', host: 'broker-0.example', port: 19_092 },
  ]);
  assert.equal(loaded.admin, undefined);
});

const wrongAddresses: readonly [string, RegExp][] = [
  ['listeners=foo', /must look like NAME:\/\/host:port/],
  ['listeners=PLAINTEXT://h:99999', /must look like NAME:\/\/host:port/],
  ['listeners=PLAINTEXT://a:1,PLAINTEXT://b:2', /the name PLAINTEXT appears twice/],
  ['listeners=', /at least one for clients is needed/],
  [
    'listener.security.protocol.map=PLAINTEXT:TLS',
    /the protocol TLS of listener PLAINTEXT must be one of PLAINTEXT, SSL/,
  ],
  ['listener.name.sls.ssl.client.auth=required', /has no listener SLS/],
  ['listener.name.plaintext.log.dirs=/data', /Unknown broker config name/],
  [
    'listener.name.plaintext.ssl.client.auth=always',
    /listener.name.plaintext.ssl.client.auth: String must be one of/,
  ],
  ['listeners=EXTRA://:9092', /no protocol for listener EXTRA/],
  ['advertised.listeners=OTHER://h:1', /there is no listener OTHER/],
  ['advertised.listeners=PLAINTEXT://:9092', /clients need a host/],
  ['advertised.listeners=PLAINTEXT://0.0.0.0:9092', /clients need a host/],
  ['advertised.listeners=PLAINTEXT://h:0', /clients need a port/],
  ['caudal.registry.listener=8081', /caudal\.registry\.listener: it must look like host:port/],
  ['caudal.registry.advertised.url=registry:8081', /must look like http:\/\/host:port/],
  ['caudal.registry.advertised.url=https://ann:secret@registry', /without a login/],
  ['admin.listener=here', /admin\.listener: it must look like host:port/],
];
for (const [flag, message] of wrongAddresses) {
  test(`rejects ${flag}`, () => {
    const found = problems({ flags: [flag] });
    assert.equal(found.length, 1);
    assert.match(found[0] ?? '', message);
  });
}
