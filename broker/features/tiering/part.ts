// Tiered topics, whose old records are in a bucket, and restore points. Without a bucket, this part only answers for the status.

import type {
  BucketStatus,
  RestorePointStatus,
  RestoreSource,
} from '../../../common/admin-api/bucket-status.ts';
import type { MetricDefinition, MetricRegistry, MetricSample } from '../../../common/base/metrics.ts';
import type { RestorePoints, RestorePointsOptions } from '../backups/points/restore-points.ts';
import type { TopicRestores } from '../backups/topic-restore/topic-restores.ts';
import type { TieredStorage } from './tiered-storage.ts';
import { remoteMetrics as metrics } from './metrics.ts';
import { restoreStateOf } from '../../core/metadata/feature-records/restore-state.ts';
import { describeSavedOffsetsRoute } from '../backups/routes/describe-saved-offsets.ts';
import { describeSavedTopicsRoute } from '../backups/routes/describe-saved-topics.ts';
import { fillPartitionsRoute } from '../backups/routes/fill-partitions.ts';
import { savePartitionsRoute } from '../backups/routes/save-partitions.ts';
import { describeTiersRoute } from './routes/describe-tiers.ts';
import type { AnyRoute } from '../../server/route.ts';
import { type BrokerContext, hasOldController, isActiveController } from '../../parts/context.ts';
import type { Part } from '../../parts/part.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';

export interface RemotePart extends Part {
  readonly bucketStatus: () => BucketStatus;
}

export function remotePart(
  context: BrokerContext,
  { replicas, tiered, lookUps }: PartitionsPart,
): RemotePart {
  const { ports, storage, config } = context;
  const { points, restores } = (tiered && pointsOf(context, replicas, tiered)) ?? {};
  const lastPoint = points?.lastPoint;
  const stranded = tiered
    ? undefined
    : Iterator.from(storage.store.partitions()).find(({ log }) => log.hasRemoteRecords)?.log;
  const problem = stranded && {
    reason: 'no-bucket' as const,
    message: `old records of ${stranded.name} are in a bucket, but this broker has no caudal.remote.url`,
    since: ports.clock.wall(),
  };
  return {
    routes: [...pointRoutes(points, restores), describeTiersRoute({ replicas, lookUps, tiered })],
    bucketStatus() {
      const totals = tiered?.totals();
      return {
        url: tiered ? config().caudalRemoteUrl : null,
        isTested: tiered?.check.isTested ?? false,
        problem: (totals && tiered?.problems(totals)[0]) ?? problem ?? null,
        pendingBytes: totals?.pendingBytes ?? 0,
        storedBytes: totals?.storedBytes ?? 0,
        restorePoint: newestPoint(context),
        restoredFrom: sourceOf(context),
        otherClusters: points?.otherClusters.found ?? null,
      };
    },
    onListening() {
      tiered?.start();
      points?.terms.tick();
      void points?.run();
      void restores?.run();
      if (problem)
        ports.logger.error('the bucket cannot be used', { problem: problem.reason, reason: problem.message });
      const idle = tiered
        ? undefined
        : Iterator.from(replicas.visibleTopics()).find(({ config }) => config.remoteStorageEnable);
      if (idle)
        ports.logger.info('remote.storage.enable has no effect without caudal.remote.url', {
          topic: idle.name,
        });
    },
    onMetadata() {
      tiered?.link.onMetadata();
      points?.terms.tick();
    },
    observe(registry) {
      for (const definition of Object.values(metrics)) registry.declare(definition);
      if (tiered) observeBucket(tiered, registry);
      if (tiered) observePoints(context, registry);
      if (problem) registry.observe(metrics.problem, () => [[[problem.reason], 1]]);
    },
    ...(lastPoint && { beforeLeaving: () => lastPoint.take() }),
    stop: () => tiered?.stop(),
    ...(tiered && { finish: () => tiered.finish() }),
  };
}

const pointRoutes = (points: RestorePoints | undefined, restores: TopicRestores | undefined): AnyRoute[] => [
  savePartitionsRoute(points?.jobs),
  fillPartitionsRoute(restores?.jobs),
  describeSavedTopicsRoute(points?.catalog),
  describeSavedOffsetsRoute(restores),
];

function pointsOf(
  context: BrokerContext,
  replicas: PartitionsPart['replicas'],
  tiered: TieredStorage,
): { readonly points: RestorePoints; readonly restores: TopicRestores } {
  const code = context.remoteCode!;
  // A request waits for the earlier ones of its connection, so each purpose has its own.
  const optionsFor = (purpose: string): RestorePointsOptions => ({
    ...context,
    replicas,
    tiered,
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
  const { number, timeMs, failedPartitions } = restoreStateOf(context.image());
  return number > 0 && isActiveController(context) ? { time: timeMs, failedPartitions } : null;
}

function sourceOf(context: BrokerContext): RestoreSource | null {
  const { sourceNumber, sourceTimeMs, sourceFailedPartitions, sourceWriter, cloneOf } = restoreStateOf(
    context.image(),
  );
  if (sourceNumber === 0) return null;
  return {
    number: sourceNumber,
    time: sourceTimeMs,
    failedPartitions: sourceFailedPartitions,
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
  registry.observe(
    metrics.pointFailures,
    samples(({ failedPartitions }) => failedPartitions),
  );
}

function observeBucket(tiered: TieredStorage, registry: MetricRegistry): void {
  const { calls, buffers } = tiered;
  const single = (definition: MetricDefinition, value: () => number): unknown =>
    registry.observe(definition, () => [[[], value()]]);
  const labelled = (values: Iterable<readonly [string, number]>): MetricSample[] =>
    Array.from(values, ([labels, value]) => [labels.split(' '), value]);
  registry.observe(metrics.problem, () =>
    tiered.problems(tiered.totals()).map(({ reason }) => [[reason], 1]),
  );
  single(metrics.pendingBytes, () => tiered.totals().pendingBytes);
  single(metrics.oldestPending, () => tiered.totals().pendingMs / 1_000);
  single(metrics.storedBytes, () => tiered.totals().storedBytes);
  single(metrics.damaged, () => tiered.totals().damaged.length);
  single(metrics.invalid, () => tiered.review.count);
  single(metrics.unknownPrefixes, () => tiered.removed.unknownPrefixes.length);
  single(metrics.readBuffer, () => buffers.bytes);
  registry.observe(metrics.requests, () => labelled(Object.entries(calls.requests)));
  registry.observe(metrics.errors, () => labelled(calls.errors));
  registry.observe(metrics.bytes, () => labelled(Object.entries(calls.bytes)));
}
