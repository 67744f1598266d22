// Composes one broker from its ports. Production and the simulation both use this class. It connects the parts and leaves all
// details to them.
//
//   start   folder, metadata, recovery -> partitions -> endpoint -> registration of the broker in the metadata -> ready
//   stop    group members are released -> pending fetches get the data that is available -> endpoint sends its last responses ->
//   metadata -> logs, cleanly

import { brokerId } from '../common/base/brand.ts';
import { ConfigCache } from './core/config/config-cache.ts';
import type { BrokerConfig } from './core/config/config-tables.ts';
import type { ClusterNode } from './cluster/cluster-node.ts';
import { configResourceType } from './core/metadata/configs.ts';
import type { MetadataImage } from './core/metadata/image.ts';
import type { MetadataDelta } from './core/metadata/delta.ts';
import type { ListenerAddress } from './core/config/listener-config.ts';
import { listenerSecurity } from './core/config/listener-settings.ts';
import type { LoadedConfig } from './config.ts';
import { CoordinatorHost } from './host/coordinator/coordinator-host.ts';
import { ChangeFeed } from './host/changes/change-feed.ts';
import { groupChangesTo, reportMetadataChanges } from './host/changes/change-sources.ts';
import { CoordinatorControl } from './host/coordinator/group-control.ts';
import { observedByBoth } from './host/coordinator/group-observer.ts';
import { PartitionVerifier } from './host/coordinator/partition-verifier.ts';
import { TransactionMarkers } from './host/coordinator/transaction-markers.ts';
import { RebalanceHistory } from './host/coordinator/rebalance-history.ts';
import { Folds } from './host/fold/folds.ts';
import { AbsenceReports } from './host/membership/absence-reports.ts';
import type { ControllerGate } from './host/controller/controller-gate.ts';
import type { MetadataView } from './host/metadata/metadata-view.ts';
import type { QuorumMetadata } from './host/metadata/quorum-metadata.ts';
import type { BrokerMembership } from './host/membership/broker-membership.ts';
import { openOwnMetadata } from './host/metadata/node-metadata.ts';
import { ProducerIdAllocator } from './host/controller/producer-id-allocator.ts';
import { GroupProtection } from './host/protection/group-protection.ts';
import { LeaderOffsets } from './host/replication/read/leader-offsets.ts';
import type { Replication } from './host/replication/replication.ts';
import { RequestDeadlines } from './host/replication/request-deadlines.ts';
import { ReadPath } from './host/replication/read/read-path.ts';
import { TimestampLookups } from './host/replication/read/timestamp-lookups.ts';
import { ReplicaManager } from './host/replication/replica-manager.ts';
import { openStorage, type Storage } from './host/storage.ts';
import { Transactions } from './host/transactions/transactions.ts';
import { BackgroundWork } from './host/background-work.ts';
import { batchBytesMax, changeFeedLimits, groupResetsMax, storageLimits } from './limits.ts';
import type { LogCleaner } from './log/cleaner/log-cleaner.ts';
import type { DiskState } from './log/log-store.ts';
import type { CertificateInUse } from '../common/port/network.ts';
import type { BrokerPorts } from './ports.ts';
import type { Authorizer } from './server/access/authorizer.ts';
import { PendingBytesAdmission } from './server/connection/admission.ts';
import { addPartitionsToTxn } from './server/api/transactions/add-partitions-to-txn.ts';
import type { AnyRoute } from './server/route.ts';
import { KafkaEndpoint } from './server/kafka-endpoint.ts';
import type { FetchSessionCache } from './server/api/fetch/fetch-session-cache.ts';
import { ClientQuotas } from './server/quota/client-quotas.ts';
import { brokerRoutes, fetchSessions } from './server/routes.ts';
import type { TrafficObserver } from './server/traffic.ts';

export interface BrokerOptions {
  readonly ports: BrokerPorts;
  readonly loaded: LoadedConfig;
  readonly clusterId: string | undefined;
  /** The cluster `clusterId` existed already. An empty folder then joins it, and founds none. */
  readonly hasExisted?: boolean;
  readonly traffic: TrafficObserver;
  /** Resolves when the process must stop. A start that waits for other nodes then ends with StartAbandonedError. */
  readonly ending?: Promise<unknown>;
  /** A fatal error: the process should exit. Called once. */
  readonly onFatal: (error: Error) => void;
  /** The start may wait for other nodes, or recover logs. `reason` tells at any time why. */
  readonly onWait?: (reason: () => string | undefined) => void;
}

/** The parts that are loaded only if the settings ask for them. */
interface OptionalParts {
  readonly node: ClusterNode | undefined;
  readonly authorizer: Authorizer | undefined;
}

const never: Promise<never> = new Promise(() => undefined);

export class Broker {
  readonly storage: Storage;
  readonly replicas: ReplicaManager;
  readonly metadata: MetadataView;
  readonly configs: ConfigCache;
  readonly sessions: FetchSessionCache;
  readonly quotas: ClientQuotas;
  readonly groups: CoordinatorHost;
  readonly protection: GroupProtection;
  readonly folds: Folds;
  readonly markers: TransactionMarkers;
  readonly partitionVerifier: PartitionVerifier;
  readonly transactions: Transactions;
  readonly lookUps: TimestampLookups;
  readonly leaderOffsets: LeaderOffsets;
  readonly control: CoordinatorControl;
  readonly absences: AbsenceReports;
  readonly changes: ChangeFeed;
  readonly rebalances: RebalanceHistory;
  readonly #options: BrokerOptions;
  readonly #controller: ControllerGate;
  readonly #backgroundWork: BackgroundWork;
  readonly #deadlines: RequestDeadlines;
  readonly #producerIds: ProducerIdAllocator;
  readonly #membership: BrokerMembership;
  readonly #replication: Replication | undefined;
  /** Undefined if this broker is a cluster of its own. */
  readonly #node: ClusterNode | undefined;
  readonly routes: readonly AnyRoute[];
  readonly endpoint: KafkaEndpoint;
  listeners: readonly ListenerAddress[] = [];
  #stopping: Promise<void> | undefined;

  private constructor(options: BrokerOptions, storage: Storage, configs: ConfigCache, parts: OptionalParts) {
    this.#node = parts.node;
    const { ports, loaded } = options;
    this.#options = options;
    this.storage = storage;
    this.configs = configs;
    this.#deadlines = new RequestDeadlines(ports.clock, ports.timers);
    this.metadata = storage.metadata.view;
    this.#controller = storage.metadata.controller;
    this.absences = new AbsenceReports(this.#controller);
    this.#replication = storage.metadata.replication?.({ config: () => this.config, pool: storage.pool });
    this.replicas = new ReplicaManager({
      brokerId: loaded.config.nodeId,
      store: storage.store,
      timers: ports.timers,
      logger: ports.logger,
      topicConfig: (topic) => configs.topicConfig(this.metadata.image(), topic),
      damaged: storage.damaged,
      ...(this.#replication && { peers: this.#replication }),
    });
    this.lookUps = new TimestampLookups({ ...ports, lookUpsMax: storageLimits.timeLookUpsMax });
    this.#membership = this.#newMembership();
    storage.store.onStateChange = () => this.#membership.onDiskState();
    this.sessions = fetchSessions(loaded.config, ports.random);
    const { timers } = ports;
    const config = (): BrokerConfig => this.config;
    const processId = ports.random.uuid();
    this.changes = new ChangeFeed({ timers, processId, limits: changeFeedLimits });
    this.rebalances = new RebalanceHistory(ports.clock);
    const { replicas } = this;
    this.partitionVerifier = this.#newPartitionVerifier();
    this.#producerIds = new ProducerIdAllocator({
      metadata: this.metadata,
      controller: this.#controller,
      brokerId: storage.identity.nodeId,
    });
    const readPath = new ReadPath({
      pool: storage.pool,
      crc32c: ports.crc32c,
      coldReadsMax: storageLimits.coordinatorLoadsMax,
    });
    this.groups = this.#groupCoordinator(readPath, parts.authorizer);
    this.protection = this.#newProtection();
    this.folds = this.#newFolds();
    this.#backgroundWork = new BackgroundWork({
      ports,
      storage,
      replicas,
      protection: this.protection,
      config,
    });
    this.markers = new TransactionMarkers({ ...ports, replicas, groups: this.groups });
    this.transactions = this.#transactionCoordinator(readPath);
    this.leaderOffsets = new LeaderOffsets({
      ...ports,
      metadata: this.metadata,
      peers: storage.metadata.peers?.('leader-offsets'),
    });
    this.control = this.#groupControl();
    this.quotas = parts.node?.quotas ?? new ClientQuotas(ports.clock, loaded.config);
    this.routes = this.#servedRoutes();
    this.endpoint = this.#newEndpoint(parts.authorizer);
  }

  #newEndpoint(authorizer: Authorizer | undefined): KafkaEndpoint {
    const { ports, loaded, traffic } = this.#options;
    const { timers } = ports;
    const { storage, configs, quotas } = this;
    return new KafkaEndpoint({
      ports,
      config: () => this.config,
      security: (listener) => listenerSecurity(() => configs.layers(this.metadata.image()), listener),
      credentials: () => this.metadata.image().keyed,
      clusterId: () => storage.identity.clusterId,
      routes: this.routes,
      guard: authorizer?.brokerGuard,
      admission: new PendingBytesAdmission({
        timers,
        pendingBytes: () => this.replicas.pendingBytes,
        pendingBytesMax: storageLimits.walPendingBytesMax,
      }),
      observer: traffic,
      pool: storage.pool,
      throttling: {
        quotas,
        timers,
        image: () => this.metadata.image(),
        mayActAsBroker: (connection) => authorizer?.mayActAsBroker(connection) ?? true,
      },
      interBrokerListener: loaded.cluster?.interBrokerListener,
    });
  }

  #servedRoutes(): AnyRoute[] {
    const { ports, loaded, traffic } = this.#options;
    const { storage, configs, metadata, replicas, lookUps, sessions, groups } = this;
    const { markers, partitionVerifier, transactions } = this;
    const node = this.#node;
    return brokerRoutes({
      ports,
      storage,
      configs,
      staticConfigs: loaded.static,
      metadata,
      catchUp: storage.metadata.catchUp,
      controller: this.#controller,
      replicas,
      lookUps,
      sessions,
      groups,
      markers,
      partitionVerifier,
      transactions,
      protection: this.protection,
      folds: this.folds,
      producerIds: this.#producerIds,
      housekeeping: this.#backgroundWork.housekeeping,
      deadlines: this.#deadlines,
      membership: this.#membership,
      traffic,
      quotas: this.quotas,
      ...(node && {
        commands: (dependencies) => node.commandRoutes(dependencies),
        quorumLevel: () => node.quorumLevel,
      }),
    });
  }

  #groupCoordinator(readPath: ReadPath, authorizer: Authorizer | undefined): CoordinatorHost {
    const { ports, traffic } = this.#options;
    const isLoading = (): boolean => [...this.groups.shards()].some(({ state }) => state === 'loading');
    const own = observedByBoth(groupChangesTo(this.changes, isLoading), this.rebalances.observer);
    return new CoordinatorHost({
      ...ports,
      metadata: this.metadata,
      controller: this.#controller,
      membership: this.#membership,
      replicas: this.replicas,
      readPath,
      config: () => this.config,
      observer: observedByBoth(traffic.groups, own),
      rights: authorizer?.readRights(this.metadata),
      partitionVerifier: this.partitionVerifier,
      batchBytesMax,
    });
  }

  #newProtection(): GroupProtection {
    const { ports } = this.#options;
    const { storage, metadata, groups, replicas } = this;
    const readPath = new ReadPath({ ...ports, pool: storage.pool, coldReadsMax: storageLimits.lagReadsMax });
    const options = { ...ports, brokerId: storage.identity.nodeId, metadata, groups, replicas, readPath };
    return new GroupProtection({ ...options, controller: this.#controller }, (id) =>
      storage.metadata.peers?.(id),
    );
  }

  #newFolds(): Folds {
    const { storage, metadata, replicas } = this;
    return new Folds({
      ports: this.#options.ports,
      brokerId: storage.identity.nodeId,
      metadata,
      controller: this.#controller,
      isActiveController: () => this.quorum?.isHere ?? true,
      replicas,
      readPath: this.protection.dependencies.readPath,
      peersFor: (purpose) => storage.metadata.peers?.(purpose),
    });
  }

  #groupControl(): CoordinatorControl {
    const { groups, replicas, leaderOffsets, lookUps } = this;
    return new CoordinatorControl({
      groups,
      replicas,
      leaderOffsets,
      lookUps,
      resetsMax: groupResetsMax,
    });
  }

  #newMembership(): BrokerMembership {
    const { loaded } = this.#options;
    const { store, metadata } = this.storage;
    return metadata.membership(
      {
        advertisedListeners: loaded.advertisedListeners,
        hostName: loaded.cluster?.hostName ?? 'localhost',
        config: () => this.config,
      },
      {
        canWrite: () => store.state === 'online',
        damagedReplicas: () => this.replicas.damagedReplicas(),
      },
    );
  }

  #newPartitionVerifier(): PartitionVerifier {
    const { metadata, identity } = this.storage;
    const verifier = new PartitionVerifier({
      metadata: this.metadata,
      brokerId: identity.nodeId,
      peers: metadata.peers?.('AddPartitionsManager'),
      timeoutMs: () => this.config.requestTimeoutMs,
    });
    const image = (): MetadataImage => this.metadata.image();
    verifier.coordinator = (request, version) =>
      addPartitionsToTxn({ transactions: this.transactions, image }, request, version);
    return verifier;
  }

  #transactionCoordinator(readPath: ReadPath): Transactions {
    const { metadata, identity } = this.storage;
    return new Transactions({
      ...this.#options.ports,
      brokerId: identity.nodeId,
      metadata: this.metadata,
      membership: this.#membership,
      replicas: this.replicas,
      readPath,
      producerIds: this.#producerIds,
      writeMarkers: (request) => this.markers.write(request),
      peers: metadata.peers?.('txn-marker-sender'),
      config: () => this.config,
      batchBytesMax,
    });
  }

  /** The current configuration, including dynamic changes. */
  get config(): BrokerConfig {
    return this.configs.brokerConfig(this.metadata.image());
  }

  /** Undefined if this broker is a cluster of its own. */
  get quorum(): QuorumMetadata | undefined {
    return this.#node?.quorum;
  }

  /** The certificates of all listeners with TLS. */
  certificates(): (readonly [listener: string, certificate: CertificateInUse])[] {
    return [...this.endpoint.certificates(), ...(this.#node?.endpoint.certificates() ?? [])];
  }

  get cleaner(): LogCleaner {
    return this.#backgroundWork.cleaner;
  }

  get diskState(): DiskState {
    return this.storage.store.state;
  }

  /** Rejects with the typed errors of storage, or with ListenError. Everything that was opened is closed first. */
  static async start(options: BrokerOptions): Promise<Broker> {
    const { loaded, ports, onFatal } = options;
    const owner = {
      brokerId: brokerId(loaded.config.nodeId),
      staticConfigs: loaded.static,
      firstCredentials: loaded.firstCredentials,
      diskIgnoresCase: false,
    };
    const configs = new ConfigCache(owner);
    const directory = loaded.dataDirectories[0]!;
    const { cluster } = loaded;
    const reasons: Partial<Record<'recovery' | 'cluster', () => string | undefined>> = {};
    options.onWait?.(() => (reasons.recovery ?? reasons.cluster)?.());
    const onWait: BrokerOptions['onWait'] = (reason) => (reasons.cluster = reason);
    const authorizer =
      loaded.config.authorizerClassName === ''
        ? undefined
        : new (await import('./server/access/authorizer.ts')).Authorizer(loaded.config, ports);
    // The only broker of a cluster does not load this code.
    const node =
      cluster &&
      (await import('./cluster/cluster-node.ts').then((module) =>
        module.ClusterNode.join({ ending: never, ...options, onWait, cluster, owner, authorizer }),
      ));
    const storage = await openStorage({
      ports,
      directory,
      nodeId: loaded.config.nodeId,
      clusterId: options.clusterId,
      configs,
      openMetadata: (identity, withoutReserve) =>
        node === undefined
          ? openOwnMetadata({
              ...identity,
              ports,
              logDirectory: directory,
              withoutReserve,
              owner,
              snapshotBytes: loaded.config.metadataLogMaxRecordBytesBetweenSnapshots,
              onFatal,
            })
          : node.openMetadata(identity, withoutReserve),
      onRecoveryStep: (progress) => (reasons.recovery = progress),
      onDiskFailure: (error) => ports.logger.error('disk failed', { reason: error.message }),
    }).catch(async (error: unknown) => {
      await node?.close();
      throw error;
    });
    delete reasons.recovery;
    owner.diskIgnoresCase = storage.ignoresCase;
    if (node === undefined) authorizer?.load(storage.metadata.view);
    const broker = new Broker(options, storage, configs, { node, authorizer });
    try {
      await broker.#serve();
      return broker;
    } catch (error) {
      await broker.stop();
      throw error;
    }
  }

  async #serve(): Promise<void> {
    const { loaded, ports } = this.#options;
    this.replicas.load(this.metadata.image());
    this.protection.barriers.refresh(this.#topicNames(), false);
    this.replicas.onLateLeader = ({ name }) => {
      this.groups.onLateLeader(name);
      this.transactions.onLateLeader(name);
    };
    this.groups.start();
    this.transactions.start();
    this.folds.start();
    this.metadata.subscribe((_, delta) => this.#onMetadata(delta));
    this.storage.metadata.view.release();
    this.listeners = await this.endpoint.listen(loaded.listeners);
    this.#backgroundWork.start();
    await this.#membership.begin(this.listeners, this.storage.wasClean);
    const { strays, replayedBatches, isFirstStart, wasClean } = this.storage;
    const partitions = this.metadata.image().topics.partitionCount;
    const recovery = { isFirstStart, wasClean, replayedBatches, strays: strays.length };
    ports.logger.info('broker serves', { partitions, ...recovery });
  }

  #topicNames(): string[] {
    return Array.from(this.replicas.topics(), ({ name }) => name);
  }

  #onMetadata(delta: MetadataDelta): void {
    this.replicas.apply(delta);
    this.groups.onMetadata(delta);
    this.transactions.onMetadata(delta);
    this.folds.onMetadata(delta);
    reportMetadataChanges(this.changes, delta);
    if (delta.before.keyed !== this.metadata.image().keyed) this.endpoint.closeRevokedLogins();
    const changed = delta.configs.changedResources;
    const all = changed.some((resource) => resource.type === configResourceType.broker);
    if (all) {
      this.#membership.refresh();
      this.endpoint.closeRevokedCertificates();
    }
    const names = changed.filter((one) => one.type === configResourceType.topic).map((one) => one.name);
    this.replicas.refreshConfigs(all ? this.#topicNames() : names);
    this.protection.barriers.refresh(names, true);
  }

  /** Stops the parts in order. Writes the marker of a clean shutdown once everything is durable. Never rejects. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    const { logger } = this.#options.ports;
    await this.#membership.shutDown();
    await this.endpoint.stopAccepting();
    this.replicas.close();
    this.#replication?.close();
    this.partitionVerifier.close();
    this.leaderOffsets.close();
    this.protection.close();
    this.folds.close();
    this.changes.close();
    this.groups.stop();
    this.transactions.stop();
    this.#deadlines.hurry();
    await this.endpoint.close();
    await this.#backgroundWork.stop();
    this.#deadlines.stop();
    try {
      try {
        await this.storage.metadata.close();
      } finally {
        // Also after a failure of the metadata log: this releases the lock of the folder.
        await this.storage.close(this.#membership.brokerEpoch);
      }
    } catch (error) {
      logger.error('stop was not clean: the next start recovers', { reason: (error as Error).message });
    }
  }
}
