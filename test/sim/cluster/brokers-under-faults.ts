/**
 * A cluster of whole brokers with writers (acks=all, idempotent), transactions, a reader, a consumer group, and a topic that is deleted
 * and created again. The history checks the responses that the clients got. In the end, all replicas must be in sync and have equal logs.
 */
import assert from 'node:assert/strict';
import type { Broker } from '../../../broker/broker.ts';
import type { Offset } from '../../../broker/base/brand.ts';
import type { Prng } from '../../../broker/base/prng.ts';
import type { TopicImage } from '../../../broker/core/metadata/topics.ts';
import {
  describeQuorumApi,
  describeQuorumRequest,
  describeQuorumRequestPartition,
  describeQuorumRequestTopic,
} from '../../../broker/protocol/generated/describe-quorum.ts';
import { createTopics } from '../../../client/admin.ts';
import { committedOffsets } from '../../../client/group-offsets.ts';
import { type AuditedTopic, Auditor } from '../../chaos/auditor.ts';
import { History } from '../../chaos/history.ts';
import { Violation } from '../../env/violation.ts';
import { contentOf } from '../../metadata/images.ts';
import { SimServer } from '../brokers/sim-server.ts';
import { SimWriter } from '../brokers/sim-writer.ts';
import { wholeLog } from '../replication/whole-log.ts';
import { SimClient } from '../sim-client.ts';
import { simEpochMs } from '../sim-clock.ts';
import type { SimMachine } from '../sim-machine.ts';
import { readForever } from '../sim-reader.ts';
import { ledger, TransactionTraffic } from '../transactions/transaction-traffic.ts';
import type { SimWorld } from '../sim-world.ts';
import { BrokerAgreement } from './broker-agreement.ts';
import { CommittedPositions } from './committed-positions.ts';
import { GroupMember } from './group-member.ts';
import { ShortLivedTopic, shortLivedTopic } from './short-lived-topic.ts';

export const orders: AuditedTopic = { topic: 'orders', partitions: 3 };
const groupId = 'billing';
const healingMsMax = 90_000;
/** A broker that does not return with the others stays away for this time. */
const absenceMs = 30_000;
const readPauseMs = 200;

export interface ClientPace {
  readonly writePauseMsMax: number;
  /** Factor for the pauses of all other clients. */
  readonly calmness: number;
  /** Factor for the polls and timeouts of followers and group members. Idle requests are most of the work in a long run. */
  readonly patience: number;
}

const settingsOf = (id: number, brokers: number, patience: number): readonly string[] => [
  `node.id=${id}`,
  `listeners=PLAINTEXT://10.0.0.${id}:9092,CONTROLLER://10.0.0.${id}:9093`,
  'controller.listener.names=CONTROLLER',
  `controller.quorum.bootstrap.servers=${Array.from({ length: brokers }, (_, at) => `10.0.0.${at + 1}:9093`).join()}`,
  'default.replication.factor=3',
  'min.insync.replicas=2',
  'auto.create.topics.enable=false',
  'broker.gone.grace.ms=3000',
  'metadata.log.max.record.bytes.between.snapshots=5000',
  `replica.fetch.wait.max.ms=${500 * patience}`,
  `replica.lag.time.max.ms=${2_000 * patience}`,
  'offsets.topic.num.partitions=2',
  'transaction.state.log.num.partitions=2',
  'group.consumer.min.session.timeout.ms=6000',
  `group.consumer.session.timeout.ms=${6_000 * patience}`,
];

export class BrokersUnderFaults {
  readonly world: SimWorld;
  readonly prng: Prng;
  readonly servers: readonly SimServer[];
  readonly admin: SimClient;
  readonly #history: History = new History({ exactlyOnce: () => true });
  readonly #auditor = new Auditor(this.#history, simEpochMs, [orders]);
  readonly agreement: BrokerAgreement;
  readonly #committed = new CommittedPositions();
  readonly #shortLived: ShortLivedTopic;
  /** Addresses of the clients. */
  readonly #clients: string[] = [];
  /** Machines with a member of the consumer group. */
  readonly #members: SimMachine[] = [];
  #writers: readonly SimWriter[] = [];
  #transactions: TransactionTraffic | undefined;
  /** No new fault may begin. */
  isSettling = false;
  /** A replica has a damaged byte. */
  hasDamage = false;
  readonly #writePauseMsMax: number;
  readonly #calmness: number;
  readonly #memberPauseMsMax: number;

  constructor(world: SimWorld, brokers: number, { writePauseMsMax, calmness, patience }: ClientPace) {
    this.world = world;
    this.#writePauseMsMax = writePauseMsMax;
    this.#calmness = calmness;
    this.#memberPauseMsMax = Math.min(500 * calmness, 3_000 * patience);
    this.prng = world.prng.fork();
    this.servers = Array.from(
      { length: brokers },
      (_, at) => new SimServer(world, `10.0.0.${at + 1}`, settingsOf(at + 1, brokers, patience)),
    );
    this.agreement = new BrokerAgreement(this.servers);
    world.afterEachEvent = () => this.agreement.check();
    this.admin = this.#client(10);
    this.#shortLived = new ShortLivedTopic(world, this.#client(11), calmness);
  }

  get machines(): readonly SimMachine[] {
    return this.servers.map(({ machine }) => machine);
  }

  get brokers(): readonly Broker[] {
    return this.servers.flatMap(({ serving }) => serving ?? []);
  }

  /** Both directions between a broker and any other machine, in random order. */
  anyLink(): readonly (readonly [from: string, to: string])[] {
    const { prng } = this;
    const [first, ...others] = prng.shuffle(this.machines.map(({ address }) => address));
    const second = prng.pick([...others, ...this.#clients]);
    return prng.shuffle([[first!, second] as const, [second, first!] as const]);
  }

  #clientMachine(host: number): SimMachine {
    const machine = this.world.machine(`10.0.0.${host}`);
    this.#clients.push(machine.address);
    return machine;
  }

  #client(host: number): SimClient {
    return new SimClient(this.#clientMachine(host), this.machines);
  }

  /** Creates the topic, and starts the clients. */
  async begin(): Promise<void> {
    const { world, machines } = this;
    for (const server of this.servers) await server.untilItServes();
    while (!(await this.canLoseDisk())) await world.sleep(100);
    const topics = [orders, ledger].map(({ topic: name, partitions }) => {
      return { name, partitions, replicationFactor: 3, configs: new Map<string, string>() };
    });
    for (const created of await createTopics(this.admin.cluster, topics))
      assert.equal(created.error, undefined);
    this.#writers = [12, 13].map(
      (host, index) =>
        new SimWriter({
          ...orders,
          name: `writer-${index}`,
          machine: this.#clientMachine(host),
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
      machine: (at) => this.#clientMachine(20 + at),
      prng: this.prng.fork(),
      calmness: this.#calmness,
    });
    for (const task of this.#transactions.tasks) world.watch(task);
    for (const host of [14, 15]) {
      const machine = this.#clientMachine(host);
      this.#members.push(machine);
      this.#joinGroup(machine);
    }
    const history = this.#history;
    const pauseMs = readPauseMs * this.#calmness;
    const reader = { topic: orders, auditor: this.#auditor, history, name: 'reader', pauseMs };
    world.watch(readForever({ ...reader, world, client: this.#client(16) }));
    world.watch(this.#shortLived.run());
  }

  #joinGroup(machine: SimMachine): void {
    const group = { groupId, topic: orders, positions: this.#committed, pauseMsMax: this.#memberPauseMsMax };
    const member = new GroupMember({ ...group, machine, brokers: this.machines, auditor: this.#auditor });
    this.world.watch(member.done);
  }

  /** The process of a member ends without leaving the group. A new one joins. */
  replaceMember(): void {
    const machine = this.prng.pick(this.#members);
    machine.kill();
    this.#joinGroup(machine);
  }

  async until(what: string, isTrue: () => boolean, timeoutMs: number = healingMsMax): Promise<void> {
    const endMs = this.world.timers.nowMs + timeoutMs;
    while (!isTrue()) {
      if (this.world.timers.nowMs > endMs) throw new Violation(`not within ${timeoutMs} ms: ${what}`);
      await this.world.sleep(20);
    }
  }

  /** The topics in the newest metadata. */
  get #topics(): readonly TopicImage[] {
    const images = this.brokers.map(({ metadata }) => metadata.image());
    const [newest] = images.toSorted((left, right) => right.lastContainedOffset - left.lastContainedOffset);
    return [...(newest?.topics.byName.values() ?? [])];
  }

  get #areReplicasInSync(): boolean {
    const partitions = this.#topics.flatMap((topic) => topic.partitions);
    return partitions.every(({ isr, replicas }) => isr.length === replicas.length);
  }

  /** True if all brokers serve, and all replicas are in sync and intact. */
  get hasAllCopies(): boolean {
    if (this.brokers.length < this.servers.length || !this.#areReplicasInSync || this.hasDamage) return false;
    const replicas = this.brokers.flatMap((broker) => [...broker.replicas.replicas()]);
    return !replicas.some(({ stored }) => stored.log.isDamaged);
  }

  /** True if a disk can be lost now: no copy is missing, and the quorum has the present disks of all voters. */
  async canLoseDisk(): Promise<boolean> {
    const partitions = [describeQuorumRequestPartition({ partitionIndex: 0 })];
    const topics = [describeQuorumRequestTopic({ topicName: '__cluster_metadata', partitions })];
    const { cluster } = this.admin;
    const request = describeQuorumRequest({ topics });
    const response = await cluster.retry(() => cluster.askAdmin(describeQuorumApi, request));
    const voters = response.topics[0]?.partitions[0]?.currentVoters ?? [];
    const disks = new Set(this.brokers.map(({ storage }) => storage.identity.directoryId));
    if (!this.hasAllCopies) return false;
    return voters.length >= 3 && voters.every(({ replicaDirectoryId }) => disks.has(replicaDirectoryId));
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
    this.isSettling = true;
    for (const { machine } of servers) {
      machine.resume();
      machine.disk.capacityBytes = Infinity;
      machine.diskSlowness = 1;
    }
    world.network.heal();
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
    await this.until('damaged bytes are replaced', () => !this.hasDamage);
    await this.until('all replicas are in sync', () => this.#areReplicasInSync);
    await this.#checkMetadata();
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
    for (const { name, partitions } of this.#topics) {
      if (name === shortLivedTopic) continue;
      for (const index of partitions.keys()) {
        const replicas = this.brokers.flatMap(
          (broker) => broker.replicas.topicByName(name)?.replicas[index] ?? [],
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
      (_, index) => first!.replicas.topicByName(orders.topic)?.replicas[index]?.highWatermark ?? 0,
    );
    await this.until('the group reads everything', () =>
      ends.every((end, partition) => this.#committed.of(partition) >= end),
    );
    for (const { partition, offset } of await committedOffsets(this.admin.cluster, groupId))
      this.#committed.fetched(partition, offset, ends[partition]!);
  }

  /** All brokers have the same metadata. */
  async #checkMetadata(): Promise<void> {
    const offsets = (): ReadonlySet<number> =>
      new Set(this.brokers.map(({ metadata }) => metadata.image().lastContainedOffset));
    await this.until('all brokers have the newest metadata', () => offsets().size === 1);
    const [first, ...others] = this.brokers.map(({ metadata }) => contentOf(metadata.image()));
    for (const other of others) assert.deepEqual(other, first);
  }
}
