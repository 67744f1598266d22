/**
 * Bugs that are planted to verify that the power-cut tests find them. A bug that omits a call of the disk is planted in the
 * simulated disk (omitted-call.ts), so it applies to any code above it. All others change a piece of a product file when it is
 * loaded (planted-bug.ts).
 */
import type { PlantedBug } from '../env/planted-bug.ts';

/** Calls of the disk that do nothing for matching paths. */
export interface OmittedCall {
  readonly name: string;
  readonly omits: 'sync' | 'syncDirectory' | 'remove';
  readonly path: RegExp;
}

/** `seed` is where the search begins: with it, the bug is found soon. */
export type CrashMutant = (PlantedBug | OmittedCall) & { readonly seed?: number };

export const mutants: readonly CrashMutant[] = [
  { name: 'segments are not synced at a checkpoint', omits: 'sync', path: /\/\d{20}\.log$/ },
  {
    name: 'acknowledged before the write-ahead log has it',
    file: 'broker/log/stored-partition.ts',
    find: "this.acksAfter === 'write' ? this.log.writtenOffset : this.durableOffset",
    replace: 'this.log.writtenOffset',
  },
  {
    name: 'copied records are acknowledged before a checkpoint has synced them',
    file: 'broker/log/stored-partition.ts',
    find: "this.acksAfter === 'write' ? this.log",
    replace: "this.acksAfter !== 'wal' ? this.log",
  },
  {
    name: 'copied records are acknowledged before the checkpoint that has synced them is complete',
    file: 'broker/log/checkpointer.ts',
    find: 'log.recoveryPoint = offset;',
    replace:
      "log.recoveryPoint = offset;\n    if (stored.acksAfter !== 'wal') stored.advanceDurable(offset);",
  },
  {
    name: 'a copied log returns to the write-ahead log with a gap after its checkpoint',
    seed: 5003,
    file: 'broker/log/checkpointer.ts',
    find: 'if (read === undefined && log.recoveryPoint < log.writtenOffset) return false;',
    replace: '',
  },
  {
    name: 'a batch after a gap is in the write-ahead log',
    file: 'broker/log/log-store.ts',
    find: 'stored.skipOffsets();',
    replace: '',
  },
  {
    name: 'the former records of a restarted log return',
    file: 'broker/log/log-truncator.ts',
    find: 'store.wal.truncate(stored.walClient!, 0 as Offset);',
    replace: '',
  },
  {
    name: 'the start of a restarted log is not in the write-ahead log',
    file: 'broker/log/log-truncator.ts',
    find: '0 as Offset);\n        store.wal.startOffset(stored.walClient!, offset, onDurable);',
    replace: '0 as Offset, onDurable);',
  },
  {
    name: 'old segments return among those of a restarted log',
    file: 'broker/log/partition-recovery.ts',
    find: 'truncatedTo > 0 && (!isLogged',
    replace: '(!isLogged',
  },
  {
    name: 'the tail is cut too far',
    file: 'broker/log/partition-recovery.ts',
    find: 'segment.truncate(position, nextOffset);',
    replace:
      'segment.truncate(start.position, start.offset);\n    recovery.options.context.files.use(segment.logPath);\n    recovery.scanned.truncate(1e15);',
  },
  {
    name: 'the tail is scanned without checksums',
    file: 'broker/log/partition-recovery.ts',
    find: 'crc32c, minOffset: start.offset',
    replace: 'minOffset: start.offset',
  },
  {
    name: 'the write-ahead log is released before the checkpoint is durable',
    file: 'broker/log/checkpointer.ts',
    find: 'await this.sync(due, syncsInFlight);',
    replace:
      'for (const stored of due) this.#points.set(stored, { offset: stored.log.writtenOffset } as never);\n      store.wal.release((topicId, partition) => this.#recoveryPointOf(topicId, partition), store.wal.mark());\n      await this.sync(due, syncsInFlight);',
  },
  { name: 'the new name of a checkpoint is not synced', omits: 'syncDirectory', path: /^\/data$/ },
  {
    name: 'a checkpoint is renamed before its content is durable',
    omits: 'sync',
    path: /^\/data\/[^/]+\.tmp$/,
  },
  {
    name: 'directory entries of a partition folder are not synced',
    omits: 'syncDirectory',
    path: /^\/data\/[^/]+-\d+$/,
  },
  {
    name: 'replay keeps batches of the log that differ from the write-ahead log',
    file: 'broker/log/store-replay.ts',
    find: 'if (there?.baseOffset === baseOffset && there.crc === batchCrc(bytes, at))',
    replace: '',
  },
  {
    name: 'the marker of a clean shutdown is not removed at the next start',
    omits: 'remove',
    path: /\/\.kafka_cleanshutdown$/,
  },
  {
    name: 'the producer state is not rebuilt from the tail',
    file: 'broker/log/partition-recovery.ts',
    find: 'if (baseOffset < recovery.producersFrom) return;',
    replace: 'if (baseOffset >= 0) return;',
  },
  {
    name: 'the checkpoint of a deleted topic is used for a new topic with the same name',
    file: 'broker/log/store-open.ts',
    find: 'named?.topicId === identity.topicId',
    replace: 'true',
  },
  {
    name: 'segments are deleted before the new log start offset is durable',
    file: 'broker/log/housekeeping.ts',
    find: 'await this.#store.deleteRecordsBefore(stored, start);',
    replace: '',
  },
  {
    name: 'a truncation is not in the write-ahead log',
    file: 'broker/log/log-truncator.ts',
    find: 'store.wal.truncate(stored.walClient!, end, onDurable)',
    replace: 'onDurable()',
  },
  {
    name: 'replay appends records that were truncated later',
    file: 'broker/log/store-replay.ts',
    find: 'if (baseOffset >= limit) return;',
    replace: '',
  },
  {
    name: 'the records of a partition that has left the broker return with it',
    file: 'broker/log/logged-truncations.ts',
    find: "entry.kind === 'truncate' ? entry.offset : 0",
    replace: "entry.kind === 'truncate' ? entry.offset : Infinity",
  },
  {
    name: 'write-ahead entries of the previous run are dropped before a checkpoint covers them',
    file: 'broker/log/store-open.ts',
    find: 'wal.resume()',
    replace: 'wal.reset()',
  },
  {
    name: 'records that exist only in the page cache are served after a crash',
    seed: 5,
    file: 'broker/log/store-open.ts',
    find: 'await checkpointer.sync(unsynced, syncsInFlight);',
    replace: '',
  },
  {
    name: 'a compacted segment replaces others before its content is durable',
    omits: 'sync',
    path: /\.log\.cleaned$/,
  },
  {
    name: 'old segments are renamed before the name of the compacted one is durable',
    seed: 33,
    file: 'broker/log/segment-swap.ts',
    find: "output.enter('.swap');\n  await disk.syncDirectory(log.directory);",
    replace: "output.enter('.swap');\n  await Promise.resolve();",
  },
  {
    name: 'the old segments and the compacted one are renamed without a sync between',
    seed: 300,
    file: 'broker/log/segment-swap.ts',
    find: "  await disk.syncDirectory(log.directory);\n  if (log.closed || output.removed) return old;\n  output.enter('');\n  await disk.syncDirectory(log.directory);",
    replace: "  output.enter('');\n  await Promise.resolve();",
  },
  {
    name: 'an interrupted swap is not finished',
    seed: 3,
    file: 'broker/log/partition-recovery.ts',
    find: 'await finishSwaps(context, names)',
    replace: '(() => undefined as string | undefined)()',
  },
  {
    name: 'compaction cleans segments that a recovery scans',
    seed: 300,
    file: 'broker/log/cleaner/cleaning-plan.ts',
    find: 'Math.min(facts.stableOffset, facts.recoverySegment)',
    replace: 'facts.stableOffset',
  },
  {
    name: 'retention and compaction include the active segment',
    file: 'broker/log/sealed-segments.ts',
    find: 'segments.slice(0, -1).map((segment, index) => ({\n    baseOffset: segment.baseOffset,\n    nextBaseOffset: segments[index + 1]!.baseOffset,',
    replace:
      'segments.map((segment, index) => ({\n    baseOffset: segment.baseOffset,\n    nextBaseOffset: segments[index + 1]?.baseOffset ?? segment.nextOffset,',
  },
  {
    name: 'a tombstone is removed before its deletion time',
    seed: 16,
    file: 'broker/log/cleaner/batch-retention.ts',
    find: 'now < deletesAt',
    replace: 'now < 0',
  },
  {
    name: 'the last batch of a producer is removed with its records',
    seed: 306,
    file: 'broker/log/cleaner/segment-copy.ts',
    find: '|| this.#isLastOfProducer(batch)',
    replace: '',
  },
  {
    name: 'compaction removes the newest record of a key and keeps the others',
    file: 'broker/log/cleaner/batch-retention.ts',
    find: '!newest.has(cursor, offset)',
    replace: 'newest.has(cursor, offset)',
  },
  {
    name: 'records outside the dirty range count as outdated',
    seed: 2,
    file: 'broker/log/cleaner/newest-offsets.ts',
    find: 'if (first < this.#start || last >= this.#end) return false;',
    replace: 'if (first >= this.#start && last >= this.#end) return false;',
  },
];
