// The guarantees of a store for a compacted log:
// - the last acknowledged record of each key exists, unless it is an expired tombstone
// - older records may still exist, since compaction need not have removed them yet
// - no record exists that was never written
// - a reader from any offset gets the same last values as without compaction

import { strict as assert } from 'node:assert';
import type { TopicId } from '../../../common/base/brand.ts';
import { batchBaseOffset, batchHeader, batchLastOffset } from '../../../common/protocol/record-batch.ts';
import { batchPayload, decodeRecords, type KafkaRecord } from '../../../common/protocol/record.ts';
import { CompactionModel, contentOf } from '../log/compaction-model.ts';
import { PartitionModel } from './store-model.ts';

const recordsOf = (bytes: Uint8Array): KafkaRecord[] => [
  ...decodeRecords(batchHeader(bytes, 0), batchPayload(bytes, 0, bytes.length)),
];

export class CompactedModel extends PartitionModel {
  readonly #records: CompactionModel;
  /** Every record that was ever placed at an offset. */
  readonly #placed = new Map<number, Set<string>>();
  /** Start of the last cleaning, wall clock; undefined before the first. */
  #cleaningSince: number | undefined;
  /** End offset of the history: of records that were acknowledged or that the last check has found. */
  #historyEnd = 0;

  constructor(topicId: TopicId, deleteRetentionMs: number) {
    super(topicId, true);
    this.#records = new CompactionModel(deleteRetentionMs);
  }

  override place(bytes: Uint8Array): void {
    super.place(bytes);
    for (const record of recordsOf(bytes)) {
      const contents = this.#placed.get(record.offset) ?? new Set();
      contents.add(contentOf(record));
      this.#placed.set(record.offset, contents);
    }
  }

  override ack(bytes: Uint8Array): void {
    super.ack(bytes);
    this.#write(recordsOf(bytes));
    // A running cleaning may reach the new records too.
    this.#noteCleaning();
  }

  /** Adds the records that are not in the history yet. */
  #write(records: readonly KafkaRecord[]): void {
    const added = records.filter(({ offset }) => offset >= this.#historyEnd);
    this.#records.write(added);
    this.#historyEnd = (added.at(-1)?.offset ?? this.#historyEnd - 1) + 1;
  }

  /** Call this when a cleaning begins at `now`, or may have run until then. */
  cleaning(now: number): void {
    this.#cleaningSince = now;
    this.#noteCleaning();
  }

  #noteCleaning(): void {
    if (this.#cleaningSince !== undefined) this.#records.cleaned(this.#historyEnd, this.#cleaningSince);
  }

  protected override checkContent(
    batches: readonly Uint8Array[],
    { logStartOffset, cleanedOffset, now }: { logStartOffset: number; cleanedOffset: number; now: number },
    where: string,
  ): number {
    let next = 0;
    const records: KafkaRecord[] = [];
    for (const bytes of batches) {
      assert(
        batchBaseOffset(bytes, 0) >= next,
        `${where}: offset ${batchBaseOffset(bytes, 0)} follows ${next - 1}`,
      );
      next = batchLastOffset(bytes, 0) + 1;
      records.push(...recordsOf(bytes));
    }
    for (const record of records)
      assert(
        this.#placed.get(record.offset)?.has(contentOf(record)),
        `${where}: offset ${record.offset} has a record that was never written`,
      );
    // Records that were not acknowledged may exist. From now on they are part of the history.
    this.#write(records);
    const reachedOffset = this.#cleaningSince === undefined ? 0 : this.#historyEnd;
    this.#records.check(records, { logStartOffset, cleanedOffset, reachedOffset, now }, where);
    return next;
  }

  protected override checkAcked(): void {
    // `checkContent` has already checked each record.
  }
}
