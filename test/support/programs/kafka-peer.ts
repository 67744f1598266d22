/**
 * Apache Kafka 4.4 as a peer: one combined broker and controller on free ports of 127.0.0.1.
 * Formatting a data folder costs a JVM of its own, so one formatted folder is cached and copied.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { cp, mkdir, open, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cached, stampOf } from '../cache.ts';
import { type BrokerHost, thisMachine } from '../caudal.ts';
import { kafkaClassPath, kafkaJvm, kafkaVersion } from './java.ts';
import { MachineFault } from '../machine-fault.ts';
import { patienceMs } from '../patience.ts';
import {
  adopt,
  mustRun,
  removeFolder,
  startedOrRemoved,
  stopChild,
  tailOf,
  temporaryFolder,
} from '../process.ts';
import { reservePort } from '../reserved-port.ts';

const startPollMs = 50;
const servingLine = 'Kafka Server started';
const clusterId = 'Y29uZm9ybWFuY2UtcGVlcg';

export interface KafkaPorts {
  readonly broker: number;
  readonly controller: number;
}

export interface KafkaOptions {
  readonly settings?: Readonly<Record<string, string>>;
  /** An existing data folder. If undefined, a temporary one is created, and `remove` deletes it. */
  readonly dataFolder?: string;
  /** Heap of the JVM in megabytes. */
  readonly heapMb?: number;
  /** All flags of the JVM, instead of those for a quick start. Benchmarks need fully compiled code. */
  readonly jvmFlags?: readonly string[];
}

/** Starts a node that is a cluster of its own; resolves when it serves. */
export async function startKafka(options: KafkaOptions = {}): Promise<KafkaPeer> {
  const workFolder = await temporaryFolder('kafka');
  const dataFolder = options.dataFolder ?? join(workFolder, 'data');
  const ports = await reserveKafkaPorts();
  await mkdir(dataFolder, { recursive: true });
  await cp(await formattedFolder(), dataFolder, { recursive: true, force: false });
  const properties = ownClusterProperties({
    ...options,
    ports,
    dataFolder,
    settings: options.settings ?? {},
  });
  await writeFile(join(workFolder, 'server.properties'), properties);
  const jvmFlags = options.jvmFlags ?? kafkaJvm(options.heapMb ?? 512);
  const node = new KafkaPeer({ workFolder, dataFolder, ports, jvmFlags, host: thisMachine });
  return startedOrRemoved(node).catch((cause: unknown) => {
    // Caudal may have written a given folder. If Kafka rejects it, that is a result.
    if (options.dataFolder !== undefined) throw cause;
    throw new MachineFault('foreign program did not start', String(cause), { cause });
  });
}

export interface KafkaNodeOptions {
  readonly id: number;
  readonly roles: 'broker' | 'controller' | 'broker,controller';
  readonly clusterId: string;
  /** host:port of the controllers of the cluster. */
  readonly controllers: readonly string[];
  /** Further arguments for the format of the data folder. */
  readonly format?: readonly string[];
  readonly settings?: Readonly<Record<string, string>>;
  /** If undefined, unused ports are reserved. */
  readonly ports?: KafkaPorts;
  /** Default: this machine. */
  readonly host?: BrokerHost;
  /** Default: a temporary one. */
  readonly dataFolder?: string | undefined;
  /** All flags of the JVM, instead of those for a quick start. */
  readonly jvmFlags?: readonly string[];
}

export const reserveKafkaPorts = async (): Promise<KafkaPorts> => ({
  broker: await reservePort(),
  controller: await reservePort(),
});

/** Returns a new node of an existing cluster, which was not started yet. */
export async function kafkaNode(options: KafkaNodeOptions): Promise<KafkaPeer> {
  const { id, roles, clusterId, controllers, format = [], settings = {} } = options;
  const { ports = await reserveKafkaPorts(), jvmFlags = kafkaJvm(512) } = options;
  const workFolder = await temporaryFolder('kafka');
  const { dataFolder = join(workFolder, 'data'), host = thisMachine } = options;
  const node = { roles, ports, dataFolder, host };
  const quorum = {
    'node.id': String(id),
    'controller.quorum.bootstrap.servers': controllers.join(),
    ...settings,
  };
  const file = join(workFolder, 'server.properties');
  await writeFile(file, propertiesOf({ ...node, settings: quorum }));
  await formatFolder(file, clusterId, format);
  return new KafkaPeer({ workFolder, dataFolder, ports, jvmFlags, host });
}

interface LaunchOptions {
  readonly host: BrokerHost;
  readonly workFolder: string;
  readonly dataFolder: string;
  readonly ports: KafkaPorts;
  readonly jvmFlags: readonly string[];
}

export class KafkaPeer {
  readonly name = 'kafka';
  readonly bootstrap: string;
  /** host:port of the controller's listener, if the node has that role. */
  readonly controller: string;
  readonly dataFolder: string;
  readonly #launch: LaunchOptions;
  #child: ChildProcess | undefined;

  constructor(launch: LaunchOptions) {
    this.#launch = launch;
    this.bootstrap = `${launch.host.address}:${launch.ports.broker}`;
    this.controller = `${launch.host.address}:${launch.ports.controller}`;
    this.dataFolder = launch.dataFolder;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  async start(): Promise<void> {
    const { workFolder, jvmFlags, host } = this.#launch;
    const log = join(workFolder, 'server.log');
    const file = await open(log, 'w');
    const main = ['kafka.Kafka', join(workFolder, 'server.properties')];
    const [command = '', ...args] = [
      ...host.within,
      'java',
      ...jvmFlags,
      '-cp',
      await kafkaClassPath(),
      ...main,
    ];
    const child = adopt(spawn(command, args, { stdio: ['ignore', file.fd, file.fd] }));
    this.#child = child;
    await file.close();
    const deadline = performance.now() + patienceMs;
    while (!(await readFile(log, 'utf8')).includes(servingLine)) {
      if (child.exitCode !== null || child.signalCode !== null || performance.now() > deadline) {
        await stopChild(child, 'SIGKILL');
        throw new Error(`Apache Kafka did not start:\n${await tailOf(log)}`);
      }
      await sleep(startPollMs);
    }
  }

  async stop(): Promise<void> {
    if (this.#child !== undefined && !(await stopChild(this.#child, 'SIGTERM', patienceMs))) {
      throw new Error('Apache Kafka did not stop in time');
    }
  }

  async kill(): Promise<void> {
    if (this.#child !== undefined) {
      await stopChild(this.#child, 'SIGKILL');
    }
  }

  async remove(): Promise<void> {
    await this.kill();
    await removeFolder(this.#launch.workFolder);
  }
}

/** A broker and controller that is the only voter, and remains it. */
const ownClusterProperties = ({ settings, ...node }: Omit<NodeProperties, 'roles'>): string =>
  propertiesOf({
    ...node,
    roles: 'broker,controller',
    settings: {
      'node.id': '1',
      'controller.quorum.voters': `1@127.0.0.1:${node.ports.controller}`,
      'offsets.topic.replication.factor': '1',
      'offsets.topic.num.partitions': '4',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'transaction.state.log.num.partitions': '4',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
      ...settings,
    },
  });

interface NodeProperties {
  readonly host?: BrokerHost;
  readonly roles: string;
  readonly ports: KafkaPorts;
  readonly dataFolder: string;
  readonly settings: Readonly<Record<string, string>>;
}

function propertiesOf({ roles, ports, dataFolder, settings, host = thisMachine }: NodeProperties): string {
  const addresses = {
    broker: `PLAINTEXT://${host.address}:${ports.broker}`,
    controller: `CONTROLLER://${host.address}:${ports.controller}`,
  };
  const listeners = roles
    .split(',')
    .map((role) => addresses[role as keyof typeof addresses])
    .join();
  const properties = {
    'process.roles': roles,
    listeners,
    'advertised.listeners': listeners,
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'log.dirs': dataFolder,
    'group.initial.rebalance.delay.ms': '0',
    ...settings,
  };
  return Object.entries(properties)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}

async function formatFolder(
  propertiesFile: string,
  id: string,
  further: readonly string[] = [],
): Promise<void> {
  const format = ['kafka.tools.StorageTool', 'format', '-t', id, '-c', propertiesFile, ...further];
  await mustRun('java', [...kafkaJvm(), '-cp', await kafkaClassPath(), ...format], { timeoutMs: patienceMs });
}

/** A formatted data folder: identity and bootstrap metadata, no topics. */
async function formattedFolder(): Promise<string> {
  const stamp = await stampOf([], `${kafkaVersion} ${clusterId}`);
  const folder = await cached(`kafka-${kafkaVersion}-formatted`, stamp, async (target) => {
    const dataFolder = join(target, 'data');
    const file = join(target, 'server.properties');
    await writeFile(
      file,
      ownClusterProperties({ ports: { broker: 1, controller: 2 }, dataFolder, settings: {} }),
    );
    await formatFolder(file, clusterId);
  });
  return join(folder, 'data');
}
