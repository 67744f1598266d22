// Copies the segments of one partition, oldest first. Record batches stay as they are, and messages of the formats 0 and 1 are converted.
//
// Old messages have no leader epoch. They get the one that Kafka's checkpoint has for their offset, or else that of the batch before
// them, or else 0. So the epochs of a log never fall, which its followers require.

import type { LeaderEpoch, Offset } from '../../common/base/brand.ts';
import { type EpochStart, LeaderEpochs } from '../../common/base/leader-epochs.ts';
import { DecompressionError } from '../../common/port/compression.ts';
import type { DiskFile } from '../../common/port/disk.ts';
import { MessageCursor, MessageSetError } from '../../common/protocol/old-formats/message-cursor.ts';
import { isOldEntry, messageRunAt } from '../../common/protocol/old-formats/message-run.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchCrc,
  batchHeaderBytes,
  batchLastOffset,
  batchLeaderEpoch,
  batchLengthOverhead,
  batchMagic,
  crcStart,
  currentMagic,
  setBatchCrc,
} from '../../common/protocol/record-batch.ts';
import { KafkaImportError } from './import-error.ts';
import { type ConversionPorts, convertRun, entryBytesMax } from '../log/batch/old-messages.ts';
import { gapBatch } from '../log/batch/empty-batches.ts';

const windowBytes = 1 << 20;
/** The default `batch.size` of Kafka's producer. */
const joinedBytesMax = 16 << 10;

/** The result of the complete entries at the start of a window. */
interface Step {
  readonly readBytes: number;
  readonly output: readonly Uint8Array[];
  /** Why the entry after them is invalid. */
  readonly damage?: string;
}

export interface CopiedSegment {
  /** The copy has the entries of the source up to this position. The caller copies the rest unchanged. */
  readonly position: number;
  readonly isConverted: boolean;
}

export class SegmentCopier {
  readonly #ports: ConversionPorts;
  /** From Kafka's checkpoint. */
  readonly #stated: LeaderEpochs;
  /** From the batches of the copy. */
  readonly #found = new LeaderEpochs();
  #nextOffset = 0;
  #isConverted = false;
  /** False if the last batch of the copy is damaged, so that `#nextOffset` may be wrong. */
  #isEndIntact = true;

  constructor(ports: ConversionPorts, stated: readonly EpochStart[]) {
    this.#ports = ports;
    this.#stated = new LeaderEpochs(stated);
  }

  /** The epochs of Kafka's checkpoint, and those that it lacks: Kafka deletes the checkpoint while a topic has an old format. */
  get epochs(): readonly EpochStart[] {
    const all = [...this.#stated.starts, ...this.#found.starts];
    const joined = new LeaderEpochs();
    all.sort((left, right) => left.epoch - right.epoch || left.startOffset - right.startOffset);
    for (const { epoch, startOffset } of all) joined.assign(epoch, startOffset);
    return joined.starts;
  }

  /** Rejects with KafkaImportError and DiskError. */
  async copy(source: DiskFile, target: DiskFile, baseOffset: number): Promise<CopiedSegment> {
    this.#nextOffset = baseOffset;
    this.#isConverted = false;
    this.#isEndIntact = true;
    const size = source.size();
    let window = new Uint8Array(Math.min(size, windowBytes));
    let position = 0;
    while (position < size) {
      const bytes = window.subarray(0, await source.read(window, position));
      const step = await this.#convert(bytes);
      if (step.readBytes > 0) target.writeSync(step.output, target.size());
      position += step.readBytes;
      if (step.readBytes > 0 && step.damage === undefined) continue;
      // The first entry of the window is incomplete or invalid.
      const entryBytes = bytes.length < batchLengthOverhead ? Infinity : batchBytes(bytes, 0);
      const isReadable = entryBytes > window.length && entryBytes <= Math.min(size - position, entryBytesMax);
      if (step.damage === undefined && isReadable) {
        window = new Uint8Array(entryBytes);
        continue;
      }
      // A broker finds the damage in a segment of record batches, and quarantines only those offsets.
      if (!this.#isConverted && (position > 0 || !isOldEntry(bytes, 0) || this.#hasBatch(bytes))) break;
      const reason = step.damage ?? 'an entry has a wrong size';
      throw new KafkaImportError(
        `the source is damaged: ${source.path} cannot be converted from offset ${this.#nextOffset} on: ${reason}`,
      );
    }
    return { position, isConverted: this.#isConverted };
  }

  /**
   * Extends the last copy up to `nextBaseOffset` with an empty batch, as our own compaction does. Kafka's compaction may have removed the
   * last records of a segment. If the topic is no longer compacted, a broker would take that gap for a missing file.
   */
  fillGap(target: DiskFile, nextBaseOffset: number): void {
    const missing = nextBaseOffset - this.#nextOffset;
    if (missing <= 0 || missing > 2 ** 31 || !this.#isEndIntact) return;
    const batch = gapBatch(this.#nextOffset, nextBaseOffset, this.#epochFor(this.#nextOffset));
    setBatchCrc(batch, 0, this.#ports.crc32c(batch, crcStart, batch.length));
    this.#note(batch, 0);
    target.writeSync([batch], target.size());
  }

  /** True if the first bytes of a segment contain a record batch. Damage such as a page of zeros looks like a message of format 0. */
  #hasBatch(bytes: Uint8Array): boolean {
    for (let at = 0; at + batchHeaderBytes <= bytes.length; at++) {
      const end = at + batchBytes(bytes, at);
      const distance = batchBaseOffset(bytes, at) - this.#nextOffset;
      if (end < at + batchHeaderBytes || end > bytes.length || distance < 0 || distance >= 2 ** 31) continue;
      // The checksum does not cover the magic byte, which may be the damage of the first batch.
      if (at > 0 && batchMagic(bytes, at) !== currentMagic) continue;
      if (batchCrc(bytes, at) === this.#ports.crc32c(bytes, at + crcStart, end)) return true;
    }
    return false;
  }

  #epochFor(offset: number): number {
    return Math.max(this.#stated.epochFor(offset as Offset) ?? 0, this.#found.latest()?.epoch ?? 0);
  }

  async #convert(bytes: Uint8Array): Promise<Step> {
    const output: Uint8Array[] = [];
    let readBytes = 0;
    try {
      for (;;) {
        const rest = bytes.subarray(readBytes);
        const step = isOldEntry(rest, 0) ? await this.#convertRun(rest) : this.#passBatches(rest);
        if (step === undefined) return { readBytes, output };
        for (const piece of step.output) output.push(piece);
        readBytes += step.readBytes;
      }
    } catch (error) {
      if (!(error instanceof MessageSetError || error instanceof DecompressionError)) throw error;
      return { readBytes, output, damage: error.message };
    }
  }

  /** Takes the complete record batches at the start of `bytes`. */
  #passBatches(bytes: Uint8Array): Step | undefined {
    let lastStart = 0;
    let end = 0;
    while (bytes.length - end >= batchHeaderBytes && batchMagic(bytes, end) === currentMagic) {
      const length = batchBytes(bytes, end);
      if (length < batchHeaderBytes || length > bytes.length - end) break;
      this.#note(bytes, end);
      lastStart = end;
      end += length;
    }
    if (end === 0) return undefined;
    this.#isEndIntact = batchCrc(bytes, lastStart) === this.#ports.crc32c(bytes, lastStart + crcStart, end);
    return { readBytes: end, output: [bytes.subarray(0, end)] };
  }

  async #convertRun(bytes: Uint8Array): Promise<Step | undefined> {
    // One valid message proves that the segment has an old format, and not just a damaged batch.
    if (!new MessageCursor().open(bytes).next()) return undefined;
    this.#isConverted = true;
    const run = messageRunAt(bytes, 0)!;
    const epochFor = (offset: number): number => this.#epochFor(offset);
    const output = await convertRun(run, { epochFor, joinedBytesMax }, this.#ports);
    const firstOffset = batchBaseOffset(output[0]!, 0);
    if (firstOffset < this.#nextOffset)
      throw new MessageSetError('corrupt', `a message has offset ${firstOffset}, which is out of order`);
    for (const batch of output) this.#note(batch, 0);
    this.#isEndIntact = true;
    return { readBytes: run.bytes.length, output };
  }

  #note(bytes: Uint8Array, start: number): void {
    const epoch = Math.max(0, batchLeaderEpoch(bytes, start)) as LeaderEpoch;
    if (epoch > (this.#found.latest()?.epoch ?? -1))
      this.#found.assign(epoch, batchBaseOffset(bytes, start) as Offset);
    this.#nextOffset = batchLastOffset(bytes, start) + 1;
  }
}
