/** Three brokers under real limits of memory and descriptors, with a well-behaved producer and group of librdkafka. */
import assert from 'node:assert/strict';
import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { MemoryLimit, skipWithoutMemoryLimit } from '../aged/memory-limit.ts';
import { useOf } from '../aged/process-use.ts';
import { type CaudalPeer, caudalPeer } from '../caudal.ts';
import { untilReplicated } from '../caudal-cluster.ts';
import { Authority, pemSettings } from '../certificates.ts';
import { ownClient } from '../own-client.ts';
import { removeFolder, temporaryFolder } from '../process.ts';
import { reservePort } from '../reserved-port.ts';
import { scramArguments } from '../sasl.ts';
import { TimedWriter, type WriterLoad } from '../sickness/timed-writer.ts';
import { skipWithout } from '../toolchain.ts';

/**
 * What a faulty client does `count` times. It calls `onBegin` when it has prepared its topics, and resolves when it has
 * made all attempts. Its connections stay open until `end`.
 */
export type Accident = (cluster: LimitedCluster, count: number, onBegin?: () => void) => Promise<Outcome>;

export interface Outcome {
  /** The attempts that the brokers have served. */
  readonly served: number;
  /** Why the others have failed: one line for each reason. */
  readonly failures?: readonly string[];
  end(): void | Promise<void>;
}

export interface Limits {
  readonly memoryMiB: number;
  readonly openFiles?: number;
  readonly settings?: Readonly<Record<string, string>>;
  readonly environment?: Readonly<Record<string, string>>;
}

export interface LimitedBroker {
  readonly id: number;
  readonly peer: CaudalPeer;
  readonly memory: MemoryLimit;
  /** All on 127.0.0.1. `login` needs TLS and SCRAM-SHA-256. */
  readonly ports: { readonly plain: number; readonly tls: number; readonly login: number };
}

export const scramUser = { name: 'application', password: 'its-secret' } as const;
export const bystanderLoad: WriterLoad = {
  topic: 'bystander',
  partitions: 6,
  recordsPerSecond: 50,
  recordBytes: 1_000,
};

export const skipWithoutLimits = async (): Promise<string | false> =>
  skipWithoutMemoryLimit || skipWithout('python');

export class LimitedCluster {
  readonly brokers: LimitedBroker[] = [];
  authority!: Authority;
  client!: Cluster;
  bystander!: TimedWriter;
  readonly #started = new AsyncDisposableStack();

  static async start(limits: Limits): Promise<LimitedCluster> {
    const cluster = new LimitedCluster();
    try {
      await cluster.#start(limits);
      return cluster;
    } catch (error) {
      await cluster.remove();
      throw error;
    }
  }

  async #start(limits: Limits): Promise<void> {
    this.authority = Authority.create(this.#started.adopt(await temporaryFolder('accident'), removeFolder));
    const settings = {
      'min.insync.replicas': '2',
      'listener.security.protocol.map':
        'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT2:SSL,PLAINTEXT3:SASL_SSL',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
      ...pemSettings(this.authority, this.authority.issue('broker')),
      ...limits.settings,
    };
    const controllers: string[] = [];
    while (controllers.length < 3) controllers.push(`127.0.0.1:${await reservePort()}`);
    for (const id of [1, 2, 3]) await this.#addBroker(id, controllers, { ...limits, settings });
    await Promise.all(this.brokers.map(({ peer }) => peer.start()));
    this.client = this.#started.adopt(ownClient(this.bootstrap), (client) => client.close());
    await this.untilReplicated();
    await this.createTopic(bystanderLoad.topic, bystanderLoad.partitions);
    this.bystander = this.#started.adopt(await TimedWriter.start(this.bootstrap, bystanderLoad), (writer) =>
      writer.kill(),
    );
    await this.bystander.readInGroup();
  }

  async #addBroker(
    id: number,
    controllers: readonly string[],
    { memoryMiB, openFiles, settings = {}, environment = {} }: Limits,
  ): Promise<void> {
    const memory = this.#started.use(new MemoryLimit(memoryMiB * 2 ** 20));
    const within = [
      ...memory.within,
      ...(openFiles === undefined ? [] : ['prlimit', `--nofile=${openFiles}`]),
      'env',
      ...Object.entries(environment).map(([name, value]) => `${name}=${value}`),
    ];
    const tls = await reservePort();
    const login = await reservePort();
    const args = [
      ['--node-id', String(id), '--controller', controllers[id - 1]!, '--peers', controllers.join()],
      ['--listener', `127.0.0.1:${tls}`, '--listener', `127.0.0.1:${login}`],
      scramArguments(scramUser.name, scramUser.password),
    ].flat();
    const peer = await caudalPeer({ args, settings, host: { address: '127.0.0.1', within } });
    this.#started.defer(() => peer.remove());
    this.brokers.push({
      id,
      peer,
      memory,
      ports: { plain: Number(peer.bootstrap.split(':')[1]), tls, login },
    });
  }

  get bootstrap(): string {
    return this.brokers.map(({ peer }) => peer.bootstrap).join();
  }

  /** The highest resident memory that one of the running processes has had. */
  get peakMiB(): number {
    return Math.max(...this.brokers.map(({ peer }) => useOf(peer.pid!).peakMiB));
  }

  async createTopic(name: string, partitions: number, replicationFactor = 3): Promise<void> {
    const [created] = await createTopics(this.client, [
      { name, partitions, replicationFactor, configs: new Map() },
    ]);
    if (created?.error !== undefined) throw created.error;
    await this.client.routeWhenReady(name);
  }

  untilReplicated(): Promise<void> {
    return untilReplicated(this.brokers.map(({ peer }) => peer));
  }

  assertNoKills(): void {
    assert.deepEqual(
      this.brokers.map(({ memory }) => memory.kills),
      [0, 0, 0],
      'kills at the memory limit',
    );
  }

  /** No broker has died, and the bystanders have lost nothing. It ends their work. */
  async assertUnharmed(): Promise<void> {
    this.assertNoKills();
    await this.untilReplicated();
    const { acknowledged, ...faults } = await this.bystander.audit();
    assert.ok(acknowledged > 0);
    assert.deepEqual(faults, { lost: 0, moved: 0, repeated: 0, errors: [] });
  }

  remove(): Promise<void> {
    return this.#started.disposeAsync();
  }
}
