// Founds a cluster from a restore point, in an empty data folder. The founder is the node that creates the first
// metadata of the cluster:
//
//   choose the point -> wait until its owner is lost -> write the plan to the bucket
//     -> write the metadata into `<directory id>.restore` -> write `meta.properties`
//
// Until the last step, the folder counts as empty. After it, the start moves the metadata to its place (`../start-restore.ts`). So a
// crash never leaves a founder without the restored metadata.

import type { BrokerId, Uuid } from '../../../../common/base/brand.ts';
import { resumeClusterCommand } from '../../../../common/admin-api/retention-pause.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import { LogDirError, openLogDir, restoredMetadataName } from '../../../log/files/log-dir.ts';
import {
  firstMetadata,
  type FoundingSettings,
  type PreparedFounding,
} from '../rules/restore/first-metadata.ts';
import { choiceOf, reportOf, type RestoreReport } from '../rules/restore/restore-report.ts';
import { makeClone } from './clone.ts';
import { FirstSnapshot } from './first-snapshot.ts';
import { OwnerWatch, type TakeoverOrder } from './owner-watch.ts';
import { choosePoint, originOfStart } from './point-choice.ts';
import { draftPlan, readOrigin, writePlan } from './restore-plan.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';

export interface FoundingOrder extends TakeoverOrder, FoundingSettings {
  readonly directory: string;
  /** The id of the data folder, for `meta.properties`. */
  readonly directoryId: Uuid;
  readonly nodeId: BrokerId;
  /** The only cluster that this node may belong to. Undefined allows any. */
  readonly clusterId: string | undefined;
  /** The topics that are restored without their point files (`--empty-topic`). */
  readonly emptyTopics: readonly string[];
}

/** Writes the metadata of the plan as the first snapshot. */
async function writeMetadata(
  { ports }: RestoreRun,
  order: FoundingOrder,
  prepared: PreparedFounding,
): Promise<void> {
  const { disk } = ports;
  const image = firstMetadata(prepared, order);
  for (const { name } of disk.list(order.directory))
    if (name.endsWith(restoredMetadataName(''))) disk.removeDirectory(`${order.directory}/${name}`);
  const folder = `${order.directory}/${restoredMetadataName(order.directoryId)}`;
  disk.makeDirectory(folder);
  await new FirstSnapshot(ports, folder).write(image);
  await disk.syncDirectory(order.directory);
}

/** Writes `meta.properties`, by opening the folder with a new identity. This step commits the founding. */
async function writeIdentity({ ports }: RestoreRun, order: FoundingOrder, clusterId: string): Promise<void> {
  const { directory: path, directoryId, nodeId } = order;
  const newIdentity = { clusterId, directoryId, isFounder: true };
  const request = { path, nodeId, clusterId, newUuid: () => directoryId, newIdentity };
  const { lock } = await openLogDir(ports.disk, request);
  lock.release();
}

/** Writes the plan once the owner of the bucket is lost. It begins again if that owner returns, or another restore is faster. */
async function takeBucket(run: RestoreRun, order: FoundingOrder): Promise<PreparedFounding> {
  for (;;) {
    const seen = await choosePoint(run, order.origin, order.directory);
    if (order.clusterId !== undefined && order.clusterId !== seen.clusterId)
      throw new RestoreError(
        `the restore point is of cluster ${seen.clusterId}, but this node is for cluster ${order.clusterId}`,
      );
    // A damaged point or a wrong name of a topic ends the restore before the wait.
    await readOrigin(run, seen, order.emptyTopics);
    const watch = new OwnerWatch(run, order, seen);
    await watch.untilFree();
    // The owner may have written a last point meanwhile.
    const chosen = await choosePoint(run, order.origin, order.directory);
    if (chosen.clusterId !== seen.clusterId) continue;
    const draft = await draftPlan(run, chosen, await readOrigin(run, chosen, order.emptyTopics), {
      configs: order.configs,
    });
    const plan = (await watch.isStillFree()) ? await writePlan(run, draft) : undefined;
    if (plan !== undefined) return { clusterId: chosen.clusterId, plan, kind: 'takeover' };
  }
}

/** The log names at most this many partitions or topics for each kind of warning. */
const loggedMax = 20;

function logReport(
  logger: Logger,
  { olderPartitions, emptyTopics, missingRecords, unusedRecords, ...totals }: RestoreReport,
): void {
  logger.info('the cluster is restored from the bucket', totals);
  if (totals.isRetentionPaused)
    logger.warn('retention by time is paused, so that the restored records do not expire', {
      resumeWith: resumeClusterCommand,
    });
  if (!totals.isCut)
    logger.warn('the point is not one cut, so it can have parts of transactions, and later records', {
      pointBegan: totals.reachesUpTo,
    });
  for (const { partition, reachesUpTo } of olderPartitions.slice(0, loggedMax))
    logger.warn('a partition is older than the restore point, so groups may be ahead of it', {
      partition,
      reachesUpTo: reachesUpTo ?? 'nothing',
      count: olderPartitions.length,
    });
  for (const topic of emptyTopics.slice(0, loggedMax))
    logger.warn('a topic comes back without its records', { topic, count: emptyTopics.length });
  for (const missing of missingRecords.slice(0, loggedMax))
    logger.warn('records of the restore point are no longer in the bucket', {
      ...missing,
      count: missingRecords.length,
    });
  for (const unused of unusedRecords.slice(0, loggedMax))
    logger.warn('newer objects are not restored, because they are damaged or may have another history', {
      ...unused,
      count: unusedRecords.length,
    });
}

/** The steps that a takeover and a clone share. `prepare` does the work in the buckets, while the data folder is locked. */
async function found(
  run: RestoreRun,
  order: FoundingOrder,
  prepare: () => Promise<PreparedFounding>,
): Promise<RestoreReport> {
  const { disk, logger } = run.ports;
  const path = order.directory;
  if (!order.brokers.every((id) => Number.isInteger(id) && id >= 0 && id < 2 ** 31))
    throw new RestoreError('caudal.remote.restore.brokers must be a list of ids of brokers');
  if (order.brokers.length === 0)
    throw new RestoreError(
      'no node of the list of peers is a broker; name the brokers in caudal.remote.restore.brokers',
    );
  disk.makeDirectory(path);
  const lock = disk.lockDirectory(path);
  if (lock === undefined) throw new LogDirError(`log directory ${path} is in use by another broker`);
  let report: RestoreReport;
  try {
    const prepared = await prepare();
    await writeMetadata(run, order, prepared);
    const { clusterId, plan } = prepared;
    report = { ...reportOf(clusterId, plan.point, plan), ...choiceOf(plan.chosen) };
  } finally {
    lock.release();
  }
  logReport(logger, report);
  await writeIdentity(run, order, report.clusterId);
  return report;
}

/** Rejects with RestoreError, ObjectStoreError, LogDirError and DiskError. */
export const foundFromBucket = (run: RestoreRun, order: FoundingOrder): Promise<RestoreReport> =>
  found(run, order, () => takeBucket(run, order));

/** `origin` only reads its bucket, and `own` is undefined for a clone without one. Rejects like `foundFromBucket`. */
export function foundClone(
  origin: RestoreRun,
  own: RestoreRun | undefined,
  order: FoundingOrder,
): Promise<RestoreReport> {
  return found(origin, order, async () => {
    if (own !== undefined) return { ...(await makeClone(origin, own, order)), kind: 'clone' };
    // The brokers would have no place for a plan that gives them the same records.
    if (order.brokers.some((id) => id !== order.nodeId) || order.emptyTopics.length > 0)
      throw new RestoreError('a clone with several brokers, or with empty topics, needs a bucket of its own');
    return { ...(await makeClone(origin, undefined, order)), kind: 'clone-without-bucket' };
  });
}

/**
 * Like `foundFromBucket`, for a node that starts. If the origin is `auto` and the bucket has no restore point, the node founds a
 * clone of `cloneOrigin`, or else an empty cluster.
 */
export async function foundAtStart(
  run: RestoreRun,
  order: FoundingOrder,
  cloneOrigin: RestoreRun | undefined,
): Promise<void> {
  const origin = order.origin === '' ? undefined : await originOfStart(run, order.origin, order.clusterId);
  if (origin !== undefined) await foundFromBucket(run, { ...order, origin });
  else if (cloneOrigin !== undefined) await foundClone(cloneOrigin, run, order);
  else {
    const { logger, random } = run.ports;
    const clusterId = order.clusterId ?? random.uuid();
    logger.info('the bucket has no restore point, so this node founds a new cluster', { clusterId });
    await writeIdentity(run, order, clusterId);
  }
}
