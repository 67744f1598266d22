/** Bugs that the stories of power cuts must find. Those of the model test are in `test/sim/storage`. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';
import type { OmittedCall } from './omitted-call.ts';

const lostAcknowledged = /but batches up to \d+ were acknowledged|the acknowledged batch at \d+ is missing/;
const lostKey = /is missing; offsets below \d+ may have been cleaned/;
const repeatedOffsets = /offset \d+ follows \d+/;
// With these three, the start itself notices the loss and refuses the partition.
const lostCheckpointed =
  /the segment before it ends early|it ends at \d+, but records up to offset \d+ were durable|offsets from \d+ to \d+ were durable/;
const lostFirstSegment = /is the first segment, but the log starts at/;
const gapBeforeWal = /it ends at \d+, the write-ahead log goes on at/;

const anyOf = (...checks: readonly RegExp[]): RegExp =>
  new RegExp(checks.map(({ source }) => source).join('|'));

export const mutants: readonly (PlantedBug | OmittedCall)[] = [
  {
    name: 'the write-ahead log is released before the checkpoint is durable',
    file: 'broker/log/checkpointer.ts',
    find: 'await this.#sync(due, syncsInFlight, false);',
    replace:
      'store.wal.release((topicId, partition) => store.byTopicId(topicId, partition)?.log.writtenOffset, walMark); await this.#sync(due, syncsInFlight, false);',
    expects: anyOf(lostAcknowledged, gapBeforeWal),
    words: ['stalledCheckpoint'],
  },
  {
    name: 'a checkpoint is renamed before its content is durable',
    omits: 'sync',
    path: /^\/data\/[^/]+\.tmp$/,
    expects: /the log start offset decreased/,
    words: ['checkpointedStart'],
  },
  {
    name: 'the marker of a clean shutdown is not removed at the next start',
    omits: 'remove',
    path: /\/\.kafka_cleanshutdown$/,
    expects: anyOf(lostAcknowledged, lostFirstSegment, gapBeforeWal),
    words: ['cutsAfterCleanStop'],
  },
  {
    name: 'a compacted segment replaces others before its content is durable',
    omits: 'sync',
    path: /\.log\.cleaned$/,
    expects: lostKey,
    words: ['cutSwap'],
    seed: 7,
  },
  {
    name: 'old segments are renamed before the name of the compacted one is durable',
    file: 'broker/log/segment/segment-swap.ts',
    find: "output.enter('.swap'); await syncFolder();",
    replace: "output.enter('.swap');\n  await Promise.resolve();",
    expects: anyOf(lostKey, lostFirstSegment, lostCheckpointed),
    words: ['cutSwap'],
  },
  {
    name: 'the old segments and the compacted one are renamed without a sync between',
    file: 'broker/log/segment/segment-swap.ts',
    find: "await syncFolder(); output.enter(''); await syncFolder();",
    replace: "  output.enter('');\n  await Promise.resolve();",
    expects: repeatedOffsets,
    words: ['cutSwap'],
  },
  {
    name: 'an interrupted swap is not finished',
    file: 'broker/log/recovery/segment-list.ts',
    find: 'await finishSwaps(context, names, mayEndAt)',
    replace: '(() => undefined as string | undefined)()',
    expects: anyOf(lostKey, lostFirstSegment, lostCheckpointed),
    words: ['cutSwap'],
  },
  {
    name: 'a tombstone is removed before its deletion time',
    file: 'broker/log/cleaner/batch-retention.ts',
    find: 'now < deletesAt',
    replace: 'now < 0',
    expects: lostKey,
    words: ['twoCleanings'],
  },
  {
    name: 'the last batch of a producer is removed with its records',
    file: 'broker/log/cleaner/segment-copy.ts',
    find: '|| this.#isLastOfProducer(batch)',
    replace: '',
    expects: /sequence of producer \d+/,
    words: ['twoCleanings'],
  },
  {
    name: 'compaction removes the newest record of a key and keeps the others',
    file: 'broker/log/cleaner/batch-retention.ts',
    find: '!newest.has(cursor, offset)',
    replace: 'newest.has(cursor, offset)',
    expects: lostKey,
    words: ['twoCleanings'],
  },
  {
    name: 'records outside the dirty range count as outdated',
    file: 'broker/log/cleaner/newest-offsets.ts',
    find: 'if (first < this.#start || last >= this.#end) return false;',
    replace: 'if (first >= this.#start && last >= this.#end) return false;',
    expects: lostKey,
    words: ['twoCleanings'],
  },
  {
    name: 'a start trusts aborted transactions behind its recovery point',
    file: 'broker/log/recovery/aborted-transactions.ts',
    find: 'segment.transactions.truncate(end);',
    replace: ';',
    expects: /consumers skip a committed transaction/,
    words: ['replacedAbort'],
  },
  {
    name: 'a start keeps the batches that a logged truncation has removed',
    file: 'broker/log/recovery/partition-recovery.ts',
    find: '|| batchLastOffset(bytes, at) >= truncatedTo',
    replace: '',
    expects: /removed records return/,
    words: ['loggedTruncation'],
  },
  {
    name: 'the write-ahead log releases the truncation entry of a held log',
    file: 'broker/log/checkpointer.ts',
    find: 'Math.min(mark, stored.walMark)',
    replace: 'mark',
    expects: /acknowledged records are lost/,
    words: ['releaseWhileHeld'],
  },
  {
    name: 'a partition that has returned takes batches before a checkpoint covers its drop',
    file: 'broker/log/log-store.ts',
    find: '|| this.wal.hasDrop(walClient!)',
    replace: '',
    expects: /acknowledged records are lost/,
    words: ['returnAfterCheckpoint'],
  },
  {
    name: 'a new log takes batches before a checkpoint has freed its path',
    file: 'broker/log/log-store.ts',
    find: 'this.checkpointer.freedPaths.has(log.directory) ||',
    replace: '',
    expects: /acknowledged records are lost/,
    words: ['replacedDamage'],
  },
  {
    name: 'a start keeps batches that differ from the write-ahead log of an older release',
    file: 'broker/log/recovery/partition-recovery.ts',
    find: 'older?.replaces(segment.nextOffset, bytes, at)',
    replace: 'false',
    expects: lostAcknowledged,
    words: ['staleTail'],
  },
  {
    name: 'a recovery takes producers from a rolled-back batch below the log start',
    file: 'broker/log/recovery/deleted-producers.ts',
    find: 'options.older?.replaces(deleted.nextOffset, bytes, start)',
    replace: 'false',
    expects: /a removed batch changes the producers/,
    words: ['staleDeletedBatch'],
  },
  {
    name: 'copied records are acknowledged before the checkpoint that has synced them is complete',
    file: 'broker/log/checkpoint/log-sync.ts',
    find: 'point: { ...point, indexed } });',
    replace:
      "point: { ...point, indexed } }); if (stored.acksAfter !== 'wal') stored.advanceDurable(point.offset);",
    expects: /acknowledged records are lost/,
    words: ['copyBeforeCheckpointFile'],
  },
  {
    name: 'a replay restores a truncated batch that has the log start',
    file: 'broker/log/recovery/store-replay.ts',
    find: 'lastOffset >= limit',
    replace: 'baseOffset >= limit',
    expects: /removed records return/,
    words: ['truncationAtStart'],
  },
  {
    name: 'the checkpoint of a deleted topic is used for a new topic with the same name',
    file: 'broker/log/recovery/store-open.ts',
    find: 'named?.topicId === identity.topicId',
    replace: 'true',
    expects: /acknowledged records are lost/,
    words: ['reusedName'],
  },
  {
    name: 'a log takes batches before its rollback is durable',
    file: 'broker/log/log-writer.ts',
    find: 'else if (triedWrite) stored.hold();',
    replace: '',
    expects: /could replace a batch by a rejected one/,
    words: ['unloggedRollback'],
  },
  {
    name: 'the old segments of a restarted log bring back their producers',
    file: 'broker/log/recovery/partition-recovery.ts',
    find: 'dropTruncated(options, segments); const { deleted, hasSaved } = await saveDeletedProducers(options,',
    replace:
      'options.truncatedTo > 0 && dropTruncated(options, segments); const { deleted, hasSaved } = await saveDeletedProducers({ ...options, truncatedTo: options.truncatedTo || Infinity },',
    expects: /a removed batch changes the producers/,
    words: ['restartWithoutCheckpoint'],
  },
  {
    name: 'an empty log takes over its former folder at the next start',
    file: 'broker/log/checkpoint/log-sync.ts',
    find: 'if (!log.hasFolder) setAside',
    replace: 'if (false) setAside',
    expects: /removed records return/,
    words: ['returnToStray'],
  },
  {
    name: 'a new log start is only in the journal',
    file: 'broker/log/checkpoint/plain-advance.ts',
    find: "'logStartOffset', 'epochs',",
    replace: '',
    expects: /deleted records return/,
    words: ['startWithoutJournal'],
  },
  {
    name: 'a start trusts a list of aborted transactions that its checkpoint does not have',
    file: 'broker/log/recovery/aborted-transactions.ts',
    find: 'transactions.reset(emptyChecksum);',
    replace: ';',
    expects: /consumers skip a committed transaction/,
    words: ['staleAbortList'],
  },
];
