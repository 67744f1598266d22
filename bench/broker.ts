/** A running broker of either kind: creates topics for a regime, and connects admin clients. */
import { setFeatureLevel } from '../client/admin/features.ts';
import { ownClient } from '../test/support/own-client.ts';
import type { Peer, PeerName } from '../test/support/peer.ts';
import { AdminClient } from './admin-client.ts';

/** Where records must be before the broker acknowledges them. */
export type Durability = 'durable' | 'page cache';

/** Settings of each kind of broker for each regime, by their Kafka names. */
type RegimeConfigs = Readonly<
  Record<PeerName, Readonly<Record<Durability, Readonly<Record<string, string>>>>>
>;

export const topicConfigs: RegimeConfigs = {
  kafka: { durable: { 'flush.messages': '1' }, 'page cache': {} },
  caudal: { durable: {}, 'page cache': { 'flush.mode': 'replicated' } },
};

export interface TopicOptions {
  readonly partitions: number;
  readonly regime: Durability;
  /** Topic configs in addition to those of the regime. */
  readonly config?: Readonly<Record<string, string>>;
  /** IDs of the brokers with a replica, this one first. Default: all brokers. */
  readonly replicas?: readonly number[];
}

/** A running broker, with the functions that a benchmark needs. */
export class Broker {
  readonly peer: Peer;
  readonly port: number;
  readonly #kind: PeerName;
  readonly #replicas: readonly number[] | undefined;
  #topics = 0;

  /** @param replicas IDs of all brokers of its cluster, its own ID first. Undefined for a single broker. */
  constructor(kind: PeerName, peer: Peer, replicas?: readonly number[]) {
    this.#kind = kind;
    this.#replicas = replicas;
    this.peer = peer;
    this.port = Number(peer.bootstrap.split(':')[1]);
  }

  get pid(): number {
    if (this.peer.pid === undefined) {
      throw new Error(`${this.#kind} is not running`);
    }
    return this.peer.pid;
  }

  /**
   * Creates a topic and waits until all its partitions have a leader that answers. In a cluster, this broker leads all partitions,
   * and every other broker has a replica. So a load tool needs only the address of this broker.
   */
  async createTopic({
    partitions,
    regime,
    config: own,
    replicas = this.#replicas,
  }: TopicOptions): Promise<string> {
    const name = `bench-${this.port}-${(this.#topics += 1)}`;
    const configs = { ...topicConfigs[this.#kind][regime], ...own };
    const layout =
      replicas === undefined
        ? { partitions }
        : { replicas: Array.from({ length: partitions }, () => replicas) };
    await this.withClient(async (client) => {
      await client.createTopic(name, { configs, ...layout });
      if (this.#replicas !== undefined) await client.untilReplicated(name, partitions);
    });
    return name;
  }

  async deleteTopic(name: string): Promise<void> {
    await this.withClient((client) => client.deleteTopic(name));
  }

  async setFeatureLevel(name: string, level: number): Promise<void> {
    const client = ownClient(this.peer.bootstrap);
    await setFeatureLevel(client, { name, level, validateOnly: false }).finally(() => client.close());
  }

  async withClient<Result>(use: (client: AdminClient) => Promise<Result>): Promise<Result> {
    const client = await AdminClient.connect(this.port);
    try {
      return await use(client);
    } finally {
      client.close();
    }
  }
}
