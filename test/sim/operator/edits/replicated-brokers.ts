/**
 * Brokers in memory that also have partitions and voters, so that a simulation can tell what a user has left.
 * A replica is complete or empty. Each step copies to empty replicas, and moves one replica of each log.
 */
import type { ClusterOverview } from '../../../../common/admin-api/cluster-overview.ts';
import type { BrokerAddress, Setting } from '../../../../operator/broker-cluster/broker-admin.ts';
import { MemoryBrokers } from '../memory-brokers.ts';

export interface ModelLog {
  readonly name: string;
  replicas: readonly number[];
  /** The replicas whose volumes have all records. */
  readonly copies: Set<number>;
}

const logOn = (name: string, replicas: readonly number[]): ModelLog => ({
  name,
  replicas,
  copies: new Set(replicas),
});

export class ReplicatedBrokers extends MemoryBrokers {
  override replicationFactorMax = 3;
  /** Its replicas are the voters. */
  readonly metadata: ModelLog = logOn('metadata', [1, 2, 3]);
  readonly partitions: ModelLog[] = [0, 1, 2].map((index) => logOn(`orders-${index}`, [1, 2, 3]));
  /** The zone in which each broker has last served. */
  readonly zones: Map<number, string> = new Map();
  #serving: ReadonlySet<number> = new Set();
  readonly #settings = new Map<string, readonly Setting[]>();

  get logs(): readonly ModelLog[] {
    return [this.metadata, ...this.partitions];
  }

  /** The brokers that may keep replicas. */
  get staying(): readonly number[] {
    return [...this.registered].filter((id) => this.#markOf(id, 'broker.drain') !== 'true');
  }

  addSingleCopy(id: number): void {
    this.partitions.push(logOn(`single-${this.partitions.length}`, [id]));
  }

  erase(id: number): void {
    for (const { copies } of this.logs) copies.delete(id);
  }

  /** Returns the logs with three replicas that would take no writes without these brokers. */
  stoppedWithout(ids: readonly number[]): readonly string[] {
    return this.logs
      .filter((log) => log.replicas.length > 1 && this.#inSync(log, ids).length < 2)
      .map(({ name }) => name);
  }

  /** `serving` has the zones of the brokers whose pods are ready. */
  step(serving: ReadonlyMap<number, string>): void {
    this.#serving = new Set(serving.keys());
    for (const [id, zone] of serving) this.zones.set(id, zone);
    if (!this.#hasQuorum) return;
    for (const log of this.logs.filter((each) => this.#inSync(each).length > 0)) {
      this.#moveOne(log);
      for (const id of log.replicas) if (serving.has(id)) log.copies.add(id);
    }
  }

  /** No edit changes a setting, and describing them takes most of the time of a reconciliation. */
  override async settings(address: BrokerAddress): Promise<readonly Setting[]> {
    const settings = this.#settings.get(address.host) ?? (await super.settings(address));
    this.#settings.set(address.host, settings);
    return settings;
  }

  override async overview(address: BrokerAddress): Promise<ClusterOverview> {
    const overview = await super.overview(address);
    const brokers = overview.brokers.map((broker) => {
      const own = this.partitions.filter(({ replicas }) => replicas.includes(broker.id));
      return {
        ...broker,
        voter: this.metadata.replicas.includes(broker.id),
        replicas: own.length,
        notInSync: own.filter((log) => !this.#inSync(log).includes(broker.id)).length,
      };
    });
    return { ...overview, brokers, quorumLeader: this.#hasQuorum ? this.#inSync(this.metadata)[0]! : -1 };
  }

  override async avoidableLosses(_: BrokerAddress, ids: readonly number[]): Promise<string> {
    const offline = this.partitions.filter((log) => ids.length > 1 && this.#inSync(log, ids).length === 0);
    return [...this.stoppedWithout(ids), ...offline.map(({ name }) => name)].join(', ');
  }

  override async offlinePartitions(): Promise<readonly string[]> {
    return this.partitions.filter((log) => this.#inSync(log).length === 0).map(({ name }) => name);
  }

  get #hasQuorum(): boolean {
    return this.#inSync(this.metadata).length >= 2;
  }

  #inSync({ copies }: ModelLog, without: readonly number[] = []): readonly number[] {
    return [...copies].filter((id) => this.#serving.has(id) && !without.includes(id));
  }

  #markOf(id: number, name: string): string | undefined {
    return [...this.volumes.values()].find((volume) => volume.id === id)?.altered.get(name);
  }

  /** A replica leaves a drained broker, a zone that has another replica, or the busier broker of its zone. */
  #moveOne(log: ModelLog): void {
    const { staying, zones } = this;
    const loadOf = (id: number): number => this.logs.filter(({ replicas }) => replicas.includes(id)).length;
    const free = staying.filter((id) => this.#serving.has(id) && !log.replicas.includes(id));
    for (const from of log.replicas) {
      const others = log.replicas.filter((id) => id !== from);
      const isApart = (id: number): boolean => others.every((other) => zones.get(other) !== zones.get(id));
      const isBetter = (id: number): boolean =>
        !isApart(from) || (others.length > 0 && this.#serving.has(from) && loadOf(id) + 1 < loadOf(from));
      const apart = free.filter(isApart);
      const to = staying.includes(from) ? apart.find(isBetter) : (apart[0] ?? free[0]);
      if (to === undefined) continue;
      log.replicas = [...others, to];
      log.copies.delete(from);
      return;
    }
  }
}
