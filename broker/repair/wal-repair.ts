// Gives up a damaged write-ahead log. Each log keeps its checkpoint and all that its segments have.
//
// Only the write-ahead log knows the deletions and truncations since the checkpoint. Without them, a start
// would take their logs for damaged. So they go into the points, as far as intact groups and the directories tell.

import { reusedOffsetsWarning } from '../../common/admin-api/repair-advice.ts';
import { DiskError } from '../../common/port/disk.ts';
import { EpochPairs } from '../../common/base/leader-epochs.ts';
import { allLogs } from '../core/controller/brokers/shortened-logs.ts';
import { unknownPosition } from '../log/damaged-partitions.ts';
import { readPoints } from '../log/files/checkpoint-journal.ts';
import type { RecoveryPoint } from '../log/files/recovery-checkpoint.ts';
import { changesIn, keyOf, type LoggedChanges } from '../log/recovery/logged-changes.ts';
import { topicIdIn } from '../log/recovery/renamed-topics.ts';
import { cleanShutdownName, readClosedAt } from '../log/recovery/store-open.ts';
import { openWalFiles, type WalFile } from '../log/wal/wal-file.ts';
import {
  blockBytes,
  readEntries,
  readHeader,
  sameRing,
  verifyGroup,
  type WalEntry,
} from '../log/wal/wal-format.ts';
import { WalMemory } from '../log/wal/wal-reader.ts';
import { scanRing, WalDamagedError } from '../log/wal/wal-recovery.ts';
import { offsetsOfFiles } from './intact-log.ts';
import { commitRepair, type RepairContext, type RepairPlan } from './repair.ts';

const isUnreadable = (error: unknown): error is DiskError =>
  error instanceof DiskError && error.code === 'io';

async function damageOf(context: RepairContext, files: readonly WalFile[]): Promise<string | undefined> {
  const memory = new WalMemory(Math.max(0, ...files.map(({ size }) => size)));
  try {
    await scanRing(files, context.crc32c, memory, readClosedAt(context.disk, context.directory));
    return undefined;
  } catch (error) {
    if (error instanceof WalDamagedError) return error.damage;
    if (isUnreadable(error)) return error.message;
    throw error;
  }
}

/** The entries of all intact live groups in their order, without the appends. */
async function intactControls({ crc32c }: RepairContext, files: readonly WalFile[]): Promise<WalEntry[]> {
  const found: { readonly generation: number; readonly entry: WalEntry }[] = [];
  let firstLive = 0;
  for (const { file, size } of files) {
    const bytes = new Uint8Array(size);
    await file.read(bytes, 0).catch((error: unknown) => {
      if (!isUnreadable(error)) throw error;
    });
    // A record could look like a group, so only the ring id of the first block counts.
    const ringId = readHeader(bytes, 0, crc32c)?.ringId;
    for (let at = 0; ringId !== undefined && at < size; at += blockBytes) {
      const header = readHeader(bytes, at, crc32c);
      if (header === undefined || !sameRing(header.ringId, ringId) || !verifyGroup(bytes, at, header, crc32c))
        continue;
      firstLive = Math.max(firstLive, header.firstLive);
      for (const entry of readEntries(bytes, at, header))
        if (entry.kind !== 'append') found.push({ generation: header.generation, entry });
    }
  }
  const live = found.filter(({ generation }) => generation >= firstLive).map(({ entry }) => entry);
  return live.sort((a, b) => a.group - b.group);
}

/** The start of the log, if segments were deleted since the point. Otherwise 0. */
function startOfFiles(context: RepairContext, point: RecoveryPoint): number {
  const folder = `${context.directory}/${point.topic}-${point.partition}`;
  if (point.segment === unknownPosition.segment || topicIdIn(context.disk, folder) !== point.topicId)
    return 0;
  // A compaction was replacing segments, or the bucket has the earlier records.
  if (context.disk.list(folder).some(({ name }) => /\.(swap|local-start)$/.test(name))) return 0;
  return offsetsOfFiles(context, folder, '.log')[0] ?? point.offset;
}

function withoutWal(context: RepairContext, point: RecoveryPoint, logged?: LoggedChanges): RecoveryPoint {
  const cut = logged?.truncatedTo ?? Infinity;
  const known = Math.max(point.logStartOffset, startOfFiles(context, point));
  const logStartOffset = Math.max(Math.min(known, cut), logged?.startOffset ?? 0);
  if (cut >= point.offset) return { ...point, logStartOffset };
  const { topic, partition, topicId } = point;
  const epochs = EpochPairs.of(point.epochs).below(cut);
  return {
    ...unknownPosition,
    topic,
    partition,
    topicId,
    offset: cut,
    snapshot: cut,
    logStartOffset,
    epochs,
  };
}

/** Rejects with DiskError. */
export async function planWalRepair(context: RepairContext): Promise<RepairPlan> {
  const { disk, directory } = context;
  const files = disk.exists(`${directory}/wal`) ? await openWalFiles(disk, `${directory}/wal`) : [];
  try {
    const damage = await damageOf(context, files);
    if (damage === undefined) return { lines: ['The write-ahead log needs no repair.'] };
    const isClean = disk.exists(`${directory}/${cleanShutdownName}`);
    const stored = (await readPoints(context))?.values().toArray();
    const walGroups = new Map(stored?.map((point) => [keyOf(point), point.walGroup]));
    const logged = await changesIn(await intactControls(context, files), (key) => walGroups.get(key));
    const points = stored?.map((point) =>
      isClean ? point : withoutWal(context, point, logged.get(keyOf(point))),
    );
    const losses = [
      'Each log keeps the records in its segments. After a power cut, they may lack those since the last checkpoint.',
      'Replicas copy these from other brokers. Without another replica they leave the log, and groups go back to the new end.',
      'They are lost then, unless a bucket has them: see `caudal kept list` after the start.',
      reusedOffsetsWarning,
    ];
    return {
      lines: [
        `Damage: ${damage}`,
        ...(isClean ? ['The broker was shut down gracefully, so no record is lost.'] : losses),
        'The write-ahead log is replaced by an empty one. The old one stays as a stray folder.',
      ],
      execute: () => commitRepair(context, { points, shortened: isClean ? [] : [allLogs] }),
    };
  } finally {
    for (const { file } of files) file.close();
  }
}
