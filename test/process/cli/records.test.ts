// `caudal produce` and `caudal consume` on a real cluster (Caudal, or Apache Kafka with CAUDAL_PEER=kafka): unchanged bytes with
// each codec, also when read by kcat, all start positions, signals and closed pipes.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { partitionForKey } from '../../../common/base/hash/murmur2.ts';
import { type Peer, startPeer } from '../../support/peer.ts';
import { mustRun } from '../../support/process.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { WireClient } from '../../support/wire/client.ts';
import {
  type Caudal,
  caudalFor,
  type CommandOptions,
  RunningCommand,
  succeeds,
} from '../../support/package/caudal-command.ts';

const skipKcat = await skipWithout('kcat');
let peer: Peer;
let caudal: Caudal;
let wire: WireClient;
let topics = 0;

before(async () => {
  peer = await startPeer();
  caudal = caudalFor(peer.bootstrap);
  wire = await WireClient.connect(peer.bootstrap);
});
after(() => wire.close().finally(() => peer.remove()));

const done = (args: readonly string[], options: CommandOptions = {}): Promise<string> =>
  succeeds(caudal, args, options);

async function newTopic(partitions = 1): Promise<string> {
  const name = `records-${topics++}`;
  await wire.createTopic(name, { partitions });
  return name;
}

/** Lines of many lengths, also empty ones, with all byte values except the line feed. */
const lines = Buffer.from(
  Array.from({ length: 20_000 }, (_, line) =>
    line % 97 === 0
      ? ''
      : String.fromCharCode(...Array.from({ length: line % 60 }, (_, at) => (line * 7 + at * 13) & 255)),
  )
    .map((line) => line.replaceAll('\n', ' '))
    .join('\n'),
  'latin1',
);

for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
  test(`reads lines back unchanged with ${codec}`, { skip: skipKcat }, async () => {
    const topic = await newTopic();
    const input = Buffer.concat([lines, Buffer.from('\n')]);
    const counts = await done(['produce', topic, '-z', codec, '-o', 'json'], { input });
    assert.deepEqual(JSON.parse(counts), { topic, records: 20_000 });
    const ours = await caudal(['consume', topic, '--from', 'start', '--exit']);
    assert.ok(ours.bytes.equals(input), 'caudal consume must return the same bytes');
    const kcat = await mustRun('kcat', ['-b', peer.bootstrap, '-C', '-t', topic, '-e', '-q']);
    assert.ok(kcat.stdout.equals(input), 'kcat must return the same bytes');
  });
}

test('writes and prints keys, headers, tombstones and custom formats', async () => {
  const partitions = 4;
  const topic = await newTopic(partitions);
  const at = (key: string): number => partitionForKey(Buffer.from(key), partitions);
  assert.notEqual(at('foobar'), at('abc'));
  const input = 'foobar:1\nabc:2\nfoobar:\n';
  await done(['produce', topic, '-K', ':', '-Z', '-H', 'a=1', '-H', 'b'], { input });
  const args = ['consume', topic, '--from', 'start', '--exit', '-f', '%t %p %o %k=%s %h %S\\n'];
  const expected = [
    `${topic} ${at('foobar')} 0 foobar=1 a=1,b=NULL 1`,
    `${topic} ${at('foobar')} 1 foobar= a=1,b=NULL -1`,
    `${topic} ${at('abc')} 0 abc=2 a=1,b=NULL 1`,
  ];
  assert.deepEqual((await done(args)).trim().split('\n').sort(), expected.sort());
  const place = ['-p', String(at('foobar')), '--from', 'offset', '1', '-n', '1'];
  const json = await done(['consume', topic, ...place, '-o', 'json']);
  const { key, value, offset, partition } = JSON.parse(json) as Record<string, unknown>;
  assert.deepEqual([key, value, offset, partition], ['foobar', null, 1, at('foobar')]);
});

test('a file from Windows gives the same records as a clean one, unless --raw is set', async () => {
  const topic = await newTopic();
  const text = '\ufeffa:año\r\nb:\r\n';
  await done(['produce', topic, '-K', ':', '-Z'], { input: Buffer.from(text, 'utf16le') });
  await done(['produce', topic, '-K', ':', '-Z'], { input: '\ufeff' });
  await done(['produce', topic, '-K', ':', '-Z', '--raw'], { input: text });
  assert.equal(
    await done(['consume', topic, '--from', 'start', '--exit', '-f', '%k=%s %S;']),
    'a=año 4;b= -1;\ufeffa=año\r 5;b=\r 1;',
  );
});

test('consumes from and until each kind of position', async () => {
  const topic = await newTopic();
  await done(['produce', topic], { input: '0\n1\n2\n' });
  // A timestamp after all records so far, and not after any later record.
  const middle = Date.now() + 1;
  while (Date.now() < middle) await new Promise((resolve) => setTimeout(resolve, 1));
  await done(['produce', topic, '-a', '1'], { input: '3\n4\n' });
  const from = async (...place: string[]): Promise<string> =>
    (await done(['consume', '--from', ...place, topic, '-e'])).replaceAll('\n', '');
  assert.equal(await from('start'), '01234');
  assert.equal(await from('end'), '');
  assert.equal(await from('offset', '2'), '234');
  assert.equal(await from('offset:5'), '');
  assert.equal(await from('newest:2'), '34');
  assert.equal(await from('newest', '99'), '01234');
  assert.equal(await from(`timestamp:${middle}`), '34');
  assert.equal(await from('timestamp', '-1h'), '01234');
  assert.equal(await from('timestamp:2100-01-01'), '');
  const until = async (line: string): Promise<string> =>
    (await done(['consume', '--until', ...line.split(' '), topic])).replaceAll('\n', '');
  assert.equal(await until('offset 2'), '01');
  assert.equal(await until('offset:4 --from offset:1'), '123');
  assert.equal(await until('offset:1 --from offset:3'), '');
  assert.equal(await until('offset:99'), '01234');
  assert.equal(await until('newest:1'), '0123');
  assert.equal(await until(`timestamp:${middle}`), '012');
  assert.equal(await until('timestamp:2100-01-01 --from newest:2'), '34');
  const beyond = await caudal(['consume', '--from', 'offset:6', topic, '-e']);
  assert.equal(beyond.code, 1);
  assert.match(beyond.stderr, /^caudal: \S+ has no offset 6; it has 0 to 5\n$/);
});

test('splits batches to the limit of the topic, and compresses a large record of an export', async () => {
  const topic = await newTopic();
  await done(['topic', 'alter', topic, '-c', 'max.message.bytes=1000']);
  const values = Array.from({ length: 21 }, (_, at) => `${at}`.padEnd(at === 10 ? 5_000 : 200, '.'));
  const input = values.map((value) => JSON.stringify({ value })).join('\n');
  const { stdout, stderr } = await caudal(['produce', topic, '--format', 'json', '-o', 'json'], { input });
  assert.deepEqual([stderr, stdout], ['', `${JSON.stringify({ topic, records: values.length })}\n`]);
});

test('reports records that cannot be delivered, with exit code 1', async () => {
  const topic = await newTopic();
  await done(['topic', 'alter', topic, '-c', 'max.message.bytes=1000']);
  const large = await caudal(['produce', topic], { input: 'x'.repeat(5_000) });
  assert.equal(large.code, 1);
  assert.match(large.stderr, /^caudal: [^\n]*MESSAGE_TOO_LARGE[^\n]*max\.message\.bytes[^\n]*\n$/);
  const nowhere = await caudal(['produce', topic, '-p', '4'], { input: 'x' });
  assert.match(nowhere.stderr, /^caudal: \S+ has no partition 4; it has 0 to 0\n$/);
  const missing = await caudal(['produce', 'absent', '--no-auto-create'], { input: 'x' });
  assert.deepEqual([missing.code, missing.stdout], [1, '']);
  assert.match(missing.stderr, /^caudal: there is no topic absent; [^\n]+\n$/);
});

const start = (args: readonly string[]): RunningCommand => new RunningCommand(peer.bootstrap, args);

test('consume prints new records as they arrive, and exits with code 0 on Ctrl-C', async () => {
  const topic = await newTopic();
  const reader = start(['consume', topic, '--from', 'start']);
  for (const input of ['first\n', 'second\n']) {
    await done(['produce', topic], { input });
    await reader.untilRead(input, (stdout) => stdout.endsWith(input));
  }
  reader.child.kill('SIGINT');
  assert.deepEqual(await reader.end(), [0, null]);
  assert.equal(reader.stdout, 'first\nsecond\n');
});

test('consume names the deleted partition, and does not suggest to create a topic of this name', async () => {
  const topic = await newTopic();
  await done(['produce', topic], { input: 'first\n' });
  const reader = start(['consume', topic, '--from', 'start', '--timeout', '1s']);
  await reader.untilRead('the record', (stdout) => stdout === 'first\n');
  await done(['topic', 'delete', topic, '--yes']);
  assert.deepEqual(await reader.end(), [1, null]);
  assert.equal(reader.stderr, `caudal: partition ${topic}-0 no longer exists; see \`caudal topic list\`\n`);
});

test('produce delivers all input that it has read before it exits on Ctrl-C', async () => {
  const topic = await newTopic();
  const writer = start(['produce', topic, '-o', 'json']);
  writer.write('kept\nalso kept');
  const stored = start(['consume', topic, '--from', 'start', '-n', '1']);
  assert.deepEqual(await stored.end(), [0, null], stored.stderr);
  writer.child.kill('SIGINT');
  assert.deepEqual(await writer.end(), [0, null]);
  assert.equal(await done(['consume', topic, '--from', 'start', '-e']), 'kept\nalso kept\n');
});

test('consume exits without an error when its stdout is closed', async () => {
  const topic = await newTopic();
  await done(['produce', topic], { input: 'line\n'.repeat(100_000) });
  const command = start(['consume', topic, '--from', 'start']);
  await command.untilRead('its first line', (stdout) => stdout.includes('\n'));
  command.child.stdout?.destroy();
  assert.deepEqual(await command.end(), [0, null]);
  assert.equal(command.stderr, '');
});

test('a copy with --keep-partition leaves each record in its partition, whatever the hash of its key', async () => {
  const source = await newTopic(4);
  const copy = await newTopic(4);
  // As a producer with another partitioner would.
  const elsewhere = String((partitionForKey(Buffer.from('alice'), 4) + 1) % 4);
  await done(['produce', source, '-k', 'alice', '-p', elsewhere], { input: 'a\nb\n' });
  const input = await done(['consume', source, '--from', 'start', '--exit', '--format', 'json']);
  await done(['produce', copy, '--format', 'json', '--keep-partition'], { input });
  const copied = await done(['consume', copy, '--from', 'start', '--exit', '-f', '%p %s\\n']);
  assert.equal(copied, `${elsewhere} a\n${elsewhere} b\n`);

  const small = await newTopic(1);
  const beyond = '{"partition":0,"value":"a"}\n{"partition":1,"value":"b"}\n';
  const refused = await caudal(['produce', small, '--format', 'json', '--keep-partition'], { input: beyond });
  assert.match(refused.stderr, /stopped at line 2, because the topic has no partition 1/);
  assert.equal(await done(['consume', small, '--from', 'start', '--exit']), 'a\n');
});
