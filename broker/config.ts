// Loads the settings that a broker starts with. Precedence: `key=value` flags, environment variables, file, defaults. Keys are
// Kafka's, plus a few of our own. In the environment, `log.retention.hours` is CAUDAL_LOG_RETENTION_HOURS. In the file, a key may
// be flat or nested. All problems are collected, so that one start reports all of them, each with its key, its source and the most
// similar valid key. This module reads no file: the caller passes the parsed tree.

import { brokerConfigDefinition, brokerConfigs } from './core/config/config-tables.ts';
import type { BrokerConfig } from './core/config/config-tables.ts';
import {
  brokerConfigProblem,
  brokerConfigsProblem,
  nearestBrokerConfigName,
} from './core/config/config-validation.ts';
import { effectiveBrokerConfig, noConfigLayers } from './core/config/effective-config.ts';
import type { BrokerConfigLayers } from './core/config/effective-config.ts';
import { type ClusterConfig, clusterConfig, controllerNames } from './core/config/controller-config.ts';
import { asksForProtection, isAboutSecurity, isForeignKey } from './core/config/foreign-settings.ts';
import { fromKafkaSpelling, listenersOfOldKeys } from './core/config/kafka-spellings.ts';
import type { HostPort, ListenerAddress } from './core/config/listener-config.ts';
import { advertisedProblem, parseHostPort, parseListeners } from './core/config/listener-config.ts';
import { clientAuthProblem, protocolOf, protocolProblem } from './core/config/listener-protocols.ts';
import { nearestName } from '../common/base/text/nearest-name.ts';
import type { UserScramCredentialRecord } from '../common/protocol/generated/record/user-scram-credential-record.ts';

/** The settings of the broker are invalid. `message` has one problem per line. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly problems: readonly string[];
  constructor(problems: readonly string[]) {
    super(problems.join('\n'));
    this.problems = problems;
  }
}

export interface ConfigInput {
  /** `key=value`; the last value of a key wins. */
  readonly flags: readonly string[];
  /** Settings with the lowest precedence. */
  readonly fallbacks?: readonly Setting[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The parsed file; undefined without a file. */
  readonly file: unknown;
  /** The file is a `server.properties`. */
  readonly isKafkaFile?: boolean;
  /** Name of this machine, for addresses that other nodes connect to. Default: localhost. */
  readonly hostName?: string;
  /** Replaces each setting before it is validated. Undefined leaves it out. */
  readonly substitute?: (setting: Setting) => Setting | undefined;
}

export interface LoadedConfig {
  readonly config: BrokerConfig;
  /** The settings that were given, as canonical texts. Dynamic configurations override this static layer. */
  readonly static: ReadonlyMap<string, string>;
  /** Listeners for clients and other brokers. Empty for a controller alone. */
  readonly listeners: readonly ListenerAddress[];
  /** Empty when clients get the addresses of the listeners themselves. */
  readonly advertisedListeners: readonly ListenerAddress[];
  /** Undefined for a single broker without a listener for controllers. */
  readonly cluster: ClusterConfig | undefined;
  readonly dataDirectories: readonly string[];
  /** The folders of `log.dirs` after the first one. */
  readonly unusedDirectories?: readonly string[];
  /** Keys that were given, but are no settings. */
  readonly unusedKeys?: readonly string[];
  /** The unused keys that begin with `zookeeper.`, with their values. */
  readonly zooKeeperSettings?: ReadonlyMap<string, string>;
  /** Undefined when the admin listener is disabled. */
  readonly admin: HostPort | undefined;
  /** Undefined while the schema registry is off. */
  readonly registry: HostPort | undefined;
  /** The users of `--add-scram`. */
  readonly firstCredentials?: readonly UserScramCredentialRecord[];
}

const environmentPrefix = 'CAUDAL_';
/** The process of a broker reads these variables itself. They are not settings. */
const processVariables = new Set([
  'CAUDAL_ADD_SCRAM',
  'CAUDAL_CONFIG',
  'CAUDAL_EXPECTED_CLUSTER_ID',
  'CAUDAL_NEW_NODE_ID',
  'CAUDAL_LOG_LEVEL',
  'CAUDAL_MEMORY_LIMIT_MIB',
  'CAUDAL_NODE_INTERNALS',
  'CAUDAL_QUICKSTART',
  'CAUDAL_KAFKA_START_LINES',
]);
/** Variables of the client commands, the console, the operator, the completion and the entry of the package. */
const otherCommandVariable =
  /^CAUDAL_(((SCHEMA|SOURCE)_REGISTRY|CONSOLE|COMPLETE)_.+|BOOTSTRAP_SERVERS|ADMIN_CLIENTS|OPERATOR_DEPLOYMENT|BROKER_(IMAGE|PULL_SECRETS|FIXED_USER)|NODE|ENTRY_FD|CODE_COPIES)$/;
/** Kubernetes sets these variables in every pod for a Service named `caudal` (or `caudal-...`). They are not settings. */
const serviceVariable =
  /^CAUDAL_(.*_)?(SERVICE_(HOST|PORT)(_.*)?|PORT(_\d+_(TCP|UDP|SCTP)(_(ADDR|PORT|PROTO))?)?)$/;

/** `log.retention.hours` as `CAUDAL_LOG_RETENTION_HOURS`. */
export const environmentName = (key: string): string =>
  `${environmentPrefix}${key.toUpperCase().replaceAll('.', '_')}`;

const keyByEnvironmentName: ReadonlyMap<string, string> = new Map(
  [...brokerConfigs.keys()].map((key): [string, string] => [environmentName(key), key]),
);

/** As in Kafka's container image, `_` stands for a dot, `__` for an underscore, and `___` for a dash. */
export const keyOfVariable = (words: string): string =>
  words.toLowerCase().replaceAll(/_{1,3}/g, (run) => '._-'[run.length - 1]!);

/** For the keys that have the name of a listener or of a provider in them. */
const namedKey = (variable: string): string | undefined =>
  ['listener.name.', 'config.providers.'].some((start) => variable.startsWith(environmentName(start)))
    ? keyOfVariable(variable.slice(environmentPrefix.length))
    : undefined;

export const isNumberSetting = (key: string): boolean =>
  ['int', 'short', 'long', 'double'].includes(brokerConfigDefinition(key)?.type ?? '');

/** A key with its text, and the source that set it, for error messages. */
export interface Setting {
  readonly key: string;
  readonly text: string;
  readonly source: string;
  /** The source was written for Kafka, which ignores unknown keys. */
  readonly isForKafka?: boolean;
}

interface Collected {
  readonly settings: Setting[];
  readonly problems: string[];
}

function collectFlags(flags: readonly string[], into: Collected): void {
  for (const flag of flags) {
    const equals = flag.indexOf('=');
    if (equals <= 0) {
      into.problems.push(`${flag}: a setting must look like key=value`);
      continue;
    }
    into.settings.push({ key: flag.slice(0, equals).trim(), text: flag.slice(equals + 1), source: 'flag' });
  }
}

/** Users also name a variable after a flag of `caudal broker`. */
const keyByFlagName: ReadonlyMap<string, string> = new Map([
  ['data.dir', 'log.dir'],
  ['peers', 'controller.quorum.bootstrap.servers'],
]);

/** Returns the variable that the user has probably meant. */
function intendedVariable(unknown: string): string | undefined {
  const key = keyOfVariable(unknown.slice(environmentPrefix.length));
  const ofProcess = [...processVariables].map((name) => keyOfVariable(name.slice(environmentPrefix.length)));
  const known = [...brokerConfigs.keys(), ...ofProcess];
  // The first word is easy to forget, as in `remote.url` for `caudal.remote.url`.
  const longer = key.includes('.') ? known.find((name) => name.replace(/^\w+\./, '') === key) : undefined;
  const intended =
    keyByFlagName.get(key) ?? longer ?? nearestBrokerConfigName(key) ?? nearestName(key, ofProcess);
  return intended === undefined ? undefined : environmentName(intended);
}

function collectEnvironment(environment: ConfigInput['environment'], into: Collected): void {
  for (const [variable, text] of Object.entries(environment)) {
    if (text === undefined || !variable.startsWith(environmentPrefix) || processVariables.has(variable))
      continue;
    const key = keyByEnvironmentName.get(variable) ?? namedKey(variable);
    if (key !== undefined) {
      into.settings.push({ key, text, source: `environment ${variable}` });
    } else if (!serviceVariable.test(variable) && !otherCommandVariable.test(variable)) {
      // A warning is not enough: a name may resemble no setting, although its user expects a protection from it.
      const intended = intendedVariable(variable);
      const hint = intended === undefined ? '' : ` Did you mean ${intended}?`;
      into.problems.push(`environment ${variable}: no such setting.${hint}`);
    }
  }
}

const isScalar = (value: unknown): value is string | number | boolean | bigint =>
  typeof value === 'string' ||
  typeof value === 'number' ||
  typeof value === 'boolean' ||
  typeof value === 'bigint';

/** Maximum depth of the file's tree; keys have at most eight words. */
const fileDepthMax = 16;

function collectFile(tree: unknown, path: readonly string[], into: Collected): void {
  const key = path.join('.');
  const source = 'file';
  if (tree === null || tree === undefined) return;
  if (isScalar(tree)) {
    into.settings.push({ key, text: String(tree), source });
  } else if (Array.isArray(tree)) {
    const items: readonly unknown[] = tree;
    if (items.every(isScalar)) into.settings.push({ key, text: items.join(','), source });
    else into.problems.push(`file ${key}: a list must hold plain values`);
  } else if (typeof tree === 'object' && path.length < fileDepthMax) {
    for (const [word, below] of Object.entries(tree)) collectFile(below, [...path, word], into);
  } else {
    into.problems.push(`file ${key}: not a value`);
  }
}

function collect({ flags, fallbacks = [], environment, file, isKafkaFile }: ConfigInput): Collected {
  const into: Collected = { settings: [...fallbacks], problems: [] };
  if (file !== null && file !== undefined && (typeof file !== 'object' || Array.isArray(file))) {
    into.problems.push('file: it must hold settings by name, in YAML or as Java properties');
  } else {
    const ofFile: Collected = { settings: [], problems: into.problems };
    collectFile(file, [], ofFile);
    for (const setting of ofFile.settings)
      into.settings.push(isKafkaFile ? { ...setting, isForKafka: true } : setting);
  }
  collectEnvironment(environment, into);
  collectFlags(flags, into);
  return into;
}

/** Returns the settings of all sources, not validated. A later one takes precedence. */
export const givenSettings = (input: ConfigInput): readonly Setting[] => collect(input).settings;

type Addresses = Pick<LoadedConfig, 'listeners' | 'advertisedListeners' | 'cluster' | 'admin' | 'registry'>;

interface AddressInput {
  readonly config: BrokerConfig;
  readonly given: ReadonlyMap<string, string>;
  readonly hostName: string;
}

function readAddresses(input: AddressInput, problems: string[]): Addresses {
  const { given, hostName } = input;
  const config = withInterBrokerListener(input, problems);
  const read = (key: string, items: readonly string[]): readonly ListenerAddress[] => {
    const parsed = parseListeners(key, items);
    if (!('problem' in parsed)) return parsed;
    problems.push(parsed.problem);
    return [];
  };
  const before = problems.length;
  const all = read('listeners', config.listeners);
  const allAdvertised = read('advertised.listeners', config.advertisedListeners ?? []);
  const names = controllerNames(config);
  const isForClients = ({ name }: ListenerAddress): boolean => !names.has(name);
  const listeners = all.filter(isForClients);
  const advertisedListeners = allAdvertised.filter(isForClients);
  let cluster: ClusterConfig | undefined;
  if (problems.length === before) {
    const found = clusterConfig(config, { listeners: all, advertisedListeners: allAdvertised, hostName });
    if (!('problem' in found)) cluster = found.cluster;
    const used = [...listeners.map(({ name }) => name), ...(cluster === undefined ? [] : names)];
    if (cluster?.interBrokerListener !== undefined) used.push(cluster.interBrokerListener);
    const optional = given.has('listener.security.protocol.map') ? new Set<string>() : names;
    const problem =
      ('problem' in found ? found.problem : undefined) ??
      advertisedProblem(advertisedListeners, listeners) ??
      protocolProblem(config, used, optional) ??
      clientAuthProblem(config, given);
    if (problem !== undefined) problems.push(problem);
  }
  const admin = httpAddress('admin.listener', config.adminListener, problems);
  const registry = httpAddress('caudal.registry.listener', config.caudalRegistryListener, problems);
  const url = config.caudalRegistryAdvertisedUrl;
  if (url !== '' && !/^https?:\/\/[^\s/@?#]+(\/[^\s?#]*)?$/.test(url))
    problems.push(
      'Invalid value for configuration caudal.registry.advertised.url: it must look like http://host:port or https://host:port, without a login',
    );
  return { listeners, advertisedListeners, cluster, admin, registry };
}

/** An empty text turns the listener off. */
function httpAddress(key: string, text: string, problems: string[]): HostPort | undefined {
  if (text === '') return undefined;
  const address = parseHostPort(text);
  if (address === undefined)
    problems.push(`Invalid value ${text} for configuration ${key}: it must look like host:port`);
  return address;
}

/**
 * Kafka's brokers meet at the listener PLAINTEXT, wherever it is in the list. The first listener stays the default if the brokers can
 * use it and it is protected.
 */
function kafkasDefaultListener(config: BrokerConfig, given: ReadonlyMap<string, string>): string | null {
  const controllers = controllerNames(config);
  const names = config.listeners
    .map((item) => item.split(':')[0]!.toUpperCase())
    .filter((name) => !controllers.has(name));
  if (!names.includes('PLAINTEXT')) return null;
  const protocol = protocolOf(config, names[0]!);
  const isProtected =
    protocol === 'SSL' || (protocol !== 'PLAINTEXT' && given.has('sasl.mechanism.inter.broker.protocol'));
  return isProtected ? null : 'PLAINTEXT';
}

/** `security.inter.broker.protocol` names the listener for brokers, if `inter.broker.listener.name` does not. */
function withInterBrokerListener({ config, given }: AddressInput, problems: string[]): BrokerConfig {
  if (!given.has('security.inter.broker.protocol'))
    return {
      ...config,
      interBrokerListenerName: config.interBrokerListenerName ?? kafkasDefaultListener(config, given),
    };
  if (config.interBrokerListenerName !== null)
    problems.push('Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.');
  return { ...config, interBrokerListenerName: config.securityInterBrokerProtocol };
}

/** `broker.id` is the older name of `node.id`. Either may be set; if both are set, they must be equal. */
function joinNodeId(given: Map<string, string>): string | undefined {
  const [id, older] = [given.get('node.id'), given.get('broker.id')].map((text) => text?.trim());
  if (older === undefined || Number(older) < 0) return undefined;
  if (id !== undefined && Number(id) !== Number(older))
    return `broker.id is ${older} and node.id ${id}: they are two names of one number`;
  given.set('node.id', older);
  return undefined;
}

/** Returns undefined if the broker can start without this unknown key. */
function unknownKeyProblem({ key, text, isForKafka }: Setting): string | undefined {
  if (/^confluent\.(key|value)\.schema\.validation$/.test(key) && asksForProtection(key, text))
    return `${key} asks for a protection that only a topic can have; set it on each topic instead`;
  const nearest = isForeignKey(key) ? undefined : nearestBrokerConfigName(key);
  if (nearest === undefined && (asksForProtection(key, text) || isAboutSecurity(key, text)))
    return `${key} asks for a protection that Caudal does not have; remove it to start without`;
  return isForeignKey(key) || (isForKafka && nearest === undefined)
    ? undefined
    : brokerConfigProblem(key, text);
}

/** Validates one setting on its own. Returns undefined if the broker can start with it, or can leave it out. */
export const settingProblem = (setting: Setting): string | undefined =>
  brokerConfigDefinition(setting.key) === undefined
    ? unknownKeyProblem(setting)
    : brokerConfigProblem(setting.key, setting.text);

/** Returns the valid settings, and those that are left out. */
function validSettings(
  input: ConfigInput,
  { settings, problems }: Collected,
): { given: Map<string, string>; unused: ReadonlyMap<string, string> } {
  const given = new Map<string, string>();
  const unknown = new Map<string, string>();
  const { substitute = (setting: Setting): Setting => setting, hostName = 'localhost' } = input;
  for (const setting of settings.flatMap((one) => substitute(one) ?? [])) {
    const { key, source, isForKafka } = setting;
    const text = isForKafka ? fromKafkaSpelling(key, setting.text, hostName) : setting.text;
    const isKnown = brokerConfigDefinition(key) !== undefined;
    const problem = settingProblem({ ...setting, text });
    if (problem === undefined) (isKnown ? given : unknown).set(key, text);
    else problems.push(`${source}: ${problem}`);
  }
  if (!given.has('listeners')) {
    const old = listenersOfOldKeys(unknown, hostName);
    for (const [key, text] of old.settings) if (!given.has(key)) given.set(key, text);
    for (const key of old.used) unknown.delete(key);
  }
  return { given, unused: unknown };
}

/** Returns the settings of the broker. Throws ConfigError with all problems. */
export function loadConfig(input: ConfigInput): LoadedConfig {
  const collected = collect(input);
  const { problems } = collected;
  const { given, unused } = validSettings(input, collected);
  const twoIds = joinNodeId(given);
  if (twoIds !== undefined) problems.push(twoIds);
  const layers: BrokerConfigLayers = { ...noConfigLayers, static: given };
  const config = effectiveBrokerConfig(layers);
  const together = brokerConfigsProblem(layers);
  if (together !== undefined) problems.push(together);
  const addresses = readAddresses({ config, given, hostName: input.hostName ?? 'localhost' }, problems);
  const folders = config.logDirs ?? config.logDir;
  if (folders.length === 0) problems.push('log.dirs: at least one folder is needed');
  if (problems.length > 0) throw new ConfigError(problems);
  return {
    config,
    static: given,
    ...addresses,
    dataDirectories: folders.slice(0, 1),
    unusedDirectories: folders.slice(1),
    unusedKeys: [...unused.keys()],
    zooKeeperSettings: new Map([...unused].filter(([key]) => key.startsWith('zookeeper.'))),
  };
}
