/** Whole brokers that `faults.ts` can disturb, and the checks that all of them recover. Subclasses add the clients. */
import assert from 'node:assert/strict';
import type { Broker } from '../../../broker/broker.ts';
import type { Prng } from '../../../common/base/prng.ts';
import { storedTopics, type TopicImage } from '../../../broker/core/metadata/topics.ts';
import {
  describeQuorumApi,
  describeQuorumRequest,
  describeQuorumRequestPartition,
  describeQuorumRequestTopic,
} from '../../../common/protocol/generated/describe-quorum.ts';
import type { AuditedTopic } from '../../support/history/auditor.ts';
import { Violation } from '../../support/violation.ts';
import { contentOf } from '../metadata/images.ts';
import { SimServer } from '../world/sim-server.ts';
import type { SimBucket } from '../world/sim-bucket.ts';
import { SimClient } from '../world/sim-client.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { SimWorld } from '../world/sim-world.ts';
import { BrokerAgreement } from './broker-agreement.ts';
import { DiskDamage, type Partition, partitionsOf } from './damage/disk-damage.ts';

/** The topic that faults move and damage. */
export const orders: AuditedTopic = { topic: 'orders', partitions: 3 };
const healingMsMax = 90_000;

/** The place of a second cluster in the world of another one. */
export interface SecondSite {
  readonly world: SimWorld;
  /** The first three numbers of its addresses. */
  readonly subnet: string;
  readonly bucket: SimBucket | undefined;
}

const memberSettings = (subnet: string, id: number, brokers: number): readonly string[] => [
  `listeners=PLAINTEXT://${subnet}.${id}:9092,CONTROLLER://${subnet}.${id}:9093`,
  'controller.listener.names=CONTROLLER',
  `controller.quorum.bootstrap.servers=${Array.from({ length: brokers }, (_, at) => `${subnet}.${at + 1}:9093`).join()}`,
  'default.replication.factor=3',
];

/** A single broker runs without a quorum, as it does by default. */
const settingsOf = (subnet: string, id: number, brokers: number, patience: number): readonly string[] => [
  `node.id=${id}`,
  ...(brokers === 1 ? [] : memberSettings(subnet, id, brokers)),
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

export abstract class FaultyCluster {
  readonly world: SimWorld;
  /** A plan replaces it for each fault. */
  prng: Prng;
  readonly servers: readonly SimServer[];
  readonly admin: SimClient;
  readonly agreement: BrokerAgreement;
  /** Addresses of the clients. */
  readonly #clients: string[] = [];
  readonly #subnet: string;
  /** No new fault may begin. */
  isSettling = false;
  readonly damage: DiskDamage;
  /** Called for each place that a fault has damaged. */
  onDamage: (kind: string, description: string) => void = () => {};
  /** The fewest replicas that a move may leave. */
  readonly replicasMin: number = 2;

  /** `patience` is a factor for polls and timeouts. `settings` are for all brokers, or a function of the id. Each is `name=value`. */
  constructor(
    place: SimWorld | SecondSite,
    brokers: number,
    patience: number,
    settings: readonly string[] | ((id: number) => readonly string[]) = [],
  ) {
    const { world, subnet, bucket } =
      place instanceof SimWorld ? { world: place, subnet: '10.0.0', bucket: undefined } : place;
    this.#subnet = subnet;
    this.world = world;
    this.prng = world.prng.fork();
    this.servers = Array.from(
      { length: brokers },
      (_, at) =>
        new SimServer(
          world,
          `${subnet}.${at + 1}`,
          [
            ...settingsOf(subnet, at + 1, brokers, patience),
            ...(typeof settings === 'function' ? settings(at + 1) : settings),
          ],
          bucket,
        ),
    );
    this.damage = new DiskDamage(this.servers);
    this.agreement = new BrokerAgreement(this.servers);
    world.afterEachEvent = () => this.agreement.check();
    this.admin = this.client(10);
  }

  /** Creates the topics, and starts the clients. */
  abstract begin(): Promise<void>;

  /** Ends all faults, and checks the result. Returns the number of acknowledged records. */
  abstract settle(mayBeWithoutOne: boolean): Promise<number>;

  /** Kills a member of a consumer group, if there is one. */
  replaceMember(): void {}

  get machines(): readonly SimMachine[] {
    return this.servers.map(({ machine }) => machine);
  }

  get brokerIds(): readonly number[] {
    return this.servers.map((_, at) => at + 1);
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

  protected clientMachine(host: number): SimMachine {
    const machine = this.world.machine(`${this.#subnet}.${host}`);
    this.#clients.push(machine.address);
    return machine;
  }

  protected client(host: number): SimClient {
    return new SimClient(this.clientMachine(host), this.machines);
  }

  async until(
    what: string | (() => string),
    isTrue: () => boolean,
    timeoutMs: number = healingMsMax,
  ): Promise<void> {
    const endMs = this.world.timers.nowMs + timeoutMs;
    while (!isTrue()) {
      if (this.world.timers.nowMs > endMs)
        throw new Violation(`not within ${timeoutMs} ms: ${typeof what === 'string' ? what : what()}`);
      await this.world.sleep(20);
    }
  }

  /** The topics in the newest metadata, also the deleted ones. */
  get topics(): readonly TopicImage[] {
    const images = this.brokers.map(({ metadata }) => metadata.image());
    const [newest] = images.toSorted((left, right) => right.lastContainedOffset - left.lastContainedOffset);
    return newest === undefined ? [] : [...storedTopics(newest.topics)];
  }

  /** The topics as the faults know them. A subclass may know them also while no broker serves. */
  get knownTopics(): readonly TopicImage[] {
    return this.topics;
  }

  /** The topics whose files may be damaged now. */
  abstract get damageableTopics(): readonly TopicImage[];

  /** All offsets below this one are committed. */
  committedEnd({ topic, index }: Partition): number {
    const copies = this.brokers.map(({ replicas }) => replicas.storedTopic(topic.id)?.replicas[index]);
    return Math.max(0, ...copies.map((replica) => replica?.highWatermark ?? 0));
  }

  get #areReplicasInSync(): boolean {
    const partitions = this.topics.flatMap((topic) => topic.partitions);
    return partitions.every(({ isr, replicas }) => isr.length === replicas.length);
  }

  get #doAllServeInSync(): boolean {
    return this.brokers.length === this.servers.length && this.#areReplicasInSync;
  }

  /** The names of the logs for which a broker reports damage. */
  get #quarantinedLogs(): readonly string[] {
    return this.brokers
      .flatMap((broker) => [...broker.replicas.storedTopics()].flatMap((topic) => topic.replicas))
      .flatMap((replica) => (replica?.stored.log.quarantined.size ? replica.stored.log.name : []));
  }

  /** True if all brokers serve, and all replicas are in sync and intact. */
  get hasAllCopies(): boolean {
    if (!this.#doAllServeInSync || this.#quarantinedLogs.length > 0) return false;
    return this.damage.findDamage(this.topics) === undefined;
  }

  #hasOtherCopies(victim: SimServer): boolean {
    const id = this.servers.indexOf(victim) + 1;
    const partitions = partitionsOf(this.topics);
    return this.#doAllServeInSync && partitions.every((one) => this.damage.copiesOf(one).mayErase(id));
  }

  /**
   * True if the disk of `victim` can be lost now, or any disk without that parameter. Each batch has another intact copy, and the quorum
   * has committed the present disks of all voters.
   */
  async canLoseDisk(victim?: SimServer): Promise<boolean> {
    const partitions = [describeQuorumRequestPartition({ partitionIndex: 0 })];
    const topics = [describeQuorumRequestTopic({ topicName: '__cluster_metadata', partitions })];
    const { cluster } = this.admin;
    const request = describeQuorumRequest({ topics });
    const response = await cluster.retry(() => cluster.askAdmin(describeQuorumApi, request));
    const { currentVoters: voters = [], highWatermark = -1 } = response.topics[0]?.partitions[0] ?? {};
    // The leader names its newest voters. Until they are committed, the other nodes may need the former ones for an election.
    if (voters.some(({ logEndOffset }) => logEndOffset > highWatermark)) return false;
    const disks = new Set(this.brokers.map(({ storage }) => storage.identity.directoryId));
    if (!(victim === undefined ? this.hasAllCopies : this.#hasOtherCopies(victim))) return false;
    return voters.length >= 3 && voters.every(({ replicaDirectoryId }) => disks.has(replicaDirectoryId));
  }

  async untilFormed(): Promise<void> {
    for (const server of this.servers) await server.untilItServes();
    while (this.servers.length > 1 && !(await this.canLoseDisk())) await this.world.sleep(100);
  }

  protected endFaults(): void {
    this.isSettling = true;
    for (const { machine } of this.servers) {
      machine.resume();
      machine.limitDisk(Infinity);
      machine.diskSlowness = 1;
    }
    this.world.network.heal();
  }

  async untilWhole(): Promise<void> {
    const findDamage = (): string | undefined => this.damage.findDamage(this.topics);
    await this.until(
      () => `damaged bytes are replaced: ${findDamage()}`,
      () => findDamage() === undefined,
    );
    await this.until(
      () => `no broker reports damage any more: ${this.#quarantinedLogs.join(', ')}`,
      () => this.#quarantinedLogs.length === 0,
    );
    await this.until('all replicas are in sync', () => this.#areReplicasInSync);
    await this.#checkMetadata();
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
