/**
 * One partition as all clients together have seen it. An acknowledgement can arrive after a reader has missed
 * its record, so the missing offsets are judged at the end of the run. Each is judged by the moment at which
 * a client first missed it, and needs its own excuse.
 */
import { Violation } from '../../../support/violation.ts';
import { simEpochMs } from '../../world/sim-clock.ts';
import type { SentBatch, SentRecord, TopicPromise } from './sent-records.ts';

/** The size of a transaction marker in a log. */
const markerBytes = 78;

const isVisibleAt = ({ batch: { transaction, sentAtMs } }: SentRecord, atMs: number): boolean =>
  sentAtMs <= atMs &&
  (transaction === undefined ||
    (transaction.outcome?.isCommitted === true && transaction.commitSentAtMs <= atMs));

export class SeenPartition {
  readonly name: string;
  readonly batches: SentBatch[] = [];
  /** By offset. Markers, and records that no client has learned of, leave holes. */
  readonly records: (SentRecord | undefined)[] = [];
  /** All DeleteRecords requests, also those without a response. */
  readonly deletions: { readonly offset: number; readonly sentAtMs: number }[] = [];
  /** The highest start that DeleteRecords has confirmed. */
  confirmedStart = 0;
  /** Confirmed starts, each with a leader epoch that its leader has named afterwards. */
  readonly confirmations: { readonly start: number; readonly leaderEpoch: number }[] = [];
  /** The highest high watermark that a fetch has reported. */
  end = 0;
  readonly #promise: TopicPromise;
  readonly #producerMs: number;
  /** By offset, the first time at which a replica has reported a start above it. */
  readonly #passedAtMs: number[] = [];
  /** By offset, the first time at which a Fetch response has left it out. */
  readonly #skippedAtMs = new Map<number, number>();
  readonly #offsetsByKey = new Map<string, number[]>();
  /** By the base offset of a fetched batch. */
  readonly #leaderEpochs = new Map<number, number>();

  constructor(name: string, promise: TopicPromise, producerMs: number) {
    this.name = name;
    this.#producerMs = producerMs;
    this.#promise = promise;
  }

  /** The highest start that any replica has reported. */
  get start(): number {
    return this.#passedAtMs.length;
  }

  put(record: SentRecord, offset: number): void {
    const other = this.records[offset];
    if (other !== undefined)
      throw new Violation(`offset ${offset} of ${this.name} has two records: ${other.id} and ${record.id}`);
    this.records[offset] = record;
    record.offsets.push(offset);
    this.#offsetsByKey.set(record.key, [...(this.#offsetsByKey.get(record.key) ?? []), offset]);
  }

  sawStart(start: number, atMs: number): void {
    while (this.#passedAtMs.length < start) this.#passedAtMs.push(atMs);
  }

  /**
   * Call it before a request to the leader of this epoch, and its result with the start that this leader reports. A replaced leader may
   * not know of a deletion, but each later one must.
   */
  expectStart(leaderEpoch: number): (start: number) => void {
    const known = this.confirmations.filter((confirmation) => confirmation.leaderEpoch <= leaderEpoch);
    const confirmed = Math.max(0, ...known.map(({ start }) => start));
    return (start) => {
      if (start < confirmed)
        throw new Violation(
          `the leader of ${this.name} starts at ${start}, after a deletion up to ${confirmed}`,
        );
    };
  }

  /** No checksum covers the leader epoch of a batch, and consumers compare it to detect a truncation. */
  sawLeaderEpoch(baseOffset: number, leaderEpoch: number): void {
    const known = this.#leaderEpochs.get(baseOffset) ?? leaderEpoch;
    if (known !== leaderEpoch)
      throw new Violation(
        `offset ${baseOffset} of ${this.name} has two leader epochs: ${known} and ${leaderEpoch}`,
      );
    this.#leaderEpochs.set(baseOffset, leaderEpoch);
  }

  sawGap(from: number, to: number, atMs: number): void {
    for (let offset = from; offset < to; offset++)
      if (!this.#skippedAtMs.has(offset)) this.#skippedAtMs.set(offset, atMs);
  }

  /** Returns a committed record that has replaced the one at `offset` by that time. */
  successorOf(offset: number, atMs: number): SentRecord | undefined {
    return this.#offsetsByKey
      .get(this.records[offset]!.key)!
      .filter((later) => later > offset)
      .map((later) => this.records[later]!)
      .find((record) => isVisibleAt(record, atMs));
  }

  /** Fails if a missing record has no excuse. Calls `count` with each excuse. */
  judge(count: (excuse: string) => void): void {
    const judgeOne = (offset: number, atMs: number, excuse: string | undefined, how: string): void => {
      if (excuse !== undefined) return count(excuse);
      const { id, timestamp } = this.records[offset]!;
      const ageMs = Math.round(simEpochMs + atMs - timestamp);
      const when = `at ${(atMs / 1_000).toFixed(3)} s, at an age of ${ageMs} ms`;
      throw new Violation(`${id} at offset ${offset} of ${this.name} is lost: ${how} ${when}`);
    };
    for (const [offset, atMs] of this.#skippedAtMs)
      if (this.records[offset] !== undefined)
        judgeOne(offset, atMs, this.#compactionOf(offset, atMs), 'a fetch has skipped it');
    for (const [offset, atMs] of this.#passedAtMs.entries()) {
      if (this.records[offset] === undefined) continue;
      const excuse = this.#deletionOf(offset, atMs) ?? this.#compactionOf(offset, atMs);
      judgeOne(offset, atMs, excuse, 'the start has passed it');
    }
  }

  /** True if DeleteRecords or retention may have removed the record at `offset` by that time. */
  mayBeDeleted(offset: number, atMs: number): boolean {
    return this.#deletionOf(offset, atMs) !== undefined;
  }

  #deletionOf(offset: number, atMs: number): string | undefined {
    const { retentionMs, retentionBytes } = this.#promise;
    if (this.deletions.some((deletion) => deletion.offset > offset && deletion.sentAtMs <= atMs))
      return 'DeleteRecords';
    if (simEpochMs + atMs - this.records[offset]!.timestamp >= retentionMs) return 'retention.ms';
    if (retentionBytes < Infinity && this.#bytesAfter(offset, atMs) >= retentionBytes)
      return 'retention.bytes';
    return undefined;
  }

  #compactionOf(offset: number, atMs: number): string | undefined {
    const { isCompacted, tombstoneMs } = this.#promise;
    if (!isCompacted) return undefined;
    const { value, batch } = this.records[offset]!;
    if (batch.transaction?.outcome?.isCommitted === false) return 'aborted record in a compacted topic';
    if (this.successorOf(offset, atMs) !== undefined) return 'later value of the key';
    return value === null && atMs - batch.sentAtMs >= tombstoneMs ? 'delete.retention.ms' : undefined;
  }

  /** Once its producer may have expired, each attempt can leave a copy that no client sees. */
  #copiesAfter(
    { records, transaction, sentAtMs, attempts }: SentBatch,
    offset: number,
    atMs: number,
  ): number {
    const bases = new Set(records.flatMap(({ offsets }, index) => offsets.map((own) => own - index)));
    const mayRepeat = transaction === undefined && atMs - sentAtMs >= this.#producerMs;
    const unseen = Math.max(0, (mayRepeat ? attempts : 1) - bases.size);
    return unseen + [...bases].filter((base) => base > offset).length;
  }

  /** The most bytes that the log can have had after this offset at that time. */
  #bytesAfter(offset: number, atMs: number): number {
    let bytes = 0;
    for (const batch of this.batches)
      if (batch.sentAtMs <= atMs) bytes += this.#copiesAfter(batch, offset, atMs) * batch.bytes;
    for (let later = offset + 1; later < Math.max(this.end, this.records.length); later++) {
      const record = this.records[later];
      if (record === undefined) bytes += markerBytes;
      else if (record.batch.sentAtMs > atMs) break;
    }
    return bytes;
  }
}
