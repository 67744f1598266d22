/** A cluster whose faults a scenario causes one by one, and whose brokers it can inspect. `brokers` has only those that serve. */
import type { MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { PartitionImage } from '../../../broker/core/metadata/partition-image.ts';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { ClusterOfThree, memberSettings } from '../world/cluster-of-three.ts';
import { wholeLog } from '../world/whole-log.ts';
import { startBroker } from '../world/sim-broker.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { shownValues } from '../../support/wire/responses.ts';

/** The topic of all scenarios. Methods without a topic mean its first partition. */
export const orders = 'orders';

export class ScriptedCluster extends ClusterOfThree {
  /** Settings of the brokers that start from now on, each as `name=value`. */
  readonly settings: string[] = [
    // A story that needs replicas places them itself.
    'default.replication.factor=1',
    // Many stories need a leader that commits alone. The others set `twoInSync`.
    'min.insync.replicas=1',
    'offsets.topic.num.partitions=1',
    'transaction.state.log.num.partitions=1',
  ];
  /** Warnings and errors of all brokers, as `ID: message`. */
  readonly warnings: string[] = [];
  /** By id, the reason that a starting broker gives to its readiness probe. */
  readonly startProblems: Map<number, () => string | undefined> = new Map();
  readonly #machines = [
    ...this.machines,
    this.newMachine(this.machines.length + 1),
    this.newMachine(this.machines.length + 2),
  ];

  machine(id: number): SimMachine {
    return this.#machines[id - 1]!;
  }

  get nowMs(): number {
    return this.world.timers.nowMs;
  }

  /** Resolves directly after the event that makes the condition true. */
  override until(isTrue: () => boolean): Promise<void> {
    return this.world.when(isTrue);
  }

  override async start(ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.startWith(id, [])));
  }

  async startWith(id: number, own: readonly string[]): Promise<void> {
    const { address, ports } = this.machine(id);
    const warn = (message: string): void => void this.warnings.push(`${id}: ${message}`);
    const machine = { address, ports: { ...ports, logger: { ...silentLogger, warn, error: warn } } };
    const settings = [...memberSettings(id, this.site), ...this.settings, ...own];
    this.brokers.set(
      id,
      await startBroker(machine, { settings, onWait: (reason) => this.startProblems.set(id, reason) }),
    );
  }

  override kill(...ids: readonly number[]): void {
    for (const id of ids) {
      this.machine(id).kill();
      this.brokers.delete(id);
    }
  }

  async stop(id: number): Promise<void> {
    await this.broker(id).stop();
    this.kill(id);
  }

  erase(...ids: readonly number[]): void {
    this.kill(...ids);
    for (const id of ids) this.machine(id).replaceDisk();
  }

  /** The machines lose everything that is not synced. Their brokers can start again at once. */
  cutPower(...ids: readonly number[]): void {
    for (const id of ids) {
      this.machine(id).cutPower();
      this.machine(id).powerOn('nothing');
      this.brokers.delete(id);
    }
  }

  /** Until `heal`, nothing that `from` sends arrives at these brokers. */
  cut(from: number, ...to: readonly number[]): void {
    for (const id of to) this.world.network.cut(this.machine(from).address, this.machine(id).address);
  }

  heal(): void {
    this.world.network.heal();
  }

  /** The newest metadata that a broker has. */
  get image(): MetadataImage {
    const images = Array.from(this.brokers.values(), ({ metadata }) => metadata.image());
    return images.reduce((a, b) => (a.lastContainedOffset < b.lastContainedOffset ? b : a));
  }

  partitions(topic: string = orders): readonly PartitionImage[] {
    return this.image.topics.visibleByName.get(topic)?.partitions ?? [];
  }

  override partition(topic: string = orders, seenBy?: number): PartitionImage {
    return seenBy === undefined ? this.partitions(topic)[0]! : super.partition(topic, seenBy);
  }

  /** The active controller, or -1. */
  get controller(): number {
    return this.brokers.keys().find((id) => this.broker(id).quorum!.isHere) ?? -1;
  }

  /** The voters that the active controller knows, sorted. */
  get voters(): readonly number[] {
    const voters = this.brokers.get(this.controller)?.quorum!.node.raft.voters.voters ?? [];
    return voters.map(({ id }) => id).sort();
  }

  isFenced(id: number): boolean {
    return [...this.image.brokers.values()].some((broker) => broker.id === id && broker.fenced);
  }

  /** Resolves when all replicas of all topics are in sync, and each broker knows it. */
  untilWhole(): Promise<void> {
    return this.until(() =>
      [...this.image.topics.visibleByName.values()].every(({ name }) => this.isInSync(name)),
    );
  }

  /** Returns a list with the current value. It grows whenever the metadata of this broker has another one. */
  history(id: number, valueOf: (image: MetadataImage) => string): readonly string[] {
    const { metadata } = this.broker(id);
    const values = [valueOf(metadata.image())];
    metadata.subscribe((image) => {
      if (valueOf(image) !== values.at(-1)) values.push(valueOf(image));
    });
    return values;
  }

  replica(id: number, topic: string = orders, partition = 0): Replica {
    return this.broker(id).replicas.visibleTopicByName(topic)!.replicas[partition]!;
  }

  log(id: number, topic: string = orders, partition = 0): PartitionLog {
    return this.replica(id, topic, partition).stored.log;
  }

  /** The values in the files of a replica, committed or not. */
  async values(id: number, partition = 0): Promise<readonly string[]> {
    return shownValues({ records: await wholeLog(this.log(id, orders, partition)) });
  }

  /** The partition folders of a broker, without the random part of their names. */
  folders(id: number): readonly string[] {
    const names = this.machine(id)
      .disk.list('/data')
      .map(({ name }) => name.replace(/\.\w+-/, ' '));
    return names.filter((name) => name.startsWith(orders)).sort();
  }
}
