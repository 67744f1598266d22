// The APIs that write and read records, that describe logs, and that tell clients where the leaders are.

import type { Folds } from '../host/fold/folds.ts';
import { AppendPath } from '../host/replication/append/append-path.ts';
import { Recompression } from '../host/replication/append/recompression.ts';
import { RecordValidator } from '../host/replication/append/record-validator.ts';
import { ReadPath } from '../host/replication/read/read-path.ts';
import { batchBytesMax, storageLimits as limits } from '../limits.ts';
import type { Housekeeping } from '../log/housekeeping.ts';
import { observeFetchSessions } from '../observe/endpoint-gauges.ts';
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
import { appendFoldedRoute } from '../server/api/folds/append-folded.ts';
import { FoldGate } from '../server/api/folds/fold-gate.ts';
import { ProduceHandler, produceRoute } from '../server/api/produce/produce.ts';
import { StrandedProducers } from '../server/api/produce/stranded-producers.ts';
import { whenBrokersAreActive } from '../server/api/topics/active-brokers.ts';
import { metadataRoute } from '../server/api/topics/metadata.ts';
import type { AnyRoute } from '../server/route.ts';
import { adminDependencies } from './admin.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export interface DataPart extends Part {
  readonly sessions: FetchSessionCache;
  /** Share groups use it too, so that all consumers have one limit for what is read in advance. */
  readonly readPath: ReadPath;
}

const fetchSessionEvictIdleMs = 120_000;

export function dataPart(
  context: BrokerContext,
  partitions: PartitionsPart,
  folds: Folds,
  housekeeping: Housekeeping,
): DataPart {
  const { ports, loaded, storage, metadata, deadlines, config, cluster, traffic: observer } = context;
  const { clock, crc32c, logger, disk, timers, random } = ports;
  const { replicas, lookUps } = partitions;
  const sessions = new FetchSessionCache(
    {
      sessionsMax: loaded.config.maxIncrementalFetchSessionCacheSlots,
      partitionsMax: limits.fetchSessionPartitionsMax,
      evictIdleMs: fetchSessionEvictIdleMs,
    },
    () => random.uint32(),
  );
  const readPath = new ReadPath({
    pool: storage.pool,
    crc32c,
    coldReadsMax: limits.coldReadsMax,
    inAdvance: { timers, limits: limits.sequentialReads },
  });
  const maxBytes = (): number => config().fetchMaxBytes;
  const remoteWaitMs = (): number => config().remoteFetchMaxWaitMs;
  const remoteTimeoutMs = (): number => config().remoteListOffsetsRequestTimeoutMs;
  const logDir = storage.store.context.directory;
  return {
    sessions,
    readPath,
    routes: [
      ...producerRoutes(context, partitions, folds),
      fetchRoute({
        replicas,
        sessions,
        readPath,
        deadlines,
        clock,
        logger,
        observer,
        maxBytes,
        remoteWaitMs,
      }),
      listOffsetsRoute({ replicas, lookUps, catchUp: cluster.catchUp, timers, remoteTimeoutMs }),
      offsetForLeaderEpochRoute(replicas),
      deleteRecordsRoute({
        replicas,
        deadlines,
        clock,
        retain: ({ stored }) => housekeeping.retainBelowStart(stored),
      }),
      describeCompactionRoute(replicas),
      describeProducersRoute(replicas),
      describeReplicaRoute(replicas),
      describeLogDirsRoute({ replicas, logDir, space: () => disk.space(logDir) }),
      alterReplicaLogDirsRoute({ replicas, metadata, logDir }),
    ],
    observe: (registry) => observeFetchSessions(sessions, registry),
  };
}

/** Metadata is among them, because it sends refused producers to another broker. */
function producerRoutes(
  context: BrokerContext,
  { replicas, membership, partitionVerifier }: PartitionsPart,
  folds: Folds,
): AnyRoute[] {
  const { brokerId, metadata, deadlines, traffic: observer } = context;
  const { clock, crc32c, compression, timers } = context.ports;
  const openBatchesMax = limits.producedBatchesOpenMax;
  const validator = new RecordValidator({ compression, timers, clock, openBatchesMax });
  const appendPath = new AppendPath({ replicas, validator, crc32c, batchBytesMax });
  const recompression = new Recompression({
    compression,
    crc32c,
    batchesMax: limits.recompressionsMax,
    requestBytesMax: limits.recompressedBytesMax,
  });
  const stranded = new StrandedProducers(brokerId, membership);
  const produce = new ProduceHandler({
    replicas,
    appendPath,
    validator,
    recompression,
    deadlines,
    membership,
    stranded,
    clock,
    timers,
    observer,
  });
  const gate = new FoldGate({ produce, replicas, folds, crc32c, partitionVerifier });
  return [
    produceRoute(produce, gate),
    appendFoldedRoute(gate.appendToTarget),
    whenBrokersAreActive(stranded.redirecting(metadataRoute(adminDependencies(context))), {
      metadata,
      deadlines,
      clock,
    }),
  ];
}
