/** Three brokers of Caudal or Kafka under a steady load. Each has its own network, ext4 file system and clock. */
import { existsSync } from 'node:fs';
import { createTopics } from '../../../client/admin/admin.ts';
import { describeQuorum } from '../../../client/admin/quorum-description.ts';
import { describeTopics, type PartitionDescription } from '../../../client/admin/topics.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { BrokerNetwork, skipWithoutBrokerNetwork } from '../broker-network.ts';
import { CaudalCluster } from '../caudal-cluster.ts';
import { ownClient } from '../own-client.ts';
import { patienceMs } from '../patience.ts';
import type { Peer, PeerName } from '../peer.ts';
import { KafkaCluster } from '../programs/kafka-cluster.ts';
import { skipWithout } from '../toolchain.ts';
import { until } from '../until.ts';
import { Machine } from './machine.ts';
import { TimedWriter, type WriterLoad } from './timed-writer.ts';

export const brokerIds: readonly number[] = [1, 2, 3];
export const steadyLoad: WriterLoad = {
  topic: 'steady',
  partitions: 6,
  recordsPerSecond: 30,
  recordBytes: 1_000,
};

/** A wrong clock does its harm within seconds, and Kafka gives leaderships back between two trials. */
const baseSettings = {
  'min.insync.replicas': '2',
  'log.retention.check.interval.ms': '2000',
  'leader.imbalance.check.interval.seconds': '5',
};

export async function skipWithoutSickMachines(): Promise<string | false> {
  if (!existsSync('/dev/fuse') || !existsSync('/dev/loop-control'))
    return 'a sick disk needs FUSE and loop devices';
  return (await skipWithoutBrokerNetwork()) || skipWithout('python', 'cc');
}

export interface SickClusterOptions {
  readonly kind?: PeerName;
  readonly load?: WriterLoad;
  readonly settings?: Readonly<Record<string, string>>;
  readonly jvmFlags?: readonly string[];
  readonly program?: readonly string[];
}

export class SickCluster {
  network!: BrokerNetwork;
  brokers!: ReadonlyMap<number, Peer>;
  writer!: TimedWriter;
  readonly #machines: Machine[] = [];
  readonly #started = new AsyncDisposableStack();

  static async start(options: SickClusterOptions = {}): Promise<SickCluster> {
    const cluster = new SickCluster();
    try {
      await cluster.#start(options);
      return cluster;
    } catch (error) {
      await cluster.remove();
      throw error;
    }
  }

  async #start({ kind = 'caudal', load = steadyLoad, ...options }: SickClusterOptions): Promise<void> {
    const owned = <Thing extends { remove(): Promise<void> }>(thing: Thing): Thing =>
      this.#started.adopt(thing, () => thing.remove());
    this.network = owned(await BrokerNetwork.create(brokerIds.length));
    for (const id of brokerIds) this.#machines.push(owned(await Machine.create(this.network.host(id))));
    const settings = { ...baseSettings, ...options.settings };
    const hostOf = (id: number) => this.machine(id).host;
    const more = { ...options, settings, dataFolderOf: (id: number) => this.machine(id).dataFolder };
    const starting =
      kind === 'kafka'
        ? KafkaCluster.start(brokerIds.length, { ...more, hostOf })
        : CaudalCluster.start(brokerIds.length, settings, hostOf, more);
    this.brokers = owned(await starting).brokers;
    // A process that waits for its disk cannot be killed.
    this.#started.defer(() => this.heal());
    await this.createTopic(load, brokerIds.length);
    await this.untilWhole();
    this.writer = await TimedWriter.start(this.bootstrap, load);
    this.#started.defer(() => this.writer.kill());
    await this.writer.untilAllProgress();
  }

  get bootstrap(): string {
    return Array.from(this.brokers.values(), ({ bootstrap }) => bootstrap).join();
  }

  machine(id: number): Machine {
    return this.#machines[id - 1]!;
  }

  others(id: number): number[] {
    return brokerIds.filter((other) => other !== id);
  }

  async createTopic(
    { topic: name, partitions }: WriterLoad,
    replicationFactor: number,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const topic = { name, partitions, replicationFactor, configs: new Map(Object.entries(configs)) };
    const [created] = await this.#ask(1, (client) => createTopics(client, [topic]));
    if (created?.error !== undefined) throw created.error;
  }

  async controllerId(): Promise<number> {
    const quorum = await this.#ask(1, (client) => client.retry(() => describeQuorum(client)));
    if (quorum === undefined) throw new Error('the metadata quorum has no leader');
    return quorum.leaderId;
  }

  /** The partitions of the steady load, as this broker knows them. */
  async placements(askedId: number): Promise<readonly PartitionDescription[]> {
    const [described] = await this.#ask(askedId, (client) => describeTopics(client, [steadyLoad.topic]));
    return described?.topic?.partitions ?? [];
  }

  /** Waits until each broker knows that all replicas are in sync, and that the preferred ones lead. */
  async untilWhole(): Promise<void> {
    let found: readonly PartitionDescription[] = [];
    const isWhole = ({ leader, replicas, isr }: PartitionDescription): boolean =>
      leader === replicas[0] && isr.length === replicas.length;
    for (const id of brokerIds)
      await until(
        () => `broker ${id} knows ${JSON.stringify(found)}`,
        async () => (found = await this.placements(id)).length > 0 && found.every(isWhole),
        { pauseMs: 500, limitMs: 2 * patienceMs },
      );
  }

  async heal(): Promise<void> {
    for (const machine of this.#machines) await machine.heal();
    await this.network.heal();
  }

  remove(): Promise<void> {
    return this.#started.disposeAsync();
  }

  #ask<Answer>(id: number, ask: (client: Cluster) => Promise<Answer>): Promise<Answer> {
    const client = ownClient(this.brokers.get(id)!.bootstrap);
    return ask(client).finally(() => client.close());
  }
}
