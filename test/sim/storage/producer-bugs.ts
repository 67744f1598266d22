/** Bugs in the checkpoint journal, the producer snapshots and the lists of aborted transactions. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';
import { abortedRecordsRead, committedRecordsSkipped, lostRecords, wrongProducers } from './harms.ts';

export const producerBugs: readonly PlantedBug[] = [
  {
    name: 'a truncation is only in the journal',
    file: 'broker/log/checkpoint/checkpoint-writer.ts',
    find: 'isPlainAdvance(before, after)',
    replace: 'before.point.epochs === after.point.epochs',
    expects: lostRecords,
    seed: 294,
  },
  {
    name: 'a snapshot is not synced',
    file: 'broker/log/files/snapshot-files.ts',
    find: 'position += piece.length; } await file.sync();',
    replace: 'position += piece.length; }',
    expects: wrongProducers,
    seed: 32,
  },
  {
    name: 'retention does not wait for a snapshot',
    file: 'broker/log/housekeeping.ts',
    find: 'await securedEnd(this.#store, log, start)',
    replace: 'start',
    expects: wrongProducers,
    seed: 5,
  },
  {
    // Just outside of the excuse for a producer that has only its marker.
    name: 'a deletion of its batches leaves only the marker of a producer that has not expired',
    file: 'broker/log/log-store.ts',
    find: 'stored.log.advanceStart(offset);',
    replace: `stored.log.advanceStart(offset);
      for (const one of stored.log.producers.active())
        if (one.coordinatorEpoch >= 0 && one.currentTxnFirstOffset < 0 && one.batches.at(-1)?.lastOffset < offset) {
          for (const producerEpoch of [-1, one.producerEpoch])
            stored.log.producers.applyMarker({ ...one, kind: 'commit', producerEpoch }, offset, one.lastTimestamp);
        }`,
    expects: /its next batch is not stored/,
    seed: 32,
  },
  {
    // Just outside of the excuse for the lost marker of an expired producer.
    name: 'a truncation does not open a transaction again whose first batch is deleted',
    file: 'broker/log/log-truncator.ts',
    find: 'await rebuildProducers(log, this.#store.context.budget);',
    replace: `const open = new Set(producers.transactions.openProducers());
      await rebuildProducers(log, this.#store.context.budget);
      for (const one of producers.active())
        if (!open.has(one.producerId) && one.currentTxnFirstOffset >= 0 && one.currentTxnFirstOffset < log.logStartOffset)
          producers.applyMarker({ ...one, kind: 'commit' }, log.logStartOffset, one.lastTimestamp);`,
    expects: wrongProducers,
    seed: 32,
  },
  {
    name: 'a recovery removes deleted segments without a snapshot',
    file: 'broker/log/recovery/deleted-producers.ts',
    find: 'kept > 0 &&',
    replace: 'false &&',
    expects: wrongProducers,
    seed: 21,
  },
  {
    name: 'a recovery removes the snapshot of a log start after the checkpoint',
    file: 'broker/log/recovery/partition-options.ts',
    find: 'options.truncatedTo === 0',
    replace: 'true',
    expects: wrongProducers,
    seed: 303,
  },
  {
    name: 'a recovery skips the batches between the snapshot and the checkpoint',
    file: 'broker/log/recovery/partition-recovery.ts',
    find: 'baseOffset < recovery.producersFrom',
    replace: 'baseOffset < durableEnd(recovery.options)',
    expects: wrongProducers,
    seed: 5,
  },
  {
    name: 'the snapshot of a segment includes its first batch',
    file: 'broker/log/producers/log-snapshots.ts',
    find: 'this.#note(baseOffset, entries)',
    replace: 'this.note(baseOffset, producers)',
    expects: wrongProducers,
    seed: 10,
  },
  {
    name: 'the list of aborted transactions ends at a segment boundary',
    file: 'broker/log/read/aborted-lookup.ts',
    find: 'at < places.length && !search.hasEnded',
    replace: 'places[at] === log.segmentIndexFor(search.from) && at === low',
    expects: abortedRecordsRead,
    seed: 5,
  },
  {
    name: 'aborted transactions of truncated records stay',
    file: 'broker/log/segment/transaction-index.ts',
    find: 'this.#unwritten.length = countEndedBelow(this.#unwritten, offset);',
    replace: '',
    expects: committedRecordsSkipped,
    seed: 76,
  },
  {
    name: 'a list of aborted transactions is not compared with its checksum',
    file: 'broker/log/segment/transaction-index.ts',
    find: 'checksum !== (this.#expected ?? checksum)',
    replace: 'false',
    expects: abortedRecordsRead,
    seed: 86,
  },
  {
    name: 'a start forgets aborted transactions behind its recovery point',
    file: 'broker/log/recovery/partition-recovery.ts',
    find: 'segment.transactions.add(aborted)',
    replace: 'void aborted',
    expects: abortedRecordsRead,
    seed: 14,
  },
  {
    name: 'compaction drops aborted transactions whose records stay',
    file: 'broker/log/cleaner/cleaned-writer.ts',
    find: 'isEmpty ? undefined : transactions.abortedAt(batchProducerId(bytes, 0), lastOffset)',
    replace: 'undefined',
    expects: abortedRecordsRead,
    words: ['case=372'],
    seed: 4,
  },
  {
    name: 'a restart forgets open transactions',
    file: 'broker/core/partition/producer-state.ts',
    find: 'open.map(({ producerId, currentTxnFirstOffset }) => [producerId, currentTxnFirstOffset])',
    replace: '[]',
    expects: wrongProducers,
    seed: 3,
  },
  {
    name: 'a truncation does not open transactions again',
    file: 'broker/log/producers/producers-at.ts',
    find: 'else applyToProducers(into, bytes, start);',
    replace: ';',
    expects: wrongProducers,
  },
];
