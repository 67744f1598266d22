/** A running cluster of three brokers of one kind, with the functions that a benchmark needs. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../client/cluster.ts';
import { KafkaClientError } from '../client/errors.ts';
import { describeQuorum } from '../client/admin/quorum-description.ts';
import { describeTopics } from '../client/admin/topics.ts';
import { ownClient } from '../test/support/own-client.ts';
import type { Broker } from './broker.ts';

const pollMs = 10;
const inSyncLimitMs = 300_000;

export class BrokerCluster {
  /** By node ID. */
  readonly brokers: ReadonlyMap<number, Broker>;
  readonly #client: Cluster;

  constructor(brokers: ReadonlyMap<number, Broker>) {
    this.brokers = brokers;
    this.#client = ownClient(this.bootstrap);
  }

  get bootstrap(): string {
    return Array.from(this.brokers.values(), ({ peer }) => peer.bootstrap).join();
  }

  get ids(): readonly number[] {
    return [...this.brokers.keys()];
  }

  get first(): Broker {
    return this.broker(this.ids[0] ?? 0);
  }

  get pids(): readonly number[] {
    return Array.from(this.brokers.values(), ({ pid }) => pid);
  }

  others(id: number): readonly number[] {
    return this.ids.filter((other) => other !== id);
  }

  broker(id: number): Broker {
    const broker = this.brokers.get(id);
    if (broker === undefined) throw new Error(`there is no broker ${id}`);
    return broker;
  }

  /** Returns the ID of the active controller. The metadata of Apache Kafka names any broker instead. */
  async controllerId(): Promise<number> {
    const quorum = await this.#client.retry(() => describeQuorum(this.#client));
    if (quorum === undefined) throw new Error('the metadata quorum has no leader');
    return quorum.leaderId;
  }

  /** Waits until exactly these brokers are in the ISR of every partition. `pause` runs before each look. */
  async untilInSync(
    topics: readonly string[],
    brokers: readonly number[],
    pause = (): Promise<void> => sleep(pollMs * topics.length),
  ): Promise<void> {
    const wanted = sorted(brokers);
    const deadline = performance.now() + inSyncLimitMs;
    for (;;) {
      await pause();
      const present = await this.#inSyncReplicas(topics);
      if (present !== undefined && present.every((ids) => sorted(ids) === wanted)) return;
      if (performance.now() > deadline) {
        throw new Error(`expected an ISR of ${wanted}, but found ${JSON.stringify(present)}`);
      }
    }
  }

  /** Returns the ISR of each partition. Undefined while a broker that has just died or started cannot say. */
  async #inSyncReplicas(topics: readonly string[]): Promise<(readonly number[])[] | undefined> {
    try {
      const described = await describeTopics(this.#client, topics);
      if (described.some(({ topic }) => topic === undefined)) return undefined;
      return described.flatMap(({ topic }) => topic?.partitions.map(({ isr }) => isr) ?? []);
    } catch (error) {
      if (error instanceof KafkaClientError && error.retriable) return undefined;
      throw error;
    }
  }

  async remove(): Promise<void> {
    this.#client.close();
    await Promise.all(Array.from(this.brokers.values(), ({ peer }) => peer.remove()));
  }
}

const sorted = (ids: readonly number[]): string => ids.toSorted((a, b) => a - b).join();
