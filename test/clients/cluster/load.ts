/**
 * Real clients that write to a topic with three replicas, and read from it, while a test causes faults. They show that the cluster
 * works again after each fault, and finally that no acknowledged record is lost, changed, moved or stored twice.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Prng } from '../../../common/base/prng.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { describeQuorum } from '../../../client/admin/quorum-description.ts';
import { describeTopics, type PartitionDescription } from '../../../client/admin/topics.ts';
import { Auditor } from '../../support/history/auditor.ts';
import { clusterAt } from '../../support/history/chaos-cluster.ts';
import {
  type EnduranceClient,
  kafkaJs,
  type Member,
  platformatic,
  startReader,
  startWriter,
} from '../chaos/fleet.ts';
import { type Anomaly, History } from '../../support/history/history.ts';
import type { CaudalCluster } from '../../support/caudal-cluster.ts';
import { patienceMs } from '../../support/patience.ts';

export const topic = 'replicated';
export const partitions = 6;
const replicationFactor = 3;
const targets = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }));
/** Each writer must get this many more records through, in each partition, after a fault. */
const progress = 8;

/** These clients ask the same broker for the new leaders as long as it accepts connections, even if it has lost the cluster. */
const asksOneBroker: ReadonlySet<string> = new Set([kafkaJs.name, platformatic.name]);

export interface LoadOptions {
  readonly cluster: CaudalCluster;
  readonly writers: readonly EnduranceClient[];
  /** Reads all partitions without a group. */
  readonly reader?: EnduranceClient;
  readonly recordsPerSecond: number;
  readonly seed: number;
}

export class ClusterLoad {
  readonly cluster: CaudalCluster;
  /** For requests while no fault is active. */
  readonly client: Cluster;
  readonly random: Prng;
  readonly history: History;
  readonly baseTimestamp: number = Date.now();
  readonly writers: Member[] = [];
  readonly #readers: Member[] = [];
  readonly #recordsPerSecond: number;

  private constructor({ cluster, writers, recordsPerSecond, seed }: LoadOptions) {
    this.#recordsPerSecond = recordsPerSecond;
    this.cluster = cluster;
    this.client = clusterAt(cluster.bootstrap, patienceMs);
    this.random = new Prng(seed);
    this.history = new History({
      exactlyOnce: (writer) => writers.find(({ name }) => name === writer)?.idempotent ?? true,
    });
  }

  /** Resolves when all clients work. */
  static async start(options: LoadOptions): Promise<ClusterLoad> {
    const load = new ClusterLoad(options);
    try {
      await load.#start(options);
      return load;
    } catch (error) {
      await load.kill();
      throw error;
    }
  }

  async #start({ writers, reader }: LoadOptions): Promise<void> {
    const { client, history } = this;
    const [created] = await createTopics(client, [
      { name: topic, partitions, replicationFactor, configs: new Map() },
    ]);
    assert.equal(created?.error, undefined);
    const { bootstrap } = this.cluster;
    for (const one of writers) this.writers.push(await this.startWriter(one, one.name));
    const trimmed = new Set<string>();
    if (reader !== undefined)
      this.#readers.push(
        await startReader({
          bootstrap,
          history,
          targets,
          trimmed,
          client: reader,
          name: `${reader.name}-reader`,
        }),
      );
    await this.untilAllProgress();
  }

  /** The history checks its records. */
  startWriter(client: EnduranceClient, name: string): Promise<Member> {
    const { cluster, history, baseTimestamp } = this;
    const records = { baseTimestamp, targets, recordsPerSecond: this.#recordsPerSecond, codec: 'none' };
    return startWriter({ ...records, bootstrap: cluster.bootstrap, history, client, name });
  }

  /** The writers that must go on while a broker accepts connections, but is paused or has lost the cluster. */
  get independentWriters(): readonly Member[] {
    return this.writers.filter(({ name }) => !asksOneBroker.has(name));
  }

  /** Resolves when each writer has got more records through in each partition. */
  async untilAllProgress(watched: readonly Member[] = this.writers): Promise<void> {
    const before = new Map(watched.map((writer) => [writer, new Map(writer.acknowledgedIn)]));
    const until = performance.now() + patienceMs;
    const stuckPartitions = (writer: Member): readonly string[] =>
      targets
        .map(({ partition }) => `${topic}-${partition}`)
        .filter((name) => {
          const first = before.get(writer)?.get(name) ?? 0;
          return (writer.acknowledgedIn.get(name) ?? 0) < first + progress;
        });
    while (watched.some((writer) => stuckPartitions(writer).length > 0)) {
      const stuck = watched
        .filter((writer) => stuckPartitions(writer).length > 0)
        .map((writer) => `${writer.name} in ${stuckPartitions(writer).join(' ')}: ${writer.words}`);
      assert.ok(performance.now() < until, `writers that make no progress:\n${stuck.join('\n')}`);
      await sleep(50);
    }
  }

  /** Waits until all partitions are as wanted. During a fault, `client` must use only brokers that it does not concern. */
  async untilPartitions(
    areWanted: (one: PartitionDescription) => boolean,
    client: Cluster = this.client,
  ): Promise<readonly PartitionDescription[]> {
    const until = performance.now() + patienceMs;
    for (;;) {
      let found: readonly PartitionDescription[] = [];
      try {
        const [described] = await describeTopics(client, [topic]);
        found = described?.topic?.partitions ?? [];
      } catch (error) {
        // The broker that was asked has just ended.
        if (!(error instanceof KafkaClientError)) throw error;
      }
      if (found.length === partitions && found.every(areWanted)) return found;
      assert.ok(performance.now() < until, `partitions: ${JSON.stringify(found)}`);
      await sleep(100);
    }
  }

  /** Resolves when every replica is in sync, and every voter runs. */
  async untilWhole(): Promise<void> {
    await this.untilPartitions(({ isr }) => isr.length === replicationFactor);
    await this.cluster.untilReplicated();
  }

  /** Returns a broker that leads a partition. */
  async someLeader(): Promise<number> {
    return this.random.pick(await this.untilPartitions(({ leader }) => leader >= 0)).leader;
  }

  /** Returns the active controller. */
  async quorumLeader(): Promise<number> {
    const quorum = await this.client.retry(() => describeQuorum(this.client));
    assert.ok(quorum !== undefined && quorum.leaderId > 0, 'a healthy quorum has a leader');
    return quorum.leaderId;
  }

  /** Ends the clients after their last record, reads everything, and returns what contradicts the acknowledgements. */
  async finish(): Promise<{ readonly anomalies: readonly Anomaly[]; readonly records: number }> {
    const { writers, history, client } = this;
    await Promise.all(writers.map((writer) => writer.finish(patienceMs)));
    for (const { name, failures, words } of writers) assert.equal(failures, 0, `${name}:\n${words}`);
    history.expectWholeLog('auditor');
    const auditor = new Auditor(history, this.baseTimestamp, [{ topic, partitions }]);
    const records = await auditor.read(client, 'auditor');
    for (const reader of this.#readers) await reader.finish(patienceMs);
    return { anomalies: history.check(), records };
  }

  async kill(): Promise<void> {
    for (const member of [...this.writers, ...this.#readers]) await member.kill();
    this.client.close();
  }
}
