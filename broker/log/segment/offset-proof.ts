// `<base offset>.offsetproof` has checksums of the base offsets of a compacted segment. Kafka's format has none,
// and a wrong offset that lies in a gap contradicts no neighbour.
//
// The file has one entry for each 4 KiB of the segment, about the batches that begin there. It has the sum of
// their base offsets, and that sum weighted by their places. Together, the two show which batch is wrong.
//
// An entry also has a hash of itself, of the checksums and leader epochs of its batches, and of the size and
// end of the segment. So it is not used if it is damaged, or if any release has changed the segment.

import { DiskError, isNoSpace } from '../../../common/port/disk.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchCrc,
  batchHeaderBytes,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../../common/protocol/record-batch.ts';
import type { ScanOptions } from './batch-scan.ts';
import { syncIndexFile } from './indexed-segment.ts';
import type { Segment } from './segment.ts';

const suffix = '.offsetproof';
const pageBytes = 4096;
/** The entries of 16 MiB of a segment are written at once. */
const pieceEntries = 4096;
const readBytesMax = 256 << 10;

/** An entry begins with the position of its first batch plus 1. It is 0 if no batch begins in the page. */
const entryBytes = 16;
const sumAt = 4;
const weightedAt = 8;
const hashAt = 12;

const pageOf = (position: number): number => Math.floor(position / pageBytes);
const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
const mix = (hash: number, word: number): number =>
  Math.imul(((hash << 13) | (hash >>> 19)) ^ word, 0x9e3779b1);

function entryHash(entries: DataView, at: number, checksums: number, { size, nextOffset }: Segment): number {
  let hash = mix(mix(checksums, size), nextOffset);
  for (let field = 0; field < hashAt; field += 4) hash = mix(hash, entries.getInt32(at + field));
  return hash;
}

class PageSums {
  count = 0;
  sum = 0;
  weighted = 0;
  checksums = 0;

  add(bytes: Uint8Array, start: number): void {
    const offset = batchBaseOffset(bytes, start) | 0;
    this.sum = (this.sum + offset) | 0;
    this.weighted = (this.weighted + Math.imul(++this.count, offset)) | 0;
    this.checksums = mix(mix(this.checksums, batchCrc(bytes, start)), batchLeaderEpoch(bytes, start));
  }
}

export const hasOffsetProof = (segment: Segment): boolean => !segment.removed && segment.hasOffsetProof;

/** Entries that cannot be read are zeros: the records must not depend on this file. */
async function readEntries(segment: Segment, page: number, count: number): Promise<DataView> {
  const bytes = new Uint8Array(count * entryBytes);
  try {
    const file = segment.context.disk.open(segment.path(suffix), 'read');
    try {
      await file.read(bytes, page * entryBytes);
    } finally {
      file.close();
    }
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
  return viewOf(bytes);
}

/** Gets all batches of one segment in order. It needs 4 MiB for each GiB of them. */
export class OffsetProofBuilder {
  /** Until `write`, a hash covers only the checksums of the batches. */
  readonly #pieces: DataView[] = [];
  #sums = new PageSums();
  #position = 0;
  #coveredOffsets = 0;

  add(bytes: Uint8Array, start: number): void {
    const page = pageOf(this.#position);
    const end = this.#position + batchBytes(bytes, start);
    while (this.#pieces.length * pieceEntries <= pageOf(end - 1))
      this.#pieces.push(viewOf(new Uint8Array(pieceEntries * entryBytes)));
    const piece = this.#pieces[Math.floor(page / pieceEntries)]!;
    const at = (page % pieceEntries) * entryBytes;
    if (piece.getUint32(at) === 0) {
      piece.setUint32(at, this.#position + 1);
      this.#sums = new PageSums();
    }
    this.#sums.add(bytes, start);
    piece.setInt32(at + sumAt, this.#sums.sum);
    piece.setInt32(at + weightedAt, this.#sums.weighted);
    piece.setInt32(at + hashAt, this.#sums.checksums);
    this.#position = end;
    this.#coveredOffsets += batchLastOffset(bytes, start) + 1 - batchBaseOffset(bytes, start);
  }

  hasGaps(segment: Segment): boolean {
    return this.#coveredOffsets < segment.nextOffset - segment.baseOffset;
  }

  /**
   * Writes what the file lacks. `rest` pauses, and throws if the log was closed. Returns false if the disk is
   * full, or the segment has changed. Rejects with DiskError.
   */
  async write(segment: Segment, rest: () => Promise<void>): Promise<boolean> {
    const { truncations } = segment;
    let isWritten = false;
    try {
      for (const [index, piece] of this.#pieces.entries()) {
        const page = index * pieceEntries;
        const count = Math.min(pieceEntries, pageOf(this.#position - 1) + 1 - page);
        const stored = hasOffsetProof(segment) ? await readEntries(segment, page, count) : undefined;
        await rest();
        if (segment.removed || segment.truncations !== truncations) return false;
        for (let at = 0; at < count * entryBytes; at += entryBytes)
          piece.setInt32(at + hashAt, entryHash(piece, at, piece.getInt32(at + hashAt), segment));
        const bytes = new Uint8Array(piece.buffer, 0, count * entryBytes);
        if (stored !== undefined && bytes.every((byte, at) => byte === stored.getUint8(at))) continue;
        writeEntries(segment, page, bytes);
        isWritten = true;
      }
      if (isWritten) await syncIndexFile(segment, suffix);
      return true;
    } catch (error) {
      if (!isNoSpace(error)) throw error;
      return false;
    }
  }
}

function writeEntries(segment: Segment, page: number, bytes: Uint8Array): void {
  const file = segment.context.disk.open(segment.path(suffix), 'create');
  segment.hasOffsetProof = true;
  try {
    file.writeSync([bytes], page * entryBytes);
  } finally {
    file.close();
  }
}

/** Bytes of a segment file. */
interface HeldBytes {
  readonly bytes: Uint8Array;
  readonly position: number;
}

/** The batches from the position `first` to the end of its page, as far as `held` has their headers. */
function batchesOfPage(
  segment: Segment,
  first: number,
  held: HeldBytes,
): { sums: PageSums; positions: number[] } {
  const end = Math.min((pageOf(first) + 1) * pageBytes, segment.size);
  const sums = new PageSums();
  const positions: number[] = [];
  for (let position = first; position < end; ) {
    const start = position - held.position;
    if (start + batchHeaderBytes > held.bytes.length) break;
    sums.add(held.bytes, start);
    positions.push(position);
    position += Math.max(batchHeaderBytes, batchBytes(held.bytes, start));
  }
  return { sums, positions };
}

/** True if the first entry fits the segment, and the last one was written. Rejects with DiskError. */
export async function isProofCurrent(segment: Segment): Promise<boolean> {
  if (!hasOffsetProof(segment)) return false;
  const lease = segment.context.files.lease(segment.logPath);
  try {
    const first = await readEntries(segment, 0, 1);
    const last = await readEntries(segment, pageOf(segment.size - 1), 1);
    const bytes = new Uint8Array(pageBytes + batchHeaderBytes);
    await lease.file.read(bytes, 0);
    const { checksums } = batchesOfPage(segment, 0, { bytes, position: 0 }).sums;
    return entryHash(first, 0, checksums, segment) === first.getInt32(hashAt) && last.getInt32(hashAt) !== 0;
  } finally {
    lease.release();
  }
}

/** The positions of the batches of the entry at `at` whose base offsets may be wrong. */
function suspectsOf(segment: Segment, entries: DataView, at: number, held: HeldBytes): number[] {
  const { sums, positions } = batchesOfPage(segment, entries.getUint32(at) - 1, held);
  const shift = (sums.sum - entries.getInt32(at + sumAt)) | 0;
  const weightedShift = (sums.weighted - entries.getInt32(at + weightedAt)) | 0;
  if (shift === 0 && weightedShift === 0) return [];
  if (entryHash(entries, at, sums.checksums, segment) !== entries.getInt32(at + hashAt)) return [];
  const single = positions.filter((_, index) => Math.imul(index + 1, shift) === weightedShift);
  return single.length > 0 ? single : positions;
}

/**
 * Returns the position of the first batch in `[from, to)` with a wrong base offset, or `to`. `known` saves
 * reads. The caller must look for a truncation afterwards. Rejects with DiskError.
 */
export async function provenEnd(
  segment: Segment,
  from: number,
  to: number,
  known?: HeldBytes,
): Promise<number> {
  if (from >= to || !hasOffsetProof(segment)) return to;
  const lease = segment.context.files.lease(segment.logPath);
  try {
    const entries = await readEntries(segment, pageOf(from), pageOf(to - 1) + 1 - pageOf(from));
    let held: HeldBytes | undefined;
    for (let at = 0, page = pageOf(from); at < entries.byteLength; at += entryBytes, page++) {
      const first = entries.getUint32(at) - 1;
      if (pageOf(first) !== page || first >= Math.min(to, segment.size)) continue;
      const end = Math.min((page + 1) * pageBytes + batchHeaderBytes, segment.size);
      held = [known, held].find(
        (one) => one && one.position <= first && end <= one.position + one.bytes.length,
      );
      if (held === undefined) {
        const ahead = known === undefined ? Math.min(to - first, readBytesMax) : 0;
        const bytes = new Uint8Array(Math.max(end - first, ahead));
        held = { bytes: bytes.subarray(0, await lease.file.read(bytes, first)), position: first };
      }
      const wrong = suspectsOf(segment, entries, at, held).find((position) => position >= from);
      if (wrong !== undefined) return Math.min(wrong, to);
    }
    return to;
  } finally {
    lease.release();
  }
}

/** The option `provenEnd` for a scan of this segment. */
export const proofOfScan = (segment: Segment): ScanOptions['provenEnd'] =>
  hasOffsetProof(segment)
    ? (bytes, position) => provenEnd(segment, position, position + bytes.length, { bytes, position })
    : undefined;
