/** Three whole brokers on simulated machines, which form a cluster, and a client. For tests of what administrators see. */
import type { Broker } from '../../../broker/broker.ts';
import type { BrokerOptions } from '../../../broker/parts/context.ts';
import type { PartitionImage } from '../../../broker/core/metadata/partition-image.ts';
import { createTopicsApi, createTopicsRequest } from '../../../common/protocol/generated/create-topics.ts';
import { createTopicsRequestTopic } from '../../../common/protocol/generated/create-topics.ts';
import { startBroker } from './sim-broker.ts';
import { SimClient } from './sim-client.ts';
import type { SimMachine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';

/** Settings of the broker at 10.0.0.`id`. Brokers 1 to 3 form the cluster. */
export const memberSettings = (id: number): readonly string[] => [
  `node.id=${id}`,
  `broker.rack=zone-${id}`,
  `listeners=PLAINTEXT://10.0.0.${id}:9092,CONTROLLER://10.0.0.${id}:9093`,
  'controller.listener.names=CONTROLLER',
  'controller.quorum.bootstrap.servers=10.0.0.1:9093,10.0.0.2:9093,10.0.0.3:9093',
];

export class ClusterOfThree {
  readonly world: SimWorld;
  readonly machines: readonly SimMachine[];
  readonly client: SimClient;
  /** By id. A broker that was killed stays in the map until it starts again. */
  readonly brokers: Map<number, Broker> = new Map();
  readonly #settings: readonly string[];

  /** `settings` are for all brokers, each as `name=value`. */
  constructor(seed: number, settings: readonly string[] = []) {
    this.#settings = settings;
    this.world = new SimWorld(seed);
    this.machines = [1, 2, 3].map((id) => this.world.machine(`10.0.0.${id}`));
    this.client = new SimClient(this.world.machine('10.0.0.9'), this.machines);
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
        const settings = [...memberSettings(id), ...this.#settings];
        this.brokers.set(id, await startBroker(machine, { settings, ...(onWait && { onWait }) }));
      }),
    );
  }

  kill(id: number): void {
    this.machines[id - 1]!.kill();
  }

  /** Starts all brokers. Resolves when each one knows that all have joined the metadata quorum. */
  async startAll(): Promise<void> {
    await this.start([1, 2, 3]);
    await this.until(() => this.brokers.values().every(({ quorum }) => quorum!.node.raft.voters.size === 3));
  }

  async until(isTrue: () => boolean): Promise<void> {
    while (!isTrue()) await this.world.sleep(10);
  }

  /**
   * Creates a topic, and resolves when all replicas are in sync. `placement`: the number of partitions with three replicas each, or the
   * brokers of the only partition, the leader first.
   */
  async create(
    name: string,
    placement: number | readonly number[],
    configs: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const topic = createTopicsRequestTopic({
      name,
      ...(typeof placement === 'number'
        ? { numPartitions: placement, replicationFactor: 3 }
        : {
            numPartitions: -1,
            replicationFactor: -1,
            assignments: [{ partitionIndex: 0, brokerIds: [...placement] }],
          }),
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    });
    await this.client.cluster.askAdmin(createTopicsApi, createTopicsRequest({ topics: [topic] }));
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
