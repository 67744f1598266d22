// The object that an upload has read so far: blocks of batches of one leader epoch, with the facts that its key needs.

import type { Crc32c } from '../../../../common/port/checksum.ts';
import type { ObjectFacts } from '../../bucket/rules/object-key.ts';
import { joinCrc32c } from '../../../../common/base/hash/crc32c-join.ts';
import { batchBytes, batchLeaderEpoch } from '../../../../common/protocol/record-batch.ts';
import { describeBlock, type ObjectBlock } from '../../bucket/rules/object-format.ts';

/** Returns the batches before the first one whose leader epoch is not `epoch`. */
function ofEpoch(batches: Uint8Array, epoch: number): Uint8Array {
  let end = 0;
  while (end < batches.length && Math.max(0, batchLeaderEpoch(batches, end)) === epoch)
    end += batchBytes(batches, end);
  return batches.subarray(0, end);
}

export class ObjectDraft {
  /** The bytes of each block. They are not copied. */
  readonly parts: Uint8Array[] = [];
  readonly blocks: ObjectBlock[] = [];
  readonly #crc32c: Crc32c;
  readonly #baseOffset: number;
  readonly #epochFrom: 'log' | 'batches';
  #leaderEpoch: number | undefined;
  #endOffset: number;
  /** From here to the end, the object has only transaction markers. */
  #dataEndOffset: number;
  #crc = 0;

  /** An imported log may know no leader epoch for its first records. The headers of the batches then tell the epoch. */
  constructor(baseOffset: number, leaderEpoch: number | undefined, crc32c: Crc32c) {
    this.#crc32c = crc32c;
    this.#baseOffset = baseOffset;
    this.#epochFrom = leaderEpoch === undefined ? 'batches' : 'log';
    this.#leaderEpoch = leaderEpoch;
    this.#endOffset = baseOffset;
    this.#dataEndOffset = baseOffset;
  }

  get endOffset(): number {
    return this.#endOffset;
  }

  get identity(): Pick<ObjectFacts, 'baseOffset' | 'endOffset' | 'leaderEpoch'> {
    return { baseOffset: this.#baseOffset, endOffset: this.#endOffset, leaderEpoch: this.#leaderEpoch ?? 0 };
  }

  /** Adds a block, and returns its size. The size is 0 if the next leader epoch begins with these batches. */
  add(read: Uint8Array): number {
    this.#leaderEpoch ??= Math.max(0, batchLeaderEpoch(read, 0));
    const batches = this.#epochFrom === 'log' ? read : ofEpoch(read, this.#leaderEpoch);
    if (batches.length === 0) return 0;
    const block = describeBlock(batches, this.#crc32c);
    this.parts.push(batches);
    this.blocks.push(block);
    this.#endOffset = block.endOffset;
    this.#dataEndOffset = Math.max(this.#dataEndOffset, block.dataEndOffset);
    this.#crc = this.#crcWith(batches);
    return batches.length;
  }

  /** Covers offsets that have no records, so that the objects have no gap. */
  extendTo(endOffset: number): void {
    this.#endOffset = endOffset;
  }

  factsWith(trailer: Uint8Array): Omit<ObjectFacts, 'uploadTime'> {
    return {
      ...this.identity,
      dataEndOffset: this.#dataEndOffset,
      maxTimestamp: Math.max(-1, ...this.blocks.map(({ maxTimestamp }) => maxTimestamp)),
      dataBytes: this.blocks.reduce((sum, { bytes }) => sum + bytes, 0),
      trailerBytes: trailer.length,
      crc: this.#crcWith(trailer),
    };
  }

  #crcWith(bytes: Uint8Array): number {
    return joinCrc32c(this.#crc, this.#crc32c(bytes, 0, bytes.length), bytes.length);
  }
}
