// Builds the replicas of a restored broker, before the broker opens its logs. It reads the plan of the restore (`restore-plan.ts`), and
// gives each partition of this broker to `replica-builder.ts`.
//
// It waits until the volume has room for them. After an interruption, each log continues at its end (`download-folder.ts`).

import type { BrokerId } from '../../../../common/base/brand.ts';
import { sizeText } from '../../../../common/base/text/size-text.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { Tasks } from '../../../../common/flow/tasks.ts';
import { ignoreDiskError } from '../../../../common/port/disk.ts';
import { restoreStateOf } from '../../../core/metadata/feature-records/restore-state.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import type { PartitionLogs } from '../../../host/partition-logs.ts';
import { awaitedSyncs } from '../../../log/checkpointer.ts';
import { closeLogStore } from '../../../log/recovery/store-open.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { isoTime } from '../../bucket/rules/iso-time.ts';
import type { RestorePoint } from '../../bucket/rules/point-format.ts';
import { awaitedPartitions, planFromOrigin, readsFromOrigin } from '../rules/restore/download-plan.ts';
import { neededSpace } from '../rules/restore/needed-space.ts';
import type { MissingRecords } from '../rules/restore/plan-draft.ts';
import { pausesRetention } from '../rules/restore/restore-report.ts';
import { hasObjects } from '../rules/saved-log.ts';
import { validObjects } from '../topic-restore/saved-records.ts';
import {
  abandonLogs,
  type DownloadFolder,
  isDownloaded,
  markDownloaded,
  openForDownload,
} from './download-folder.ts';
import { ReplicaBuilder } from './replica-builder.ts';
import type { MeteredTransfer } from './restore-meter.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';

/** The caller must hold the lock of the data folder. */
export interface DownloadOrder extends DownloadFolder {
  readonly clusterId: string;
  readonly nodeId: BrokerId;
  /** True for `caudal restore run`, which fails where a node waits for space. */
  readonly isCommand?: boolean;
  /** Gets the offsets that a clone without a bucket lacks. The logs count as complete only after it. */
  readonly onMissing?: (missing: readonly MissingRecords[]) => Promise<void>;
}

/** A replica of this broker, with the bytes that the bucket has for its disk. */
interface AwaitedLog {
  readonly saved: SavedLog;
  readonly bytes: number;
}

const logsInFlight = 64;
const spaceCheckMs = 2_000;
const skipSetting = 'caudal.remote.restore.space.check.enable=false';
/** The pause between two checkpoints. A power cut loses at most the downloads since the last one. */
const checkpointMs = 2_000;

export async function readPlan(points: PointStore, key: string): Promise<RestorePoint> {
  const listed = (await points.list()).find((one) => one.key === key);
  const plan = listed && (await points.read(listed));
  if (plan === undefined)
    throw new RestoreError(`${key} is missing or damaged, and has the plan of this restore`);
  return plan;
}

async function readOriginPlan(points: PointStore, image: MetadataImage): Promise<RestorePoint> {
  const point = await readPlan(points, restoreStateOf(image).plan).catch((error: unknown) => {
    if (!(error instanceof RestoreError)) throw error;
    throw new RestoreError(
      'the source of this clone has deleted its restore point; begin again with an empty data folder',
    );
  });
  return planFromOrigin(point, image);
}

async function awaitedLogs(
  run: RestoreRun,
  points: PointStore,
  plan: RestorePoint,
  { image, nodeId }: DownloadOrder,
): Promise<AwaitedLog[]> {
  const logs = awaitedPartitions(plan, image, nodeId).map((saved) => ({ saved, bytes: saved.files.bytes }));
  await processInParallel(readsFromOrigin(image) ? logs : [], logsInFlight, async (log) => {
    for (const { object } of await validObjects(run.savedRecordsOf(points.clusterId), log.saved))
      log.bytes += object.dataBytes;
  });
  return logs;
}

function transferOf(
  {
    own,
    withoutFolder,
  }: { readonly own: readonly AwaitedLog[]; readonly withoutFolder: ReadonlySet<SavedLog> },
  { store }: PartitionLogs,
  builder: ReplicaBuilder,
  image: MetadataImage,
): Required<MeteredTransfer> {
  const { disk, directory } = store.context;
  const sum = (valueOf: (log: AwaitedLog) => number): number =>
    own.reduce((all, log) => all + valueOf(log), 0);
  const totalBytes = sum(({ bytes }) => bytes);
  const foundBytes = sum(({ saved, bytes }) =>
    Math.min(bytes, store.byTopicId(saved.topicId, saved.index)?.log.size ?? 0),
  );
  const doneBytes = (): number => Math.min(totalBytes, foundBytes + builder.bytes);
  const pausedBytes = pausesRetention(image) ? totalBytes : 0;
  const space: MeteredTransfer['space'] = () => {
    const { totalBytes: volumeBytes, freeBytes, marginBytes = 0 } = disk.space(directory);
    const newLogs = withoutFolder.size;
    return {
      neededBytes: neededSpace({ missingBytes: totalBytes - doneBytes(), newLogs, marginBytes, pausedBytes }),
      freeBytes,
      volumeBytes,
    };
  };
  return { phase: 'downloading', totalBytes, doneBytes, space };
}

async function untilSpace(
  run: RestoreRun,
  { directory, isCommand, image, configs }: DownloadOrder,
  { space }: Required<MeteredTransfer>,
): Promise<void> {
  if (!configs.brokerConfig(image).caudalRemoteRestoreSpaceCheckEnable) return;
  for (let now = space(); now.freeBytes < now.neededBytes; now = space()) {
    const message = `the volume is too small: the restore needs ${sizeText(now.neededBytes)} in ${directory}, and ${sizeText(now.freeBytes)} are free`;
    if (isCommand === true)
      throw new RestoreError(`${message}; expand the volume or set ${skipSetting}, and repeat the command`);
    if (run.meter.wait === undefined)
      run.ports.logger.warn('the restore waits for a larger volume', {
        directory,
        ...now,
        skipWith: skipSetting,
      });
    run.meter.wait = { reason: 'space', message };
    await run.pause(spaceCheckMs);
  }
  run.meter.wait = undefined;
}

async function withCheckpoints(
  { ports }: RestoreRun,
  { checkpointer }: PartitionLogs,
  work: () => Promise<void>,
): Promise<void> {
  const tasks = new Tasks(ports, 'restore-checkpoints');
  tasks.repeat(checkpointMs, async () => {
    // After a failed sync, the store refuses the next write.
    await checkpointer.run(awaitedSyncs).catch(ignoreDiskError);
    return checkpointMs;
  });
  await work().finally(() => tasks.stop());
}

/** Rejects with RestoreError, ObjectStoreError and DiskError. */
export async function downloadLogs(run: RestoreRun, order: DownloadOrder): Promise<void> {
  const { image, configs } = order;
  const { ports } = run;
  const { plan: key, cloneOf } = restoreStateOf(image);
  if (isDownloaded(ports.disk, order)) return;
  run.begin();
  run.meter.beginStep(() => 'restoring the logs: reading the plan');
  // A clone without a bucket reads that of the cluster which it clones. It must download the objects too, and writes no heartbeats.
  const isFromOrigin = readsFromOrigin(image);
  const points = run.pointsOf(isFromOrigin ? cloneOf : order.clusterId);
  const plan = await (isFromOrigin ? readOriginPlan(points, image) : readPlan(points, key));
  const own = await awaitedLogs(run, points, plan, order);
  run.meter.beginStep(() => 'restoring the logs: checking the data folder');
  const logs = await openForDownload(ports, order);
  const { store } = logs;
  const builder = new ReplicaBuilder(run, points, store, plan.timeMs);
  const withoutFolder = new Set(
    own
      .map(({ saved }) => saved)
      .filter((one) => one.endOffset > 0 && !store.byTopicId(one.topicId, one.index)),
  );
  const transfer = transferOf({ own, withoutFolder }, logs, builder, image);
  const mebibytes = (bytes: number): string => (bytes / 2 ** 20).toFixed(1);
  let done = 0;
  const step = (): string =>
    `restoring the logs: ${done} of ${own.length} partitions, ${mebibytes(transfer.doneBytes())} of ${mebibytes(transfer.totalBytes)} MiB`;
  run.meter.beginStep(step, transfer);
  const fill = async ({ saved }: AwaitedLog): Promise<void> => {
    const topic = storedTopic(image.topics, saved.topicId)!;
    const identity = { topic: topic.name, topicId: topic.id, partition: saved.index };
    if (saved.endOffset > 0) {
      const stored =
        store.byTopicId(topic.id, saved.index) ?? store.add(identity, configs.topicConfig(image, topic.name));
      withoutFolder.delete(saved);
      await builder.build(stored, saved, topic, isFromOrigin && hasObjects(saved));
    }
    done++;
  };
  try {
    const { caudalRemoteHeartbeatMs } = configs.brokerConfig(image);
    const fillAll = async (): Promise<void> => {
      await untilSpace(run, order, transfer);
      await withCheckpoints(run, logs, () => processInParallel(own, logsInFlight, fill));
    };
    await (isFromOrigin ? fillAll() : run.whileAlive(order.clusterId, caudalRemoteHeartbeatMs, fillAll));
  } catch (error) {
    await abandonLogs(logs);
    throw error;
  }
  await closeLogStore(store, logs.checkpointer, -1);
  if (builder.missing.length > 0) await order.onMissing?.(builder.missing);
  await markDownloaded(ports.disk, order);
  ports.logger.info('the logs are restored', {
    partitions: own.length,
    bytes: transfer.totalBytes,
    reachesUpTo: isoTime(plan.timeMs),
  });
}
