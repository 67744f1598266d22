// `caudal mirror import-users` with users that Apache Kafka has stored. Afterwards kcat logs in with the old passwords.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { alterQuotas } from '../../../client/admin/quotas.ts';
import { deleteScramCredential, setScramCredential } from '../../../client/admin/scram-credentials.ts';
import { nodeCryptography } from '../../../common/os/cryptography.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import { startBroker } from '../../support/brokers/tls-fixture.ts';
import { ownClient } from '../../support/own-client.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { startKafka } from '../../support/programs/kafka-peer.ts';
import { kcat } from '../../support/programs/kcat.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { zooKeeperPasswords, zooKeeperUsers } from '../../support/zookeeper-users.ts';

const withKcat = { skip: await skipWithout('kcat') };
const withKafka = { skip: await skipWithout('java', 'kcat') };
const folder = await temporaryFolder('import-users');
const broker = await startBroker({
  'log.dirs': folder,
  listeners: 'PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512',
});
after(async () => {
  await broker.stop();
  await removeFolder(folder);
});
const caudal = caudalFor(`127.0.0.1:${broker.listeners[0]!.port}`);
const secured = `127.0.0.1:${broker.listeners[1]!.port}`;

async function logsIn(user: string, password: string, mechanism = 'SCRAM-SHA-512'): Promise<boolean> {
  const settings = [
    'security.protocol=SASL_PLAINTEXT',
    `sasl.mechanism=${mechanism}`,
    `sasl.username=${user}`,
    `sasl.password=${password}`,
  ];
  const { code } = await kcat(['-L', '-m', '60', '-b', secured, ...settings.flatMap((one) => ['-X', one])]);
  return code === 0;
}

test(
  'users of ZooKeeper keep their passwords, and a user of this cluster is replaced only on request',
  withKcat,
  async () => {
    const importing = (...flags: string[]): Promise<string> =>
      succeeds(caudal, ['mirror', 'import-users', '-', ...flags], { input: zooKeeperUsers });
    await succeeds(caudal, ['user', 'set-password', 'alice'], { input: 'local-secret' });
    assert.match(
      await importing('--dry-run', '--skip-quotas'),
      /^Would import 1 user: CN=o'bob, OU=a b\+c%\.\n[^\n]+: alice\.\nAdd --replace[^\n]+\n$/,
    );
    assert.match(
      await importing(),
      /^Imported 1 user: .*\nImported 4 quotas: .*\nThis cluster keeps .* 1 user: alice\./,
    );
    assert.ok(await logsIn('alice', 'local-secret'));
    assert.match(
      await importing('--replace'),
      /^Replaced 1 user: alice\.\nThis cluster already has 1 user: /,
    );
    for (const [user, password] of Object.entries(zooKeeperPasswords))
      assert.ok(await logsIn(user, password), user);
    assert.ok(await logsIn('alice', 'alice-secret', 'SCRAM-SHA-256'));
    assert.match(await succeeds(caudal, ['quota', 'list']), /^alice +app +- +consumer_byte_rate +4096$/m);
  },
);

test(
  'users and quotas are read from the folder of a running Kafka, which can have no mirror',
  withKafka,
  async (context) => {
    const kafka = await startKafka();
    context.after(() => kafka.remove());
    const cluster = ownClient(kafka.bootstrap);
    context.after(() => cluster.close());
    const mechanism = 'SCRAM-SHA-512';
    for (const [user, password] of [
      ['carol', 'first'],
      ['gone', 'first'],
      ['carol', 'second'],
    ] as const)
      await setScramCredential(cluster, nodeCryptography, { user, mechanism, password });
    await deleteScramCredential(cluster, { user: 'gone', mechanism });
    await alterQuotas(cluster, { 'client-id': 'batch' }, { producer_byte_rate: 5000 });
    const importing = ['mirror', 'import-users', kafka.dataFolder];
    assert.deepEqual(JSON.parse(await succeeds(caudal, [...importing, '-o', 'json'])), {
      dryRun: false,
      users: [{ name: 'carol', outcome: 'created' }],
      quotas: [
        { owner: { 'client-id': 'batch' }, key: 'producer_byte_rate', value: 5000, outcome: 'created' },
      ],
    });
    assert.ok(await logsIn('carol', 'second'));
    const onKafka = caudalFor(kafka.bootstrap);
    await failsWith(onKafka, { code: 1, message: /cannot import users: it runs Apache Kafka/ }, importing);
    await failsWith(onKafka, { code: 1, message: /cannot have mirrors: it runs Apache Kafka/ }, [
      'mirror',
      'list',
    ]);
    await failsWith(caudal, { code: 1, message: /has no folder __cluster_metadata-0/ }, [
      'mirror',
      'import-users',
      import.meta.dirname,
    ]);
  },
);
