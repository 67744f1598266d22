/** Three to five whole brokers with a bucket, their clients, and the administrator. */
import type { TopicImage } from '../../../broker/core/metadata/topics.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { Cluster } from '../../../client/cluster.ts';
import { FaultyCluster, orders } from '../cluster/faulty-cluster.ts';
import { brokerPort, withOffsetGaps } from '../world/sim-broker.ts';
import { SimBucket } from '../world/sim-bucket.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimServer } from '../world/sim-server.ts';
import type { NewSimConnection } from '../world/sim-network.ts';
import { withRegistry } from '../world/sim-registry.ts';
import type { SimWorld } from '../world/sim-world.ts';
import type { Account } from './account/account.ts';
import type { FullDisks } from './account/full-disks.ts';
import type { Desk } from './admin/desk.ts';
import { compactedTopic, tidyUp } from './admin/topic-lives.ts';
import { CheckpointedReader } from './clients/checkpointed-reader.ts';
import { ReadingGroup } from './clients/reading-group.ts';
import type { SentValues } from './clients/sent-values.ts';
import { Traffic } from './clients/traffic.ts';
import { FinalChecks } from './final-checks.ts';
import { CheckedReader } from './model/checked-reader.ts';
import { excusedPrefix } from './model/excuses.ts';
import { Ledger } from './model/ledger.ts';
import { OldReader } from './model/old-reader.ts';
import { WatchedBucket } from './model/watched-bucket.ts';
import { Queue } from './queue/queue.ts';
import {
  groupId,
  groupSettingsOf,
  letterTopic,
  shareBrokerSettings,
  takesLetters,
} from './queue/queue-rules.ts';
import { brokersInRacks, locationSettings } from './racks.ts';
import { Registry } from './registry/registry.ts';
import type { Fixture } from './fixture.ts';
import { eraseOneTopic, recoveryWindow, recoveryWindowMs, type Setup, shortPeriodMs } from './setup.ts';

function settingsOf({ features, faults, actions, hasFewCopies }: Setup): string[] {
  return [
    'log.retention.check.interval.ms=1000',
    'log.flush.offset.checkpoint.interval.ms=5000',
    'log.cleaner.backoff.ms=1000',
    'caudal.remote.heartbeat.ms=1000',
    ...(faults.includes('bit rot') ? ['caudal.scrub.period.ms=5000'] : []),
    ...(features.has('queue') ? shareBrokerSettings : []),
    ...(features.has('registry') ? [withRegistry] : []),
    ...(features.has('written once') ? ['log.wal.bypass.bytes=100'] : []),
    ...(features.has('undelete') ? ['caudal.topic.undelete.ms=3600000'] : []),
    ...(features.has('balance') ? ['caudal.balance.delay.ms=1000'] : []),
    ...(features.has('offset gaps') ? [withOffsetGaps] : []),
    ...(features.has('no demotions') ? ['caudal.health.enable=false'] : []),
    ...(features.has('frequent points') ? ['caudal.remote.interval.ms=5000'] : []),
    ...(features.has(recoveryWindow) ? [`caudal.remote.recovery.window.ms=${recoveryWindowMs}`] : []),
    ...(features.has('short periods')
      ? [`caudal.kept.records.ms=${shortPeriodMs}`, `caudal.remote.deleted.topics.ms=${shortPeriodMs}`]
      : []),
    ...(actions.includes(eraseOneTopic) ? ['caudal.remote.deleted.topics.ms=0'] : []),
    // Otherwise a sick follower leaves the in-sync replicas by this timeout, before anything else notices it.
    ...(features.has('sickness') && !hasFewCopies ? ['replica.lag.time.max.ms=10000'] : []),
    // Otherwise the cluster replaces a dead replica before it can fall behind.
    ...(hasFewCopies ? ['broker.gone.grace.ms=30000'] : []),
  ];
}

/** What a cluster of the product shares with the other cluster of its mirror. */
export interface ProductRunParts {
  readonly world: SimWorld;
  readonly note: (text: string) => void;
  readonly count: (name: string, times?: number) => void;
  readonly sent: SentValues;
  readonly account: Account;
}

/** The differences of the cluster that mirrors the first one. */
export interface SecondCluster {
  readonly subnet: string;
  readonly settings: readonly string[];
}

export class ProductCluster extends FaultyCluster implements Fixture {
  readonly setup: Setup;
  readonly ledger: Ledger;
  readonly account: Account;
  readonly bucket: WatchedBucket;
  readonly reader: CheckedReader;
  readonly oldReader: OldReader | undefined;
  readonly topicNames: readonly string[];
  readonly desk: Desk;
  readonly note: (text: string) => void;
  readonly count: (name: string, times?: number) => void;
  readonly namedGroups: Set<string> = new Set();
  sparedFaults: readonly string[] = [];
  disturbedUntilMs = 0;
  fullDiskUntilMs = -1;
  hasSickBroker = false;
  preparedAtMs = 0;
  requestedPoint: Fixture['requestedPoint'] = { atMs: 0, number: Infinity };
  readonly traffic: Traffic;
  readonly job: CheckpointedReader = new CheckpointedReader(this);
  /** Undefined in a run without a schema registry, and before its topic exists. */
  #registry: Registry | undefined;
  /** Each entry has the addresses of a follower and of its leader. */
  readonly #blockedLinks = new Set<string>();
  readonly #fullDisks: FullDisks;
  #nextHost = 11;
  /** The bytes that were counted for each process. */
  readonly #bypassedBytes = new WeakMap<object, number>();

  constructor({ world, note, count, sent, account }: ProductRunParts, setup: Setup, second?: SecondCluster) {
    const server = second === undefined ? world.addBucket() : new SimBucket(world.timers, world.prng.fork());
    const bucket = new WatchedBucket(world, server);
    const place = second === undefined ? world : { world, subnet: second.subnet, bucket: server };
    const { features } = setup;
    const hasRacks = features.has('racks');
    super(place, hasRacks ? brokersInRacks : features.has('balance') ? 4 : 3, 1, (id) => [
      // The default would be 1 for a topic with two replicas.
      'min.insync.replicas=2',
      ...settingsOf(setup),
      ...(hasRacks ? locationSettings(world.prng.seed, id) : []),
      ...(second?.settings ?? []),
    ]);
    this.setup = setup;
    this.note = note;
    this.count = count;
    this.onDamage = (_kind, description) => note(description);
    this.bucket = bucket;
    this.topicNames = [
      orders.topic,
      ...(features.has('compacted') ? [compactedTopic] : []),
      ...(features.has('plain') ? ['events'] : []),
    ];
    this.ledger = new Ledger(world, this.servers, bucket, (excuse) => {
      count(excusedPrefix + excuse);
      return true;
    });
    for (const one of this.servers) one.onFailedStart = this.ledger.excuse;
    this.ledger.clocks.areCompared = !features.has('no demotions');
    this.ledger.electsUncleanly = features.has('automatic elections');
    // The period begins with the election or the plan, which is some time before the model sees the loss.
    if (features.has('short periods')) this.ledger.lostKeptMs = shortPeriodMs / 2;
    this.ledger.lossListeners.push(() => this.count('lost records'));
    this.ledger.startListeners.push(({ name }, _, passed) => {
      if (!name.startsWith('_')) this.count('record that the start passes by itself', passed);
    });
    this.account = account;
    this.#fullDisks = account.watch(this);
    world.network.connectListeners.push((connection) => this.#watchLink(connection));
    this.reader = new CheckedReader(this.newClient(), this.ledger);
    if (features.has('old clients'))
      this.oldReader = new OldReader(this.newClient(), this.ledger, (name) => this.count(name));
    this.traffic = new Traffic(this, sent);
    const queue = features.has('queue') ? new Queue(this) : undefined;
    this.desk = {
      fixture: this,
      cluster: this.newClient(),
      group: new ReadingGroup(this),
      queue,
      whileCommitting: (work) => this.traffic.whileCommitting(work),
    };
    world.afterEachEvent = () => this.check();
  }

  /** Call it after each event. */
  check(): void {
    this.#fullDisks.check();
    this.ledger.check();
    this.#registry?.model.check();
    this.agreement.check();
    if (this.setup.features.has('written once')) this.#countBypasses();
  }

  #countBypasses(): void {
    for (const { serving } of this.servers) {
      const bypass = serving?.storage.store.bypass;
      if (bypass === undefined || bypass.syncedBytes === (this.#bypassedBytes.get(bypass) ?? 0)) continue;
      this.#bypassedBytes.set(bypass, bypass.syncedBytes);
      this.count('run that is written once');
    }
  }

  blockReplication(follower: SimMachine, leader: SimMachine): () => void {
    const link = `${follower.address} ${leader.address}`;
    this.#blockedLinks.add(link);
    return () => void this.#blockedLinks.delete(link);
  }

  /** A connection that has lost bytes stays silent. The quorum has its own port, and goes on. */
  #watchLink({ from, to, port, client }: NewSimConnection): void {
    const addresses = this.machines.map(({ address }) => address);
    if (port !== brokerPort || !addresses.includes(from) || !addresses.includes(to)) return;
    let isSilent = false;
    client.filter = (bytes) => {
      isSilent ||= this.#blockedLinks.size > 0 && this.#blockedLinks.has(`${from} ${to}`);
      return isSilent ? Buffer.alloc(0) : bytes;
    };
  }

  /** A fault that destroys a copy may have waited for this moment since before an action began. */
  override async canLoseDisk(victim?: SimServer): Promise<boolean> {
    return (await super.canLoseDisk(victim)) && this.sparedFaults.length === 0;
  }

  /** While a broker is down, an action may lose or replace records without a fault. */
  get damageableTopics(): readonly TopicImage[] {
    if (this.sparedFaults.length > 0 || this.brokers.length < this.servers.length) return [];
    return this.topics.filter(({ name }) => this.topicNames.includes(name));
  }

  topicNamed(name: string): TopicImage | undefined {
    return this.topics.find((topic) => topic.name === name);
  }

  newMachine(): SimMachine {
    return this.clientMachine(this.#nextHost++);
  }

  newClient(): Cluster {
    const { address, ports } = this.newMachine();
    return new Cluster(ports, {
      bootstrap: this.machines.map((machine) => ({ host: machine.address, port: brokerPort })),
      clientId: address,
      connectTimeoutMs: 1_000,
      requestTimeoutMs: 5_000,
      retryTimeoutMs: 8_000,
    });
  }

  async untilAgreed(): Promise<void> {
    const offsets = (): number[] => this.brokers.map(({ metadata }) => metadata.image().lastContainedOffset);
    // A broker applies a change a moment after the controller has confirmed it.
    await this.world.sleep(100);
    await this.until('the brokers have the same metadata', () => new Set(offsets()).size === 1);
  }

  override replaceMember(): void {
    this.desk.queue?.replaceWorker();
  }

  async begin(): Promise<void> {
    const { group, queue } = this.desk;
    await this.untilFormed();
    await tidyUp(this.desk);
    if (queue !== undefined) {
      this.note(`rules of the share group: ${JSON.stringify(queue.rules)}`);
      const { cluster } = this.admin;
      const letters = {
        name: letterTopic,
        partitions: 1,
        replicationFactor: 3,
        configs: new Map([[takesLetters, 'true']]),
      };
      const [created] = await createTopics(cluster, [letters]);
      if (created!.error !== undefined) throw created!.error;
      await alterConfigs(
        cluster,
        { type: 'group', name: groupId },
        { set: groupSettingsOf(queue.rules), remove: [] },
      );
    }
    if (this.setup.features.has('registry')) this.#registry = await Registry.create(this);
    await this.untilWhole();
    this.preparedAtMs = this.world.timers.nowMs;
    queue?.begin();
    queue?.startWorkers();
    group.start();
    this.job.start();
    this.traffic.start();
    this.#registry?.start();
    await this.world.sleep(3_000);
  }

  override endFaults(): void {
    super.endFaults();
    for (const server of this.servers) server.startAtOnce();
    this.bucket.server.heal();
  }

  /** `work` are the faults that have not ended yet. */
  async settle(_: boolean, work: readonly Promise<void>[] = []): Promise<number> {
    this.endFaults();
    await new FinalChecks(this.desk, this.traffic, this.#registry).run(work);
    this.job.check();
    this.count('record from the bucket', this.reader.resultsFromBucket);
    return this.traffic.acknowledged;
  }
}
