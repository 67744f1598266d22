/**
 * `kafka-configs`: the settings of topics, brokers and groups, subscriptions to the metrics of clients, the quotas of users, clients and
 * addresses, and SCRAM credentials.
 */
import { mailboxVariable } from '../../common/os/mailbox/mailbox.ts';
import type { Cluster } from '../../client/cluster.ts';
import type { ConfigChange } from '../../client/admin/configs.ts';
import { UsageError } from '../terminal/failure.ts';
import { connectionFlags, toolSettings, withBrokers } from './connection.ts';
import type { Flags } from './flags.ts';
import { alterOwner, credentialOf, isMechanism, type OwnerQuery, printOwners } from './owner-configs.ts';
import { alterResource, printResources, singularOf } from './resource-configs.ts';
import { type KafkaTool, printLine } from './tool.ts';

const configFlags = {
  ...connectionFlags,
  zookeeper: 'HOST:PORT',
  describe: '',
  all: '',
  alter: '',
  'add-config': 'KEY=VALUE,KEY=[VALUE,VALUE],...',
  'add-config-file': 'FILE',
  'delete-config': 'KEY,...',
  'entity-type': 'topics|brokers|groups|users|clients|ips|client-metrics',
  'entity-name': 'NAME',
  'entity-default': '',
  topic: 'NAME',
  broker: 'ID',
  group: 'ID',
  user: 'NAME',
  client: 'ID',
  ip: 'ADDRESS',
  'client-metrics': 'NAME',
  'broker-defaults': '',
  'user-defaults': '',
  'client-defaults': '',
  'ip-defaults': '',
} as const;

type ConfigFlags = Flags<keyof typeof configFlags>;

const logLevelCommand = '`caudal broker log-level ID LEVEL`';
const entityTypes = ['topic', 'client', 'user', 'broker', 'ip', 'group', 'client-metrics'] as const;
type EntityType = (typeof entityTypes)[number];

const pluralOf = (type: EntityType): string => (type === 'client-metrics' ? type : `${type}s`);

const hasDefault = (type: EntityType): type is 'client' | 'user' | 'broker' | 'ip' =>
  type !== 'topic' && type !== 'group' && type !== 'client-metrics';

interface ConfigEntity {
  readonly type: EntityType;
  /** The name of the entity. Null selects the default of the type, and undefined selects all entities. */
  readonly name: string | null | undefined;
}

function entitiesOf(flags: ConfigFlags): readonly [ConfigEntity, ...ConfigEntity[]] {
  // The order of the command line pairs each type with a name.
  const names = flags
    .inOrder(['entity-name', 'entity-default'])
    .map(([flag, value]) => (flag === 'entity-name' ? value : null));
  const entities: ConfigEntity[] = flags.all('entity-type').map((plural, at) => {
    if (plural === 'broker-loggers')
      throw new UsageError(
        `Caudal's version of this tool does not have broker-loggers; use ${logLevelCommand}`,
      );
    const type = entityTypes.find((one) => pluralOf(one) === plural);
    if (type === undefined)
      throw new UsageError(`--entity-type must be one of ${configFlags['entity-type']}`);
    return { type, name: names[at] };
  });
  if (names.length > entities.length)
    throw new UsageError('Each --entity-name and --entity-default needs an --entity-type');
  for (const type of entityTypes) {
    if (flags.has(type)) entities.push({ type, name: flags.text(type) });
    if (hasDefault(type) && flags.has(`${type}-defaults`)) entities.push({ type, name: null });
  }
  const [first, ...others] = entities;
  if (first === undefined) throw new UsageError('At least one entity type must be specified');
  if (
    others.length > 0 &&
    entities
      .map(({ type }) => type)
      .sort()
      .join() !== 'client,user'
  )
    throw new UsageError("Only 'users' and 'clients' entity types may be specified together");
  for (const { type, name } of entities) {
    if (name === '' || (name === undefined && flags.has('alter')) || (name === null && !hasDefault(type)))
      throw new UsageError(`An entity name must be specified for ${pluralOf(type)}`);
    if (type === 'broker' && !/^\d+$/.test(name ?? '0'))
      throw new UsageError('The name of a broker is its id');
  }
  return [first, ...others];
}

/** Errors do not show the text, because it may have a password. */
function changeOf(flags: ConfigFlags): ConfigChange {
  flags.choice(['add-config', 'add-config-file']);
  const set = flags.properties('add-config-file');
  // A comma in brackets belongs to the value.
  for (const pair of flags
    .text('add-config')
    ?.split(/,(?![^[]*\])/)
    .filter((text) => text !== '') ?? []) {
    const [, key, value] = /^\s*([\w.$-]+)\s*=(.*)$/s.exec(pair) ?? [];
    if (key === undefined || value === undefined)
      throw new UsageError(
        '--add-config takes KEY=VALUE, separated by commas; a value with commas needs brackets',
      );
    set.set(
      key,
      value
        .trim()
        .replace(/^\[(.*)\]$/s, '$1')
        .trim(),
    );
  }
  const remove = flags.all('delete-config').flatMap((keys) => keys.split(',').map((key) => key.trim()));
  if (set.size + remove.length === 0)
    throw new UsageError('--alter needs --add-config, --add-config-file or --delete-config');
  return { set, remove };
}

function actionOf(flags: ConfigFlags): (cluster: Cluster) => Promise<void> {
  const isAlter = flags.action(['describe', 'alter']) === 'alter';
  flags.onlyWith(['alter'], ['add-config', 'add-config-file', 'delete-config']);
  const entities = entitiesOf(flags);
  const [{ type, name }] = entities;
  const isResource = type === 'topic' || type === 'broker' || type === 'group' || type === 'client-metrics';
  const owner: OwnerQuery = Object.fromEntries(
    entities.map((one) => [one.type === 'client' ? 'client-id' : one.type, one.name]),
  );
  if (!isAlter)
    return (cluster) =>
      isResource
        ? printResources(cluster, type, name === null ? '' : name, flags.has('all'))
        : printOwners(cluster, owner);
  const change = changeOf(flags);
  return async (cluster) => {
    await (isResource
      ? alterResource(cluster, { type, name: name ?? '' }, change)
      : alterOwner(cluster, owner, change));
    printLine(
      name === null
        ? `Completed updating default config for ${type}s in the cluster.`
        : `Completed updating config for ${singularOf(type)} ${name}.`,
    );
  };
}

/** Scripts for Kafka before 4.0 create their first users in ZooKeeper. In the image, that works too. */
async function createThroughZooKeeper(flags: ConfigFlags): Promise<void> {
  const refusal = new UsageError(
    '--zookeeper only sets SCRAM passwords, and only in the image: there is no ZooKeeper, so name a broker with --bootstrap-server HOST:PORT',
  );
  const folder = process.env[mailboxVariable];
  const [{ type, name: user }, ...others] = entitiesOf(flags);
  const isAlter = flags.action(['describe', 'alter']) === 'alter';
  if (folder === undefined || !isAlter || type !== 'user' || typeof user !== 'string' || others.length > 0)
    throw refusal;
  const { set, remove } = changeOf(flags);
  if (remove.length > 0) throw refusal;
  const credentials = Array.from(set, ([mechanism, text]) => {
    if (!isMechanism(mechanism)) throw refusal;
    return { user, mechanism, ...credentialOf(mechanism, text) };
  });
  const { leaveForBroker } = await import('./zookeeper-users.ts');
  await leaveForBroker({ zooKeeper: flags.required('zookeeper'), folder }, credentials);
  printLine(`Completed updating config for entity: user-principal '${user}'.`);
}

export const tool: KafkaTool = {
  summary: 'describes and alters settings, quotas and SCRAM credentials',
  flags: configFlags,
  missing: ['bootstrap-controller', 'broker-logger'],
  replacements: { 'broker-logger': logLevelCommand },
  async run(flags: ConfigFlags) {
    if (flags.choice(['zookeeper', 'bootstrap-server']) === 'zookeeper') await createThroughZooKeeper(flags);
    else {
      const action = actionOf(flags);
      await withBrokers(toolSettings(flags), action);
    }
    return 0;
  },
};
