// `config.providers` in a broker and in the command. Kafka's own tool uses the same client.properties. No secret appears in any output.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { after, test } from 'node:test';

import { readKafkaImage } from '../../../broker/process/kafka-image.ts';
import { loadSettings, settingsProblems } from '../../../broker/process/settings.ts';
import { brokerArguments } from '../../../cli/commands/broker.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { providerSettings } from '../../support/providers.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { BrokerCommand } from '../../support/brokers/broker-command.ts';

const skip = await skipWithout('java');
const folder = await temporaryFolder('providers');
after(() => removeFolder(folder));

function properties(name: string, settings: Readonly<Record<string, string>>): string {
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(join(folder, name), lines.join(''));
  return join(folder, name);
}

const secrets = properties('secrets', {
  ada: 'ada-secret',
  id: 'id-secret',
  partitions: '7',
  list: 'delete,one-secret',
});
const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const of = (key: string): string => `\${file:${secrets}:${key}}`;

test('a broker and its clients log in with the values of providers, and no client can read them', {
  skip,
}, async (context) => {
  const config = properties('server.properties', {
    ...providerSettings,
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': `${plain} user_ada="\${env:ADA}";`,
    'sasl.oauthbearer.client.credentials.client.id': of('id'),
    'num.partitions': of('partitions'),
  });
  const env = { ADA: 'ada-secret', CAUDAL_LOG_LEVEL: 'debug' };
  const broker = await BrokerCommand.start({
    dataDir: join(folder, 'data'),
    words: ['--config', config],
    env,
  });
  context.after(() => broker.end('SIGKILL'));
  const tools = await OfficialTools.start();
  context.after(() => tools.close());
  const bootstrap = /kafka=(\S+)/.exec(broker.out.join('\n'))![1]!;
  const client = properties('client.properties', {
    ...providerSettings,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': `${plain} username="ada" password="\${file:${relative('.', secrets)}:ada}";`,
  });
  const configs = async (...args: string[]): Promise<string> => {
    const common = ['--bootstrap-server', bootstrap, '--command-config', client, '--broker', '1'];
    const { stdout, stderr } = await tools.run('configs', [...common, ...args]);
    return stdout + stderr;
  };
  const key = 'ssl.keystore.type';
  const variable = '[${env:ADA}]';
  assert.match(await configs('--alter', '--add-config', `${key}=${variable}`), /Completed updating/);
  for (const added of ['config.providers=own', 'config.providers.own.class=x'])
    assert.match(await configs('--alter', '--add-config', added), /Cannot update these configs dynamically/);
  const described = await configs('--describe', '--all');
  assert.match(described, / num\.partitions=7 sensitive=false/);
  assert.match(described, /credentials\.client\.id=null sensitive=true/);
  assert.ok(described.includes(` ${key}=\${env:ADA} `), described);

  const caudal = caudalFor('');
  const home = { env: { XDG_CONFIG_HOME: folder, KAFKA_BOOTSTRAP_SERVERS: '' } };
  await succeeds(caudal, ['profile', 'create', 'own', '-b', bootstrap, '--command-config', client], home);
  assert.match(await succeeds(caudal, ['topic', 'create', 'orders'], home), /^Created topic orders/);
  const profiles = readFileSync(join(folder, 'caudal/profiles.json'), 'utf8');
  assert.ok(profiles.includes(of('ada')), profiles);
  await broker.end('SIGTERM');
  assert.doesNotMatch([described, profiles, ...broker.out, ...broker.err].join('\n'), /-secret/);
});

test('the command names a variable without a value, unless it does not use the setting', () => {
  const settings = { ...providerSettings, 'group.id': of('unused'), 'security.protocol': of('absent') };
  const args = ['topic', 'list', '--command-config', properties('absent.properties', settings)];
  return failsWith(
    caudalFor(''),
    { code: 1, message: /^caudal: security\.protocol: \S+:absent\} has no value/ },
    args,
  );
});

const load = (
  settings: Readonly<Record<string, string>>,
  set: Readonly<Record<string, string>> = {},
): ReturnType<typeof loadSettings> =>
  loadSettings(
    brokerArguments({
      config: properties('load.properties', { ...providerSettings, ...settings }),
      set: new Map(Object.entries(set)),
    }),
  );

test('the error for an invalid setting has its variable, not its value', async () => {
  for (const [key, name] of [
    ['num.partitions', 'ada'],
    ['log.cleanup.policy', 'list'],
    ['listeners', 'id'],
  ] as const)
    await assert.rejects(load({ [key]: of(name) }), {
      name: 'ConfigError',
      message: new RegExp(`^(?!.*-secret).*${RegExp.escape(of(name))}`, 'si'),
    });
  await assert.rejects(load({ 'broker.rack': of('absent') }), {
    name: 'ConfigError',
    message: /^file: broker\.rack: .* has no value/,
  });
});

test('a variable in a setting that a flag overrides is not read', async () => {
  assert.equal(
    (await load({ 'num.partitions': of('absent') }, { 'num.partitions': '2' })).config.numPartitions,
    2,
  );
});

test("providers can be set by our environment variables and by those of Kafka's image", async (context) => {
  process.env['CAUDAL_CONFIG_PROVIDERS_FILE_CLASS'] = providerSettings['config.providers.file.class'];
  context.after(() => delete process.env['CAUDAL_CONFIG_PROVIDERS_FILE_CLASS']);
  const { settings, ignored } = readKafkaImage({
    KAFKA_CONFIG_PROVIDERS: 'file',
    KAFKA_CONFIG_PROVIDERS_FILE_PARAM_ALLOWED_PATHS: folder,
    KAFKA_NUM_PARTITIONS: of('partitions'),
  });
  assert.deepEqual(
    [(await loadSettings(brokerArguments({}), settings)).config.numPartitions, ignored],
    [7, []],
  );
});

test('the check of settings on the admin endpoint reads no variable', () => {
  assert.deepEqual(
    settingsProblems({ ...providerSettings, 'num.partitions': of('ada'), 'broker.rack': of('absent') }),
    [],
  );
  assert.match(settingsProblems({ 'num.partitions': of('ada') }).join(), /Invalid value \$\{file:/);
});
