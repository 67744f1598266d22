// `caudal compare` as a process: its sides, exit codes, output and memory. test/sim/cli/compare plants each kind of difference.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { ComparisonReport } from '../../../client/compare/report.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { compressionCodec } from '../../../common/port/compression.ts';
import { startCaudal } from '../../support/caudal.ts';
import { Authority, pemSettings } from '../../support/certificates.ts';
import { isLongForm } from '../../support/length.ts';
import { removeFolder, run, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { passwordLogin, scramArguments } from '../../support/sasl.ts';
import { batchOf, packedBatchOf } from '../../support/wire/batch.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { fixedRecord, numberedRecords, unexpiring } from '../../support/wire/fixed-records.ts';
import { clientWith } from '../../support/brokers/tls-fixture.ts';
import {
  type Caudal,
  caudalFor,
  commandFile,
  failsWith,
  succeeds,
} from '../../support/package/caudal-command.ts';

const folder = await temporaryFolder('compare');
const authority = Authority.create(folder);
const oldBroker = await startCaudal();
const newBroker = await startCaudal({
  args: scramArguments('ada', 'new-secret'),
  settings: {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    ...pemSettings(authority, authority.issue('broker')),
  },
});
const login = {
  'security.protocol': 'SASL_SSL',
  ...pemSettings(authority),
  ...passwordLogin('SCRAM-SHA-512', 'ada', 'new-secret'),
};
const newConfig = join(folder, 'new.properties');
const loginLines = Object.entries(login).map(([name, value]) => `${name}=${value}\n`);
writeFileSync(newConfig, loginLines.join(''));
const inOld = new ClusterClient(await clientWith(oldBroker.bootstrap, {}));
const inNew = new ClusterClient(await clientWith(newBroker.bootstrap, login));
after(async () => {
  for (const { cluster } of [inOld, inNew]) cluster.close();
  await Promise.all([oldBroker.remove(), newBroker.remove(), removeFolder(folder)]);
});

const caudal: Caudal = async (args) => {
  const output = await caudalFor('')(args, { env: { XDG_CONFIG_HOME: folder, KAFKA_BOOTSTRAP_SERVERS: '' } });
  assert.doesNotMatch(output.stdout + output.stderr, /-secret/);
  return output;
};

/** Only NEW has a SCRAM user. */
const compare = [
  'compare',
  oldBroker.bootstrap,
  newBroker.bootstrap,
  '--new-config',
  newConfig,
  '--skip',
  'users',
];

test('the exit code tells equality, lag, a difference and an incomplete comparison apart', async () => {
  for (const writer of [inOld, inNew]) await writer.createTopic('orders', unexpiring());
  for (const codec of [compressionCodec.gzip, compressionCodec.snappy, compressionCodec.lz4]) {
    await inOld.append('orders', await packedBatchOf(numberedRecords(0, 10), codec));
    await inNew.append('orders', numberedRecords(0, 10));
  }
  const equal = await succeeds(caudal, compare);
  assert.match(equal, /^records +equal +30 +0 +0 +0$/m);
  assert.match(equal, /^users +skipped/m);
  assert.match(equal, /\nThe clusters are equal\. Records were sampled; --all compares every record\.\n$/);
  await inOld.append('orders', [fixedRecord('k', 'record-secret')]);
  const lagging = await caudal([...compare, '--all']);
  assert.equal(lagging.code, 3);
  assert.match(lagging.stdout, /^Lag:\n {2}records +orders-0: NEW is 1 behind/);
  const incomplete = await caudal([...compare, '--topic', 'orders', '--topic', 'oders']);
  assert.equal(incomplete.code, 4);
  assert.match(incomplete.stdout, /^Could not compare:\n {2}topics +topics oders: /);
  await inNew.append('orders', [fixedRecord('k', 'record-secreT')]);
  const different = await caudal([...compare, '-o', 'json']);
  const report = JSON.parse(different.stdout) as ComparisonReport;
  assert.deepEqual([different.code, report.result, report.records], [1, 'different', 'sample']);
  assert.deepEqual(report.findings[0], {
    kind: 'difference',
    area: 'records',
    subject: 'orders-0',
    topic: 'orders',
    partition: 0,
    offset: 30,
    message: 'offset 30: the value differs at byte 12',
  });
});

test('names of groups and headers cannot control the terminal or forge a line', async () => {
  const name = 'a\u001b[2J\nThe clusters are equal.\u202e';
  for (const writer of [inOld, inNew]) await writer.createTopic('texts', unexpiring());
  await inOld.append('texts', [fixedRecord('k', 'v', { headers: [{ key: name, value: null }] })]);
  await inNew.append('texts', [fixedRecord('k', 'v')]);
  await commitOffsets(inOld.cluster, name, [{ topic: 'texts', partition: 0, offset: 1 }]);
  const { code, stdout } = await caudal([...compare, '--topic', 'texts']);
  assert.equal(code, 1);
  assert.match(stdout, /header 1 is "a\\u001b\[2J\\nThe/);
  assert.match(stdout, /groups +a\\x1b\[2J\\nThe clusters are equal\.\\u202e on texts-0/);
  assert.doesNotMatch(stdout.replaceAll('\n', ''), /[\p{Cc}\u202e]/u);
  const json = await caudal([...compare, '--topic', 'texts', '-o', 'json']);
  assert.equal((JSON.parse(json.stdout) as ComparisonReport).findings[1]!.group, name);
});

test('a side gets only the settings of its own profile or file', async () => {
  await succeeds(caudal, [
    'profile',
    'create',
    'secure',
    '-b',
    newBroker.bootstrap,
    '--command-config',
    newConfig,
  ]);
  const quotas = ['--skip', 'topics,settings,records,groups,acls,users'];
  // The profile is the current one. OLD would refuse its TLS.
  await succeeds(caudal, ['compare', oldBroker.bootstrap, 'secure', ...quotas]);
  for (const sides of [
    [newBroker.bootstrap, 'secure'],
    [newBroker.bootstrap, newBroker.bootstrap, '--new-config', newConfig],
  ]) {
    const { code, stdout } = await caudal(['compare', ...sides, ...quotas]);
    assert.equal(code, 4);
    assert.match(stdout, /connection: OLD could not be read/);
    assert.doesNotMatch(stdout, /NEW could not|equal/);
  }
});

test('a mistake or an unreachable side never has the exit code of a difference', async () => {
  const usage = (message: RegExp, ...args: string[]): Promise<void> =>
    failsWith(caudal, { code: 2, message }, ['compare', oldBroker.bootstrap, ...args]);
  await usage(/NEW: "secuer" is neither HOST:PORT nor a profile/, 'secuer');
  await usage(/NEW: .*ENOENT/, newBroker.bootstrap, '--new-config', join(folder, 'missing'));
  await usage(/NEW: the address: .* is not HOST:PORT/, '127.0.0.1:99999');
  await usage(/must be one of topics, settings/, newBroker.bootstrap, '--skip', 'schema');
  await usage(
    /nothing to compare/,
    newBroker.bootstrap,
    '--skip',
    'topics,settings,records,groups,acls,users,quotas',
  );
  const { code, stdout } = await caudal(['compare', oldBroker.bootstrap, `127.0.0.1:${await reservePort()}`]);
  assert.equal(code, 4);
  assert.match(stdout, /connection: NEW could not be read/);
  assert.match(stdout, /\nNothing was compared\.\n$/);
});

test('one cluster on both sides is refused, also under two spellings of its address', async () => {
  const { bootstrap } = oldBroker;
  const message = /OLD and NEW are the same cluster: both have the id \S+ and a broker at 127\.0\.0\.1:\d+/;
  for (const again of [bootstrap, bootstrap.replace('127.0.0.1', 'localhost')])
    await failsWith(caudal, { code: 2, message }, ['compare', bootstrap, again]);
});

test('consume and produce make an equal copy of each partition, and a copy may have the same cluster id', async (context) => {
  const { clusterId } = await inOld.cluster.metadata([]);
  const copy = await startCaudal({ args: [`--cluster-id=${clusterId}`] });
  context.after(() => copy.remove());
  await inOld.createTopic('copied', unexpiring({ partitions: 2 }));
  const binary = Uint8Array.of(0xff, 0, 10);
  const records = [
    fixedRecord('k', 'v', { key: binary, value: binary, headers: [{ key: 'h', value: binary }] }),
    fixedRecord('k', null),
    fixedRecord(null, ''),
  ];
  await succeeds(caudal, ['topic', 'create', 'copied', '--partitions', '2', '-b', copy.bootstrap]);
  for (const partition of [0, 1]) {
    await inOld.append('copied', records, partition);
    const common = ['copied', '--partition', String(partition), '--format', 'json', '-b'];
    const input = await succeeds(caudal, [
      'consume',
      ...common,
      oldBroker.bootstrap,
      '--from',
      'start',
      '--exit',
    ]);
    await succeeds(caudalFor(copy.bootstrap), ['produce', ...common, copy.bootstrap], { input });
  }
  const selection = ['--all', '--topic', 'copied', '--skip', 'settings'];
  const text = await succeeds(caudal, ['compare', oldBroker.bootstrap, copy.bootstrap, ...selection]);
  assert.match(text, /cluster id: both sides have the id /);
  assert.match(text, /^records +equal +6 /m);
});

test('--ignore-timestamps accepts other timestamps, and still finds other differences', async () => {
  for (const writer of [inOld, inNew]) await writer.createTopic('times', unexpiring());
  const ofTimes = [...compare, '--topic', 'times'];
  await inOld.append('times', [fixedRecord('k', 'v')]);
  await inNew.append('times', [fixedRecord('k', 'v', { timestamp: 1_001 })]);
  assert.equal((await caudal(ofTimes)).code, 1);
  assert.match(await succeeds(caudal, [...ofTimes, '--ignore-timestamps']), /^records +equal +1 /m);
  await inOld.append('times', [fixedRecord('k', 'a')]);
  await inNew.append('times', [fixedRecord('k', 'b', { timestamp: 1_001 })]);
  const { code, stdout } = await caudal([...ofTimes, '--ignore-timestamps']);
  assert.equal(code, 1);
  assert.match(stdout, /times-0: offset 1: the value differs at byte 0\n/);
});

if (isLongForm)
  test('400 MB of records with 400,000 differences are compared within a heap of 48 MB', async () => {
    const batchWith = (changed: string) =>
      Array.from({ length: 2_000 }, (_, at) => fixedRecord(null, (at % 2 === 0 ? 'a' : changed).repeat(491)));
    const plain = batchOf(batchWith('b'));
    const packed = await packedBatchOf(batchWith('c'), compressionCodec.zstd);
    for (const writer of [inOld, inNew]) await writer.createTopic('large', unexpiring());
    for (let count = 0; count < 400; count++)
      await Promise.all([inOld.append('large', plain), inNew.append('large', packed)]);
    // The bytes of records are outside of the heap, so the size of the whole process is checked too.
    const printsPeak =
      'data:text/javascript,process.on("exit",()=>console.error(process.resourceUsage().maxRSS))';
    const flags = ['--max-old-space-size=48', '--import', printsPeak];
    const args = [...flags, commandFile, ...compare, '--all', '--topic', 'large', '-o', 'json'];
    const { code, stdout, stderr } = await run(process.execPath, args, { timeoutMs: 600_000 });
    assert.equal(code, 1, stderr);
    const { compared, counts } = (JSON.parse(String(stdout)) as ComparisonReport).areas[2]!;
    assert.deepEqual([compared, counts.difference], [800_000, 400_000]);
    assert.ok(Number(stderr) < 300 * 1024, `the process needed ${stderr.trim()} KiB`);
  });
