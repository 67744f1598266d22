/** The two clusters of a move, each with three brokers. A test kills one broker of a cluster at a time. */
import assert from 'node:assert/strict';
import { createTopics } from '../../../../client/admin/admin.ts';
import { describeQuorum } from '../../../../client/admin/quorum-description.ts';
import type { Cluster } from '../../../../client/cluster.ts';
import { KafkaClientError } from '../../../../client/errors.ts';
import { CaudalCluster } from '../../../support/caudal-cluster.ts';
import { ownClient } from '../../../support/own-client.ts';
import { patienceMs } from '../../../support/patience.ts';
import { KafkaCluster } from '../../../support/programs/kafka-cluster.ts';
import { startOldKafka, startZooKeeper, untilKnowEachOther } from '../../../support/programs/old-kafka.ts';
import { untilPasses } from '../../../support/until.ts';
import type { DeferredCleanup } from './cleanup.ts';

export type MovedKafkaVersion = '3.9.1' | '4.4';

interface KillableBroker {
  readonly bootstrap: string;
  kill(): Promise<void>;
  start(): Promise<void>;
}

const brokerIds = [1, 2, 3];

const replicated = {
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'offsets.topic.replication.factor': '3',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.replication.factor': '3',
  'transaction.state.log.num.partitions': '3',
  'transaction.state.log.min.isr': '2',
  'group.initial.rebalance.delay.ms': '0',
};

const isPassing = (error: unknown): boolean =>
  error instanceof assert.AssertionError || error instanceof KafkaClientError;

export class MoveCluster {
  readonly bootstrap: string;
  readonly client: Cluster;
  readonly #brokers: ReadonlyMap<number, KillableBroker>;
  readonly #killedIds = new Set<number>();

  constructor(brokers: ReadonlyMap<number, KillableBroker>, later: DeferredCleanup) {
    this.#brokers = brokers;
    this.bootstrap = Array.from(brokers.values(), ({ bootstrap }) => bootstrap).join();
    this.client = ownClient(this.bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
    later(() => this.client.close());
  }

  async createTopic(
    name: string,
    partitions: number,
    configs: ReadonlyMap<string, string> = new Map(),
  ): Promise<void> {
    const [created] = await createTopics(this.client, [{ name, partitions, replicationFactor: 3, configs }]);
    assert.ifError(created!.error);
  }

  /** Only a cluster with ZooKeeper names its controller in the metadata. */
  async activeController(): Promise<number> {
    let id = -1;
    await this.#until(async () => {
      const quorum = await describeQuorum(this.client);
      id = quorum?.leaderId ?? (await this.client.metadata([])).controllerId;
      assert.ok(this.#brokers.has(id), 'the cluster has no active controller');
    });
    return id;
  }

  /** The metadata names a killed broker until the cluster has noticed its death, so this waits for the successor. */
  async leaderOf(topic: string): Promise<number> {
    let id = -1;
    await this.#until(async () => {
      id = (await this.client.metadata([topic])).topics[0]?.partitions[0]?.leaderId ?? -1;
      assert.ok(this.#brokers.has(id) && !this.#killedIds.has(id), `${topic} has no leader`);
    });
    return id;
  }

  kill(id: number): Promise<void> {
    this.#killedIds.add(id);
    return this.#brokers.get(id)!.kill();
  }

  /** Starts a killed broker after the others have noticed its death. ZooKeeper refuses an earlier start. */
  async restart(id: number): Promise<void> {
    await this.#until(async () => {
      const { brokers } = await this.client.metadata([]);
      assert.ok(!brokers.some(({ nodeId }) => nodeId === id), `broker ${id} still counts as alive`);
    });
    await this.#brokers.get(id)!.start();
    this.#killedIds.delete(id);
    await this.untilInSync();
  }

  untilInSync(): Promise<void> {
    return this.#until(async () => {
      const { brokers, topics } = await this.client.metadata(null);
      assert.equal(brokers.length, brokerIds.length);
      const behind = topics.filter(({ partitions }) =>
        partitions.some(({ isrNodes }) => isrNodes.length < brokerIds.length),
      );
      assert.deepEqual(
        behind.map(({ name }) => name),
        [],
      );
    });
  }

  async killAll(): Promise<void> {
    await Promise.all(brokerIds.map((id) => this.kill(id)));
  }

  #until(check: () => Promise<void>): Promise<void> {
    return untilPasses(check, { pauseMs: 300, limitMs: 2 * patienceMs, isRetried: isPassing });
  }
}

export async function startSourceKafka(
  version: MovedKafkaVersion,
  later: DeferredCleanup,
): Promise<MoveCluster> {
  if (version === '4.4') {
    const cluster = await KafkaCluster.start(brokerIds.length, { settings: replicated });
    later(() => cluster.remove());
    return new MoveCluster(cluster.brokers, later);
  }
  const zooKeeper = await startZooKeeper(version);
  later(() => zooKeeper.remove());
  const brokers = new Map<number, KillableBroker>();
  const start = async (id: number): Promise<void> => {
    // The session timeout is Kafka's default. The others notice a killed broker after this time.
    const settings = { ...replicated, 'broker.id': String(id), 'zookeeper.session.timeout.ms': '18000' };
    const broker = await startOldKafka({ version, zooKeeper, settings });
    later(() => broker.remove());
    brokers.set(id, broker);
  };
  await Promise.all(brokerIds.map(start));
  await untilKnowEachOther([...brokers.values()]);
  return new MoveCluster(brokers, later);
}

export async function startCaudalWithRegistry(later: DeferredCleanup): Promise<CaudalCluster> {
  const cluster = await CaudalCluster.start(brokerIds.length, replicated, undefined, { registry: true });
  later(() => cluster.remove());
  return cluster;
}
