// Restore points, and the restore of one topic from them. Without a bucket, this part only refuses their requests. The restore of a whole
// cluster comes before any part (`start-restore.ts`).

import { type BrokerContext, isActiveController, type BrokerOptions } from '../../parts/context.ts';
import type { BackupProgress } from '../../../common/admin-api/backup-progress.ts';
import type {
  BucketStatus,
  RestorePointStatus,
  RestoreSource,
} from '../../../common/admin-api/bucket-status.ts';
import type { MetricRegistry, MetricSample } from '../../../common/base/metrics.ts';
import { oldestPointMs, restoreStateOf } from '../../core/metadata/feature-records/restore-state.ts';
import type { Transactions } from '../../host/transactions/transactions.ts';
import type { Part } from '../../parts/part.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';
import type { CutNotesContext } from './points/cut-notes.ts';
import type { RestorePoints, RestorePointsOptions } from './points/restore-points.ts';
import { describeBackupProgressRoute } from './routes/describe-backup-progress.ts';
import { describeSavedOffsetsRoute } from './routes/describe-saved-offsets.ts';
import { describeSavedTopicsRoute } from './routes/describe-saved-topics.ts';
import { fillPartitionsRoute } from './routes/fill-partitions.ts';
import { savePartitionsRoute } from './routes/save-partitions.ts';
import type { TopicRestores } from './topic-restore/topic-restores.ts';
import { remoteMetrics as metrics } from '../bucket/metrics.ts';
import { hasOldController } from '../bucket/part.ts';
import type { TieredStorage } from '../tiering/tiered-storage.ts';

export interface BackupsPart extends Part {
  readonly backupsStatus: () => Pick<
    BucketStatus,
    'restorePoint' | 'restoredFrom' | 'otherClusters' | 'progress'
  >;
}

export interface BackupsCode {
  readonly RestorePoints: typeof RestorePoints;
  readonly TopicRestores: typeof TopicRestores;
}

export const loadBackupsCode = async ({ ports }: BrokerOptions): Promise<BackupsCode | undefined> =>
  ports.bucket && {
    ...(await import('./points/restore-points.ts')),
    ...(await import('./topic-restore/topic-restores.ts')),
  };

export function backupsPart(
  context: BrokerContext,
  { replicas, tiered }: PartitionsPart<TieredStorage>,
  code: BackupsCode | undefined,
  transactions: () => Transactions,
): BackupsPart {
  const coordinator: CutNotesContext['coordinator'] = () => transactions().loaded;
  const { points, restores } =
    (tiered && code && pointsOf(context, { replicas, tiered, coordinator }, code)) ?? {};
  const lastPoint = points?.lastPoint;
  const progress = (): BackupProgress[] =>
    isActiveController(context) ? [points?.progress() ?? [], restores?.progress() ?? []].flat() : [];
  return {
    routes: [
      savePartitionsRoute(points?.jobs),
      fillPartitionsRoute(restores?.jobs),
      describeSavedTopicsRoute(restores),
      describeSavedOffsetsRoute(restores),
      describeBackupProgressRoute(progress),
    ],
    backupsStatus: () => ({
      restorePoint: newestPoint(context),
      restoredFrom: restoredFrom(context),
      otherClusters: points?.otherClusters.found ?? null,
      ...(progress().length > 0 && { progress: progress() }),
    }),
    onListening() {
      points?.terms.tick();
      points?.start();
      restores?.start();
    },
    onMetadata: () => points?.terms.tick(),
    observe(registry) {
      if (points) observePoints(context, registry);
    },
    ...(lastPoint && { beforeLeaving: () => lastPoint.take() }),
    stop() {
      points?.close();
      restores?.close();
    },
  };
}

function pointsOf(
  context: BrokerContext,
  parts: Pick<RestorePointsOptions, 'replicas' | 'tiered' | 'coordinator'>,
  code: BackupsCode,
): { readonly points: RestorePoints; readonly restores: TopicRestores } {
  // A request waits for the earlier ones of its connection, so each purpose has its own.
  const optionsFor = (purpose: string): RestorePointsOptions => ({
    ...context,
    tasks: context.tasks.child(purpose),
    ...parts,
    peers: context.cluster.peers?.(purpose),
    isActiveController: () => isActiveController(context),
    hasOldController: () => hasOldController(context),
    knowsController: () => context.node?.quorum?.leaderId !== undefined,
  });
  const points = new code.RestorePoints(optionsFor('restore-points'));
  return { points, restores: new code.TopicRestores(optionsFor('topic-restores'), points) };
}

/** Only one node reports it, so that an alert fires once. */
function newestPoint(context: BrokerContext): RestorePointStatus | null {
  const state = restoreStateOf(context.image());
  if (state.number === 0 || !isActiveController(context)) return null;
  const oldestTime = oldestPointMs(state);
  return {
    time: state.timeMs,
    failedPartitions: state.failedPartitions,
    ...(oldestTime !== undefined && { oldestTime }),
  };
}

function restoredFrom(context: BrokerContext): RestoreSource | null {
  const {
    sourceNumber,
    sourceTimeMs,
    sourceFailedPartitions,
    sourceIncompletePartitions,
    sourceIsCut,
    sourceWriter,
    cloneOf,
  } = restoreStateOf(context.image());
  if (sourceNumber === 0) return null;
  return {
    number: sourceNumber,
    time: sourceTimeMs,
    failedPartitions: sourceFailedPartitions,
    isCut: sourceIsCut,
    ...(sourceIncompletePartitions > 0 && { incompletePartitions: sourceIncompletePartitions }),
    ...(sourceWriter !== '' && { writer: sourceWriter }),
    ...(cloneOf !== '' && { clusterId: cloneOf }),
  };
}

function observePoints(context: BrokerContext, registry: MetricRegistry): void {
  const samples = (valueOf: (point: RestorePointStatus) => number) => (): MetricSample[] => {
    const point = newestPoint(context);
    return point === null ? [] : [[[], valueOf(point)]];
  };
  registry.observe(
    metrics.pointTime,
    samples(({ time }) => time / 1_000),
  );
  registry.observe(metrics.oldestPointTime, () => {
    const timeMs = newestPoint(context)?.oldestTime;
    return timeMs === undefined ? [] : [[[], timeMs / 1_000]];
  });
  registry.observe(
    metrics.pointFailures,
    samples(({ failedPartitions }) => failedPartitions),
  );
}
