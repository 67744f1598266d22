/** Checks a cluster or a topic that was restored from a point which calls itself one cut: no transaction is there in part, and no later record. */
import { isWritable } from '../../../../broker/core/metadata/feature-records/topic-mirror.ts';
import type { RestoredTopic } from '../../../../client/admin/topic-restore.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { markerIn } from '../../../../common/protocol/transaction-marker.ts';
import { Violation } from '../../../support/violation.ts';
import type { Ledger } from './ledger.ts';
import type { PartitionHistory } from './partition-history.ts';
import { isSameRecord, isShown, isTransactional, type WrittenRecord } from './written-records.ts';

interface PlacedRecord {
  readonly history: PartitionHistory;
  readonly record: WrittenRecord;
}

type Fate = 'committed' | 'absent' | undefined;

const placeOf = ({ history, record }: PlacedRecord): string => `offset ${record.offset} of ${history.name}`;

/** What the restored log says of a record. Undefined if its topic is gone, or its start has passed the record. */
function fateInLog({ history, record }: PlacedRecord): Fate {
  const log = history.newest?.leader.stored.log;
  if (log === undefined || record.offset < log.logStartOffset) return undefined;
  if (!isSameRecord(history.written.in(log, record.offset), record)) return 'absent';
  if (!isTransactional(record)) return 'committed';
  for (let offset = record.offset + 1; offset < log.logEndOffset; offset++) {
    const batch = history.written.in(log, offset)?.batch;
    if (batch?.isControl === true && batch.header.producerId === record.batch.header.producerId)
      return markerIn(batch.bytes, 0)?.kind === 'commit' ? 'committed' : 'absent';
  }
  return 'absent';
}

export class RestoredCut {
  readonly #ledger: Ledger;
  /** The records of the transactions that were whole when the disks were lost. */
  readonly #transactions: readonly PlacedRecord[][];
  readonly #untiered: readonly PlacedRecord[];

  /** Create it when all disks are lost, or when a topic is restored. An earlier loss may have torn a transaction, and a mirror ends it only with its source. */
  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    const placed = ledger.histories.flatMap((history) =>
      history.records.flat().map((record) => ({ history, record })),
    );
    const isOwn = ({ history: { newest, index } }: PlacedRecord): boolean =>
      newest !== undefined &&
      isWritable(newest.topic.image, index) &&
      newest.topic.image.mirror === undefined;
    const isSound = (one: PlacedRecord): boolean =>
      isOwn(one) && one.record.lostAtMs === 0 && isShown(one.record, one.history.records);
    // Each transaction has its own producer epoch.
    const byTransaction = Map.groupBy(
      placed.filter(({ record }) => isTransactional(record)),
      ({ record: { batch } }) => `${batch.header.producerId} ${batch.header.producerEpoch}`,
    );
    this.#transactions = [...byTransaction.values()].filter((all) => all.every(isSound));
    this.#untiered = placed.filter(({ history, record }) => !history.wasTiered && !record.batch.isControl);
  }

  /** Call it when all partitions have a leader. Returns the number of compared transactions. */
  check(timeMs: number): number {
    const uploaded = this.#transactions
      .flat()
      .find((one) => fateInLog(one) === 'absent' && this.#isServedByObject(one));
    const count = this.#check(timeMs, fateInLog);
    if (uploaded !== undefined)
      throw new Violation(`a restore aborts ${placeOf(uploaded)}, but an object has it as committed`);
    return count;
  }

  /** Returns the number of compared transactions. */
  checkTopic({ sourceTopicId, topicId, partitions, timeMs }: RestoredTopic): number {
    return this.#check(timeMs, ({ history, record }) => {
      const restored = history.topicId === sourceTopicId ? partitions[history.index] : undefined;
      if (restored === undefined || record.offset < restored.startOffset) return undefined;
      if (record.offset >= restored.endOffset) return 'absent';
      const { records } = this.#ledger.of(topicId as TopicId, history.index);
      const copied = records[record.offset];
      // Compaction may have replaced it before the point.
      if (copied === undefined) return undefined;
      return isSameRecord(copied, record) && isShown(copied, records) ? 'committed' : 'absent';
    });
  }

  #check(timeMs: number, fateOf: (one: PlacedRecord) => Fate): number {
    for (const all of this.#transactions) {
      const committed = all.find((one) => fateOf(one) === 'committed');
      const absent = all.find((one) => fateOf(one) === 'absent');
      if (committed !== undefined && absent !== undefined)
        throw new Violation(
          `a restore has a part of a transaction: ${placeOf(committed)}, but not ${placeOf(absent)}`,
        );
    }
    const latestMs = this.#ledger.trueTimeOf(timeMs) + this.#ledger.clocks.spreadMs + 1;
    const later = this.#untiered.find(
      (one) => one.record.committedAtMs! > latestMs && fateOf(one) === 'committed',
    );
    if (later !== undefined) throw new Violation(`a restore has ${placeOf(later)}, from after its point`);
    return this.#transactions.filter((all) => all.some((one) => fateOf(one) !== undefined)).length;
  }

  /** A consumer gets the outcome that the object has, whatever marker follows in the log. */
  #isServedByObject({ history, record }: PlacedRecord): boolean {
    const { log } = history.newest!.leader.stored;
    return history.written.in(log, record.offset) === record && this.#ledger.isInBucket(history, record);
  }
}
