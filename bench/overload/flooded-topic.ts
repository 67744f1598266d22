/** A topic under load, as an observer sees it. Its rate comes from the end offsets, so it is the same for all clients and all `acks`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describeTopics } from '../../client/admin/topics.ts';
import type { Cluster } from '../../client/cluster.ts';
import { latestTimestamp, listOffsets } from '../../client/offsets.ts';
import { ownClient } from '../../test/support/own-client.ts';
import type { BrokerCluster } from '../broker-cluster.ts';

const patienceMs = 120_000;

interface TopicShape {
  readonly name: string;
  readonly partitions: number;
  /** One replica is on the first broker. With three, the brokers take turns to lead. */
  readonly replicas: 1 | 3;
  readonly configs?: Readonly<Record<string, string>>;
}

export class FloodedTopic {
  readonly name: string;
  readonly #partitions: readonly number[];
  readonly #client: Cluster;

  private constructor({ name, partitions }: TopicShape, client: Cluster) {
    this.name = name;
    this.#partitions = Array.from({ length: partitions }, (_, index) => index);
    this.#client = client;
  }

  static async create(
    cluster: BrokerCluster,
    shape: TopicShape,
    owned: AsyncDisposableStack,
  ): Promise<FloodedTopic> {
    const client = ownClient(cluster.bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
    owned.defer(() => client.close());
    const topic = new FloodedTopic(shape, client);
    const ids = cluster.ids.slice(0, shape.replicas);
    const replicas = topic.#partitions.map((partition) =>
      ids.map((_, index) => ids[(partition + index) % ids.length]!),
    );
    const configs = { 'min.insync.replicas': `${Math.min(2, ids.length)}`, ...shape.configs };
    const created = await cluster.first.withClient((admin) =>
      admin.requestTopic(shape.name, { replicas, configs }),
    );
    if (created.errorCode !== 0) throw new Error(`${shape.name}: ${created.errorMessage}`);
    await cluster.untilInSync([shape.name], ids);
    await topic.#records();
    return topic;
  }

  async #records(): Promise<number> {
    const query = { topic: this.name, partitions: this.#partitions, timestamp: latestTimestamp };
    const ends = await listOffsets(this.#client, query);
    return ends.values().reduce((sum, offset) => sum + offset);
  }

  /** The MB of values a second that all in-sync replicas get during this time. */
  async rateDuring(seconds: number, recordBytes: number): Promise<number> {
    const before = await this.#records();
    const fromMs = performance.now();
    await sleep(seconds * 1000);
    const records = (await this.#records()) - before;
    return (records * recordBytes) / 1000 / (performance.now() - fromMs);
  }

  /** Waits until the brokers have worked off what a load has left in their sockets, but at most six minutes. */
  async untilQuiet(): Promise<void> {
    const deadline = performance.now() + 3 * patienceMs;
    while ((await this.rateDuring(1, 1)) > 0)
      if (performance.now() > deadline) throw new Error(`${this.name} still grows without a load`);
  }

  /** The sum of the leader epochs, which counts the elections. */
  async elections(): Promise<number> {
    const [described] = await this.#client.retry(() => describeTopics(this.#client, [this.name]));
    return described!.topic!.partitions.reduce((sum, { leaderEpoch }) => sum + leaderEpoch, 0);
  }
}
