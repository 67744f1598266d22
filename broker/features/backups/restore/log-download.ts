// Builds the replicas of a restored broker from the plan, before the broker opens its logs. Records in objects stay in the bucket. Point files are
// appended like the batches of a leader, and open transactions get an abort marker. Every replica of a partition gets the same bytes.
//
// The file `caudal-restore` says whether the logs are complete. If they are not, they are removed and downloaded again.
//
// - The *plan* is the restore point that a restore writes first. It fixes the end of each log, and all brokers download
//   from it (`restore-plan.ts`).
// - The parameter `run` is the `RestoreRun`: the access to the bucket, with retries and the report of progress.
// - A `SavedPartition` is one partition in a restore point. Objects have its records from `startOffset` to
//   `filesOffset`, and point files have the rest, up to `endOffset`.

import { isoTime } from '../../bucket/rules/iso-time.ts';
import type { BrokerId, Offset } from '../../../../common/base/brand.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { type Disk, DiskError } from '../../../../common/port/disk.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { batchBaseOffset, batchBytes, batchLastOffset } from '../../../../common/protocol/record-batch.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { awaitsDownload, restoreStateOf } from '../../../core/metadata/feature-records/restore-state.ts';
import { storedTopic, type TopicImage } from '../../../core/metadata/topics.ts';
import { isWritable } from '../../../core/metadata/feature-records/topic-mirror.ts';
import { clusterPrefix } from '../../bucket/rules/object-key.ts';
import { markerBatches } from '../../bucket/rules/open-transactions.ts';
import type { RestorePoint } from '../../bucket/rules/point-format.ts';
import { pointFileKey } from '../../bucket/rules/point-key.ts';
import { readTextIfAny, replaceFile } from '../../../log/files/atomic-file.ts';
import { identityFileName, restoredMetadataName } from '../../../log/files/log-dir.ts';
import type { LogStore } from '../../../log/log-store.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { closeLogStore } from '../../../log/recovery/store-open.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import { metadataFolderName } from '../../../host/metadata-log/metadata-folder.ts';
import { openPartitionLogs } from '../../../host/partition-logs.ts';
import { ConcurrencyLimit } from '../../../host/replication/concurrency-limit.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { batchesOfObjects, firstStoredOffset } from './object-batches.ts';
import { damagedPointFile } from './restore-plan.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';

export interface DownloadOrder {
  /** The data folder. The caller must hold its lock. */
  readonly directory: string;
  readonly clusterId: string;
  readonly nodeId: BrokerId;
  readonly image: MetadataImage;
  readonly configs: ConfigCache;
}

const markerName = 'caudal-restore';
const logsInFlight = 64;
/** Point files are downloaded in runs: a run has `filesPerRun` point files of one log. This many runs are in memory at once. */
const runsInFlight = 8;
const filesPerRun = 2;

/** Removes the logs of an interrupted download. */
async function prepareFolder(
  { ports: { disk } }: RestoreRun,
  directory: string,
  plan: string,
): Promise<void> {
  const marker = readTextIfAny(disk, `${directory}/${markerName}`);
  const kept = [identityFileName, metadataFolderName, markerName, `${markerName}.tmp`, 'lost+found'];
  const others = disk
    .list(directory)
    .filter(
      ({ name }) =>
        !kept.includes(name) && !name.startsWith('.lock') && !name.endsWith(restoredMetadataName('')),
    );
  if (others.some((entry) => entry.directory) && marker !== `begun ${plan}\n`)
    throw new RestoreError(
      `${directory} has logs from before the restore; this node needs an empty data folder`,
    );
  await replaceFile(disk, `${directory}/${markerName}`, `begun ${plan}\n`);
  for (const entry of others) {
    const path = `${directory}/${entry.name}`;
    if (entry.directory) disk.removeDirectory(path);
    else disk.remove(path);
  }
  await disk.syncDirectory(directory);
}

/** Skips the batches that end below `offset`. */
function batchesFrom(bytes: Uint8Array, offset: number): Uint8Array {
  let at = 0;
  while (at < bytes.length && batchLastOffset(bytes, at) < offset) at += batchBytes(bytes, at);
  return bytes.subarray(at);
}

const hasObjects = ({ startOffset, filesOffset }: SavedPartition): boolean => startOffset < filesOffset;

class LogDownload {
  /** The bytes that were downloaded so far, for the report of progress. */
  bytes = 0;
  readonly #run: RestoreRun;
  readonly #points: PointStore;
  readonly #store: LogStore;
  readonly #timeMs: number;
  readonly #copying = new ConcurrencyLimit(runsInFlight);

  constructor(run: RestoreRun, points: PointStore, store: LogStore, timeMs: number) {
    this.#run = run;
    this.#points = points;
    this.#store = store;
    this.#timeMs = timeMs;
  }

  async fill(stored: StoredPartition, saved: SavedPartition, topic: TopicImage): Promise<void> {
    const { files, startOffset, filesOffset } = saved;
    // `beginCopy` makes the log bypass the write-ahead log. Its records become durable when the store is closed.
    this.#store.beginCopy(stored);
    if (files.length === 0) await this.#begin(stored, saved, filesOffset);
    for (let at = 0; at < files.length; at += filesPerRun)
      await this.#copying.run(() => this.#appendFiles(stored, saved, files.slice(at, at + filesPerRun)));
    // The open transactions of a mirrored topic end in its source cluster. Its mirror copies their markers when it is resumed.
    if (isWritable(topic, saved.index)) this.#endTransactions(stored, saved);
    await this.#store.deleteRecordsBefore(stored, startOffset as Offset, 'restored-start');
    stored.highWatermark = stored.log.logEndOffset;
  }

  /** Brings the records of the objects to the disk too. If the origin deletes an object meanwhile, the log begins again after it. */
  async fillFromObjects(stored: StoredPartition, saved: SavedPartition): Promise<void> {
    const bucket = this.#run.savedRecordsOf(this.#points.clusterId);
    let start = await firstStoredOffset(bucket, saved);
    for (;;) {
      try {
        await this.#copying.run(() => this.#appendObjects(stored, saved, start));
        break;
      } catch (error) {
        const later = error instanceof RestoreError ? await firstStoredOffset(bucket, saved) : start;
        if (later <= start) throw error;
        start = later;
      }
    }
    if (start > saved.startOffset) {
      const missing = { partition: stored.log.name, from: saved.startOffset, end: start };
      this.#run.ports.logger.warn('records of the restore point are no longer in the bucket', missing);
    }
    this.#endTransactions(stored, { ...saved, lostMarkers: [] });
    await this.#store.deleteRecordsBefore(stored, start as Offset, 'restored-start');
    stored.highWatermark = stored.log.logEndOffset;
  }

  async #appendObjects(stored: StoredPartition, saved: SavedPartition, start: number): Promise<void> {
    const restartAt = async (offset: number): Promise<void> => {
      if (offset > 0) await this.#store.truncator.restartAt(stored, offset as Offset, 'restored-start');
    };
    this.#store.beginCopy(stored);
    let isEmpty = true;
    for await (const batches of batchesOfObjects(
      this.#run.savedRecordsOf(this.#points.clusterId),
      saved,
      start,
    )) {
      if (isEmpty) await restartAt(Math.min(start, batchBaseOffset(batches[0]!, 0)));
      isEmpty = false;
      for (const batch of batches) {
        stored.noteHoles(batch, saved.endOffset);
        this.#store.adopt(stored, batch, undefined);
      }
      this.#write(stored);
      this.bytes += batches.reduce((sum, { length }) => sum + length, 0);
      await this.#run.ports.timers.budget.nextSlice();
    }
    if (isEmpty) await restartAt(start);
  }

  async #appendFiles(
    stored: StoredPartition,
    saved: SavedPartition,
    files: SavedPartition['files'],
  ): Promise<void> {
    const { filesOffset } = saved;
    const contents = await Promise.all(files.map((file) => this.#points.readPointFile(saved, file)));
    for (const [at, file] of files.entries()) {
      const content = contents[at];
      if (content === undefined)
        throw damagedPointFile(pointFileKey(this.#points.clusterId, saved, file), stored.log.name);
      const batches = batchesFrom(content, filesOffset);
      if (file === saved.files[0])
        await this.#begin(stored, saved, Math.min(filesOffset, batchBaseOffset(batches, 0)));
      stored.noteHoles(batches, saved.endOffset);
      this.#append(stored, batches);
      this.bytes += content.length;
      await this.#run.ports.timers.budget.nextSlice();
    }
  }

  /**
   * Starts the log so that its first batch on the disk begins at `offset`. The offset is above the log start if earlier
   * records are in objects. It is below the log start if DeleteRecords has removed the first records of that batch.
   */
  async #begin(
    stored: StoredPartition,
    { startOffset, epochs }: SavedPartition,
    offset: number,
  ): Promise<void> {
    const { truncator } = this.#store;
    if (offset > startOffset) {
      const older = (epochs as EpochStart[]).filter((start) => start.startOffset < offset);
      await truncator.restartAt(stored, startOffset as Offset, 'restored-start', {
        offset: offset as Offset,
        epochs: older,
        producers: [],
      });
    } else if (offset > 0) await truncator.restartAt(stored, offset as Offset, 'restored-start');
  }

  /**
   * `adopt` takes the batches with their offsets and leader epochs, and `endOfTurn` writes them to the segment files.
   * If `writtenOffset` stays behind, the write has failed.
   */
  #append(stored: StoredPartition, batches: Uint8Array): void {
    this.#store.adopt(stored, batches, undefined);
    this.#write(stored);
  }

  #write(stored: StoredPartition): void {
    const store = this.#store;
    const end = stored.log.logEndOffset;
    store.endOfTurn();
    if (stored.log.writtenOffset < end)
      throw new DiskError(
        'io',
        stored.log.directory,
        `the restore cannot write ${stored.log.name}: ${store.stateReason}`,
      );
  }

  /** A transaction in an object keeps the outcome that it had. One that is open in the point files is aborted. */
  #endTransactions(stored: StoredPartition, { epochs, lostMarkers }: SavedPartition): void {
    const { log } = stored;
    const aborts = [...log.producers.entries()]
      .filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset >= 0)
      .map(({ producerId, producerEpoch }) => ({ producerId, producerEpoch, isCommit: false }));
    const place = { offset: log.logEndOffset, leaderEpoch: epochs.at(-1)!.epoch, timeMs: this.#timeMs };
    for (const batch of markerBatches([...lostMarkers, ...aborts], place, this.#run.ports.crc32c))
      this.#append(stored, batch);
  }
}

export async function readPlan(points: PointStore, key: string): Promise<RestorePoint> {
  const listed = (await points.list()).find((one) => one.key === key);
  const plan = listed && (await points.read(listed));
  if (plan === undefined)
    throw new RestoreError(`${key} is missing or damaged, and has the plan of this restore`);
  return plan;
}

export const isDownloaded = (disk: Disk, { directory, image }: DownloadOrder): boolean =>
  readTextIfAny(disk, `${directory}/${markerName}`) === `complete ${restoreStateOf(image).plan}\n`;

/** True for a clone without a bucket: its plan is a restore point of its origin. */
export function readsFromOrigin({ image }: Pick<DownloadOrder, 'image'>): boolean {
  const { cloneOf, plan } = restoreStateOf(image);
  return cloneOf !== '' && plan.startsWith(clusterPrefix(cloneOf));
}

/** Reads the point of an origin, and begins the leader epochs of the clone at the ends of its logs. */
async function readOriginPlan(points: PointStore, image: MetadataImage): Promise<RestorePoint> {
  const point = await readPlan(points, restoreStateOf(image).plan).catch((error: unknown) => {
    if (!(error instanceof RestoreError)) throw error;
    throw new RestoreError(
      'the source of this clone has deleted its restore point; begin again with an empty data folder',
    );
  });
  const partitions = point.partitions.map((saved) => {
    const epoch = storedTopic(image.topics, saved.topicId)?.partitions[saved.index]?.leaderEpoch ?? 0;
    return { ...saved, epochs: [...saved.epochs, { epoch, startOffset: saved.endOffset }] };
  });
  // The origin deletes point files sooner than objects, so partitions that have only point files come first.
  return {
    ...point,
    partitions: partitions.toSorted((left, right) => Number(hasObjects(left)) - Number(hasObjects(right))),
  };
}

/** Rejects with RestoreError, ObjectStoreError and DiskError. */
export async function downloadLogs(run: RestoreRun, order: DownloadOrder): Promise<void> {
  const { directory, nodeId, image, configs } = order;
  const { ports } = run;
  const { plan: key, cloneOf } = restoreStateOf(image);
  if (isDownloaded(ports.disk, order)) return;
  await prepareFolder(run, directory, key);
  const isFromOrigin = readsFromOrigin(order);
  const points = run.pointsOf(isFromOrigin ? cloneOf : order.clusterId);
  const plan = await (isFromOrigin ? readOriginPlan(points, image) : readPlan(points, key));
  // `awaitsDownload` is true if the metadata says that the replica of this node is still in the bucket.
  const own = plan.partitions.filter(({ topicId, index }) => {
    const partition = storedTopic(image.topics, topicId)?.partitions[index];
    return partition !== undefined && awaitsDownload(partition, nodeId);
  });
  const { store, checkpointer } = await openPartitionLogs({
    ports,
    directory,
    image,
    configs,
    removed: new Set(),
    onWalFailure: (error) => store.goOffline(error),
  });
  const download = new LogDownload(run, points, store, plan.timeMs);
  const total = own.flatMap(({ files }) => files).reduce((sum, { bytes }) => sum + bytes, 0);
  const mebibytes = (bytes: number): string => (bytes / 2 ** 20).toFixed(1);
  let done = 0;
  run.step = () =>
    `restoring the logs: ${done} of ${own.length} partitions, ${mebibytes(download.bytes)}${isFromOrigin ? '' : ` of ${mebibytes(total)}`} MiB`;
  const fill = async (saved: SavedPartition): Promise<void> => {
    const topic = storedTopic(image.topics, saved.topicId)!;
    const identity = { topic: topic.name, topicId: topic.id, partition: saved.index };
    const add = (): StoredPartition => store.add(identity, configs.topicConfig(image, topic.name));
    if (isFromOrigin && hasObjects(saved)) await download.fillFromObjects(add(), saved);
    else if (saved.endOffset > 0) await download.fill(add(), saved, topic);
    done++;
  };
  try {
    const { caudalRemoteHeartbeatMs } = configs.brokerConfig(image);
    const fillAll = (): Promise<void> => processInParallel(own, () => logsInFlight, fill);
    await (isFromOrigin ? fillAll() : run.whileAlive(order.clusterId, caudalRemoteHeartbeatMs, fillAll));
  } catch (error) {
    await store.close();
    store.context.files.closeAll();
    throw error;
  }
  await closeLogStore(store, checkpointer, -1);
  await replaceFile(ports.disk, `${directory}/${markerName}`, `complete ${key}\n`);
  ports.logger.info('the logs are restored', {
    partitions: own.length,
    bytes: total,
    reachesUpTo: isoTime(plan.timeMs),
  });
}
