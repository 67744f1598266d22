// Opens all logs of a disk. After a clean shutdown it reads only the checkpoints. After an unclean one it scans the tails and
// replays the write-ahead log (store-replay.ts).
//
// The marker of a clean shutdown is removed durably before anything else. The write-ahead log is released only once all its data
// is durable in the segments. So an interrupted recovery can run again and gives the same result.
//
// After an unclean shutdown, a checkpoint syncs all logs before the broker serves. A killed process may have left data in the page cache only,
// which a later power cut would remove.
//
// Each loop that uses the disk pauses by the budget, because the process answers probes and the quorum meanwhile.

import { assert } from '../../../common/base/assert.ts';
import type { Offset, TopicId } from '../../../common/base/brand.ts';
import { type Disk } from '../../../common/port/disk.ts';
import { readTextIfAny, replaceFile } from '../files/atomic-file.ts';
import { setAside } from '../files/folder-changes.ts';
import { type Damage, DamagedPartitions } from '../damaged-partitions.ts';
import { diskOffline } from '../disk-health.ts';
import { awaitedSyncs, Checkpointer } from '../checkpointer.ts';
import { keptFolderName } from '../kept/entry-files.ts';
import type { LogConfig } from '../log-config.ts';
import {
  changesIn,
  keyOf,
  type LoggedChanges,
  type LoggedRange,
  noChanges,
  rangesIn,
} from './logged-changes.ts';
import { mayHaveSuccessors, type OlderEntries, readOlderWal } from './older-wal.ts';
import { LogStore, type LogStoreContext, type PartitionIdentity } from '../log-store.ts';
import {
  logStartCheckpointName,
  readOffsetCheckpoint,
  recoveryPointCheckpointName,
} from '../files/offset-checkpoint.ts';
import { processInParallel } from '../../../common/flow/parallel-work.ts';
import {
  deletedFolderName,
  isDeletedFolder,
  isUnfinishedFolder,
  parsePartitionFolder,
  unreplayedName,
} from '../files/partition-folder.ts';
import { openLate } from './late-opening.ts';
import { openPartition } from './partition-recovery.ts';
import type { OpenPartitionOptions } from './partition-options.ts';
import { startWithoutPoint } from './lost-start.ts';
import { recoveryCheckpointName, type RecoveryPoint } from '../files/recovery-checkpoint.ts';
import { prefetchFolder, RecoveryReads } from './recovery-reads.ts';
import type { StoredPartition } from '../stored-partition.ts';
import { beginReplay, endReplay, type ReplayTarget, StoreReplay } from './store-replay.ts';
import { canOpenLate, saveUnreplayed } from './unreplayed-batches.ts';
import type { WalEntry } from '../wal/wal-format.ts';
import type { WriteAheadLog } from '../wal/write-ahead-log.ts';
import { namesOf, type StoredNames, topicIdIn } from './renamed-topics.ts';
import { DamagedLogError } from '../corrupt-log.ts';
import { type NoteBudget, recoveryNotes } from '../producers/log-snapshots.ts';
import { ProducerState } from '../../core/partition/producer-state.ts';

/** The quorum keeps the log of this topic, not the store. */
const metadataTopic = '__cluster_metadata';

export const cleanShutdownName = '.kafka_cleanshutdown';

/** Topic name and configuration of a partition, from the cluster metadata. */
export interface KnownPartition {
  readonly topic: string;
  readonly config: LogConfig;
}

export interface OpenStoreOptions {
  readonly context: LogStoreContext;
  readonly wal: WriteAheadLog;
  /** There was no write-ahead log: another program wrote the folder, and its checkpoints are valid. */
  readonly foreign: boolean;
  /** Returns undefined when this broker does not have the partition. */
  readonly known: (topicId: TopicId, partition: number) => KnownPartition | undefined;
  /** Topics whose deletion is committed. Folders that a crash left behind are deleted. */
  readonly removed: ReadonlySet<TopicId>;
  /** True for a partition that a fold has removed. Its folder is deleted too. */
  readonly isRetired?: (topicId: TopicId, partition: number) => boolean;
  /** True once the cluster has kept a deleted topic. Before, a folder with another name than its topic is a stray. */
  readonly mayHaveRenames?: boolean;
  /** Gets the store before the recovery. The caller takes it offline if the write-ahead log fails. */
  readonly onCreated?: (store: LogStore) => void;
  /** The checkpoint or a needed write-ahead log is missing, as in a new folder. The start waits for this. */
  readonly onLostFile?: ((name: string) => Promise<void>) | undefined;
  /** A step of the recovery begins. `progress` tells at any time how far it is. */
  readonly onStep?: ((progress: () => string) => void) | undefined;
}

export interface OpenedStore {
  readonly store: LogStore;
  readonly checkpointer: Checkpointer;
  readonly wasClean: boolean;
  /** Folders of partitions that the cluster does not know. Their files stay unchanged. */
  readonly strays: readonly string[];
  /** Partitions with damaged durable bytes, and the reason. They are not served until their repair. */
  readonly damaged: DamagedPartitions;
  readonly replayedBatches: number;
}

interface Opening extends StoredNames {
  readonly options: OpenStoreOptions;
  readonly store: LogStore;
  readonly wasClean: boolean;
  /** The keys of these three are those of `walKey`. */
  readonly changes: ReadonlyMap<string, LoggedChanges>;
  readonly older: ReadonlyMap<string, OlderEntries>;
  ranges?: Promise<ReadonlyMap<string, LoggedRange>>;
  readonly recoveryOffsets: ReadonlyMap<string, Offset>;
  readonly startOffsets: ReadonlyMap<string, Offset>;
  readonly noteBudget: NoteBudget;
  readonly reads: RecoveryReads;
  readonly targets: Map<StoredPartition, ReplayTarget & { readonly hasUnreplayed?: boolean }>;
  /** Folders of unknown partitions by name, with their topic id if it is known. */
  readonly strays: Map<string, TopicId | undefined>;
  readonly damaged: DamagedPartitions;
}

/** Number of partitions that are opened in parallel. With eight, their reads leave a quarter of a cloud volume's bandwidth unused. */
const opensInFlight = 16;

function entriesOf({ changes, older }: Opening, key: string): Pick<ReplayTarget, 'changes' | 'older'> {
  return { changes: changes.get(key) ?? noChanges, older: older.get(key) };
}

/**
 * Collects what the checkpoints and the write-ahead log know about a folder. Checkpoints identify folders by name. So they are
 * ignored if the topic was deleted and created again under that name.
 */
function optionsFor(opening: Opening, identity: PartitionIdentity): OpenPartitionOptions {
  const name = `${identity.topic}-${identity.partition}`;
  const { disk, files, crc32c, directory, budget } = opening.options.context;
  const named = opening.points.get(name);
  const point = named?.topicId === identity.topicId ? named : undefined;
  const { foreign, wal } = opening.options;
  const { changes, older } = entriesOf(opening, keyOf(identity));
  const { truncatedTo, syncedOffset, syncedEpochs } = changes;
  const folder = `${directory}/${opening.misplaced.get(name) ?? name}`;
  const listed = opening.startOffsets.get(name);
  const isImported = foreign && opening.options.onLostFile === undefined;
  const startOffset =
    point?.logStartOffset ??
    (isImported ? listed : undefined) ??
    (opening.lacksPoints ? startWithoutPoint(disk, folder, listed) : 0);
  return {
    context: { disk, files, crc32c, directory: folder },
    reads: opening.reads,
    noteBudget: opening.noteBudget,
    budget,
    detachKept: (baseOffset, offset) => opening.store.kept.detach(identity, baseOffset, offset),
    clean: opening.wasClean,
    mayStartLater: foreign || opening.lacksPoints,
    point,
    truncatedTo,
    syncedOffset,
    syncedEpochs,
    older,
    loggedRange: async () => (await (opening.ranges ??= rangesIn(wal.history, budget))).get(keyOf(identity)),
    recoveryOffset: foreign ? opening.recoveryOffsets.get(name) : undefined,
    logStartOffset: Math.max(Math.min(startOffset, truncatedTo), changes.startOffset),
  };
}

/** Defined if the log has a truncation, and nothing tells whether the later records are the removed ones or their successors. */
function uncertaintyOf(opening: Opening, given: OpenPartitionOptions, config: LogConfig): Damage | undefined {
  const { point, older, truncatedTo, logStartOffset: start } = given;
  const isUncertain = opening.lacksPoints || mayHaveSuccessors(older, config);
  const uncertainFrom = point?.uncertainFrom ?? (isUncertain ? truncatedTo : Infinity);
  if (uncertainFrom === Infinity) return undefined;
  const reason = `it was truncated to offset ${uncertainFrom}, and no checkpoint tells which later records are valid`;
  const end = Math.max(start, Math.min(point?.offset ?? 0, uncertainFrom), given.syncedOffset ?? 0);
  return { reason, start, end, uncertainFrom, directory: given.context.directory };
}

async function openFolder(opening: Opening, name: string): Promise<void> {
  const { disk, directory, budget } = opening.options.context;
  const folder = parsePartitionFolder(name);
  if (folder === undefined || folder.topic === metadataTopic) return;
  const point = opening.points.get(name);
  if (opening.reads.isCold) await prefetchFolder(disk, `${directory}/${name}`, point);
  if (budget.isSpent()) await budget.nextSlice();
  // The topic id is also in a checkpoint that covers records of the folder. If both sources lack it, no checkpoint has covered the
  // folder. Then the write-ahead log has all its acknowledged records, and the folder may be the rest of an older topic with that
  // name. After a drop or a truncation at 0, the checkpoint may be about an earlier folder.
  const covered = point !== undefined && durableRange(opening, point).end > 0 ? point.topicId : undefined;
  const topicId = topicIdIn(disk, `${directory}/${name}`) ?? covered;
  const known = topicId === undefined ? undefined : opening.options.known(topicId, folder.partition);
  const rightName = `${known?.topic}-${folder.partition}`;
  if (
    topicId === undefined ||
    known === undefined ||
    name !== (opening.misplaced.get(rightName) ?? rightName)
  ) {
    opening.strays.set(name, topicId);
    const { removed, isRetired } = opening.options;
    if (topicId !== undefined && (removed.has(topicId) || isRetired?.(topicId, folder.partition) === true))
      dropStray(opening, topicId, folder.partition);
    return;
  }
  const identity: PartitionIdentity = { topic: known.topic, topicId, partition: folder.partition };
  const { config } = known;
  const options = optionsFor(opening, identity);
  const uncertainty = uncertaintyOf(opening, options, config);
  if (uncertainty !== undefined) return opening.damaged.mark(identity, uncertainty);
  const place = { ...durableRange(opening, identity), directory: `${directory}/${name}` };
  if (options.point?.unfinished !== undefined)
    return opening.damaged.mark(identity, { ...place, reason: 'an earlier start has found it damaged' });
  const producers = opening.store.producerMemory.add(new ProducerState());
  try {
    const opened = { ...(await openPartition({ ...options, producers })), context: options.context };
    const stored = opening.store.add(identity, config, opened);
    const target = beginReplay(opening.store, stored, opened, entriesOf(opening, keyOf(identity)));
    const comparedGap = canOpenLate(options) ? (opened.lastGap ?? -1) : undefined;
    opening.targets.set(stored, { ...target, comparedGap, hasUnreplayed: opened.hasUnreplayed });
  } catch (error) {
    if (!(error instanceof DamagedLogError)) throw error;
    opening.store.producerMemory.remove(producers);
    opening.damaged.mark(identity, { ...place, reason: error.message });
  }
}

/** The offsets that were durable, as the checkpoints and the write-ahead log say. */
function durableRange(
  { points, recoveryOffsets, changes }: Opening,
  identity: PartitionIdentity,
): Pick<Damage, 'start' | 'end'> {
  const name = `${identity.topic}-${identity.partition}`;
  const point = points.get(name);
  const own = point?.topicId === identity.topicId ? point : undefined;
  const { truncatedTo, syncedOffset } = changes.get(keyOf(identity)) ?? noChanges;
  const end = Math.min(own?.offset ?? recoveryOffsets.get(name) ?? 0, truncatedTo);
  return { start: Math.min(own?.logStartOffset ?? 0, end), end: Math.max(end, syncedOffset) };
}

/** Returns the partition of a write-ahead entry. Creates it again if a power cut lost its folder. */
function targetOf(opening: Opening, entry: WalEntry): ReplayTarget | undefined {
  const { store, options } = opening;
  const { topicId, partition } = entry;
  const present = store.byTopicId(topicId, partition);
  if (present !== undefined) return opening.targets.get(present);
  const known = options.known(topicId, partition);
  if (known === undefined && entry.kind === 'drop') dropStray(opening, topicId, partition);
  if (known === undefined || opening.damaged.has(`${known.topic}-${partition}`)) return undefined;
  const stored = store.add({ topic: known.topic, topicId, partition }, known.config);
  opening.targets.set(stored, { stored, ...entriesOf(opening, keyOf(entry)) });
  return opening.targets.get(stored);
}

/** Repeats a deletion whose rename did not reach the disk. */
function dropStray(opening: Opening, topicId: TopicId, partition: number): void {
  const { disk, directory, random } = opening.options.context;
  for (const [name, id] of opening.strays) {
    const folder = parsePartitionFolder(name);
    if (id !== topicId || folder?.partition !== partition) continue;
    const path = `${directory}/${deletedFolderName(folder.topic, partition, random.uuid())}`;
    disk.rename(`${directory}/${name}`, path);
    opening.store.deletions.addFolders([path], 0);
    opening.strays.delete(name);
  }
}

/** The crash may have interrupted a drop. If that partition returns, no later start must open its old folder. */
function setStraysAside({ strays, store: { context } }: Opening): void {
  for (const [name, id] of strays) {
    const path = `${context.directory}/${name}`;
    // The replay may have given the name to another log.
    if (!context.disk.exists(path) || topicIdIn(context.disk, path) !== id) continue;
    if (id !== undefined || isUnfinishedFolder(context.disk.list(path))) setAside(context, path);
  }
}

/** Marks a partition as damaged if its folder is missing, although a checkpoint covers records of it. */
function checkPresent(opening: Opening, point: RecoveryPoint): void {
  const { topic, partition, topicId } = point;
  const { start, end } = durableRange(opening, point);
  if (end <= start || opening.damaged.has(`${topic}-${partition}`)) return;
  if (opening.options.known(topicId, partition)?.topic !== topic) return;
  if (opening.store.byTopicId(topicId, partition) !== undefined) return;
  const reason = `its folder is missing, but records up to offset ${end} were durable`;
  opening.damaged.mark(point, { start, end, reason });
}

/** Ends the recovery of all logs after the replay. Rejects with DiskError and WalDamagedError. */
async function finishLogs(opening: Opening): Promise<void> {
  const { store, damaged } = opening;
  for (const [stored, target] of opening.targets) {
    const { log } = stored;
    const shortfall = await endReplay(target, opening.lacksPoints);
    if (shortfall !== undefined) {
      const directory = log.hasFolder ? log.directory : undefined;
      store.takeOutOfService(stored);
      damaged.mark(log, { ...shortfall, start: log.logStartOffset, directory });
    } else if (target.hasUnreplayed === true)
      store.deletions.addFiles([`${log.directory}/${unreplayedName}`], 0);
  }
  const unreplayed = damaged.pointsWithFolder().map((kept) => {
    const { outdatedGroup } = entriesOf(opening, keyOf(kept)).changes;
    return { kept, given: optionsFor(opening, kept), outdatedGroup };
  });
  await saveUnreplayed(store, unreplayed);
}

/** The files of a damaged log may have been repaired before this start, or its saved batches may be enough. Rejects with DiskError. */
async function openRepaired(opening: Opening, checkpointer: Checkpointer): Promise<void> {
  const { store, damaged, options } = opening;
  for (const name of damaged.keys()) {
    const unopened = damaged.unopened(name);
    if (unopened === undefined) continue;
    const { config } = options.known(unopened.kept.topicId, unopened.kept.partition)!;
    try {
      await openLate({ store, checkpointer, damaged }, unopened, config);
    } catch (error) {
      if (!(error instanceof DamagedLogError)) throw error;
      damaged.set(name, error.message);
    }
  }
}

async function openFolders(opening: Opening): Promise<void> {
  const { disk, directory } = opening.options.context;
  const names = disk.list(directory).filter((entry) => entry.directory);
  const deleted = names
    .filter((entry) => isDeletedFolder(entry.name))
    .map((entry) => `${directory}/${entry.name}`);
  opening.store.deletions.addFolders(deleted, 0);
  if (names.some(({ name }) => name === keptFolderName)) await opening.store.kept.load();
  const kept = names.filter((entry) => !isDeletedFolder(entry.name));
  opening.options.onStep?.(
    () => `opening the logs: ${opening.targets.size} of about ${kept.length} are checked`,
  );
  await processInParallel(
    kept,
    () => opensInFlight,
    ({ name }) => openFolder(opening, name),
  );
}

/** Returns the last group of the write-ahead log from the marker of a clean shutdown. Undefined if there is none. Throws DiskError. */
export function readClosedAt(disk: Disk, directory: string): number | undefined {
  const marker = readTextIfAny(disk, `${directory}/${cleanShutdownName}`) ?? '';
  const group = /"walGroup":(\d+)}/.exec(marker)?.[1];
  return group === undefined ? undefined : Number(group);
}

/** Resolves to the number of replayed batches. */
async function recoverLogs(opening: Opening, checkpointer: Checkpointer): Promise<number> {
  const { store, options, points } = opening;
  await openFolders(opening);
  for (const point of points.values()) checkPresent(opening, point);
  const replay = new StoreReplay(store);
  options.onStep?.(
    () =>
      `replaying the write-ahead log: ${replay.entries} entries are read, ${replay.appended} batches restored`,
  );
  await replay.run((entry) => targetOf(opening, entry));
  await finishLogs(opening);
  opening.noteBudget.entriesLeft = Infinity;
  options.onStep?.(() => 'syncing the recovered logs');
  if (!opening.wasClean && !options.foreign) setStraysAside(opening);
  // If such a partition returns, its old point must not be used.
  for (const [name, { topicId, partition, offset, logStartOffset }] of points)
    if (offset + logStartOffset > 0 && store.byTopicId(topicId, partition) === undefined)
      store.checkpointer.freedPaths.add(`${store.context.directory}/${name}`);
  // A clean stop on a full disk may have found no room for the entry of a rollback. The replay has then restored the refused batch.
  if (!opening.wasClean || replay.appended > 0) await checkpointer.run(awaitedSyncs);
  await store.wal.reset(points.values().reduce((last, { walGroup = -1 }) => Math.max(last, walGroup), -1));
  await openRepaired(opening, checkpointer);
  return replay.appended;
}

/** Opens the store. Rejects with DiskError, DamagedLogError and WalDamagedError. */
export async function openLogStore(options: OpenStoreOptions): Promise<OpenedStore> {
  const { context, wal } = options;
  const { disk, directory } = context;
  const store = new LogStore(context, wal);
  const checkpointer = new Checkpointer(store);
  store.checkpointer = checkpointer;
  options.onCreated?.(store);
  const cleanPath = `${directory}/${cleanShutdownName}`;
  const wasClean = disk.exists(cleanPath);
  const offsetsIf = (isNeeded: boolean, name: string): Map<string, Offset> =>
    isNeeded ? readOffsetCheckpoint(disk, `${directory}/${name}`) : new Map<string, Offset>();
  options.onStep?.(() => 'reading the checkpoint of the logs');
  const names = await namesOf(context, options.mayHaveRenames === true ? options.known : undefined);
  if (names.lacksPoints) await options.onLostFile?.(recoveryCheckpointName);
  else if (!wasClean && wal.history.scan.ringId === undefined) await options.onLostFile?.('wal');
  if (!names.lacksPoints)
    store.margin.checkpointBytes = disk.stat(`${directory}/${recoveryCheckpointName}`).size;
  const older = wasClean ? new Map() : await readOlderWal(wal.history, context.budget);
  const proofs =
    names.lacksPoints && older.size === 0 ? await rangesIn(wal.history, context.budget) : undefined;
  const walGroups = new Map(Array.from(names.points.values(), (point) => [keyOf(point), point.walGroup]));
  const opening: Opening = {
    options,
    store,
    wasClean,
    ...names,
    recoveryOffsets: offsetsIf(options.foreign, recoveryPointCheckpointName),
    startOffsets: offsetsIf(names.lacksPoints, logStartCheckpointName),
    changes: await changesIn(wal.history.aroundControls(), (key) =>
      wasClean ? Infinity : (walGroups.get(key) ?? proofs?.get(key)?.coveredGroup),
    ),
    older,
    reads: new RecoveryReads(context.clock),
    noteBudget: { entriesLeft: recoveryNotes.entriesMax },
    targets: new Map(),
    strays: new Map(),
    damaged: new DamagedPartitions(store, names.points),
  };
  if (wasClean) {
    disk.remove(cleanPath);
    await disk.syncDirectory(directory);
  }
  const replayedBatches = await recoverLogs(opening, checkpointer);
  assertOnline(store);
  void store.folders.run();
  const { strays, damaged } = opening;
  return { store, checkpointer, wasClean, strays: [...strays.keys()], damaged, replayedBatches };
}

/** Writes the rest of the indexes. The next start uses them instead of scanning the log. */
async function closePartition({ log }: StoredPartition, disk: Disk): Promise<void> {
  assert(log.recoveryPoint === log.writtenOffset, 'the checkpoint of a clean stop covers all records');
  if (!log.hasFolder) return;
  for (const { indexes } of log.segments.slice()) await indexes.close();
  await disk.syncDirectory(log.directory);
}

/** Throws DiskError when the disk is offline. */
function assertOnline({ state, context }: LogStore): void {
  if (state === 'offline') throw diskOffline(context.directory);
}

/** Closes a store: syncs everything, then writes the marker of a clean shutdown. Rejects with DiskError. */
export async function closeLogStore(
  store: LogStore,
  checkpointer: Checkpointer,
  brokerEpoch: number,
): Promise<void> {
  const { disk, directory } = store.context;
  await store.close();
  assertOnline(store);
  await checkpointer.run(awaitedSyncs);
  await processInParallel(
    store.partitions(),
    () => opensInFlight,
    (stored) => closePartition(stored, disk),
  );
  assertOnline(store);
  const marker = { version: 0, brokerEpoch, walGroup: store.wal.durableGroup };
  await replaceFile(disk, `${directory}/${cleanShutdownName}`, JSON.stringify(marker));
  await store.context.files.closeInSlices(store.context.budget);
}
