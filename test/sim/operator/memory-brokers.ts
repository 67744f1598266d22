/**
 * Brokers in memory, as the BrokerCluster controller sees them. They start with a settings file or reject it, and show and alter
 * settings by the tables and rules of the real broker. Their volumes keep broker id, cluster id and dynamic settings.
 */
import assert from 'node:assert/strict';

import { loadConfig } from '../../../broker/config.ts';
import { parseConfigFile } from '../../../broker/os/config-file.ts';
import { settingsProblems } from '../../../broker/process/settings.ts';
import { brokerAlterProblem } from '../../../broker/core/config/config-validation.ts';
import {
  brokerConfigEntries,
  type BrokerConfigLayers,
} from '../../../broker/core/config/effective-config.ts';
import { settingLayers } from '../../../operator/broker-cluster/settings/setting-layers.ts';
import type { BucketStatus } from '../../../common/admin-api/bucket-status.ts';
import type { BrokerOverview, ClusterOverview } from '../../../common/admin-api/cluster-overview.ts';
import type { RestoreProgress } from '../../../common/admin-api/restore-progress.ts';
import type { StoppingLoss } from '../../../common/admin-api/stopping-loss.ts';
import {
  type DescribeBalanceResponse,
  describeBalanceResponse,
  describeBalanceResponseBroker,
} from '../../../common/protocol/generated/describe-balance.ts';
import type {
  BrokerAddress,
  BrokerAdmin,
  BrokerDisk,
  BrokerIdentity,
  Setting,
  SettingsChange,
  TlsIdentity,
  VolumeSpace,
} from '../../../operator/broker-cluster/broker-admin.ts';
import { BrokerRefusal, BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import type { BrokerModel, StartedPod } from './memory-workloads.ts';

interface Volume {
  readonly id: number;
  /** Replicas that the broker has. A drained one loses them. */
  replicas?: number;
  keptBytes?: number;
  leavingLogs?: number;
  /** Undefined means `the-cluster`. */
  readonly clusterId?: string;
  readonly altered: Map<string, string>;
}

interface Broker extends Volume {
  readonly started: ReadonlyMap<string, string>;
}

const types = {
  boolean: 'boolean',
  int: 'number',
  short: 'number',
  long: 'number',
  double: 'number',
  list: 'list',
} as const;

export class MemoryBrokers implements BrokerModel, BrokerAdmin {
  readonly volumes: Map<string, Volume> = new Map();
  /** Cluster-wide dynamic settings, which somebody else altered. */
  readonly alteredForAll: Map<string, string> = new Map();
  /** Every change of a dynamic setting, as text. */
  readonly alterations: string[] = [];
  readonly featureLevels: Map<string, number> = new Map([['transaction.version', 1]]);
  starts = 0;
  /** Cluster id of the next volume that is formatted. */
  nextClusterId = 'the-cluster';
  /** Health problem that all brokers report until a restart. */
  failedDisk = '';
  /** Health problem that all brokers report, and that no restart clears. */
  illness = '';
  /**
   * Makes the next `starts` starts fail with the message `words`, whatever the settings. Example: a volume that is read-only for a
   * moment.
   */
  passing: { readonly words: string; starts: number } | undefined;
  /** What would be unavailable if a broker stopped now, but not later. */
  losses = '';
  /** Ids of running brokers that are in sync with no partition, as with a full disk. They may stop at any time. */
  readonly outOfSync: Set<number> = new Set();
  /** Ids of the brokers that the controller has demoted for a slow disk. */
  readonly slowDisks: Set<number> = new Set();
  #syncMs = 300;
  /** Returns the reason why the broker with this id is not ready; empty if it is ready. */
  unreadiness: (id: number) => string = () => '';
  /** The progress that the broker with this id reports while it restores from the bucket. */
  restoreOf: (id: number) => RestoreProgress | undefined = () => undefined;
  /** Settings that the brokers reject in a check, as those of an older release do. */
  unknownSettings: readonly string[] = [];
  /** The same as `losses` for several brokers that would stop together. */
  lossesOfSeveral = '';
  /** False: a drained broker keeps its replicas. */
  movesReplicas = true;
  /** Bytes that a broker has of the replicas that are not in sync. */
  copied = 0;
  /** What producers write to each broker. */
  bytesInPerSecond = 0;
  /** The file system of the broker with this id. A replica has 1 GB. */
  spaceOf: (id: number) => VolumeSpace = () => ({ totalBytes: 1e10, freeBytes: 9e9 });
  /** The highest number of replicas of a topic. */
  replicationFactorMax = 1;
  unreplicatedTopics: readonly string[] = [];
  stoppingLosses: readonly StoppingLoss[] | undefined = [];
  /** False for brokers of release 0.2.0. */
  tellsMachines = true;
  /** False for brokers before release 0.5.0. */
  tellsBalance = true;
  /** What the broker with this id reports about the bucket of its settings. */
  bucketOf: (id: number) => Partial<BucketStatus> = () => ({});
  /** Ids of the clusters that have restore points in the bucket. */
  readonly savedClusters: Set<string> = new Set();
  /** Ids of the brokers that the cluster knows. */
  readonly registered: Set<number> = new Set();
  /** Called before each request. It may throw to simulate a broker that does not answer. */
  intercept: (() => void) | undefined;
  /** Decides whether brokers and a client trust each other. */
  handshake: (identity: TlsIdentity) => boolean = () => true;
  readonly #brokers = new Map<string, Broker>();
  /** By their layers. Each pass of the controller asks for them, and they take long to compute. */
  readonly #settings = new Map<string, readonly Setting[]>();

  start({
    ip,
    volume,
    settings,
    brokerId,
    advertised,
    machine,
    ...expected
  }: StartedPod): string | undefined {
    const file = parseConfigFile(settings, 'broker.yaml');
    const problems = settingsProblems(file as Record<string, string>);
    if (problems.length > 0) return problems.join('; ');
    if (this.passing !== undefined && this.passing.starts-- > 0) return this.passing.words;
    const { static: started } = loadConfig({
      flags: [],
      environment: { CAUDAL_ADVERTISED_LISTENERS: advertised, CAUDAL_BROKER_MACHINE: machine },
      file,
    });
    let known = this.volumes.get(volume);
    const found = known === undefined ? undefined : (known.clusterId ?? 'the-cluster');
    const { clusterId, peers } = expected;
    if (clusterId !== '' && found === undefined && peers === '')
      return `log directory /var/lib/caudal has no data of cluster ${clusterId}: its files are gone`;
    if (clusterId !== '' && found !== undefined && found !== clusterId)
      return `log directory /var/lib/caudal belongs to cluster ${found}, not to ${clusterId}`;
    if (known === undefined) {
      const source = clusterId === '' ? (started.get('caudal.remote.restore') ?? '') : '';
      const restored = [...this.savedClusters].find((id) =>
        ['auto', 'latest', id].includes(source.split('@')[0]!),
      );
      if (restored === undefined && source !== '' && source !== 'auto')
        return 'cannot restore: the bucket has no restore point; check its URL, also the prefix';
      known = { id: brokerId, altered: new Map(), clusterId: restored ?? this.nextClusterId };
      this.volumes.set(volume, known);
    }
    this.#brokers.set(ip, { ...known, started });
    this.registered.add(known.id);
    this.starts++;
    this.failedDisk = '';
    return undefined;
  }

  stop(ip: string): void {
    this.#brokers.delete(ip);
  }

  /** The settings with which the running brokers have started. */
  get startSettings(): readonly ReadonlyMap<string, string>[] {
    return Array.from(this.#brokers.values(), ({ started }) => started);
  }

  async accepts({ host }: BrokerAddress, identity: TlsIdentity): Promise<boolean> {
    return this.#brokers.has(host) && this.handshake(identity);
  }

  /** Effective value of a setting of the broker at `ip`. */
  valueOf(ip: string, name: string): string | null | undefined {
    const broker = this.#brokers.get(ip);
    if (broker === undefined) return undefined;
    return brokerConfigEntries(this.#layers(broker)).find((entry) => entry.name === name)?.value;
  }

  async identity({ host }: BrokerAddress): Promise<BrokerIdentity> {
    const { id, clusterId = 'the-cluster' } = this.#at(host);
    const restore = this.restoreOf(id);
    return {
      ...(restore && { restore }),
      id,
      clusterId,
      version: '1.0.0',
      serving: this.unreadiness(id) === '',
      health: this.unreadiness(id) || this.failedDisk || this.illness,
      restartHelps: this.failedDisk !== '',
    };
  }

  async problemsOf(
    { host }: BrokerAddress,
    settings: ReadonlyMap<string, string>,
  ): Promise<readonly string[]> {
    this.#at(host);
    const unknown = this.unknownSettings.filter((name) => settings.has(name));
    return [
      ...unknown.map((name) => `file: ${name} has no effect in Caudal`),
      ...settingsProblems(Object.fromEntries(settings)),
    ];
  }

  async settings({ host, usesTls, kafkaPort }: BrokerAddress): Promise<readonly Setting[]> {
    const layers = this.#layers(this.#at(host));
    const [, listener] =
      new RegExp(`(\\w+)://:${kafkaPort}`).exec(layers.static.get('listeners') ?? '') ?? [];
    const protocols = layers.static.get('listener.security.protocol.map')?.split(',');
    assert.ok(
      protocols?.includes(`${listener}:${usesTls ? 'SSL' : 'PLAINTEXT'}`),
      'the operator uses the protocol of the port',
    );
    const key = JSON.stringify([[...layers.broker], [...layers.cluster], [...layers.static]]);
    if (!this.#settings.has(key)) this.#settings.set(key, settingsOf(layers));
    return this.#settings.get(key)!;
  }

  async disk({ host }: BrokerAddress): Promise<BrokerDisk> {
    const { replicas = 0, keptBytes = 0, leavingLogs = 0 } = this.#volumeOf(this.#at(host).id) ?? {};
    return { storedBytes: replicas * 1e9, keptBytes, leavingLogs };
  }

  async space({ host }: BrokerAddress): Promise<VolumeSpace> {
    return this.spaceOf(this.#at(host).id);
  }

  async copiedBytes(): Promise<number> {
    return this.copied;
  }

  async bucket({ host }: BrokerAddress): Promise<BucketStatus> {
    const { id, started } = this.#at(host);
    const url = started.get('caudal.remote.url') ?? null;
    const sound = { url, isTested: true, problem: null, pendingBytes: 0, storedBytes: 0, restorePoint: null };
    return { ...sound, ...this.bucketOf(id) };
  }

  async overview({ host }: BrokerAddress): Promise<ClusterOverview> {
    this.#at(host);
    const running = new Map(Array.from(this.#brokers.values(), ({ id, started }) => [id, started] as const));
    return {
      quorumLeader: Math.min(...running.keys()),
      replicationFactorMax: this.replicationFactorMax,
      topicsAtMax: ['orders'],
      unreplicatedTopics: this.unreplicatedTopics,
      ...(this.stoppingLosses && { stoppingLosses: this.stoppingLosses }),
      brokerProblems: Array.from(this.slowDisks, (broker) => ({
        broker,
        cause: 'slow-disk',
        isDemoted: true,
        forMs: 0,
        message: `Broker ${broker} has a slow disk, and is demoted.`,
        detail: `A sync takes ${this.#syncMs++} ms.`,
      })),
      brokers: [...this.registered].map((id) => {
        const volume = this.#volumeOf(id);
        const draining = volume?.altered.get('broker.drain') === 'true';
        if (draining && this.movesReplicas) volume!.replicas = 0;
        return {
          id,
          state: running.has(id) ? 'active' : 'fenced',
          absence: (volume?.altered.get('broker.absence') as BrokerOverview['absence']) ?? 'gone',
          rack: null,
          ...(this.tellsMachines && { machine: running.get(id)?.get('broker.machine') ?? null }),
          voter: !draining,
          draining,
          leaders: 0,
          replicas: volume?.replicas ?? 0,
          notInSync: this.outOfSync.has(id) ? 1 : 0,
        };
      }),
    };
  }

  /** Reports a load that needs neither more nor fewer brokers. */
  async balance({ host }: BrokerAddress): Promise<DescribeBalanceResponse | undefined> {
    this.#at(host);
    if (!this.tellsBalance) return undefined;
    const running = new Set(Array.from(this.#brokers.values(), ({ id }) => id));
    const brokers = Array.from(this.registered, (brokerId) => {
      const { replicas = 0, altered } = this.#volumeOf(brokerId) ?? {};
      const isMeasured = running.has(brokerId);
      const isSteady = isMeasured && altered?.get('broker.drain') !== 'true';
      const figures = {
        busyShare: 0.55,
        load: 50e6,
        bytesInPerSecond: this.bytesInPerSecond,
        copyBytes: replicas * 1e9,
      };
      return describeBalanceResponseBroker({ brokerId, isMeasured, isSteady, ...figures });
    });
    return describeBalanceResponse({ by: 'load', movesReplicas: true, isMeasured: true, brokers });
  }

  async avoidableLosses({ host }: BrokerAddress, brokerIds: readonly number[]): Promise<string> {
    this.#at(host);
    if (brokerIds.length > 1) return this.lossesOfSeveral;
    return this.outOfSync.has(brokerIds[0]!) ? '' : this.losses;
  }

  async offlinePartitions({ host }: BrokerAddress): Promise<readonly string[]> {
    this.#at(host);
    return [];
  }

  async features({ host }: BrokerAddress): Promise<Record<string, number>> {
    this.#at(host);
    return Object.fromEntries(this.featureLevels);
  }

  async setFeatureLevel({ host }: BrokerAddress, name: string, level: number): Promise<boolean> {
    this.#at(host);
    const before = this.featureLevels.get(name);
    if (before === undefined) throw new BrokerRefusal('INVALID_UPDATE_VERSION', 'no such feature');
    this.featureLevels.set(name, level);
    return level !== before;
  }

  async unregister({ host }: BrokerAddress, brokerId: number): Promise<void> {
    this.#at(host);
    this.registered.delete(brokerId);
    this.#volumeOf(brokerId)?.altered.delete('broker.drain');
  }

  #volumeOf(id: number): Volume | undefined {
    return [...this.volumes.values()].find((volume) => volume.id === id);
  }

  async alter({ host }: BrokerAddress, brokerId: number, { set, remove }: SettingsChange): Promise<void> {
    this.#at(host);
    const altered = this.#volumeOf(brokerId)?.altered;
    if (altered === undefined) throw new BrokerRefusal('INVALID_REQUEST', 'no such broker');
    for (const [name, text] of set) {
      const problem = brokerAlterProblem(name, text, true);
      if (problem !== undefined) throw new BrokerRefusal('INVALID_CONFIG', problem);
    }
    for (const [name, text] of set) {
      altered.set(name, text);
      this.alterations.push(`${name}=${text}`);
    }
    for (const name of remove) {
      altered.delete(name);
      this.alterations.push(`-${name}`);
    }
  }

  #at(ip: string): Broker {
    this.intercept?.();
    const broker = this.#brokers.get(ip);
    if (broker === undefined) throw new BrokersUnavailableError(`${ip}: connection refused`);
    return broker;
  }

  #layers({ altered, started }: Broker): BrokerConfigLayers {
    return { broker: altered, cluster: this.alteredForAll, static: started };
  }
}

function settingsOf(layers: BrokerConfigLayers): readonly Setting[] {
  return brokerConfigEntries(layers).map(({ name, value, readOnly, definition, synonyms }) => ({
    name,
    type: types[definition.type as keyof typeof types] ?? 'text',
    readOnly,
    value,
    ...settingLayers(name, synonyms),
  }));
}
