// Founds a cluster from a restore point, in an empty data folder. The founder is the node that creates the first
// metadata of the cluster:
//
//   choose the point -> wait until its owner is lost -> write the plan to the bucket
//     -> write the metadata into `<directory id>.restore` -> write `meta.properties`
//
// Until the last step, the folder counts as empty. After it, the start moves the metadata to its place (`../start-restore.ts`). So a
// crash never leaves a founder without the restored metadata.
//
// - The *plan* is the restore point that a restore writes first. It fixes the end of each log, and all brokers download
//   from it (`restore-plan.ts`).
// - The *owner* names the cluster that may change the bucket. A restored cluster keeps its cluster id, so each restore
//   draws a new owner name, which begins the ids of its restore points.
// - The parameter `run` is the `RestoreRun`: the access to the bucket, with retries and the report of progress.
// - The plan is the chosen point, adjusted: newer objects extend its logs, its leader epochs and producer ids
//   are raised, and it has a new owner.

import { type BrokerId, leaderEpoch, offset, type Uuid } from '../../../../common/base/brand.ts';
import type { UserScramCredentialRecord } from '../../../../common/protocol/generated/record/user-scram-credential-record.ts';
import { remoteVersion, levelRecord } from '../../../core/metadata/features.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { restoreStateRecords } from '../../../core/metadata/feature-records/restore-state.ts';
import { inheritanceRecords } from '../../bucket/rules/inheritance.ts';
import { type BrokerLocation, unknownLocation } from '../../../core/placement/location.ts';
import { isAboutCluster, placedOn } from '../rules/restored-metadata.ts';
import { LogDirError, openLogDir, restoredMetadataName } from '../../../log/files/log-dir.ts';
import { type SnapshotId, writeSnapshot } from '../../../host/metadata-log/metadata-snapshot.ts';
import { makeClone } from './clone.ts';
import { OwnerWatch, type TakeoverOrder } from './owner-watch.ts';
import { choosePoint, originOfStart } from './point-choice.ts';
import { draftPlan, readOrigin, type RestorePlan, writePlan } from './restore-plan.ts';
import { logReport, reportOf, type RestoreReport } from './restore-report.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';
import { imageOf } from '../../bucket/rules/point-format.ts';

export interface FoundingOrder extends TakeoverOrder {
  readonly directory: string;
  /** The id of the data folder, for `meta.properties`. */
  readonly directoryId: Uuid;
  readonly nodeId: BrokerId;
  /** The brokers on which the replicas are placed. */
  readonly brokers: readonly number[];
  /** Those of the brokers that have answered. `caudal restore run` knows none. */
  readonly locations?: ReadonlyMap<number, BrokerLocation>;
  /** The only cluster that this node may belong to. Undefined allows any. */
  readonly clusterId: string | undefined;
  /**
   * The users of `--add-scram`. They replace restored users of the same name, because the new nodes may log in with
   * them.
   */
  readonly credentials: readonly UserScramCredentialRecord[];
  /** The topics that are restored without their point files (`--empty-topic`). */
  readonly emptyTopics: readonly string[];
}

export const firstSnapshot: SnapshotId = { endOffset: offset(1), epoch: leaderEpoch(0) };

/** What a founding has prepared in the bucket. */
interface Prepared {
  readonly clusterId: string;
  readonly plan: RestorePlan;
  readonly kind: 'takeover' | 'clone' | 'clone-without-bucket';
}

/** The records that tell the new cluster its place among the restore points. */
function stateRecordsOf({ plan, kind }: Prepared, { configs }: FoundingOrder): MetadataRecord[] {
  const { listed, writer, chosen, point, originWriter } = plan;
  const { key, number, timeMs, failedPartitions } = listed;
  const shared = restoreStateRecords({
    owner: writer.owner,
    ownerSinceMs: writer.sinceMs,
    plan: key,
    sourceNumber: chosen.point.number,
    sourceTimeMs: chosen.point.timeMs,
    sourceFailedPartitions: chosen.point.failedPartitions,
    sourceWriter: originWriter,
    ...(kind !== 'takeover' && { cloneOf: chosen.clusterId }),
  });
  if (kind === 'clone-without-bucket') return [...shared, levelRecord(remoteVersion, 0)];
  return [
    ...shared,
    // This feature level keeps out brokers of older releases, which cannot download their replicas.
    levelRecord(remoteVersion, 1),
    // The plan is the newest restore point of the new cluster. So it is also the last one that has `begun`.
    ...restoreStateRecords({ begun: number, number, timeMs, failedPartitions }),
    ...(kind === 'takeover' ? inheritanceRecords(imageOf(point.metadata), configs, writer) : []),
    ...(plan.notes ?? []),
  ];
}

/** Writes the metadata of the plan as the first snapshot. `placedOn` assigns the replicas to the new brokers. */
async function writeMetadata({ ports }: RestoreRun, order: FoundingOrder, prepared: Prepared): Promise<void> {
  const { disk, crc32c, clock } = ports;
  // Brokers that have not answered would count as one rack, and would get too few replicas.
  const locations = order.brokers.every((id) => order.locations?.has(id) === true)
    ? order.locations
    : undefined;
  const brokers = [...new Set(order.brokers)]
    .sort((left, right) => left - right)
    .map((id) => ({ id: id as BrokerId, ...(locations?.get(id) ?? unknownLocation) }));
  const image = imageOf([
    ...placedOn(prepared.plan.point.metadata.filter(isAboutCluster), brokers),
    ...order.credentials.map((value) => ({ type: 'UserScramCredentialRecord' as const, value })),
    ...stateRecordsOf(prepared, order),
  ]);
  for (const { name } of disk.list(order.directory))
    if (name.endsWith(restoredMetadataName(''))) disk.removeDirectory(`${order.directory}/${name}`);
  const folder = `${order.directory}/${restoredMetadataName(order.directoryId)}`;
  disk.makeDirectory(folder);
  await writeSnapshot({ disk, crc32c, folder }, image, { ...firstSnapshot, timestamp: clock.wall() });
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
async function takeBucket(run: RestoreRun, order: FoundingOrder): Promise<Prepared> {
  for (;;) {
    const seen = await choosePoint(run, order.origin);
    if (order.clusterId !== undefined && order.clusterId !== seen.clusterId)
      throw new RestoreError(
        `the restore point is of cluster ${seen.clusterId}, but this node is for cluster ${order.clusterId}`,
      );
    // A damaged point or a wrong name of a topic ends the restore before the wait.
    await readOrigin(run, seen, order.emptyTopics);
    const watch = new OwnerWatch(run, order, seen);
    await watch.untilFree();
    // The owner may have written a last point meanwhile.
    const chosen = await choosePoint(run, order.origin);
    if (chosen.clusterId !== seen.clusterId) continue;
    const draft = await draftPlan(
      run,
      chosen,
      await readOrigin(run, chosen, order.emptyTopics),
      order.configs,
    );
    const plan = (await watch.isStillFree()) ? await writePlan(run, draft) : undefined;
    if (plan !== undefined) return { clusterId: chosen.clusterId, plan, kind: 'takeover' };
  }
}

async function found(
  run: RestoreRun,
  order: FoundingOrder,
  prepare: () => Promise<Prepared>,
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
  if (lock === undefined)
    throw new LogDirError('locked', `log directory ${path} is in use by another broker`);
  let report: RestoreReport;
  try {
    const prepared = await prepare();
    await writeMetadata(run, order, prepared);
    report = reportOf(prepared.clusterId, prepared.plan.point, prepared.plan);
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
