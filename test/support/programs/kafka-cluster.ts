/** Several nodes of Apache Kafka 4.4 that form a cluster. Each one is a broker and a controller, as in `CaudalCluster`. */
import { randomBytes } from 'node:crypto';
import { type BrokerHost, thisMachine } from '../caudal.ts';
import { kafkaNode, type KafkaOptions, type KafkaPeer, reserveKafkaPorts } from './kafka-peer.ts';

interface KafkaClusterOptions extends Pick<KafkaOptions, 'settings' | 'jvmFlags'> {
  readonly hostOf?: (id: number) => BrokerHost;
  readonly dataFolderOf?: (id: number) => string;
  /** host:port of a further listener of each node. Its name is PLAINTEXT2. */
  readonly secondListeners?: readonly string[];
}

export class KafkaCluster {
  /** By node id, from 1 on. */
  readonly brokers: ReadonlyMap<number, KafkaPeer>;

  private constructor(brokers: ReadonlyMap<number, KafkaPeer>) {
    this.brokers = brokers;
  }

  /** Resolves when all nodes serve. All of them vote from the start. */
  static async start(
    size: number,
    {
      settings = {},
      jvmFlags,
      hostOf = () => thisMachine,
      dataFolderOf,
      secondListeners,
    }: KafkaClusterOptions = {},
  ): Promise<KafkaCluster> {
    const ids = Array.from({ length: size }, (_, index) => index + 1);
    const ports = await Promise.all(ids.map(() => reserveKafkaPorts()));
    const controllers = ports.map(({ controller }, index) => `${hostOf(index + 1).address}:${controller}`);
    const voters = controllers.map((address, index) => `${index + 1}@${address}:${newUuid()}`);
    const clusterId = newUuid();
    const common = { roles: 'broker,controller', clusterId, controllers } as const;
    const settingsOf = (id: number): typeof settings => {
      if (secondListeners === undefined) return settings;
      const listeners = [
        `PLAINTEXT://${hostOf(id).address}:${ports[id - 1]!.broker}`,
        `CONTROLLER://${controllers[id - 1]}`,
        `PLAINTEXT2://${secondListeners[id - 1]}`,
      ].join();
      return { ...settings, listeners, 'advertised.listeners': listeners };
    };
    const format = ['--initial-controllers', voters.join()];
    const flags = jvmFlags === undefined ? {} : { jvmFlags };
    const nodes = await Promise.all(
      ids.map((id) =>
        kafkaNode({
          ...common,
          ...flags,
          id,
          format,
          settings: settingsOf(id),
          ports: ports[id - 1]!,
          host: hostOf(id),
          dataFolder: dataFolderOf?.(id),
        }),
      ),
    );
    const cluster = new KafkaCluster(new Map(nodes.map((node, index) => [index + 1, node])));
    try {
      await Promise.all(nodes.map((node) => node.start()));
      return cluster;
    } catch (error) {
      await cluster.remove();
      throw error;
    }
  }

  async remove(): Promise<void> {
    await Promise.all([...this.brokers.values()].map((broker) => broker.remove()));
  }
}

/** A random UUID in the format of Kafka: 16 bytes as base64url. Kafka's tools take a leading `-` for a flag. */
function newUuid(): string {
  const uuid = randomBytes(16).toString('base64url');
  return uuid.startsWith('-') ? newUuid() : uuid;
}
