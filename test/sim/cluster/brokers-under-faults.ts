/**
 * The plain cluster: whole brokers without a bucket or a mirror, and the clients that the plan asks for.
 * `model/` judges what the clients have sent and seen. After the last fault, each client must make progress,
 * and each replica must have all records.
 */
import assert from 'node:assert/strict';
import { storedTopics, type TopicImage } from '../../../broker/core/metadata/topics.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Prng } from '../../../common/base/prng.ts';
import { checkBudgets } from '../product/budgets.ts';
import type { SimDisk } from '../world/sim-disk.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimServer } from '../world/sim-server.ts';
import type { SimWorld } from '../world/sim-world.ts';
import type { ClientScene, SteppingClient } from './clients/client-scene.ts';
import { GroupMember } from './clients/group-member.ts';
import { IdempotentWriter } from './clients/idempotent-writer.ts';
import { committedOffsets } from './clients/offset-reads.ts';
import { RecordDeleter } from './clients/record-deleter.ts';
import { RoamingReader } from './clients/roaming-reader.ts';
import { RoutedClient } from './clients/routed-client.ts';
import { ShortLivedTopic, shortLivedTopic } from './clients/short-lived-topic.ts';
import { Transactor, type TransactorRole } from './clients/transactor.ts';
import type { Partition } from './damage/disk-damage.ts';
import { checkFiles } from './damage/last-files.ts';
import { canLoseBroker, disturbWith } from './faults.ts';
import { FaultyCluster, orders } from './faulty-cluster.ts';
import { compareReplicas, eventually, readReplicas } from './last-reads.ts';
import { ClientHistory } from './model/client-history.ts';
import { CommittedPositions } from './model/committed-positions.ts';
import { keepsAll, nameOf, type TopicPlace } from './model/sent-records.ts';
import { plainFaults } from './plain-faults.ts';
import type { ClusterFeature, ClusterPlan } from './plan.ts';
import { type RunSettings, settingsOf } from './settings.ts';

export interface RunNotes {
  /** Adds a line to the timeline that a failure prints. */
  readonly note: (text: string) => void;
  /** Counts a case for the summary. */
  readonly count: (name: string, times?: number) => void;
}

/** A broker that does not return with the others stays away for this time. */
const absenceMs = 30_000;
/** Clients hurry for this time before a fault. */
const burstMs = 25;
const healingPauseMsMax = 400;

export class BrokersUnderFaults extends FaultyCluster implements ClientScene {
  readonly history: ClientHistory;
  readonly orders: readonly TopicPlace[] = Array.from({ length: orders.partitions }, (_, partition) => ({
    topic: orders.topic,
    partition,
  }));
  readonly ledger: TopicPlace = { topic: 'ledger', partition: 0 };
  readonly calmness: number;
  readonly note: RunNotes['note'];
  readonly count: RunNotes['count'];
  /** Each is the disk as one process sees it. That process may report a fatal error. */
  readonly harmedDisks: Set<SimDisk> = new Set();
  hasSickBroker = false;
  override readonly replicasMin: number = 1;
  readonly #plan: ClusterPlan;
  readonly #settings: RunSettings;
  readonly #settling = Promise.withResolvers<void>();
  readonly #faults: Promise<unknown>[] = [];
  readonly #writers: SteppingClient[] = [];
  readonly #transactors: Transactor[] = [];
  readonly #others: SteppingClient[] = [];
  readonly #members: GroupMember[] = [];
  readonly #groups: CommittedPositions[] = [];
  #shortLived: ShortLivedTopic | undefined;
  #nextFaultAtMs = Infinity;
  #nextHost = 11;

  constructor(world: SimWorld, plan: ClusterPlan, { note, count }: RunNotes) {
    const settings = settingsOf(plan);
    super(world, settings.brokers, settings.patience, settings.ofBrokers);
    this.#plan = plan;
    this.#settings = settings;
    this.calmness = plan.calmness;
    this.note = note;
    this.count = count;
    const promiseOf = (topic: string): RunSettings['promise'] =>
      topic === orders.topic ? settings.promise : keepsAll;
    this.history = new ClientHistory({
      time: world.timers,
      promiseOf,
      producerMs: settings.producerMs,
      count,
    });
    for (const server of this.servers) server.onFatal = (error) => this.#onFatal(server, error);
    this.onDamage = (kind, description) => {
      note(description);
      count(`damage: ${kind}`);
    };
  }

  override get knownTopics(): readonly TopicImage[] {
    return [...storedTopics(this.agreement.newestImage!.topics)];
  }

  /** With the topics of the coordinators. */
  get damageableTopics(): readonly TopicImage[] {
    return this.knownTopics.filter(({ name }) => !name.startsWith(shortLivedTopic));
  }

  /** The clients know it also while no broker serves. */
  override committedEnd(partition: Partition): number {
    const { end, records } = this.history.of({ topic: partition.topic.name, partition: partition.index });
    return Math.max(super.committedEnd(partition), end, records.length);
  }

  has(feature: ClusterFeature): boolean {
    return this.#plan.features.includes(feature);
  }

  newMachine(): SimMachine {
    return this.clientMachine(this.#nextHost++);
  }

  newClient(): Cluster {
    return this.client(this.#nextHost++).cluster;
  }

  pauseMs(prng: Prng, quietMsMax: number): number {
    if (this.isSettling) return prng.below(healingPauseMsMax);
    const quietMs = prng.below(quietMsMax);
    const untilFaultMs = this.#nextFaultAtMs - this.world.timers.nowMs;
    const hurries = untilFaultMs > 0 && prng.chance(0.6);
    return hurries ? Math.min(quietMs, Math.max(0, untilFaultMs - prng.below(burstMs))) : quietMs;
  }

  /** Resolves after this time, or when all faults end. */
  endure(durationMs: number): Promise<void> {
    return Promise.race([this.world.sleep(durationMs), this.#settling.promise]);
  }

  override replaceMember(): void {
    if (this.#members.length === 0) return;
    const at = this.prng.below(this.#members.length);
    this.#members[at] = this.#members[at]!.replace();
  }

  /** Creates the topics, and starts the clients. */
  async begin(): Promise<void> {
    await this.untilFormed();
    const topics = [
      {
        name: orders.topic,
        partitions: orders.partitions,
        replicationFactor: -1,
        configs: this.#settings.ofOrders,
      },
      { name: this.ledger.topic, partitions: 1, replicationFactor: -1, configs: new Map<string, string>() },
    ];
    for (const created of await createTopics(this.admin.cluster, topics))
      assert.equal(created.error, undefined);
    this.#writers.push(...[1, 2].map((number) => new IdempotentWriter(this, `writer-${number}`)));
    const roles = ([1, 2] as const)
      .filter((version) => this.has(`transactions ${version}`))
      .map((version): TransactorRole => ({ transactionalId: `version-${version}`, version }));
    if (this.has('rival producers') && roles.length > 0)
      roles.push({ ...this.prng.pick(roles), version: this.prng.pick(roles).version });
    this.#transactors.push(...roles.map((role, at) => new Transactor(this, `transactor-${at + 1}`, role)));
    for (const protocol of ['classic', 'consumer'] as const) {
      if (!this.has(`${protocol} group`)) continue;
      const role = { protocol, positions: new CommittedPositions(protocol) };
      this.#groups.push(role.positions);
      this.#members.push(new GroupMember(this, role), new GroupMember(this, role));
    }
    this.#others.push(new RoamingReader(this, 'the reader'));
    if (this.has('DeleteRecords')) this.#others.push(new RecordDeleter(this, 'the deleter'));
    for (const client of [...this.#steadyClients, ...this.#members]) client.start();
    if (!this.has('short-lived topic')) return;
    this.#shortLived = new ShortLivedTopic(this, this.client(this.#nextHost++), this.#settings.producerMs);
    this.world.watch(this.#shortLived.run());
  }

  /** Injects the faults of the plan, and resolves at its end. */
  async disturb(): Promise<void> {
    const { timers } = this.world;
    const startMs = timers.nowMs;
    for (const { atMs, fault, durationMs, seed } of this.#plan.actions) {
      this.#nextFaultAtMs = startMs + atMs;
      await this.world.sleep(startMs + atMs - timers.nowMs);
      this.note(`${fault} for ${durationMs} ms`);
      this.prng = new Prng(seed);
      const effect = disturbWith(this, (cluster) => plainFaults[fault]!(cluster, durationMs));
      // `disturbWith` reports the errors.
      const counted = effect.then(
        (hasEffect) => this.count(`fault: ${fault}`, Number(hasEffect)),
        () => undefined,
      );
      this.#faults.push(counted);
    }
    await this.world.sleep(startMs + this.#plan.endMs - timers.nowMs);
  }

  async settle(): Promise<number> {
    this.note('all faults end');
    this.endFaults();
    this.#settling.resolve();
    if (this.has('absent broker')) await this.#goOnWithoutOne();
    await this.#untilAllServe();
    for (const client of this.#steadyClients) client.finish();
    for (const client of this.#steadyClients)
      await this.until(`${client.name} makes progress`, () => client.hasFinished);
    if (this.#shortLived !== undefined) await this.#untilNextLife(this.#shortLived);
    let areOver = false;
    this.world.watch(Promise.all(this.#faults).then(() => (areOver = true)));
    await this.until('all faults have ended', () => areOver);
    await this.#untilGroupsEnd();
    await this.#untilAllServe();
    await this.untilWhole();
    if (this.has('last power cut')) await this.#cutAllPower();
    await this.#checkEnd();
    return this.history.acknowledgements;
  }

  get #steadyClients(): readonly SteppingClient[] {
    return [...this.#writers, ...this.#transactors, ...this.#others];
  }

  #onFatal(server: SimServer, error: Error): void {
    const { disk } = server.machine;
    if (!this.harmedDisks.has(disk)) return this.world.fail(error);
    this.note(`${server.machine.address} ends: ${error.message}`);
    this.count('seen: process that ends after a disk error');
    this.world.timers.after(0, () => {
      if (server.machine.disk === disk) server.kill(this.prng.below(1_000));
    });
  }

  #untilAllServe(): Promise<void> {
    return this.until('all brokers serve', () => {
      for (const server of this.servers) server.startAtOnce();
      return this.brokers.length === this.servers.length;
    });
  }

  /** The other brokers are a majority, so the writers must go on. */
  async #goOnWithoutOne(): Promise<void> {
    const names = this.#plan.actions.map(({ fault }) => fault);
    if (this.servers.length === 1 || !canLoseBroker(names)) return;
    const absent = this.prng.pick(this.servers);
    // A process that was resumed must not be killed in the same event.
    await this.world.sleep(1);
    this.note(`${absent.machine.address} stays away`);
    absent.kill(absenceMs);
    const writers = [...this.#writers, ...(this.has('rival producers') ? [] : this.#transactors)];
    const before = writers.map(({ successes }) => successes);
    const haveMore = (): boolean => writers.every(({ successes }, at) => successes > before[at]!);
    await this.until('every writer makes progress without one broker', haveMore, absenceMs);
  }

  async #untilNextLife(topic: ShortLivedTopic): Promise<void> {
    const { lives } = topic;
    await this.until('a topic is created and deleted', () => topic.lives > lives).catch((error: unknown) => {
      this.note(`the last problem of the short-lived topic: ${topic.problem}`);
      throw error;
    });
  }

  async #untilGroupsEnd(): Promise<void> {
    for (const place of this.orders) {
      const end = this.history.of(place).records.length;
      for (const group of this.#groups)
        await this.until(
          `group ${group.groupId} reads ${nameOf(place)}`,
          () => group.of(place.partition) >= end,
        );
    }
    for (const member of this.#members) member.kill();
  }

  async #cutAllPower(): Promise<void> {
    this.note('the last power cut');
    for (const server of this.servers) server.cutPower(0);
    await this.#untilAllServe();
    await this.untilWhole();
  }

  async #checkEnd(): Promise<void> {
    const client = new RoutedClient(this.newMachine(), this.machines);
    this.note('the last reads');
    await Promise.all([...this.orders, this.ledger].map((place) => readReplicas(this, client, place)));
    this.history.judge();
    for (const transactor of this.#transactors)
      await eventually(this, `${transactor.name} gets its offset`, () =>
        transactor.checkOffset().then(() => true),
      );
    for (const group of this.#groups)
      await eventually(this, `group ${group.groupId} gets its offsets`, async () => {
        const offsets = await committedOffsets(client, group.groupId, this.orders);
        for (const [partition, offset] of offsets.entries())
          group.fetched(partition, offset, group.of(partition));
        return true;
      });
    for (const { name: topic, partitions } of this.has('compaction') ? this.topics : [])
      if (topic.startsWith('__'))
        for (const partition of partitions.keys()) await compareReplicas(this, { topic, partition });
    await checkFiles(this, this.count);
    checkBudgets(this);
    if (this.brokers.some(({ storage }) => storage.store.bypass.syncedBytes > 0))
      this.count('seen: run that is written once');
  }
}
