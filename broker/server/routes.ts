// The dispatch table of a broker: each API that it serves, with the dependencies of its handler. ApiVersions lists only these APIs.

import type { ConfigCache } from '../core/config/config-cache.ts';
import type { BrokerConfig } from '../core/config/config-tables.ts';
import type { ConfigValues } from '../core/metadata/configs.ts';
import type { MetadataImage } from '../core/metadata/image.ts';
import type { CoordinatorHost } from '../host/coordinator/coordinator-host.ts';
import type { PartitionVerifier } from '../host/coordinator/partition-verifier.ts';
import type { TransactionMarkers } from '../host/coordinator/transaction-markers.ts';
import { InternalTopics } from '../host/coordinator/internal-topics.ts';
import type { Folds } from '../host/fold/folds.ts';
import type { ControllerGate } from '../host/controller/controller-gate.ts';
import type { MetadataView } from '../host/metadata/metadata-view.ts';
import type { NodeMetadata } from '../host/metadata/node-metadata.ts';
import type { GroupProtection } from '../host/protection/group-protection.ts';
import { AppendPath } from '../host/replication/append/append-path.ts';
import type { RequestDeadlines } from '../host/replication/request-deadlines.ts';
import type { BrokerMembership } from '../host/membership/broker-membership.ts';
import type { ReplicaManager } from '../host/replication/replica-manager.ts';
import type { TimestampLookups } from '../host/replication/read/timestamp-lookups.ts';
import type { Storage } from '../host/storage.ts';
import type { Transactions } from '../host/transactions/transactions.ts';
import type { ProducerIdAllocator } from '../host/controller/producer-id-allocator.ts';
import { RecordValidator } from '../host/replication/append/record-validator.ts';
import { Recompression } from '../host/replication/append/recompression.ts';
import { ReadPath } from '../host/replication/read/read-path.ts';
import { batchBytesMax, storageLimits as limits } from '../limits.ts';
import type { Housekeeping } from '../log/housekeeping.ts';
import type { Random } from '../../common/port/random.ts';
import type { BrokerPorts } from '../ports.ts';
import { createPartitionsApi } from '../../common/protocol/generated/create-partitions.ts';
import { foldPartitionsApi } from '../../common/protocol/generated/fold-partitions.ts';
import { afterApproval } from './api/folds/fold-partitions.ts';
import { whenBrokersAreActive } from './api/topics/active-brokers.ts';
import type { AdminDependencies } from './api/admin-dependencies.ts';
import { addOffsetsToTxnRoute } from './api/transactions/add-offsets-to-txn.ts';
import { addPartitionsToTxnRoute } from './api/transactions/add-partitions-to-txn.ts';
import { alterReplicaLogDirsRoute } from './api/logs/alter-replica-log-dirs.ts';
import { announceChangesRoute } from './api/protection/announce-changes.ts';
import { withLoggerChanges } from './api/configs/broker-loggers.ts';
import { afterGroupsKnow } from './api/topics/create-partitions.ts';
import { describeBacklogsRoute } from './api/protection/describe-backlogs.ts';
import { describeCompactionRoute } from './api/logs/describe-compaction.ts';
import { describeFoldsRoute } from './api/folds/describe-folds.ts';
import { describeGroupRetentionRoute } from './api/protection/describe-group-retention.ts';
import { describeTopicReadersRoute } from './api/protection/describe-topic-readers.ts';
import { findUnreadRecordsRoute } from './api/protection/find-unread-records.ts';
import { apiVersionsRoute, featuresOf } from './api/cluster/api-versions.ts';
import { describeAclsRoute } from './api/security/describe-acls.ts';
import { describeClientQuotasRoute } from './api/security/describe-client-quotas.ts';
import { describeClusterRoute } from './api/cluster/describe-cluster.ts';
import { describeConfigsRoute } from './api/configs/describe-configs.ts';
import { describeTopicPartitionsRoute } from './api/topics/describe-topic-partitions.ts';
import { describeTransactionsRoute } from './api/transactions/describe-transactions.ts';
import { describeUserScramCredentialsRoute } from './api/security/describe-user-scram-credentials.ts';
import { endTxnRoute } from './api/transactions/end-txn.ts';
import { fetchFoldedRoute } from './api/folds/fetch-folded.ts';
import { initProducerIdRoute } from './api/transactions/init-producer-id.ts';
import { listConfigResourcesRoute } from './api/configs/list-config-resources.ts';
import { listTransactionsRoute } from './api/transactions/list-transactions.ts';
import { listPartitionReassignmentsRoute } from './api/topics/list-partition-reassignments.ts';
import { metadataRoute } from './api/topics/metadata.ts';
import { deleteRecordsRoute } from './api/logs/delete-records.ts';
import { describeLogDirsRoute } from './api/logs/describe-log-dirs.ts';
import { describeProducersRoute } from './api/logs/describe-producers.ts';
import { fetchRoute } from './api/fetch/fetch.ts';
import { listOffsetsRoute } from './api/logs/list-offsets.ts';
import { offsetForLeaderEpochRoute } from './api/logs/offset-for-leader-epoch.ts';
import { produceRoutes } from './api/produce/produce.ts';
import { returnProducersRoute } from './api/folds/return-producers.ts';
import { surveyFoldRoute } from './api/folds/survey-fold.ts';
import { writeTxnMarkersRoute } from './api/transactions/write-txn-markers.ts';
import { consumerGroupDescribeRoute } from './api/groups/consumer-group-describe.ts';
import { consumerGroupHeartbeatRoute } from './api/groups/consumer-group-heartbeat.ts';
import { deleteGroupsRoute } from './api/groups/delete-groups.ts';
import { describeGroupsRoute } from './api/groups/describe-groups.ts';
import { findCoordinatorRoute } from './api/groups/find-coordinator.ts';
import { heartbeatRoute } from './api/groups/heartbeat.ts';
import { joinGroupRoute } from './api/groups/join-group.ts';
import { leaveGroupRoute } from './api/groups/leave-group.ts';
import { listGroupsRoute } from './api/groups/list-groups.ts';
import { offsetCommitRoute } from './api/groups/offset-commit.ts';
import { offsetDeleteRoute } from './api/groups/offset-delete.ts';
import { offsetFetchRoute } from './api/groups/offset-fetch.ts';
import { saslAuthenticateRoute } from './api/security/sasl-authenticate.ts';
import { saslHandshakeRoute } from './api/security/sasl-handshake.ts';
import { StrandedProducers } from './api/produce/stranded-producers.ts';
import { syncGroupRoute } from './api/groups/sync-group.ts';
import { txnOffsetCommitRoute } from './api/groups/txn-offset-commit.ts';
import type { GroupDependencies } from './api/groups/group-dependencies.ts';
import type { AnyRoute } from './route.ts';
import { afterLogsChanged, commandRoutes } from './cluster/command-routes.ts';
import { FetchSessionCache } from './api/fetch/fetch-session-cache.ts';
import type { ClientQuotas } from './quota/client-quotas.ts';
import { withTlsChangeCheck } from './api/configs/tls-change-check.ts';
import type { TrafficObserver } from './traffic.ts';

export interface RouteOptions {
  readonly ports: BrokerPorts;
  readonly storage: Storage;
  readonly metadata: MetadataView;
  readonly catchUp?: NodeMetadata['catchUp'];
  readonly controller: ControllerGate;
  readonly configs: ConfigCache;
  /** Configurations that this broker was started with. */
  readonly staticConfigs: ConfigValues;
  readonly replicas: ReplicaManager;
  readonly lookUps: TimestampLookups;
  readonly sessions: FetchSessionCache;
  readonly groups: CoordinatorHost;
  readonly protection: GroupProtection;
  readonly folds: Folds;
  readonly markers: TransactionMarkers;
  readonly partitionVerifier: PartitionVerifier;
  readonly transactions: Transactions;
  readonly producerIds: ProducerIdAllocator;
  readonly housekeeping: Housekeeping;
  readonly deadlines: RequestDeadlines;
  readonly membership: BrokerMembership;
  readonly traffic: TrafficObserver;
  readonly quotas?: ClientQuotas;
  /** Returns the routes for requests that only the active controller executes. Without it, this broker is the active controller. */
  readonly commands?: (dependencies: AdminDependencies) => readonly AnyRoute[];
  /** Level of `kraft.version`. Undefined without a quorum. */
  readonly quorumLevel?: () => number;
}

const fetchSessionEvictIdleMs = 120_000;

export function fetchSessions(config: BrokerConfig, random: Random): FetchSessionCache {
  return new FetchSessionCache(
    {
      sessionsMax: config.maxIncrementalFetchSessionCacheSlots,
      partitionsMax: limits.fetchSessionPartitionsMax,
      evictIdleMs: fetchSessionEvictIdleMs,
    },
    () => random.uint32(),
  );
}

function dataRoutes(options: RouteOptions, stranded: StrandedProducers): AnyRoute[] {
  const { ports, storage, replicas, lookUps, sessions, deadlines, traffic: observer, housekeeping } = options;
  const { metadata, configs, partitionVerifier, markers } = options;
  const { clock, crc32c, logger, compression, disk, timers } = ports;
  const openBatchesMax = limits.producedBatchesOpenMax;
  const validator = new RecordValidator({ compression, timers, clock, openBatchesMax });
  const appendPath = new AppendPath({ replicas, validator, crc32c, batchBytesMax });
  const recompression = new Recompression({
    compression,
    crc32c,
    batchesMax: limits.recompressionsMax,
    requestBytesMax: limits.recompressedBytesMax,
  });
  const readPath = new ReadPath({
    pool: storage.pool,
    crc32c,
    coldReadsMax: limits.coldReadsMax,
    inAdvance: { timers, limits: limits.sequentialReads },
  });
  const logDir = storage.store.context.directory;
  return [
    ...produceRoutes({
      folds: options.folds,
      crc32c,
      replicas,
      appendPath,
      validator,
      recompression,
      partitionVerifier,
      deadlines,
      membership: options.membership,
      stranded,
      clock,
      observer,
    }),
    fetchRoute({
      replicas,
      sessions,
      readPath,
      deadlines,
      clock,
      logger,
      observer,
      maxBytes: () => configs.brokerConfig(metadata.image()).fetchMaxBytes,
    }),
    listOffsetsRoute({ replicas, lookUps, catchUp: options.catchUp }),
    offsetForLeaderEpochRoute(replicas),
    deleteRecordsRoute({
      replicas,
      deadlines,
      clock,
      retain: async (partition) => {
        await housekeeping.retainOne(partition.stored, partition.stored.log.logStartOffset);
      },
    }),
    describeCompactionRoute(replicas),
    describeProducersRoute(replicas),
    writeTxnMarkersRoute(markers),
    describeLogDirsRoute({ replicas, logDir, space: () => disk.space(logDir) }),
    alterReplicaLogDirsRoute({ replicas, metadata, logDir }),
  ];
}

function adminRoutes(options: RouteOptions, stranded: StrandedProducers): AnyRoute[] {
  const { clusterId, nodeId: brokerId } = options.storage.identity;
  const dependencies: AdminDependencies = { ...options, ...options.ports, clusterId, brokerId };
  const { commands = commandRoutes } = options;
  const { metadata, configs } = dependencies;
  const tls = { network: options.ports.network, brokerId, layers: () => configs.layers(metadata.image()) };
  return [
    ...commands(dependencies)
      .map((command) => withTlsChangeCheck(command, tls))
      .map((command) =>
        command.api === createPartitionsApi
          ? afterGroupsKnow(command, options.protection, options.ports.timers)
          : command,
      )
      .map((command) =>
        command.api === foldPartitionsApi ? afterApproval(command, options.protection) : command,
      )
      .map((command) => afterLogsChanged(command, options.replicas))
      .map((command) => withLoggerChanges(command, dependencies)),
    describeAclsRoute(dependencies),
    describeClientQuotasRoute(dependencies),
    describeClusterRoute(dependencies),
    describeConfigsRoute(dependencies),
    describeFoldsRoute(dependencies),
    describeTopicPartitionsRoute(dependencies),
    describeUserScramCredentialsRoute(dependencies),
    listConfigResourcesRoute(dependencies),
    listPartitionReassignmentsRoute(dependencies),
    whenBrokersAreActive(stranded.redirecting(metadataRoute(dependencies)), {
      ...options,
      clock: options.ports.clock,
    }),
  ];
}

function groupRoutes({ groups, metadata, protection, catchUp }: RouteOptions): AnyRoute[] {
  const dependencies: GroupDependencies = { groups, image: () => metadata.image() };
  return [
    announceChangesRoute(protection),
    describeBacklogsRoute(protection),
    describeGroupRetentionRoute(protection),
    describeTopicReadersRoute(protection),
    findUnreadRecordsRoute(protection),
    consumerGroupDescribeRoute(dependencies),
    consumerGroupHeartbeatRoute(dependencies),
    deleteGroupsRoute(dependencies),
    describeGroupsRoute(dependencies),
    heartbeatRoute(dependencies),
    joinGroupRoute(dependencies, catchUp),
    leaveGroupRoute(dependencies),
    listGroupsRoute(dependencies),
    offsetCommitRoute(dependencies),
    offsetDeleteRoute(dependencies),
    offsetFetchRoute(dependencies),
    syncGroupRoute(dependencies),
    txnOffsetCommitRoute(dependencies),
  ];
}

/** FindCoordinator also serves groups, and InitProducerId also serves producers without transactions. */
function transactionRoutes(options: RouteOptions): AnyRoute[] {
  const { ports, metadata, configs } = options;
  const image = (): MetadataImage => metadata.image();
  const topics = new InternalTopics({ ...ports, ...options, config: () => configs.brokerConfig(image()) });
  const dependencies = { ...options, image, topics };
  return [
    addOffsetsToTxnRoute(dependencies),
    addPartitionsToTxnRoute(dependencies),
    describeTransactionsRoute(dependencies),
    endTxnRoute(dependencies),
    findCoordinatorRoute(dependencies),
    initProducerIdRoute(dependencies),
    listTransactionsRoute(dependencies),
  ];
}

export function brokerRoutes(options: RouteOptions): AnyRoute[] {
  const { metadata, storage } = options;
  const stranded = new StrandedProducers(storage.identity.nodeId, options.membership);
  const routes = [
    ...dataRoutes(options, stranded),
    ...adminRoutes(options, stranded),
    ...[surveyFoldRoute, returnProducersRoute, fetchFoldedRoute].map((routeOf) => routeOf(options.folds)),
    ...groupRoutes(options),
    ...transactionRoutes(options),
    saslHandshakeRoute(),
    saslAuthenticateRoute(),
  ];
  routes.push(
    apiVersionsRoute({
      routes,
      features: featuresOf(() => metadata.image(), options.quorumLevel),
      identity: storage.identity,
    }),
  );
  return routes;
}
