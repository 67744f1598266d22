/**
 * A cluster of whole brokers with writers (acks=all, idempotent), transactions, a reader, a consumer group, and a topic that is deleted
 * and created again. The history checks the responses that the clients got. In the end, all replicas must be in sync and have equal logs.
 */
import assert from 'node:assert/strict';
import type { Offset } from '../../../common/base/brand.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import { latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import { Auditor } from '../../support/history/auditor.ts';
import type { History, Placed } from '../../support/history/history.ts';
import { Violation } from '../../support/violation.ts';
import { SimWriter } from '../world/sim-writer.ts';
import { CheckedHistory, type RecordEvent } from '../world/checked-history.ts';
import { wholeLog } from '../world/whole-log.ts';
import type { SimClient } from '../world/sim-client.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { readForever } from '../world/sim-reader.ts';
import { ledger, TransactionTraffic } from '../transactions/transaction-traffic.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { CommittedPositions } from './committed-positions.ts';
import { FaultyCluster, orders } from './faulty-cluster.ts';
import { GroupMember } from './group-member.ts';
import { ReplicaInvariants } from './replica-invariants.ts';
import { ShortLivedTopic, shortLivedTopic } from './short-lived-topic.ts';

const groupId = 'billing';
/** A broker that does not return with the others stays away for this time. */
const absenceMs = 30_000;
const readPauseMs = 200;
const checkPauseMs = 10;

export interface ClientPace {
  readonly writePauseMsMax: number;
  /** Factor for the pauses of all other clients. */
  readonly calmness: number;
  /** Factor for the polls and timeouts of followers and group members. Idle requests are most of the work in a long run. */
  readonly patience: number;
}

export class BrokersUnderFaults extends FaultyCluster {
  readonly #history: History = new CheckedHistory((event, placed) => this.#checkCommitted(event, placed));
  readonly #auditor = new Auditor(this.#history, simEpochMs, [orders]);
  readonly #committed = new CommittedPositions();
  readonly #invariants = new ReplicaInvariants(orders.topic);
  readonly #shortLived: ShortLivedTopic;
  /** Machines with a member of the consumer group. */
  readonly #members: SimMachine[] = [];
  #writers: readonly SimWriter[] = [];
  #transactions: TransactionTraffic | undefined;
  readonly #writePauseMsMax: number;
  readonly #calmness: number;
  readonly #memberPauseMsMax: number;

  constructor(world: SimWorld, brokers: number, { writePauseMsMax, calmness, patience }: ClientPace) {
    super(world, brokers, patience);
    this.#writePauseMsMax = writePauseMsMax;
    this.#calmness = calmness;
    this.#memberPauseMsMax = Math.min(500 * calmness, 3_000 * patience);
    this.#shortLived = new ShortLivedTopic(world, this.client(11), calmness);
  }

  /** Creates the topic, and starts the clients. */
  async begin(): Promise<void> {
    const { world, machines } = this;
    await this.untilFormed();
    const topics = [orders, ledger].map(({ topic: name, partitions }) => {
      return { name, partitions, replicationFactor: -1, configs: new Map<string, string>() };
    });
    for (const created of await createTopics(this.admin.cluster, topics))
      assert.equal(created.error, undefined);
    this.#writers = [12, 13].map(
      (host, index) =>
        new SimWriter({
          ...orders,
          name: `writer-${index}`,
          machine: this.clientMachine(host),
          broker: machines,
          history: this.#history,
          baseTimestamp: simEpochMs,
          prng: this.prng.fork(),
          pauseMsMax: this.#writePauseMsMax,
        }),
    );
    for (const { done } of this.#writers) world.watch(done);
    this.#transactions = new TransactionTraffic({
      brokers: machines,
      machine: (at) => this.clientMachine(20 + at),
      prng: this.prng.fork(),
      calmness: this.#calmness,
    });
    for (const task of this.#transactions.tasks) world.watch(task);
    for (const host of [14, 15]) {
      const machine = this.clientMachine(host);
      this.#members.push(machine);
      this.#joinGroup(machine);
    }
    const history = this.#history;
    const pauseMs = readPauseMs * this.#calmness;
    const reader = { topic: orders, auditor: this.#auditor, history, name: 'reader', pauseMs };
    world.watch(readForever({ ...reader, world, client: this.client(16) }));
    world.watch(this.#shortLived.run());
    world.watch(this.#observe(this.client(17), pauseMs));
    world.watch(this.#checkReplicas());
  }

  /** The history checks that the ends of the partitions never decrease. */
  async #observe({ cluster }: SimClient, pauseMs: number): Promise<never> {
    const { topic, partitions: length } = orders;
    const query = { topic, partitions: Array.from({ length }, (_, at) => at), timestamp: latestTimestamp };
    for (;;) {
      const ends = await listOffsets(cluster, query).catch((error: unknown) => {
        if (!(error instanceof KafkaClientError && error.retriable)) throw error;
      });
      for (const [partition, end] of ends ?? [])
        this.#history.sawHighWatermark('observer', `${topic}-${partition}`, end);
      await this.world.sleep(pauseMs);
    }
  }

  async #checkReplicas(): Promise<never> {
    for (;;) {
      this.#invariants.check(this.brokers);
      await this.world.sleep(checkPauseMs * this.#calmness);
    }
  }

  /** Writers and readers learn only of committed records. */
  #checkCommitted(event: RecordEvent, { partition, offset }: Placed): void {
    if (offset >= this.agreement.committedEnd(partition))
      this.world.fail(new Violation(`offset ${offset} of ${partition} is ${event} before it is committed`));
  }

  #joinGroup(machine: SimMachine): void {
    const group = { groupId, topic: orders, positions: this.#committed, pauseMsMax: this.#memberPauseMsMax };
    const member = new GroupMember({ ...group, machine, brokers: this.machines, auditor: this.#auditor });
    this.world.watch(member.done);
  }

  /** The process of a member ends without leaving the group. A new one joins. */
  override replaceMember(): void {
    const machine = this.prng.pick(this.#members);
    machine.kill();
    this.#joinGroup(machine);
  }

  /** Number of records or transactions that each writer knows to be stored. */
  get #progress(): readonly number[] {
    const records = this.#writers.map(({ acknowledgements }) => acknowledgements);
    return [...records, ...(this.#transactions?.committed ?? [])];
  }

  async #expectWrites(timeoutMs?: number): Promise<void> {
    const before = this.#progress;
    const haveMore = (): boolean => this.#progress.every((count, index) => count > before[index]!);
    await this.until('every writer makes progress', haveMore, timeoutMs);
  }

  /**
   * Ends all faults, and expects progress. One broker may stay away for a while: the others are a majority. Returns the number of
   * acknowledged records.
   */
  async settle(mayBeWithoutOne: boolean): Promise<number> {
    const { world, prng, servers } = this;
    this.endFaults();
    if (mayBeWithoutOne) {
      const absent = prng.pick(servers);
      // A process that was resumed must not be killed in the same event.
      await world.sleep(1);
      absent.kill(absenceMs);
      // A topic that was created during the faults may have no other complete replica. So only the first topic is expected to go on.
      await this.#expectWrites(absenceMs);
      absent.startAtOnce();
    }
    await this.until('all brokers serve', () => this.brokers.length === this.servers.length);
    const { lives } = this.#shortLived;
    await this.#expectWrites();
    await this.until('a topic is created and deleted', () => this.#shortLived.lives > lives);
    for (const writer of this.#writers) await writer.finish();
    await this.#transactions!.finish();
    await this.until('all transactions have ended', () => this.#transactions!.areEnded(this.brokers));
    await this.untilWhole();
    await this.#checkLogs();
    await this.#checkGroup();
    await this.#transactions!.check(this.admin.cluster);
    this.#history.expectWholeLog('last reader');
    await this.#auditor.read(this.admin.cluster, 'last reader');
    assert.deepEqual(this.#history.check(), []);
    return this.#history.acknowledgements;
  }

  /** All replicas know which records are committed, and have the same bytes for them. */
  async #checkLogs(): Promise<void> {
    for (const { name, partitions } of this.topics) {
      if (name === shortLivedTopic) continue;
      for (const index of partitions.keys()) {
        const replicas = this.brokers.flatMap(
          (broker) => broker.replicas.visibleTopicByName(name)?.replicas[index] ?? [],
        );
        if (name === orders.topic)
          await this.until('all replicas know the high watermark', () =>
            replicas.every(({ highWatermark, stored }) => highWatermark === stored.log.logEndOffset),
          );
        const end = Math.min(...replicas.map(({ highWatermark }) => highWatermark)) as Offset;
        const logs = await Promise.all(replicas.map(({ stored }) => wholeLog(stored.log, end)));
        for (const log of logs) assert.ok(log.equals(logs[0]!), `the replicas of ${name}-${index} differ`);
      }
    }
  }

  /** The group reaches the ends of the partitions, and its offsets are where its members know them. */
  async #checkGroup(): Promise<void> {
    const [first] = this.brokers;
    const ends = Array.from(
      { length: orders.partitions },
      (_, index) => first!.replicas.visibleTopicByName(orders.topic)?.replicas[index]?.highWatermark ?? 0,
    );
    await this.until('the group reads everything', () =>
      ends.every((end, partition) => this.#committed.of(partition) >= end),
    );
    for (const { partition, offset } of await committedOffsets(this.admin.cluster, groupId))
      this.#committed.fetched(partition, Number(offset), ends[partition]!);
  }
}
