// A start releases the write-ahead log, also if a damaged log could not take its batches. They wait in a file in the directory of that
// log, until `late-opening.ts` or `caudal repair` appends them.
//
// The kept point of the log then ends after these batches. So no release takes the log for whole without them.

import { batchBaseOffset, batchBytes, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { unknownPosition } from '../damaged-partitions.ts';
import { unreplayedName } from '../files/partition-folder.ts';
import { partitionMetadataName } from '../files/partition-metadata.ts';
import type { RecoveryPoint, UnfinishedRecovery } from '../files/recovery-checkpoint.ts';
import type { LogStore } from '../log-store.ts';
import { syncAndRelease } from '../segment/file-pool.ts';
import type { WalAppendEntry } from '../wal/wal-format.ts';
import { keyOf } from './logged-changes.ts';
import type { OpenPartitionOptions } from './partition-options.ts';

/** A log that this start has marked as damaged, and that has a folder. */
export interface UnreplayedLog {
  readonly kept: RecoveryPoint;
  readonly given: OpenPartitionOptions;
  /** See `LoggedChanges`. */
  readonly outdatedGroup: number;
}

interface Saving extends UnreplayedLog {
  readonly path: string;
  bytes: number;
  /** The checkpoint or the file has the batches below this offset. */
  end: number;
}

function saveBatches(saving: Saving, { bytes, group }: WalAppendEntry): void {
  const { context, truncatedTo } = saving.given;
  if (group <= saving.outdatedGroup) return;
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
    if (batchBaseOffset(bytes, at) < saving.end || batchLastOffset(bytes, at) >= truncatedTo) continue;
    const file = context.files.use(saving.path);
    if (saving.bytes === 0) file.truncate(0);
    file.writeSync([bytes.subarray(at, at + batchBytes(bytes, at))], saving.bytes);
    saving.bytes += batchBytes(bytes, at);
    saving.end = batchLastOffset(bytes, at) + 1;
  }
}

/** False if this start cannot tell all that a later recovery must know. */
export const canOpenLate = ({ point, older, mayStartLater }: OpenPartitionOptions): boolean =>
  !mayStartLater && point?.segment !== unknownPosition.segment && older === undefined;

async function recoveryOf({ kept, given }: UnreplayedLog): Promise<UnfinishedRecovery | undefined> {
  const { point, truncatedTo, syncedOffset, syncedEpochs } = given;
  if (!canOpenLate(given)) return kept.unfinished;
  const logged = await given.loggedRange?.();
  return { point, syncedOffset, syncedEpochs, logged, ...(truncatedTo < Infinity && { truncatedTo }) };
}

/** The next checkpoint stores the changed points. Rejects with DiskError and WalDamagedError. */
export async function saveUnreplayed(store: LogStore, logs: readonly UnreplayedLog[]): Promise<void> {
  const { disk, files, budget } = store.context;
  const savings = new Map<string, Saving>();
  for (const log of logs) {
    const { context, point, truncatedTo } = log.given;
    const end = Math.min(point?.offset ?? 0, truncatedTo);
    savings.set(keyOf(log.kept), { ...log, path: `${context.directory}/${unreplayedName}`, bytes: 0, end });
  }
  for await (const entry of logs.some(({ given }) => !given.clean) ? store.wal.history.entries() : []) {
    if (budget.isSpent()) await budget.nextSlice();
    const saving = savings.get(keyOf(entry));
    if (saving !== undefined && entry.kind === 'append') saveBatches(saving, entry);
  }
  for (const saving of savings.values()) {
    const { kept, given, path } = saving;
    // The log has been in service since an earlier start wrote that file, and may have another history now.
    const isStale = saving.bytes === 0 && canOpenLate(given) && disk.exists(path);
    if (saving.bytes > 0) await syncAndRelease(files.lease(path), 0);
    files.drop(path);
    // No checkpoint has synced the topic id of this folder.
    const idPath = `${given.context.directory}/${partitionMetadataName}`;
    if (saving.bytes > 0 && (given.point?.offset ?? 0) === 0) await syncAndRelease(files.lease(idPath));
    files.drop(idPath);
    if (isStale) disk.remove(path);
    if (isStale || saving.bytes > 0) await disk.syncDirectory(given.context.directory);
    const { logStartOffset } = given;
    const offset = Math.max(kept.offset, saving.end, logStartOffset);
    const point = { ...kept, offset, snapshot: offset, logStartOffset, unfinished: await recoveryOf(saving) };
    store.checkpointer.kept.set(`${kept.topic}-${kept.partition}`, point);
  }
}
