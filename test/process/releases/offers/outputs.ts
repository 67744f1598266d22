/**
 * The fields that commands print with `--output json`. They have no schema, so each command runs once on a broker with a topic, a group
 * with a member, and an open transaction. Fields that only other states have are not found.
 */
import { join } from 'node:path';
import { type CaudalPeer, startCaudal } from '../../../support/caudal.ts';
import { patienceMs } from '../../../support/patience.ts';
import { mustRun } from '../../../support/process.ts';
import { avroRecord, writeFiles } from '../../../support/schema-files.ts';
import { foreignClient } from '../../../support/foreign-client.ts';
import type { NamedOffer, Offers } from './offer.ts';
import { outputOffers, schemaOfSample } from './schemas.ts';
import { ownClient } from '../../../support/own-client.ts';
import { until } from '../../../support/until.ts';
import type { MirrorView } from '../../../../client/admin/mirrors.ts';
import { alterConfigs } from '../../../../client/admin/configs.ts';

/** Commands with `--output` that do not run here, with the reason. */
export const notSampled: Readonly<Record<string, string>> = {
  'cluster watch': 'it does not end, and prints what `cluster status` prints',
  'cluster check-move': 'it needs Apache Kafka; test/clients/cli/check-move.test.ts checks its fields',
  'broker drain': 'it needs a second broker',
  'check stop': 'it fails for a single broker, and prints the answer of GET /v1/safety/stop',
  'broker demote': 'it needs a second broker, and prints the fields of broker undemote',
  'broker unregister': 'it needs a second broker',
  'transaction find-hanging': 'it needs a transaction that its coordinator has lost',
  'transaction abort-hanging': 'it needs a transaction that its coordinator has lost',
  console: 'it does not end; test/process/console/safety.test.ts checks the fields of its line',
  dev: 'it does not end; test/process/cli/dev.test.ts checks the fields of its line',
  'kept list': 'it needs kept records',
  'kept produce': 'it needs kept records',
  'kept destroy': 'it needs kept records',
  login: 'it needs an identity provider; test/process/cli/login.test.ts checks its fields',
  'restore list': 'it needs a bucket; test/process/releases/bucket.test.ts compares its fields',
  'restore point': 'it needs a bucket; test/process/releases/bucket.test.ts compares its fields',
  'restore run': 'it needs a bucket; test/process/releases/bucket.test.ts compares its fields',
  'restore topic': 'it needs a bucket; test/clients/remote/topic-restore.long.test.ts checks its fields',
  'topic elect-leader': 'it needs a partition that has lost its in-sync replicas',
};

class Samples {
  readonly found: NamedOffer[] = [];
  readonly #broker: CaudalPeer;
  readonly #commands: Offers;

  constructor(broker: CaudalPeer, commands: Offers) {
    this.#broker = broker;
    this.#commands = commands;
  }

  has(command: string): boolean {
    return this.#commands.has(`command caudal ${command}`);
  }

  async run(command: string, rest: string): Promise<string> {
    const { program, bootstrap, dataFolder } = this.#broker;
    const env = { CAUDAL_BOOTSTRAP_SERVERS: bootstrap, XDG_CONFIG_HOME: join(dataFolder, '../profiles') };
    const args = [...program.slice(1), ...`${command} ${rest}`.split(/ +/)];
    return (
      await mustRun(program[0]!, args, { env, input: 'k:v\n', timeoutMs: patienceMs })
    ).stdout.toString();
  }

  /** Does nothing if the build lacks the command. */
  async take(command: string, rest = ''): Promise<void> {
    if (!this.has(command)) return;
    const printed: unknown = JSON.parse(await this.run(command, `${rest} --output json`));
    this.found.push(...outputOffers(`json caudal ${command}: `, schemaOfSample(printed)));
  }
}

/** The second broker has no authorizer, so the report has a note, which shows the fields of a finding. */
async function sampleComparison(samples: Samples, { program, bootstrap }: CaudalPeer): Promise<void> {
  const other = await startCaudal({ program });
  try {
    await samples.take('compare', `${bootstrap} ${other.bootstrap} --skip topics`);
  } finally {
    await other.remove();
  }
}

/** It has its own brokers, because a mirror raises a feature level. */
async function sampleMirror(samples: Samples, { program }: CaudalPeer): Promise<void> {
  const [source, target] = await Promise.all([startCaudal({ program }), startCaudal({ program })]);
  try {
    const take = (command: string, rest = ''): Promise<void> =>
      samples.take(`mirror ${command}`, `${rest} -b ${target.bootstrap}`.trim());
    await samples.run('topic create', `moved failed -b ${source.bootstrap}`);
    await samples.run('user set-password', `ada -b ${source.bootstrap}`);
    await samples.run('quota set', `--user ada producer_byte_rate=1048576 -b ${source.bootstrap}`);
    await take('import-users', source.dataFolder);
    await take('create', `old --source ${source.bootstrap} --config caudal.promote.quiet.ms=0`);
    await until('both topics are copied', async () => {
      const described = await samples.run('mirror describe', `old -o json -b ${target.bootstrap}`);
      const { topics, lagRecords, lagMs } = JSON.parse(described) as MirrorView;
      return topics.length === 2 && lagRecords === 0 && lagMs !== null;
    });
    await take('describe', 'old --partitions');
    await take('list');
    await take('alter', 'old --rate 50MB');
    await take('promote', 'old --topic moved --wait 2m --yes');
    await take('pause', 'old');
    await take('resume', 'old');
    await take('stop', 'old --yes');
    await samples.run('produce', `failed -b ${target.bootstrap}`);
    await take('start', `old --topic failed --export ${join(target.dataFolder, '../removed')} --yes`);
    await take('recover', 'old');
    await samples.run('mirror stop', `old --yes -b ${target.bootstrap}`);
    await take('delete', 'old --yes');
  } finally {
    await Promise.all([source.remove(), target.remove()]);
  }
}

/** It has its own brokers, because a registry adds a topic. */
async function sampleSchemas(samples: Samples, { program }: CaudalPeer): Promise<void> {
  const [source, target] = await Promise.all([
    startCaudal({ program, registry: true }),
    startCaudal({ program, registry: true }),
  ]);
  try {
    const folder = join(source.dataFolder, '../schemas');
    writeFiles(folder, {
      'orders-value.avsc': avroRecord('Order', 'buyer: Person'),
      'person.avsc': avroRecord('Person'),
    });
    const take = (command: string, rest = ''): Promise<void> =>
      samples.take(`schema ${command}`, `${rest} -b ${source.bootstrap}`.trim());
    // These routes are not in the table of the registry.
    for (const path of ['/', '/v1/metadata/id', '/v1/metadata/version']) {
      const body: unknown = await (await fetch(source.registryUrl + path)).json();
      samples.found.push(...outputOffers(`route registry GET ${path} 200`, schemaOfSample(body)));
    }
    await take('check', folder);
    await take('register', folder);
    await take('list');
    for (const command of ['versions', 'show', 'level', 'mode']) await take(command, 'orders-value');
    await take('diff', 'orders-value 1');
    await take('delete', 'orders-value');
    await samples.take('schema copy', `${source.registryUrl} -b ${target.bootstrap}`);
  } finally {
    await Promise.all([source.remove(), target.remove()]);
  }
}

async function sampleGroups(samples: Samples, bootstrap: string): Promise<void> {
  const member = foreignClient(bootstrap).consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  try {
    await member.subscribe({ topic: 'orders', fromBeginning: true });
    const committed = new Promise((resolve) => member.on(member.events.COMMIT_OFFSETS, resolve));
    await member.run({ eachMessage: () => Promise.resolve() });
    await committed;
    await samples.take('client list');
    await samples.take('client describe', 'caudal-cli');
    await samples.take('client budgets');
    await samples.take('group list');
    await samples.take('group describe', 'billing');
  } finally {
    await member.disconnect();
  }
  await samples.take('group alter', 'billing --config consumer.session.timeout.ms=50000');
  await samples.take('group reset', 'billing --to earliest --execute');
  await samples.take('group delete', 'billing --yes');
}

async function sampleTransactions(samples: Samples, bootstrap: string): Promise<void> {
  const producer = foreignClient(bootstrap).producer({
    transactionalId: 'payments',
    transactionTimeout: 900_000,
  });
  try {
    await producer.connect();
    await (await producer.transaction()).send({ topic: 'orders', messages: [{ value: 'open' }] });
    await samples.take('transaction list');
    await samples.take('transaction describe', 'payments');
    await samples.take('transaction abort', 'payments --yes');
  } finally {
    await producer.disconnect();
  }
}

async function sampleUndelete(samples: Samples, bootstrap: string): Promise<void> {
  const cluster = ownClient(bootstrap);
  const change = { set: new Map([['caudal.topic.undelete.ms', '600000']]), remove: [] };
  await alterConfigs(cluster, { type: 'broker', name: '' }, change).finally(() => cluster.close());
  await samples.run('topic create', 'kept purged');
  await samples.run('topic delete', 'kept purged --yes');
  await samples.take('topic list-deleted');
  await samples.take('topic undelete', 'kept');
  await samples.take('topic purge', 'purged --yes');
}

async function sampleAdministration(samples: Samples, admin: string): Promise<void> {
  await samples.take('topic delete-records', 'orders --before end --dry-run');
  await samples.take('broker describe', '1');
  await samples.take('broker alter', '1 --config log.retention.ms=-1');
  await samples.take('broker log-level', '1');
  await samples.take('user set-password', 'ada');
  await samples.take('user list');
  await samples.take('user delete', 'ada --yes');
  await samples.take('quota set', '--user ada producer_byte_rate=1048576');
  await samples.take('quota list');
  await samples.take('quota delete', '--user ada');
  for (const check of ['ready', 'metrics', 'recovered', 'bucket'])
    await samples.take(`check ${check}`, `--admin ${admin}`);
}

/** `commands` are the offers of the command line of the build. */
export async function jsonOffers(broker: CaudalPeer, commands: Offers): Promise<readonly NamedOffer[]> {
  const samples = new Samples(broker, commands);
  await samples.take('topic create', 'orders --partitions 1 --config retention.ms=-1');
  await samples.take('produce', 'orders --key-delimiter : --header h=v');
  await samples.take('consume', 'orders --from start --max 1');
  if (samples.has('compare')) await sampleComparison(samples, broker);
  if (samples.has('schema')) await sampleSchemas(samples, broker);
  if (samples.has('mirror')) await sampleMirror(samples, broker);
  await sampleGroups(samples, broker.bootstrap);
  if (samples.has('transaction')) await sampleTransactions(samples, broker.bootstrap);
  await samples.take('topic alter', 'orders --partitions 2 --config segment.ms=60000');
  for (const command of ['topic list', 'topic describe', 'cluster info', 'feature list'])
    await samples.take(command);
  // The status names the busiest partitions only after recent traffic.
  await samples.run('produce', 'orders');
  await samples.take('cluster status');
  // The plan then has a note, however old the broker is.
  if (samples.has('cluster rebalance'))
    await samples.run('topic alter', 'orders --config caudal.balance.enable=false');
  await samples.take('cluster rebalance');
  await samples.take('topic move', 'orders 0 --to 1');
  await samples.take('topic verify', 'orders');
  await samples.take('feature set', 'group.version 1');
  await samples.take('broker undrain', '1');
  await samples.take('broker undemote', '1');
  await samples.take('broker list');
  await sampleAdministration(samples, broker.admin);
  await samples.take('acl allow', 'ada --topic orders --operation read');
  await samples.take('acl deny', 'ada --topic orders --operation write');
  await samples.take('acl list');
  await samples.take('acl whoami');
  await samples.take('acl delete', 'ada --yes');
  if (samples.has('profile'))
    await samples.run('profile create', `local --bootstrap-server ${broker.bootstrap}`);
  await samples.take('profile list');
  await samples.take('topic delete', 'orders --yes');
  if (samples.has('topic undelete')) await sampleUndelete(samples, broker.bootstrap);
  return samples.found;
}
