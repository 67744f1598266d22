// `caudal profile` and `--command-config` with a broker that needs a client certificate. No output contains a secret.

import assert from 'node:assert/strict';
import { statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { after, test } from 'node:test';
import { Authority, pemSettings, storePassword } from '../../support/certificates.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { type Settings, startBroker } from '../../support/brokers/tls-fixture.ts';
import { type Caudal, caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';

const folder = await temporaryFolder('profile');
const authority = Authority.create(folder);
const broker = await startBroker({
  'log.dirs': join(folder, 'data'),
  listeners: 'SSL://127.0.0.1:0',
  'ssl.client.auth': 'required',
  ...pemSettings(authority, authority.issue('broker')),
});
after(async () => {
  await broker.stop();
  await removeFolder(folder);
});
const bootstrap = `127.0.0.1:${broker.listeners[0]!.port}`;
const keystore = authority.issue('ada').pkcs12File();

const caudal: Caudal = async (args, options) => {
  const output = await caudalFor('')(args, {
    ...options,
    env: { XDG_CONFIG_HOME: folder, KAFKA_BOOTSTRAP_SERVERS: '' },
  });
  assert.doesNotMatch(output.stdout + output.stderr, /-secret/);
  return output;
};

function commandConfig(changes: Settings = {}): string[] {
  const settings = {
    'bootstrap.servers': bootstrap,
    'security.protocol': 'SSL',
    ...pemSettings(authority),
    'ssl.keystore.location': relative('.', keystore),
    'ssl.keystore.password': storePassword,
    ...changes,
  };
  const file = join(folder, 'client.properties');
  writeFileSync(
    file,
    Object.entries(settings)
      .map((pair) => pair.join('='))
      .join('\n'),
  );
  return ['--command-config', file];
}

test('commands use the current profile, unless they name another cluster', async () => {
  assert.match(
    await succeeds(caudal, ['profile', 'create', 'local', '-b', '127.0.0.1:1']),
    /It is the current profile/,
  );
  assert.equal(
    await succeeds(caudal, ['profile', 'create', 'secure', ...commandConfig()]),
    'Created profile secure.\n',
  );
  assert.equal(statSync(join(folder, 'caudal/profiles.json')).mode & 0o777, 0o600);
  await succeeds(caudal, ['topic', 'create', 'orders', '--profile', 'secure']);
  await succeeds(caudal, ['profile', 'use', 'secure']);
  assert.equal((await caudal(['produce', 'orders'], { input: 'over TLS\n' })).code, 0);
  assert.equal(await succeeds(caudal, ['consume', 'orders', '--from', 'beginning', '-n', '1']), 'over TLS\n');
  await failsWith(caudal, { code: 1, message: /if the listener uses TLS or SASL/ }, [
    'topic',
    'list',
    '-b',
    bootstrap,
    '--timeout',
    '5s',
  ]);
  assert.deepEqual(JSON.parse(await succeeds(caudal, ['profile', 'list', '-o', 'json'])), [
    { name: 'local', isCurrent: false, bootstrapServers: '127.0.0.1:1', securityProtocol: 'PLAINTEXT' },
    { name: 'secure', isCurrent: true, bootstrapServers: bootstrap, securityProtocol: 'SSL', keystore },
  ]);
  await succeeds(caudal, ['profile', 'delete', 'secure']);
  assert.match(
    await succeeds(caudal, ['profile', 'list']),
    /^NAME .*\nlocal +no +127.0.0.1:1 +PLAINTEXT +-\n$/,
  );
  await failsWith(caudal, { code: 1, message: /there is no profile secure/ }, [
    'topic',
    'list',
    '--profile',
    'secure',
  ]);
});

test('wrong settings are one line that names the setting', async () => {
  const fails = (message: RegExp, args: readonly string[]): Promise<void> =>
    failsWith(caudal, { code: 1, message }, args);
  await fails(/ssl.keystore.location: the password is wrong/, [
    'profile',
    'create',
    'wrong',
    ...commandConfig({ 'ssl.keystore.password': 'wrong-secret' }),
  ]);
  await fails(/sasl.jaas.config/, [
    'topic',
    'list',
    ...commandConfig({
      'security.protocol': 'SASL_SSL',
      'sasl.mechanism': 'PLAIN',
      'sasl.jaas.config': 'password=open-secret',
    }),
  ]);
  await fails(/with TLS: .*; check the settings/, [
    'topic',
    'list',
    ...commandConfig({ 'ssl.truststore.location': '' }),
  ]);
});
