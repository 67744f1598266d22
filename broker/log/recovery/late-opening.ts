// Opens a log that a start has found damaged, after its files were repaired. It repeats the recovery of that start with the same facts,
// which the kept point has. The batches of the write-ahead log come from their file (`unreplayed-batches.ts`).
//
// The store gets the log only after a checkpoint has replaced the kept point. Until then, nothing else changes the log. So after a crash at
// any step, the recovery can run again.

import type { LeaderEpoch, Offset, PartitionId } from '../../../common/base/brand.ts';
import { batchBaseOffset, batchLastOffset, batchLeaderEpoch } from '../../../common/protocol/record-batch.ts';
import { ProducerState } from '../../core/partition/producer-state.ts';
import { presentState } from '../checkpoint/checkpoint-writer.ts';
import { syncLog } from '../checkpoint/log-sync.ts';
import { unrationed } from '../checkpoint/rations.ts';
import type { Checkpointer } from '../checkpointer.ts';
import { DamagedLogError } from '../corrupt-log.ts';
import type { DamagedPartitions, UnopenedLog } from '../damaged-partitions.ts';
import { unreplayedName } from '../files/partition-folder.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogStore } from '../log-store.ts';
import { recoveryNotes } from '../producers/log-snapshots.ts';
import { scanBatches } from '../segment/batch-scan.ts';
import type { StoredPartition } from '../stored-partition.ts';
import type { WalEntry } from '../wal/wal-format.ts';
import { OlderEntries } from './older-wal.ts';
import { openPartition } from './partition-recovery.ts';
import { RecoveryReads } from './recovery-reads.ts';
import { beginReplay, endReplay, StoreReplay } from './store-replay.ts';

export interface StoreWithDamage {
  readonly store: LogStore;
  readonly checkpointer: Checkpointer;
  readonly damaged: DamagedPartitions;
}

/** A damaged batch ends the entries. The log is then too short, unless its segments have the rest. */
async function* savedEntries({ kept, context }: UnopenedLog): AsyncGenerator<WalEntry> {
  const key = { topicId: kept.topicId, partition: kept.partition as PartitionId, group: 0 };
  const path = `${context.directory}/${unreplayedName}`;
  if (context.disk.exists(path)) {
    using lease = context.files.lease(path);
    context.files.drop(path);
    const scan = scanBatches({ file: lease.file, from: 0, to: lease.file.size(), crc32c: context.crc32c });
    for await (const { bytes, start, length } of scan)
      yield {
        ...key,
        kind: 'append',
        leaderEpoch: batchLeaderEpoch(bytes, start) as LeaderEpoch,
        baseOffset: batchBaseOffset(bytes, start) as Offset,
        nextOffset: (batchLastOffset(bytes, start) + 1) as Offset,
        bytes: bytes.subarray(start, start + length),
      };
  }
  yield { ...key, kind: 'start-offset', offset: kept.logStartOffset as Offset };
}

async function recover(
  store: LogStore,
  unopened: UnopenedLog,
  config: LogConfig,
  producers: ProducerState,
): Promise<StoredPartition> {
  const { kept, context, recovery } = unopened;
  const { offset: end, logStartOffset } = kept;
  const noteBudget = { entriesLeft: recoveryNotes.entriesMax };
  const saved = new OlderEntries();
  for await (const entry of savedEntries(unopened)) saved.add(entry);
  const opened = await openPartition({
    older: saved,
    context,
    producers,
    noteBudget,
    reads: new RecoveryReads(store.context.clock),
    budget: store.context.budget,
    detachKept: (baseOffset, offset) => store.kept.detach(kept, baseOffset, offset),
    clean: false,
    mayStartLater: false,
    recoveryOffset: undefined,
    point: recovery.point,
    truncatedTo: recovery.truncatedTo ?? Infinity,
    syncedOffset: recovery.syncedOffset,
    syncedEpochs: recovery.syncedEpochs,
    loggedRange: async () => recovery.logged,
    logStartOffset,
  });
  const stored = store.create(kept, config, { ...opened, context });
  const changes = { outdatedGroup: -1, truncatedTo: end, syncedOffset: end, startOffset: logStartOffset };
  const target = beginReplay(store, stored, opened, { changes, older: undefined });
  await new StoreReplay(store).run(() => target, savedEntries(unopened));
  const shortfall = await endReplay(target, false);
  if (shortfall !== undefined) throw new DamagedLogError(shortfall.reason);
  noteBudget.entriesLeft = Infinity;
  await syncLog(store, stored, unrationed());
  return stored;
}

/** Does not add the log if it was deleted or renamed meanwhile. Rejects with DamagedLogError and DiskError. */
export async function openLate(
  { store, checkpointer, damaged }: StoreWithDamage,
  unopened: UnopenedLog,
  config: LogConfig,
): Promise<void> {
  const producers = store.producerMemory.add(new ProducerState());
  try {
    const stored = await recover(store, unopened, config, producers);
    const { log } = stored;
    if (!damaged.isCurrent(unopened)) return;
    const { point } = presentState(stored, undefined);
    checkpointer.kept.set(log.name, point);
    await checkpointer.run();
    if (!damaged.isCurrent(unopened)) return;
    log.checkpoints.onDurable(point);
    damaged.onOpened(stored);
    // No repair could begin for the damage that the recovery has found, because the store lacked the log.
    if (log.isDamaged) store.context.files.repairs?.onDamage(log);
    store.deletions.addFiles([`${log.directory}/${unreplayedName}`], 0);
  } finally {
    if (store.get(unopened.kept.topic, unopened.kept.partition)?.log.producers !== producers)
      store.producerMemory.remove(producers);
  }
}
