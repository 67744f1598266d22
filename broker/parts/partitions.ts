// The partitions of this broker, their replication, and the membership that lets the broker lead them. Most other parts use this one.

import type { MetadataImage } from '../core/metadata/image.ts';
import { replacedTopicsIn } from '../core/removal/replaced-topics.ts';
import { BrokerCalls } from '../host/broker-calls.ts';
import { transactionTopic } from '../host/coordinator/internal-topics.ts';
import { PartitionVerifier } from '../host/coordinator/partition-verifier.ts';
import type { BrokerMembership } from '../host/membership/broker-membership.ts';
import { type OnDemand, onDemand } from '../host/on-demand.ts';
import { ReplicationWindow } from '../host/replication/append/replication-window.ts';
import { LastCopies } from '../host/replication/read-back/last-copies.ts';
import type { ReadBack } from '../host/replication/read-back/read-back.ts';
import { LeaderOffsets } from '../host/replication/read/leader-offsets.ts';
import { ReadPath } from '../host/replication/read/read-path.ts';
import { TimestampLookups } from '../host/replication/read/timestamp-lookups.ts';
import { ReplicaManager } from '../host/replication/replica-manager.ts';
import { storageLimits } from '../limits.ts';
import { observePartitions } from '../observe/partition-gauges.ts';
import { observeStorage } from '../observe/storage-gauges.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { Tiering } from '../host/replication/tiering.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { RemoteLog } from '../log/read/read-result.ts';
import { reportOwnRecovery } from '../host/replication/recovery-reports.ts';
import { LeaderGaps } from '../host/replication/gaps/leader-gaps.ts';

/** Serves the old records that have left the disk. */
export interface RemoteTier extends Tiering {
  remoteOf(log: PartitionLog): RemoteLog;
}

export interface PartitionsPart<Tier extends RemoteTier = RemoteTier> extends Part {
  readonly replicas: ReplicaManager;
  /** Undefined without a bucket. Replicas and logs need it from their start, and a later part runs it. */
  readonly tiered: Tier | undefined;
  readonly membership: BrokerMembership;
  /** The metadata from which clients learn the leaders. During a stall, it is newer than that of the context. */
  readonly clientImage: () => MetadataImage;
  readonly lookUps: TimestampLookups;
  readonly leaderOffsets: LeaderOffsets;
  readonly partitionVerifier: PartitionVerifier;
  /** All coordinators load their state through it, so they share one limit. */
  readonly coordinatorReads: ReadPath;
  /** For small reads that no client waits for, such as the age of a record. */
  readonly backgroundReads: ReadPath;
  readonly gaps: LeaderGaps;
  readonly readBack: OnDemand<ReadBack>;
  readonly lastCopies: LastCopies;
}

export const diskFaults = { online: undefined, full: 'full-disk', offline: 'failed-disk' } as const;

export function partitionsPart<Tier extends RemoteTier>(
  context: BrokerContext,
  createTier: (replicas: ReplicaManager) => Tier | undefined,
): PartitionsPart<Tier> {
  const { ports, storage, cluster, brokerId, metadata, configs, config, node } = context;
  const { store, pool } = storage;
  const window = new ReplicationWindow(ports, context.tasks.child('replication window'));
  const replication = cluster.replication?.({ config, pool, store, window });
  const tiering = (): Tier | undefined => tiered;
  const { calls, ...readBacks } = readBackOf(context, () => replication?.isRegistered() !== false);
  const replicas = new ReplicaManager({
    ...ports,
    tasks: context.tasks.child('replicas'),
    brokerId,
    store,
    topicConfig: (topic) => configs.topicConfig(metadata.image(), topic),
    damaged: storage.damaged,
    isReplaced: (topicId) => replacedTopicsIn(metadata.image()).has(topicId),
    lastCopies: readBacks.lastCopies,
    tiering,
    reportRecovery: (leader) => void reportOwnRecovery(cluster, brokerId, leader),
    peers: replication,
    window,
  });
  const tiered = createTier(replicas);
  if (tiered) store.useBucket((log) => tiered.remoteOf(log));
  const membership = membershipOf(context, replicas);
  const partitionVerifier = partitionVerifierOf(context);
  const leaderOffsets = new LeaderOffsets({ metadata, peers: cluster.peers?.('leader-offsets') });
  const newerLeaders = connectSickDisk(context, replicas);
  const reads = (coldReadsMax: number, reader?: 'background'): ReadPath =>
    new ReadPath({ pool, crc32c: ports.crc32c, coldReadsMax, reader });
  return {
    replicas,
    tiered,
    membership,
    clientImage: newerLeaders?.image ?? context.image,
    lookUps: new TimestampLookups({ ...ports, lookUpsMax: storageLimits.timeLookUpsMax, tiering }),
    leaderOffsets,
    partitionVerifier,
    coordinatorReads: reads(storageLimits.coordinatorLoadsMax),
    backgroundReads: reads(storageLimits.lagReadsMax, 'background'),
    gaps: leaderGapsOf(context, replicas, reads(storageLimits.lagReadsMax)),
    ...readBacks,
    start: () => replicas.hosted.load(metadata.image()),
    observe(registry) {
      const sources = { metadata, configs, replicas, storage, quorum: node?.quorum };
      observePartitions(sources, registry);
      observeStorage(storage, registry, ports.disk);
      node?.observe(sources, registry);
    },
    onMetadata: (delta) => replicas.hosted.apply(delta),
    onConfigs({ ofBrokers, ofTopics }) {
      if (ofBrokers) membership.refresh();
      replicas.hosted.refreshConfigs(ofBrokers ? topicNames(replicas) : ofTopics);
    },
    stop() {
      for (const one of [replicas.hosted, replication, partitionVerifier, leaderOffsets, newerLeaders, calls])
        one?.close();
    },
  };
}

function leaderGapsOf(context: BrokerContext, replicas: ReplicaManager, reads: ReadPath): LeaderGaps {
  const { brokerId, image, cluster } = context;
  const tasks = context.tasks.child('offset gaps');
  const gaps = new LeaderGaps({ brokerId, replicas, reads, controller: cluster.controller, image, tasks });
  replicas.extendRules((usual) => gaps.rules(usual));
  return gaps;
}

function membershipOf(
  { loaded, storage: { store }, cluster, config, node }: BrokerContext,
  replicas: ReplicaManager,
): BrokerMembership {
  const membership = cluster.membership(
    {
      advertisedListeners: loaded.advertisedListeners,
      hostName: loaded.cluster?.hostName ?? 'localhost',
      config,
    },
    {
      diskFault: () => diskFaults[node?.sickDisk.countsAsFailed === true ? 'offline' : store.state],
      damagedReplicas: () => replicas.hosted.damagedReplicas(),
    },
  );
  store.subscribeToState(() => membership.onDiskState());
  return membership;
}

function readBackOf(
  context: BrokerContext,
  isRegistered: () => boolean,
): Pick<PartitionsPart, 'readBack' | 'lastCopies'> & { readonly calls: BrokerCalls } {
  const { brokerId, metadata, cluster, storage, clock, image } = context;
  const tasks = context.tasks.child('read-back');
  const calls = new BrokerCalls({ brokerId, metadata, peers: cluster.peers?.('read-back') });
  const readBack = onDemand({
    importCode: () => import('../host/replication/read-back/read-back.ts'),
    create: (code) => new code.ReadBack({ store: storage.store, tasks, calls, image, isRegistered }),
    stop: () => undefined,
  });
  return { readBack, calls, lastCopies: new LastCopies({ brokerId, clock, tasks, image, calls, readBack }) };
}

function connectSickDisk(
  { node, cluster, tasks, brokerId, image, config }: BrokerContext,
  replicas: ReplicaManager,
): { readonly image: () => MetadataImage; close(): void } | undefined {
  const peers = cluster.peers?.('newer-leaders');
  if (node?.quorum === undefined || peers === undefined) return undefined;
  const leaders = node.sickDisk.connect({
    tasks: tasks.child('sick disk'),
    health: node.health,
    quorum: node.quorum,
    directory: replicas.store.context.directory,
    isEnabled: () => config().caudalHealthEnable,
    brokerId,
    image,
    peers,
    replicas,
  });
  return { image: () => leaders.image(), close: () => peers.close() };
}

const partitionVerifierOf = ({
  internalTopics,
  metadata,
  brokerId,
  cluster,
  config,
}: BrokerContext): PartitionVerifier =>
  new PartitionVerifier({
    ensureTopic: () => void internalTopics.ensure(transactionTopic),
    metadata,
    brokerId,
    peers: cluster.peers?.('AddPartitionsManager'),
    timeoutMs: () => config().requestTimeoutMs,
  });

export const topicNames = (replicas: ReplicaManager): string[] =>
  Array.from(replicas.storedTopics(), ({ name }) => name);
