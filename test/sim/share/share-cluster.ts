/** A cluster of whole brokers with a share group: producers, workers, a stranger who acknowledges the records of others, and an administrator. */
import assert from 'node:assert/strict';
import type { LedSharePartition } from '../../../broker/host/share/leader/led-share-partition.ts';
import { shareStateTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { isPeerFailure } from '../../../common/peer/peer-connection.ts';
import { Violation } from '../../support/violation.ts';
import { FaultyCluster, orders } from '../cluster/faulty-cluster.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { SimShareSession } from '../world/sim-share-session.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { QueueAdministrator, takesLetters } from './queue-administrator.ts';
import { isHeld, nameOf, type QueueMoment } from './queue-history.ts';
import { readQueueLogs } from './queue-logs.ts';
import { produceJobs, produceTransactions } from './queue-producers.ts';
import {
  groupId,
  groupSettingsOf,
  letterTopic,
  locksMax,
  type QueueRules,
  shareBrokerSettings,
  someRules,
} from './queue-rules.ts';
import { attempted, type QueueCase, type QueueScene } from './queue-scene.ts';
import { StoredHistory } from './stored-history.ts';

/** Less than the shortest lock, so a look sees each delivery that ends with the expiry of its lock. */
const lookMs = 200;
const drainMsMax = 90_000;

export class ShareCluster extends FaultyCluster implements QueueScene {
  readonly rules: QueueRules;
  readonly uncommitted: Set<string> = new Set();
  readonly cases: Map<QueueCase, number> = new Map();
  readonly #administrator: QueueAdministrator;
  readonly #words: readonly string[];
  readonly #onChange: (name: string) => void;
  /** They end after the faults. */
  #tasks: readonly Promise<void>[] = [];

  constructor(world: SimWorld, words: readonly string[], onChange: (name: string) => void) {
    super(world, 3, 1, shareBrokerSettings);
    this.rules = someRules(this.prng, words);
    this.#words = words;
    this.#onChange = onChange;
    // With more workers than partitions, several share one.
    const machines = Array.from({ length: this.prng.between(4, 6) }, (_, at) => this.clientMachine(20 + at));
    this.#administrator = new QueueAdministrator(this, machines);
  }

  get now(): QueueMoment {
    return { ms: this.world.timers.nowMs, stateEnd: this.agreement.committedEnd(`${shareStateTopicName}-0`) };
  }

  count(name: QueueCase, times = 1): void {
    this.cases.set(name, (this.cases.get(name) ?? 0) + times);
  }

  async begin(): Promise<void> {
    const { cluster } = this.admin;
    await this.untilFormed();
    const topics = [
      { name: orders.topic, partitions: orders.partitions, configs: new Map<string, string>() },
      { name: letterTopic, partitions: 2, configs: new Map([[takesLetters, 'true']]) },
    ].map((topic) => ({ ...topic, replicationFactor: 3 }));
    for (const { error } of await createTopics(cluster, topics)) assert.equal(error, undefined);
    await alterConfigs(
      cluster,
      { type: 'group', name: groupId },
      { set: groupSettingsOf(this.rules), remove: [] },
    );
    await this.untilWhole();
    this.#tasks = [
      this.#administrator.run(this.#words, this.#onChange),
      produceJobs(this, this.client(11).cluster),
      produceTransactions(this, this.client(12).cluster),
      this.#intrude(this.clientMachine(13)),
    ];
    for (const task of [...this.#tasks, this.#watchLeaders()]) this.world.watch(task);
    await this.world.sleep(1_000);
  }

  override replaceMember(): void {
    this.#administrator.replaceWorker();
  }

  get #ledPartitions(): LedSharePartition[] {
    return this.brokers.flatMap((broker) => [...(broker.shareLeader()?.partitions.all() ?? [])]);
  }

  async #watchLeaders(): Promise<void> {
    for (; ; await this.world.sleep(lookMs))
      for (const { key, loaded } of this.#ledPartitions) {
        const ranges = loaded?.partition.ranges ?? [];
        const size = ranges.reduce((sum, { first, end }) => sum + end - first, 0);
        if (size > locksMax) throw new Violation(`a leader keeps ${size} records, more than the lock limit`);
        if (size === locksMax) this.count('full window');
        if (ranges.some(({ isBlocked }) => isBlocked)) this.count('record behind its key');
        if (loaded?.deadLetters.problem !== undefined) this.count('waiting dead letter');
        for (const { first, end, deliveryCount } of ranges)
          for (let offset = first; offset < end && deliveryCount > 0; offset++) {
            const record = this.#administrator.lives.at(-1)!.of({ partition: key.partition, offset });
            record.deliveryCount = Math.max(record.deliveryCount, deliveryCount);
          }
      }
  }

  async #intrude({ ports }: SimMachine): Promise<void> {
    for (; !this.isSettling; await this.world.sleep(this.prng.below(2_000))) {
      const records = this.#administrator.lives.at(-1)!.records();
      const lock = records.find((one) => isHeld(one.lock, this.world.timers.nowMs))?.lock;
      if (lock === undefined) continue;
      let session: SimShareSession | undefined;
      try {
        session = await SimShareSession.connect(ports, lock.address, {
          groupId,
          memberId: 'stranger',
          partitions: [],
        });
        await session.fetch({ maxWaitMs: 0 });
        const error = await session.acknowledge([{ ...lock.record, type: 'accept' }]);
        if (error === 'NONE') throw new Violation(`another member has acknowledged ${nameOf(lock.record)}`);
        if (error === 'INVALID_RECORD_STATE') this.count('refused stranger');
      } catch (error) {
        if (!isPeerFailure(error)) throw error;
      }
      session?.disconnect();
    }
  }

  /** Ends all faults. Each record must then finish. Returns the number of accepted ones. */
  async settle(): Promise<number> {
    this.endFaults();
    await this.until('all brokers serve', () => this.brokers.length === this.servers.length);
    await Promise.all(this.#tasks);
    await this.untilWhole();
    const backlog = await this.#drain();
    await this.#administrator.stopWorkers();
    // A broken invariant tells more than the backlog that follows from it.
    await this.#checkHistory();
    if (backlog !== undefined) throw new Violation(`the group does not finish its records: ${backlog}`);
    await this.until(
      'the leaders keep no sessions and no records',
      () =>
        this.brokers.every((broker) => (broker.shareLeader()?.sessions.size ?? 0) === 0) &&
        this.#ledPartitions.every(
          ({ loaded, waiters }) => waiters.size + (loaded?.partition.ranges.length ?? 0) === 0,
        ),
    );
    return this.cases.get('accept') ?? 0;
  }

  /** Resolves with undefined when each start offset is at the end of its log, or else with the last offsets. */
  async #drain(): Promise<string | undefined> {
    const { side, partitionCount } = this.#administrator;
    for (const endMs = this.world.timers.nowMs + drainMsMax; ; await this.world.sleep(500)) {
      const offsets = String(await attempted(side.offsets()));
      const ends = Array.from({ length: partitionCount }, (_, partition) => {
        const name = `${orders.topic}-${partition}`;
        return `${name} ${this.agreement.committedEnd(name)} 0`;
      });
      if (offsets === String(ends.sort()) && this.#areTransactionsEnded) return undefined;
      if (this.world.timers.nowMs > endMs) return `${offsets} in place of ${String(ends)}`;
    }
  }

  get #areTransactionsEnded(): boolean {
    return this.brokers
      .flatMap(({ replicas }) => replicas.topicByName(orders.topic)?.replicas ?? [])
      .every((one) => one?.leader === undefined || one.lastStableOffset === one.stored.log.logEndOffset);
  }

  async #checkHistory(): Promise<void> {
    const { lives, deletions } = this.#administrator;
    const logs = await readQueueLogs(this.admin.cluster, this.rules.isCommitted);
    for (const life of lives) {
      for (const partition of logs.jobs.keys()) new StoredHistory(life, partition, logs, deletions).check();
      this.count('retry after a back-off', life.checkBackoffs());
      for (const records of life.partitions.values()) {
        const epochs = records
          .values()
          .flatMap(({ deliveries }) => deliveries.map(({ epochMin }) => epochMin));
        this.count('new leader of a partition with deliveries', Math.max(0, new Set(epochs).size - 1));
      }
    }
    this.count('dead letter', logs.letters.size);
    const { partitions } = this.topics.find(({ name }) => name === shareStateTopicName)!;
    this.count('new share coordinator', partitions[0]!.leaderEpoch);
  }
}
