/** Three whole brokers on simulated machines, which form a cluster, and a client. For tests of what administrators see. */
import type { Broker } from '../../../broker/broker.ts';
import type { BrokerOptions } from '../../../broker/parts/context.ts';
import type { PartitionImage } from '../../../broker/core/metadata/partition-image.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';
import { startBroker } from './sim-broker.ts';
import { SimClient } from './sim-client.ts';
import type { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';

/** The place of a cluster. Two clusters can share a world if their subnets differ. */
export interface ClusterSite {
  readonly world: SimWorld;
  /** The first three numbers of its addresses. */
  readonly subnet: string;
  /** The brokers that form the cluster. */
  readonly ids: readonly number[];
}

const usualSite = { subnet: '10.0.0', ids: [1, 2, 3] };

/** Settings of the broker whose address ends with `id`. */
export const memberSettings = (
  id: number,
  { subnet, ids }: Omit<ClusterSite, 'world'> = usualSite,
): readonly string[] => [
  `node.id=${id}`,
  `broker.rack=zone-${id}`,
  `listeners=PLAINTEXT://${subnet}.${id}:9092,CONTROLLER://${subnet}.${id}:9093`,
  'controller.listener.names=CONTROLLER',
  `controller.quorum.bootstrap.servers=${ids.map((voter) => `${subnet}.${voter}:9093`).join()}`,
];

export class ClusterOfThree {
  readonly world: SimWorld;
  readonly site: ClusterSite;
  readonly machines: readonly SimMachine[];
  readonly client: SimClient;
  /** By id. A broker that was killed stays in the map until it starts again. */
  readonly brokers: Map<number, Broker> = new Map();
  readonly #settings: readonly string[];

  /** With a seed, the cluster has a world of its own. `settings` are for all brokers, each as `name=value`. */
  constructor(place: number | ClusterSite, settings: readonly string[] = []) {
    this.#settings = settings;
    this.site = typeof place === 'number' ? { ...usualSite, world: new SimWorld(place) } : place;
    this.world = this.site.world;
    this.machines = this.site.ids.map((id) => this.newMachine(id));
    this.client = new SimClient(this.newMachine(9), this.machines);
  }

  /** Adds a machine to the subnet of this cluster. `host` is the last number of its address. */
  newMachine(host: number): SimMachine {
    return this.world.machine(`${this.site.subnet}.${host}`);
  }

  broker(id: number): Broker {
    return this.brokers.get(id)!;
  }

  /** The first partition of a topic, as this broker knows it. */
  partition(topic: string, seenBy = 1): PartitionImage {
    return this.broker(seenBy).metadata.image().topics.visibleByName.get(topic)!.partitions[0]!;
  }

  /** Resolves when these brokers serve. */
  async start(ids: readonly number[], onWait?: BrokerOptions['onWait']): Promise<void> {
    await Promise.all(
      ids.map(async (id) => {
        const machine = this.machines[id - 1]!;
        const settings = [...memberSettings(id, this.site), ...this.#settings];
        this.brokers.set(id, await startBroker(machine, { settings, ...(onWait && { onWait }) }));
      }),
    );
  }

  kill(id: number): void {
    this.machines[id - 1]!.kill();
  }

  /** Starts all brokers. Resolves when each one knows that all have joined the metadata quorum. */
  async startAll(): Promise<void> {
    const { ids } = this.site;
    await this.start(ids);
    await this.until(() =>
      this.brokers.values().every(({ quorum }) => quorum!.node.raft.voters.size === ids.length),
    );
  }

  async until(isTrue: () => boolean): Promise<void> {
    while (!isTrue()) await this.world.sleep(10);
  }

  /**
   * Creates a topic, and resolves when all replicas are in sync. `placement`: the number of partitions with a replica on each broker, or the
   * brokers of the only partition, the leader first.
   */
  async create(
    name: string,
    placement: number | readonly number[],
    configs: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const layout =
      typeof placement === 'number'
        ? { partitions: placement, replicationFactor: this.site.ids.length }
        : { replicas: [placement] };
    await this.client.cluster.askAdmin(createTopicsApi, createTopicsOf([name], { ...layout, configs }));
    await this.until(() => this.isInSync(name));
  }

  /** True if each running broker knows that all replicas of the topic are in sync. */
  isInSync(name: string): boolean {
    return this.brokers.values().every(({ metadata }) => {
      const topic = metadata.image().topics.visibleByName.get(name);
      return topic?.partitions.every(({ isr, replicas }) => isr.length === replicas.length) === true;
    });
  }
}
