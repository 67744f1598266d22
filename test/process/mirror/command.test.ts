// `caudal mirror` leads through a move and a failover. The source cluster needs TLS and SCRAM, and no output has its secrets.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { after, test } from 'node:test';
import { type MirrorView, untilMirror } from '../../../client/admin/mirrors.ts';
import { setScramCredential } from '../../../client/admin/scram-credentials.ts';
import { nodeCryptography } from '../../../common/os/cryptography.ts';
import { startCaudal } from '../../support/caudal.ts';
import { Authority, pemSettings } from '../../support/certificates.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { type Caudal, caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import { startBroker } from '../../support/brokers/tls-fixture.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { numberedRecords, unexpiring } from '../../support/wire/fixed-records.ts';

const folder = await temporaryFolder('mirror-command');
const authority = Authority.create(folder);
const source = await startBroker({
  'log.dirs': join(folder, 'data'),
  listeners: 'PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  ...pemSettings(authority, authority.issue('broker')),
});
const open = `127.0.0.1:${source.listeners[0]!.port}`;
const secured = `127.0.0.1:${source.listeners[1]!.port}`;
const target = await startCaudal();
const inSource = new ClusterClient(ownClient(open));
const targetClient = ownClient(target.bootstrap);
after(async () => {
  inSource.cluster.close();
  targetClient.close();
  await target.remove();
  await source.stop();
  await removeFolder(folder);
});

const caudal: Caudal = async (args, options) => {
  const output = await caudalFor(target.bootstrap)(args, { ...options, env: { XDG_CONFIG_HOME: folder } });
  assert.doesNotMatch(output.stdout + output.stderr, /-secret|BEGIN/);
  return output;
};
const run = (words: string): Promise<string> => succeeds(caudal, words.split(' '));
const fails = (code: number, message: RegExp, words: string): Promise<void> =>
  failsWith(caudal, { code, message }, words.split(' '));

async function until(isReached: (mirror: MirrorView) => boolean): Promise<void> {
  const mirror = await untilMirror(targetClient, 'old', isReached, { timeoutMs: patienceMs });
  assert.ok(isReached(mirror), JSON.stringify(mirror));
}

const isBlockedBy = (cause: string, name: string) => (mirror: MirrorView) =>
  mirror.topics.some((topic) => topic.name === name && topic.blockers.some((one) => one.cause === cause));

function sourceConfig(password: string): string {
  const file = join(folder, `${password.split('-')[0]}.properties`);
  const lines = [
    'security.protocol=SASL_SSL',
    'sasl.mechanism=SCRAM-SHA-512',
    `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="mirror" password="${password}";`,
    `ssl.truststore.location=${basename(authority.certificateFile)}`,
  ];
  writeFileSync(file, lines.join('\n'));
  return file;
}

test('create refuses mistakes, and then copies the selected topics', async () => {
  const user = { user: 'mirror', mechanism: 'SCRAM-SHA-512', password: 'right-secret' } as const;
  await setScramCredential(inSource.cluster, nodeCryptography, user);
  for (const topic of ['orders', 'payments', 'scratch']) await inSource.createTopic(topic, unexpiring());
  await inSource.append('orders', numberedRecords(0, 5));
  await fails(2, /--source HOST:PORT/, 'mirror create old');
  await fails(2, /neither HOST:PORT nor a profile/, 'mirror create old --source kafka');
  const create = `mirror create old --source ${secured} --exclude-topic scr.* --rate 50MB --source-config`;
  await fails(1, /check the file of --source-config/, `${create} ${sourceConfig('wrong-secret')}`);
  assert.equal(
    await run(`${create} ${sourceConfig('right-secret')} --dry-run`),
    'Would create mirror old.\n',
  );
  await fails(1, /there is no mirror old/, 'mirror describe old');
  assert.match(await run(`${create} ${sourceConfig('right-secret')}`), /^Created mirror old\./);
  await until(({ topics, lagRecords }) => topics.length === 2 && lagRecords === 0);

  const text = await run('mirror describe old -o wide --partitions');
  assert.match(text, /^TOPICS +2 \(2 copying\)$/m);
  assert.match(text, /^LIMIT +50,000,000 bytes a second$/m);
  assert.match(text, /^ {2}sasl\.jaas\.config=\(secret\)$/m);
  assert.match(await run('mirror list'), /^old +\w+ +127\.0\.0\.1:\d+ +2 /m);
  assert.match(await run('topic describe orders'), /^Mirror old: copying, lag /m);
  assert.match(await run('cluster status'), /^Mirror old: \w+, 2 topics, lag /m);
});

test('a profile replaces the whole connection of a mirror', async () => {
  await run(`profile create open -b ${open}`);
  await run('mirror alter old --source open');
  const { configs } = JSON.parse(await run('mirror describe old -o json')) as MirrorView;
  assert.deepEqual(configs, {
    'bootstrap.servers': open,
    'caudal.rate.bytes': '50000000',
    'security.protocol': 'PLAINTEXT',
    'topics.exclude': 'scr.*',
  });
});

test('promote names its blockers, needs --yes, and can wait', async () => {
  assert.equal(await run('mirror pause old --topic orders'), 'Paused mirror old for 1 topic: orders.\n');
  const blocked = await caudal('mirror promote old --topic orders --wait 1h --yes'.split(' '));
  assert.equal(blocked.code, 1);
  assert.match(
    blocked.stdout,
    /It is blocked now:\n(.*\n)* +What to do: Continue with `caudal mirror resume old`/,
  );
  await run('mirror resume old');
  await run('mirror alter old --config caudal.promote.quiet.ms=2000');
  await inSource.append('orders', numberedRecords(5, 6));
  const unasked = await caudal('mirror promote old --topic orders --wait 5m'.split(' '));
  assert.equal(unasked.code, 2);
  assert.match(unasked.stderr, /needs --yes/);
  const promoted = await caudal('mirror promote old --topic orders --wait 5m --yes'.split(' '));
  assert.equal(promoted.code, 0, promoted.stderr);
  assert.match(promoted.stdout, /\nPromoted 1 topic: orders\. Clients can write here now\.\n$/);
  await succeeds(caudal, ['produce', 'orders'], { input: 'later\n' });
  const comparison = await run(
    `compare ${open} ${target.bootstrap} --all --exclude-topic scratch --skip users`,
  );
  assert.match(comparison, /The clusters are equal/);
});

test('stop says what may be lost, and lists the transactions that it aborts', async () => {
  await inSource.begin('open', 'payments', numberedRecords(0, 1));
  await until(isBlockedBy('open-transaction', 'payments'));
  assert.match(
    await run('mirror stop old --topic payments --dry-run'),
    /This may be lost:\n.*Records that only the source/,
  );
  await fails(1, /mirror stop/, 'mirror delete old --yes');
  assert.match(
    await run('mirror stop old --yes'),
    /Aborted 1 open transaction.*\nTOPIC.*\npayments +0 +\d+ +0\n/,
  );
  assert.equal(await run('mirror delete old --yes'), 'Deleted mirror old. Its topics stay.\n');
  await fails(1, /there is no mirror old/, 'mirror delete old');
  assert.equal(await run('topic list -o name'), 'orders\npayments\n');
});
