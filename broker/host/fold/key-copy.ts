// Copies the newest record of each key from a compacted source into its target, on the leader of the target. Tombstones are copied too.
//
// A key is left out if the target has a committed record of it since the cut, because that one is newer. If an open transaction has
// written the key, the copy waits for the result. A copied record is itself after the cut, so a new leader can begin again and copies
// nothing twice. Compaction of the target stops at the cut meanwhile, so no newer tombstone disappears.
//
// If the keys do not fit into memory, they are copied in slices, by their hash.

import type { Offset } from '../../../common/base/brand.ts';
import { SipHash128 } from '../../../common/base/hash/sip-hash.ts';
import { foldLimits } from '../../limits.ts';
import { OffsetMap, type OffsetMapOptions, slotsFor } from '../../log/cleaner/offset-map.ts';
import { decompressedPayload, storedBytesMax } from '../../log/batch/decompressed-payload.ts';
import { sleep } from '../../../common/port/timers.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  batchCodec,
  batchHeader,
  crcStart,
  setBatchCrc,
  withCodec,
} from '../../../common/protocol/record-batch.ts';
import {
  batchPayload,
  decodeRecords,
  encodeBatch,
  type KafkaRecord,
} from '../../../common/protocol/record.ts';
import type { PartitionLeader } from '../replication/partition-leader.ts';
import { committed } from '../replication/append/transaction-end.ts';
import { type BatchRun, readBatches } from './committed-batches.ts';
import { type FoldContext, type FoldingLeader } from './fold-context.ts';

/** The copy cannot go on now, for example because a leader has changed. */
export class CopyInterrupted extends Error {
  override readonly name = 'CopyInterrupted';
}

class TooManyKeys extends Error {}

export interface CopySource {
  readonly end: number;
  /** Returns committed batches from this offset on. */
  readonly read: (offset: number) => Promise<BatchRun>;
  readonly onCopied: (records: number) => void;
}

type KeyedRecord = KafkaRecord & { readonly key: Uint8Array };

interface SourceBatch {
  readonly codec: ReturnType<typeof batchCodec>;
  readonly records: readonly KeyedRecord[];
}

/** The keys of a log, up to an offset. */
interface KeyScan {
  readonly offsets: OffsetMap;
  end: number;
}

/** The keys whose hash has this remainder. */
interface KeySlice {
  readonly divisor: number;
  readonly remainder: number;
  /** Committed records of the target. */
  readonly stable: KeyScan;
  /** All records of the target. */
  readonly written: KeyScan;
}

const transactionWaitMs = 100;
const loadFactor = 0.75;

const offsetIn = ({ offsets }: KeyScan, { key }: KeyedRecord): number => offsets.get(key, 0, key.length);

export class KeyCopy {
  readonly #context: FoldContext;
  readonly #target: FoldingLeader;
  readonly #source: CopySource;
  readonly #secret: OffsetMapOptions['key'];
  readonly #hash: SipHash128;
  #isAppending = false;

  constructor(context: FoldContext, target: FoldingLeader, source: CopySource) {
    this.#context = context;
    this.#target = target;
    this.#source = source;
    const { random } = context.ports;
    this.#secret = [random.uint32(), random.uint32(), random.uint32(), random.uint32()];
    this.#hash = new SipHash128(this.#secret);
  }

  /** The maps place keys by the first word, so slices use another one. */
  #hashOf(key: Uint8Array): number {
    this.#hash.update(key, 0, key.length);
    return this.#hash.words[1]! >>> 0;
  }

  /** Producers wait meanwhile. Otherwise the copy might never see the end of the target. */
  isAppendingTo(leader: PartitionLeader): boolean {
    return this.#isAppending && leader === this.#target.leader;
  }

  /** Resolves when the copy is committed. Rejects with CopyInterrupted, and with the errors of a damaged log. */
  async run(divisor = 1, remainder = 0): Promise<void> {
    try {
      return await this.#copySlice(divisor, remainder);
    } catch (error) {
      if (!(error instanceof TooManyKeys)) throw error;
    }
    await this.run(divisor * 2, remainder);
    await this.run(divisor * 2, remainder + divisor);
  }

  #newScan(end: number): KeyScan {
    const slots = slotsFor(Infinity, foldLimits.keyMapBytesMax, loadFactor);
    return { offsets: new OffsetMap({ slots, loadFactor, key: this.#secret }), end };
  }

  async #copySlice(divisor: number, remainder: number): Promise<void> {
    const { fold, leader } = this.#target;
    const cut = fold.cuts[leader.partition]!;
    const slice = { divisor, remainder, stable: this.#newScan(cut), written: this.#newScan(cut) };
    const newest = this.#newScan(0);
    await this.#scan(slice, newest, this.#source.end, this.#source.read);
    for (let offset = 0; offset < this.#source.end && newest.offsets.size > 0; ) {
      const run = this.#advanced(offset, await this.#source.read(offset));
      const batches: SourceBatch[] = [];
      let heldBytes = 0;
      for (const batch of run.batches) {
        const records = (await this.#recordsOf(slice, batch)).filter(
          (one) => offsetIn(newest, one) === one.offset,
        );
        if (records.length > 0) batches.push({ codec: batchCodec(batch, 0), records });
        // The records are views of their decompressed batch.
        heldBytes += records[0]?.key.buffer.byteLength ?? 0;
        if (heldBytes < foldLimits.copiedBytesMax) continue;
        await this.#copy(slice, batches.splice(0));
        heldBytes = 0;
      }
      await this.#copy(slice, batches);
      offset = run.nextOffset;
    }
  }

  #advanced(offset: number, run: BatchRun): BatchRun {
    this.#check();
    if (run.nextOffset <= offset) throw new CopyInterrupted(`no batch was read at offset ${offset}`);
    return run;
  }

  #check(): void {
    const { topic, fold, leader } = this.#target;
    const isCurrent = topic.image.fold?.id === fold.id && topic.image.fold.phase === 'drain';
    if (!isCurrent || !leader.isWritable || this.#context.isStopped())
      throw new CopyInterrupted('the phase or the leader has changed');
  }

  async #recordsOf({ divisor, remainder }: KeySlice, bytes: Uint8Array): Promise<KeyedRecord[]> {
    const { compression } = this.#context.ports;
    const bytesMax = storedBytesMax(this.#target.topic.config);
    const payload = await decompressedPayload(
      { bytes, start: 0, length: bytes.length },
      compression,
      bytesMax,
    );
    return [...decodeRecords(batchHeader(bytes, 0), payload)].filter(
      (record): record is KeyedRecord =>
        record.key !== null && (divisor === 1 || this.#hashOf(record.key) % divisor === remainder),
    );
  }

  async #scan(slice: KeySlice, scan: KeyScan, end: number, read: CopySource['read']): Promise<void> {
    const { offsets } = scan;
    while (scan.end < end) {
      const run = this.#advanced(scan.end, await read(scan.end));
      for (const batch of run.batches) {
        const records = await this.#recordsOf(slice, batch);
        Array.from(offsets.makeRoom(records.length));
        for (const { key, offset } of records)
          if (!offsets.put(key, 0, key.length, offset)) throw new TooManyKeys();
      }
      scan.end = run.nextOffset;
      // Records in memory are read without a wait. Other work must get a turn.
      if (scan.end < end) await sleep(this.#context.ports.timers, 0);
    }
  }

  async #scanTarget(slice: KeySlice): Promise<void> {
    const { readPath, replicas } = this.#context;
    const { leader } = this.#target;
    const { log } = leader.stored;
    // A batch that is not written yet could be rolled back, and another one would get its offsets.
    replicas.store.endOfTurn();
    for (const [scan, limit] of [
      [slice.stable, leader.lastStableOffset],
      [slice.written, log.writtenOffset],
    ] as const)
      await this.#scan(slice, scan, limit, (from) =>
        readBatches(readPath, log, { from, limit, isCommitted: scan === slice.stable }),
      );
  }

  async #copy(slice: KeySlice, batches: readonly SourceBatch[]): Promise<void> {
    for (let left = batches; left.length > 0; ) {
      await this.#scanTarget(slice);
      this.#isAppending = true;
      try {
        left = await this.#appendFree(slice, left);
      } finally {
        this.#isAppending = false;
      }
      const { leader } = this.#target;
      const end: Offset = leader.stored.log.logEndOffset;
      if ((await committed(leader, end)) !== errorCode.NONE)
        throw new CopyInterrupted('the copy was not committed');
      if (left.length > 0) await sleep(this.#context.ports.timers, transactionWaitMs);
    }
  }

  /** Appends the records whose key the target does not have. Returns those that must be tried again. */
  async #appendFree(slice: KeySlice, batches: readonly SourceBatch[]): Promise<readonly SourceBatch[]> {
    const { leader } = this.#target;
    await this.#scanTarget(slice);
    const select = (isUndecided: boolean): SourceBatch[] =>
      batches
        .map(({ codec, records }) => ({
          codec,
          records: records.filter(
            (one) =>
              offsetIn(slice.stable, one) < 0 &&
              offsetIn(slice.written, one) >= slice.stable.end === isUndecided,
          ),
        }))
        .filter(({ records }) => records.length > 0);
    const free = select(false);
    const encoded = await Promise.all(free.map((batch) => this.#encode(batch)));
    this.#check();
    if (leader.isUnderMinIsr()) throw new CopyInterrupted('too few replicas are in sync');
    if (slice.written.end < leader.stored.log.logEndOffset) return batches;
    for (const batch of encoded) this.#context.replicas.append(leader, batch, undefined);
    for (const { records } of free) this.#source.onCopied(records.length);
    return select(true);
  }

  /** The batch has no producer. It keeps its codec, so that it is not larger than the original one. */
  async #encode({ codec, records }: SourceBatch): Promise<Uint8Array> {
    const { compression, crc32c } = this.#context.ports;
    const plain = encodeBatch(records.map((record, offset) => ({ ...record, offset })));
    const payload = batchPayload(plain, 0, plain.length);
    const batch = codec === 0 ? plain : withCodec(plain, codec, await compression.compress(codec, payload));
    setBatchCrc(batch, 0, crc32c(batch, crcStart, batch.length));
    return batch;
  }
}
