/** Bugs that break one of two rules: a truncation is durable before its log takes a batch, and a start syncs what it has recovered. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';
import { lostRecords, removedRecordsReturn } from './harms.ts';

export const holdBugs: readonly PlantedBug[] = [
  {
    name: 'a held log takes batches',
    file: 'broker/log/log-writer.ts',
    find: "if (stored.isHeld) return 'held';",
    replace: '',
    expects: lostRecords,
    seed: 9,
  },
  {
    name: 'a log takes batches before the checkpoint of its truncation',
    file: 'broker/log/log-truncator.ts',
    find: 'stored.hold(store.wal.mark());',
    replace: '',
    expects: lostRecords,
    seed: 3,
  },
  {
    name: 'a log takes batches before the checkpoint of a logged rollback',
    file: 'broker/log/log-writer.ts',
    find: 'this.#logRollback(stored);',
    replace: '{ this.#wal.truncate(stored.walClient, log.writtenOffset); this.#wal.commit(); }',
    expects: lostRecords,
    seed: 2,
  },
  {
    name: 'a hold ends with a checkpoint whose sync began before it',
    file: 'broker/log/stored-partition.ts',
    find: 'synced >= (this.#hold?.segmentChanges ?? 0)',
    replace: 'synced >= 0',
    expects: lostRecords,
    seed: 37,
  },
  {
    name: 'a replay appends the batches that precede a truncation of the checkpoint',
    file: 'broker/log/recovery/store-replay.ts',
    find: '|| entry.group <= changes.outdatedGroup',
    replace: '',
    expects: removedRecordsReturn,
  },
  {
    name: 'a start repeats a truncation that its checkpoint has',
    file: 'broker/log/recovery/logged-changes.ts',
    find: 'entry.group <= (walGroupOf(keyOf(entry)) ?? -1)',
    replace: 'false',
    expects: lostRecords,
    seed: 2,
  },
  {
    name: 'a crash reverts a truncation of a log with flush.mode=replicated',
    file: 'broker/log/log-truncator.ts',
    find: 'stored.hold(store.wal.mark()); try { await log.steps.wait(store.untilLogged(addEntries));',
    replace:
      "const isDurable = log.config.flushMode !== 'replicated' || from === 0; if (isDurable) stored.hold(store.wal.mark()); try { if (isDurable) await log.steps.wait(store.untilLogged(addEntries));",
    expects: removedRecordsReturn,
    seed: 128,
  },
  {
    name: 'a start does not sync a log that ends at its checkpoint, so a rejected batch returns after the next crash',
    file: 'broker/log/recovery/store-replay.ts',
    find: 'opened.changed ||',
    replace: '',
    expects: removedRecordsReturn,
    seed: 28,
  },
  {
    name: 'a start does not sync the recovered batches of a log with flush.mode=replicated',
    file: 'broker/log/checkpointer.ts',
    find: 'logs.filter((stored) => this.#isDue(stored))',
    replace: `logs.filter((stored) => this.#isDue(stored) &&
      (this.completed > 0 || store.isClosed || stored.acksAfter !== 'write' || !stored.log.checkpoints.pending))`,
    expects: lostRecords,
    seed: 12,
  },
];
