// The APIs that read records, and that describe or shorten logs.

import type { BrokerId } from '../../common/base/brand.ts';
import { ignoreDiskError } from '../../common/port/disk.ts';
import { isDiskTroubled } from '../core/health/disk-symptoms.ts';
import { onDemand } from '../host/on-demand.ts';
import { ReadPath } from '../host/replication/read/read-path.ts';
import { storageLimits as limits } from '../limits.ts';
import { identityFileName } from '../log/files/log-dir.ts';
import { ReadAdmission } from '../log/read/read-admission.ts';
import { sequentialReadLimitsWithin } from '../log/read/sequential-limits.ts';
import type { Housekeeping } from '../log/housekeeping.ts';
import { observeFetchSessions } from '../observe/endpoint-gauges.ts';
import { ActiveFollowers } from '../server/api/fetch/active-followers.ts';
import { FetchSessionCache } from '../server/api/fetch/fetch-session-cache.ts';
import { fetchRoute } from '../server/api/fetch/fetch.ts';
import { alterReplicaLogDirsRoute } from '../server/api/logs/alter-replica-log-dirs.ts';
import { deleteRecordsRoute } from '../server/api/logs/delete-records.ts';
import { describeCompactionRoute } from '../server/api/logs/describe-compaction.ts';
import { describeLogDirsRoute } from '../server/api/logs/describe-log-dirs.ts';
import { describeProducersRoute } from '../server/api/logs/describe-producers.ts';
import { describeReplicaRoute } from '../server/api/logs/describe-replica.ts';
import { listOffsetsRoute } from '../server/api/logs/list-offsets.ts';
import { offsetForLeaderEpochRoute } from '../server/api/logs/offset-for-leader-epoch.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export interface DataPart extends Part {
  readonly sessions: FetchSessionCache;
  /** Share groups use it too, so that all consumers have one limit for what is read in advance. */
  readonly readPath: ReadPath;
}

const fetchSessionEvictIdleMs = 120_000;
const unsentRangesMax = 1024;

function sessionCacheOf({ ports, loaded }: BrokerContext): FetchSessionCache {
  return new FetchSessionCache(
    {
      sessionsMax: loaded.config.maxIncrementalFetchSessionCacheSlots,
      partitionsMax: limits.fetchSessionPartitionsMax,
      evictIdleMs: fetchSessionEvictIdleMs,
    },
    () => ports.random.uint32(),
    ports.budgets.fetchSessions,
  );
}

/** A fetcher has one fetch at a time, so equal parts of the reserve need no accounts. One part is for other peers. */
function followerBytesOf(
  { ports }: BrokerContext,
  replicas: PartitionsPart['replicas'],
): (id: BrokerId) => number {
  const followers = new ActiveFollowers();
  return (id) => {
    const { brokers } = replicas;
    const parts = brokers.has(id) ? followers.onFetch(id, ports.clock.monotonic()) + 1 : brokers.size;
    return Math.ceil(ports.budgets.table.reserves.peers / parts);
  };
}

/** On ext4, a write waits for a direct read of the same file. So the probe reads a file that never changes. */
async function probeDisk({ ports, storage }: BrokerContext): Promise<void> {
  try {
    const file = ports.disk.open(`${storage.store.context.directory}/${identityFileName}`, 'read');
    await file.readUncached(new Uint8Array(1), 0).finally(() => file.close());
  } catch (error) {
    // The reads and writes of records report a disk that fails.
    ignoreDiskError(error);
  }
}

function readAdmissionOf(context: BrokerContext): ReadAdmission | undefined {
  const { clock, diskReadBytes, fileRanges } = context.ports;
  if (diskReadBytes === undefined) return undefined;
  const watch = context.node?.sickDisk.watch;
  return new ReadAdmission({
    clock,
    tasks: context.tasks.child('read admission'),
    diskReadBytes,
    probe: () => probeDisk(context),
    // That port tells which reads are cached. With TLS, nothing else loads its code.
    onSlowProbe: () => void fileRanges?.prepare(),
    writes: context.storage.store.backlog,
    isSuspected: () => watch?.isEnabled() === true && isDiskTroubled(watch.report()),
  });
}

export function dataPart(
  context: BrokerContext,
  { replicas, lookUps, gaps }: PartitionsPart,
  housekeeping: Housekeeping,
): DataPart {
  const { ports, storage, metadata, deadlines, config, cluster, traffic: observer } = context;
  const { clock, cpu, crc32c, logger, disk } = ports;
  const { tasks, catchUp } = cluster;
  const sessions = sessionCacheOf(context);
  const trust = ports.fileRanges && { port: ports.fileRanges, clock };
  storage.store.context.files.trust = trust;
  storage.store.context.files.readAdmission = readAdmissionOf(context);
  const trustMs = (): number => config().caudalVerificationTrustMs;
  const readLimits = sequentialReadLimitsWithin(ports.budgets.table);
  ports.budgets.follow((table) => void Object.assign(readLimits, sequentialReadLimitsWithin(table)));
  const readPath = new ReadPath({
    budget: ports.timers.budget,
    pool: storage.pool,
    crc32c,
    coldReadsMax: limits.coldReadsMax,
    reader: 'consumer',
    inAdvance: { tasks, limits: readLimits },
    ranges: trust && { ...trust, trustMs, unsentMax: unsentRangesMax },
  });
  const followerBytes = followerBytesOf(context, replicas);
  const maxBytes = (follower?: BrokerId): number =>
    Math.min(config().fetchMaxBytes, follower === undefined ? Infinity : followerBytes(follower));
  const remoteWaitMs = (): number => config().remoteFetchMaxWaitMs;
  const remoteTimeoutMs = (): number => config().remoteListOffsetsRequestTimeoutMs;
  const logDir = storage.store.context.directory;
  const fetching = {
    replicas,
    sessions,
    readPath,
    deadlines,
    clock,
    cpu,
    logger,
    observer,
    maxBytes,
    remoteWaitMs,
  };
  const oldFetch = onDemand({
    importCode: () => import('../server/api/fetch/old/old-fetch.ts'),
    create: ({ OldFetchHandler }) => new OldFetchHandler({ ...fetching, conversions: context.conversions }),
    stop: () => {},
  });
  return {
    sessions,
    readPath,
    routes: [
      fetchRoute(fetching, async (request, sender) => (await oldFetch.load()).handle(request, sender)),
      listOffsetsRoute({ ...ports, tasks, replicas, lookUps, catchUp, remoteTimeoutMs }),
      offsetForLeaderEpochRoute(replicas),
      deleteRecordsRoute({
        replicas,
        image: context.image,
        deadlines,
        clock,
        retain: ({ stored }) => housekeeping.retainBelowStart(stored),
      }),
      describeCompactionRoute(replicas),
      describeProducersRoute(replicas),
      describeReplicaRoute(replicas, gaps),
      describeLogDirsRoute({ replicas, logDir, space: () => disk.space(logDir) }),
      alterReplicaLogDirsRoute({ replicas, metadata, logDir }),
    ],
    observe: (registry) => observeFetchSessions(sessions, registry),
  };
}
