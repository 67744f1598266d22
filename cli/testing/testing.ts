/**
 * `caudal/testing`: real brokers for the tests of other projects. This code runs on the Node of the user, from version 20 on. The
 * exported declarations refer to no other file, because they become the whole `.d.ts`.
 */
import { readFileSync } from 'node:fs';

import { type DevAddresses, DevProcess } from './dev-process.ts';

export type SettingValues = Readonly<Record<string, string | number | boolean>>;

export interface TestTopic {
  /** Default: 1. */
  readonly partitions?: number | undefined;
  /** The settings of the topic by Kafka's names, such as `{ 'cleanup.policy': 'compact' }`. */
  readonly config?: SettingValues | undefined;
}

export interface StartBrokerOptions {
  /** 1, 3 or 5. Default: 1. */
  readonly brokers?: number | undefined;
  /** Topics to create, each with its number of partitions. In a cluster, they have three replicas. */
  readonly topics?: Readonly<Record<string, number | TestTopic>> | undefined;
  /** Broker settings by Kafka's names, such as `{ 'auto.create.topics.enable': false }`. */
  readonly settings?: SettingValues | undefined;
  /** Passwords by user name. Clients must then log in, with PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. */
  readonly users?: Readonly<Record<string, string>> | undefined;
  /** Clients must use TLS, and trust `ca`. */
  readonly tls?: boolean | undefined;
  /** Starts the web console and its HTTP API, at `consoleUrl`. Default: false. */
  readonly console?: boolean | undefined;
  /** Starts a schema registry with Confluent's API, at `schemaRegistryUrl`. It has the same TLS and users. Default: false. */
  readonly schemaRegistry?: boolean | undefined;
  /** Timeout for the start, and for each `restart` and `resume`. Default: 60,000. */
  readonly timeoutMs?: number | undefined;
}

export interface TestBroker {
  /** The node ID, from 1 on. */
  readonly id: number;
  /** `host:port` for clients. A restart keeps it. */
  readonly address: string;
  /** `host:port` of the HTTP endpoint with health and metrics. */
  readonly admin: string;
  /** With `schemaRegistry`: the URL at which this broker serves the registry. */
  readonly schemaRegistryUrl: string | undefined;
  /** The process id of the broker. It is undefined while the broker does not run. */
  readonly pid: number | undefined;
  /** The log of the broker, as JSON lines. `stop` deletes it. */
  readonly logFile: string;
  /** Ends the broker with SIGKILL. Its data stays. */
  kill(): Promise<void>;
  /** Freezes the broker with SIGSTOP. Its connections stay open, and it answers nothing. */
  pause(): Promise<void>;
  /** Continues a paused broker. Resolves as `restart` does. */
  resume(): Promise<void>;
  /**
   * Stops the broker cleanly if it runs, and starts it with the same data. Resolves when it serves, and if all brokers are up, when all
   * replicas are in sync. While most brokers are down, none can serve, so it resolves at once.
   */
  restart(): Promise<void>;
}

export interface TestCluster extends AsyncDisposable {
  /** The addresses with commas between them, as for `bootstrap.servers`. */
  readonly bootstrapServers: string;
  /** The same as a list, for clients that take one. */
  readonly addresses: string[];
  readonly securityProtocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL';
  /** With `tls`: the certificate of the generated authority, in PEM. */
  readonly ca: string | undefined;
  /** With `tls`: the file with `ca`. */
  readonly caFile: string | undefined;
  /** With `tls` or `users`: a client.properties with the first user, for `--command-config`. */
  readonly commandConfig: string | undefined;
  /** With `console`: its address, with a slash at the end. */
  readonly consoleUrl: string | undefined;
  /** With `schemaRegistry`: its URL on broker 1, as for `schema.registry.url`. */
  readonly schemaRegistryUrl: string | undefined;
  /** The temporary folder. */
  readonly dataDir: string;
  readonly brokers: readonly TestBroker[];
  /** Throws RangeError if no broker has this ID. */
  broker(id: number): TestBroker;
  /** Resolves after `stop`. Rejects as soon as a broker fails. */
  untilStopped(): Promise<void>;
  /** Ends all brokers and deletes their data. Then it rejects if a broker has failed at any time. `kill` is no failure. */
  stop(): Promise<void>;
}

const defaultTimeoutMs = 60_000;
/** The largest delay of a timer. */
const timeoutMsMax = 0x7fffffff;
/** The sandbox of a test runner may lack the symbol. Compilers of `await using` then use the second one. */
const asyncDispose: typeof Symbol.asyncDispose = Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose');

function entriesOf<T>(what: string, object: Readonly<Record<string, T>> = {}): [string, T][] {
  if (Object.prototype.toString.call(object) !== '[object Object]')
    throw new TypeError(`${what} must be an object`);
  return Object.entries(object);
}

function requireKnown(what: string, object: object, names: readonly string[]): void {
  for (const [name] of entriesOf(what, object as Record<string, unknown>))
    if (!names.includes(name)) throw new TypeError(`${what}: ${name} is not one of ${names.join(', ')}`);
}

function pair(flag: string, key: string, value: unknown): string {
  if (key === '' || key.includes('=')) throw new TypeError(`"${key}" is not a valid name`);
  if (!['string', 'number', 'boolean'].includes(typeof value))
    throw new TypeError(`the value of ${key} must be a string, a number or a boolean`);
  return `--${flag}=${key}=${String(value)}`;
}

function topicFlags([name, topic]: [string, number | TestTopic]): string[] {
  if (typeof topic !== 'object') return [pair('topic', name, topic)];
  requireKnown(`topic ${name}`, topic, ['partitions', 'config']);
  return [
    pair('topic', name, topic.partitions ?? 1),
    ...entriesOf('config', topic.config).map(([key, value]) => pair('topic-config', `${name}:${key}`, value)),
  ];
}

function flagsOf(options: StartBrokerOptions): string[] {
  requireKnown('options', options, [
    'brokers',
    'topics',
    'settings',
    'users',
    'tls',
    'console',
    'schemaRegistry',
    'timeoutMs',
  ]);
  const { brokers = 1, topics, settings, users, tls = false, timeoutMs = defaultTimeoutMs } = options;
  if (![1, 3, 5].includes(brokers)) throw new RangeError('brokers must be 1, 3 or 5');
  if (!(timeoutMs >= 1 && timeoutMs <= timeoutMsMax))
    throw new RangeError(`timeoutMs must be 1 to ${timeoutMsMax}`);
  if (typeof tls !== 'boolean') throw new TypeError('tls must be true or false');
  for (const name of ['console', 'schemaRegistry'] as const)
    if (typeof (options[name] ?? false) !== 'boolean') throw new TypeError(`${name} must be true or false`);
  return [
    `--brokers=${brokers}`,
    `--timeout=${timeoutMs}ms`,
    ...entriesOf('topics', topics).flatMap(topicFlags),
    ...entriesOf('settings', settings).map(([key, value]) => pair('set', key, value)),
    ...entriesOf('users', users).map(([name, password]) => pair('user', name, password)),
    ...(tls ? ['--tls'] : []),
    ...(options.console === true ? [] : ['--no-console']),
    ...(options.schemaRegistry === true ? [] : ['--no-registry']),
  ];
}

function brokerOf(
  dev: DevProcess,
  { id, address, admin, schemaRegistryUrl, logFile }: DevAddresses['brokers'][number],
): TestBroker {
  return {
    id,
    address,
    admin,
    schemaRegistryUrl,
    logFile,
    get pid() {
      return dev.pids.get(id);
    },
    kill: () => dev.request('kill', id),
    pause: () => dev.request('pause', id),
    resume: () => dev.request('resume', id),
    restart: () => dev.request('restart', id),
  };
}

/**
 * Starts one broker or a cluster, on free ports of 127.0.0.1 and in a temporary folder. Resolves when the topics exist. If a broker
 * fails, it rejects with an error whose name is `BrokerError`. The brokers end with this process at the latest.
 */
export async function startBroker(options: StartBrokerOptions = {}): Promise<TestCluster> {
  const dev = new DevProcess(flagsOf(options));
  const found = await dev.addresses();
  const { bootstrapServers, securityProtocol, caFile, commandConfig, consoleUrl, dataDir } = found;
  const brokers = found.brokers.map((broker) => brokerOf(dev, broker));
  return {
    bootstrapServers,
    addresses: brokers.map(({ address }) => address),
    securityProtocol,
    ca: caFile === undefined ? undefined : readFileSync(caFile, 'utf8'),
    caFile,
    commandConfig,
    consoleUrl,
    schemaRegistryUrl: found.schemaRegistryUrl,
    dataDir,
    brokers,
    broker(id) {
      const broker = brokers.find((one) => one.id === id);
      if (broker === undefined)
        throw new RangeError(`there is no broker ${id}; the IDs are 1 to ${brokers.length}`);
      return broker;
    },
    untilStopped: () => dev.untilStopped(),
    stop: () => dev.stop(),
    [asyncDispose]: () => dev.stop(),
  };
}
