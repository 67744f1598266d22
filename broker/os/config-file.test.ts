// Settings files: large numbers stay exact, Kafka's own format is accepted, and an error names the file and the line.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { isNumberSetting, loadConfig } from '../config.ts';
import { ConfigFileError, parseConfigFile, readWithFormat } from './config-file.ts';

test('flat and nested keys, lists and numbers above 2^53 reach the configuration', () => {
  const text = `
log.retention.hours: 5
log:
  segment.bytes: 2000000
  flush.interval:
    messages: 9223372036854775807
log.dirs: [/a]
group.consumer.assignors: [range, uniform]
broker.rack: "zone: 1"
`;
  const file = parseConfigFile(text, 'x.yaml');
  const loaded = loadConfig({ flags: [], environment: {}, file });
  assert.equal(loaded.config.logRetentionMs, 18_000_000);
  assert.equal(loaded.config.logSegmentBytes, 2_000_000);
  assert.equal(loaded.static.get('log.flush.interval.messages'), '9223372036854775807');
  assert.deepEqual(loaded.dataDirectories, ['/a']);
  assert.deepEqual(loaded.config.groupConsumerAssignors, ['range', 'uniform']);
  assert.equal(loaded.config.brokerRack, 'zone: 1');
});

test('an empty file sets nothing', () => {
  assert.equal(loadConfig({ flags: [], environment: {}, file: parseConfigFile('', 'x') }).static.size, 0);
});

test('rejects invalid YAML, a duplicate key, an alias bomb and a missing file with a clear message', () => {
  const fails = (text: string, message: RegExp): void => {
    assert.throws(
      () => parseConfigFile(text, 'x.yaml'),
      (error) => {
        assert.ok(error instanceof ConfigFileError);
        assert.match(error.message, message);
        return true;
      },
    );
  };
  fails('a: [1', /^x\.yaml: .*line 1/);
  fails('a: 1\na: 2\n', /^x\.yaml: .*unique.*line 2/);
  const bomb = ['a: &a [x,x,x,x,x,x,x,x,x]'];
  for (const [to, from] of ['ba', 'cb', 'dc', 'ed', 'fe', 'gf'].map((pair) => pair.split(''))) {
    bomb.push(`${to}: &${to} [${Array(9).fill(`*${from}`).join(',')}]`);
  }
  fails(bomb.join('\n'), /^x\.yaml: .*alias/i);
  assert.throws(() => readWithFormat('/no/such/file.yaml'), ConfigFileError);
});

/** The settings of one node that is broker and controller, in the order and the format of Kafka's distribution. */
const kafkaFile = `
# Both roles
process.roles=broker,controller
node.id=7
controller.quorum.bootstrap.servers=localhost:9093
inter.broker.listener.name=PLAINTEXT
num.network.threads=3
num.io.threads=8
socket.send.buffer.bytes=102400
socket.request.max.bytes=104857600
num.recovery.threads.per.data.dir=1
offsets.topic.replication.factor=1
transaction.state.log.min.isr=1
share.coordinator.state.topic.min.isr=1
listeners=PLAINTEXT://:9092,\\
          CONTROLLER://:9093
advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL

log.dirs=/tmp/kraft-combined-logs
num.partitions : 3
log.retention.hours 168
#log.retention.bytes=1073741824
`;

test("accepts a file in Kafka's format, whatever its name", (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'caudal-config-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const separatedByColons = kafkaFile.replace('process.roles=', 'process.roles: ');
  for (const [name, text] of [
    ['server.properties', kafkaFile],
    ['server.properties', separatedByColons],
    ['kafka.conf', kafkaFile],
  ] as const) {
    const path = join(folder, name);
    writeFileSync(path, text);
    const loaded = loadConfig({ flags: [], environment: {}, file: readWithFormat(path).file });
    assert.deepEqual(loaded.listeners, [{ name: 'PLAINTEXT', host: '', port: 9092 }]);
    assert.deepEqual(loaded.dataDirectories, ['/tmp/kraft-combined-logs']);
    assert.deepEqual([loaded.config.nodeId, loaded.config.numPartitions], [7, 3]);
    assert.equal(loaded.config.logRetentionMs, 168 * 3_600_000);
  }
  writeFileSync(join(folder, 'bad.properties'), 'a=1\nb=\\u12');
  assert.throws(() => readWithFormat(join(folder, 'bad.properties')), /bad\.properties: line 2: /);
});

const settingsOf = (text: string): Record<string, string> => {
  const file = parseConfigFile(text, 'x.yaml', isNumberSetting);
  return Object.fromEntries(loadConfig({ flags: [], environment: {}, file }).static);
};

test('a text that looks like a number or a boolean in YAML stays as it was typed', () => {
  for (const text of [
    '012345',
    '0x1F',
    '0o17',
    '1e3',
    '1.10',
    '+49',
    '.inf',
    'TRUE',
    '123456789012345678901234.0',
  ])
    assert.deepEqual(
      settingsOf(`ssl.keystore.password: ${text}\nbroker:\n  rack: ${text}\nlog.dirs: [${text}]`),
      {
        'ssl.keystore.password': text,
        'broker.rack': text,
        'log.dirs': text,
      },
    );
});

test('a setting that is a number accepts the numbers of YAML, but not one that may have a separator of thousands', () => {
  assert.deepEqual(
    settingsOf('log:\n  segment.bytes: 0x100000\n  retention.ms: 1e6\nnum.partitions: 3.0\nbroker.rack:'),
    {
      'log.segment.bytes': '1048576',
      'log.retention.ms': '1000000',
      'num.partitions': '3',
    },
  );
  assert.throws(() => settingsOf('log.retention.ms: 60.000'), {
    name: 'ConfigError',
    message: /Invalid value 60\.000/,
  });
});

test('empty YAML documents are ignored, and a second one with settings is refused with its line', () => {
  for (const text of [
    'broker.rack: a\n---\n',
    '---\nbroker.rack: a\n---\n# End\n',
    '---\n---\nbroker.rack: a\n...\n',
  ])
    assert.deepEqual(settingsOf(text), { 'broker.rack': 'a' });
  assert.throws(() => settingsOf('broker.rack: a\n---\nnode.id: 2'), {
    name: 'ConfigFileError',
    message: /^x\.yaml: line 2: a second document/,
  });
});

test('a password that YAML takes for a tag, an anchor or an alias is refused, and is not in the message', () => {
  for (const sign of '!&*')
    assert.throws(() => settingsOf(`node.id: 1\nssl.key.password: ${sign}hunter2`), {
      name: 'ConfigFileError',
      message: /^x\.yaml: line 2: (?!.*hunter2).*needs quotes/,
    });
  assert.deepEqual(settingsOf('ssl.key.password: &same 007\nssl.keystore.password: *same'), {
    'ssl.key.password': '007',
    'ssl.keystore.password': '007',
  });
});

test('the error for a no-break space names it', () => {
  assert.throws(() => settingsOf('node.id:\u00a01\nbroker.rack: a'), {
    name: 'ConfigFileError',
    message: /line 1.*no-break/,
  });
});
