// Reads the batches of kept records, with their checksums verified.

import { DiskError, type DiskFile } from '../../../common/port/disk.ts';
import {
  batchBaseOffset,
  batchLastOffset,
  batchLeaderEpoch,
  batchProducerId,
  isTransactionalBatch,
} from '../../../common/protocol/record-batch.ts';
import { scanBatches, type ScanOptions } from '../segment/batch-scan.ts';
import {
  type EntryContext,
  type KeptPiece,
  type KeptTransaction,
  piecePath,
  type EntryOnDisk,
  anyProducerId,
} from './entry-files.ts';
import type { KeptDataBatch, KeptRead } from './kept-records.ts';
import { hasData } from './segment-part.ts';

/** Pieces have no index. So the reader remembers where this many reads have ended. */
const placesMax = 64;

type BareRead = Omit<KeptRead, 'batches'> & { readonly batches: readonly Uint8Array[] };

function outcomeOfBatch(
  transactions: readonly KeptTransaction[],
  batch: Uint8Array,
): KeptDataBatch['outcome'] {
  if (!isTransactionalBatch(batch, 0)) return 'committed';
  const offset = batchBaseOffset(batch, 0);
  const id = batchProducerId(batch, 0);
  const found = transactions.find(
    ({ producerId, firstOffset, lastOffset }) =>
      (producerId === id || producerId === anyProducerId) && firstOffset <= offset && offset <= lastOffset,
  );
  return found?.outcome ?? 'committed';
}

/** An entry may have many transactions, so those of the read are selected once. */
function withOutcomes({ transactions }: EntryOnDisk, read: BareRead): KeptRead {
  if (read.batches.length === 0) return { ...read, batches: [] };
  const first = batchBaseOffset(read.batches[0]!, 0);
  const last = batchBaseOffset(read.batches.at(-1)!, 0);
  const near = transactions.filter(
    ({ firstOffset, lastOffset }) => firstOffset <= last && first <= lastOffset,
  );
  return { ...read, batches: read.batches.map((bytes) => ({ bytes, outcome: outcomeOfBatch(near, bytes) })) };
}

function belongsTo({ cut }: EntryOnDisk, bytes: Uint8Array, start: number): boolean {
  if (cut === undefined || batchLastOffset(bytes, start) >= cut.offset) return true;
  const split = cut.split.find(({ producerId }) => producerId === batchProducerId(bytes, start));
  return split !== undefined && batchBaseOffset(bytes, start) >= split.firstOffset;
}

/** All batches of the piece end below this offset. Undefined if that is unknown. */
function batchesEndOf({ reason, pieces }: EntryOnDisk, piece: KeptPiece): number | undefined {
  const { batchesEnd = -1, endOffset } = piece;
  if (batchesEnd >= endOffset) return batchesEnd;
  // A removal can end inside of a batch, and `source-start` collects many removals.
  return reason === 'source-start' || piece === pieces.at(-1) ? undefined : endOffset;
}

interface PieceRead {
  readonly entry: EntryOnDisk;
  readonly piece: KeptPiece;
  readonly offset: number;
  readonly bytesMax: number;
}

type ScanStart = Pick<ScanOptions, 'from' | 'minOffset'>;

export class EntryReader {
  readonly #context: EntryContext;
  /** Positions by the path of a piece and the offset of the next read. */
  readonly #places = new Map<string, ScanStart>();

  constructor(context: EntryContext) {
    this.#context = context;
  }

  /** One call reads from one piece. Rejects with DiskError. */
  async read(entry: EntryOnDisk, offset: number, bytesMax: number): Promise<KeptRead> {
    const piece = entry.pieces.find(({ endOffset }) => endOffset > offset);
    if (piece === undefined) return { batches: [], nextOffset: entry.pieces.at(-1)!.endOffset };
    const from = Math.max(offset, piece.startOffset);
    const path = piecePath(this.#context, entry.id, piece.file);
    let file: DiskFile;
    try {
      file = this.#context.disk.open(path, 'read');
    } catch (error) {
      if (!(error instanceof DiskError) || error.code !== 'not-found') throw error;
      const damaged = { from, end: piece.endOffset, reason: `${path} is missing` };
      return { batches: [], nextOffset: piece.endOffset, damaged };
    }
    try {
      return withOutcomes(entry, await this.#readPiece(file, { entry, piece, offset: from, bytesMax }));
    } finally {
      file.close();
    }
  }

  async #readPiece(file: DiskFile, { entry, piece, offset, bytesMax }: PieceRead): Promise<BareRead> {
    const place = this.#places.get(`${file.path}@${offset}`);
    const begin = place ?? { from: piece.from };
    const scan = scanBatches({ file, ...begin, to: piece.to, crc32c: this.#context.crc32c });
    const lastEpoch = entry.epochs.at(-1)!.epoch;
    const batchesEnd = batchesEndOf(entry, piece);
    const batches: Uint8Array[] = [];
    let next = offset;
    let size = 0;
    // The first batch of a piece has its start offset. Until a batch reaches that offset, a gap is damage.
    let hasBegun = place !== undefined;
    const damage = (reason: string, end = piece.endOffset): BareRead => {
      const damaged = { from: next, end, reason: `${file.path}: ${reason}` };
      return { batches, nextOffset: end, damaged };
    };
    let step = await scan.next();
    for (; step.done !== true; step = await scan.next()) {
      const { bytes, start, length, position } = step.value;
      // A release that knows no kept records can truncate a linked segment, and append other batches.
      if (lastEpoch >= 0 && batchLeaderEpoch(bytes, start) > lastEpoch) return damage('it was overwritten');
      // No checksum covers a base offset. The entry confirms those at both edges, which have no neighbour in the piece.
      const baseOffset = batchBaseOffset(bytes, start);
      const shift = position === piece.from ? baseOffset - (piece.batchesStart ?? baseOffset) : 0;
      const lastOffset = batchLastOffset(bytes, start) - shift;
      const mayFollowGap = hasBegun;
      hasBegun ||= lastOffset >= piece.startOffset;
      if (lastOffset < next) continue;
      if (next >= piece.endOffset) return { batches, nextOffset: piece.endOffset };
      if (shift !== 0) return damage('a base offset is wrong', Math.min(lastOffset + 1, piece.endOffset));
      const overshoots = baseOffset > next && lastOffset >= piece.endOffset;
      if (overshoots && lastOffset >= (batchesEnd ?? Infinity)) return damage('a base offset is wrong');
      if (baseOffset >= piece.endOffset || (!mayFollowGap && baseOffset > next))
        return damage('a base offset is wrong', Math.min(baseOffset, piece.endOffset));
      if (size > 0 && size + length > bytesMax) {
        this.#remember(`${file.path}@${next}`, { from: position, minOffset: next });
        return { batches, nextOffset: next };
      }
      size += length;
      next = overshoots && batchesEnd === undefined ? piece.endOffset : lastOffset + 1;
      if (!hasData(bytes, start) || !belongsTo(entry, bytes, start)) continue;
      batches.push(bytes.slice(start, start + length));
    }
    if (step.value.kind === 'invalid' && next < piece.endOffset) return damage(step.value.reason);
    if (step.value.position < piece.to && next < piece.endOffset) return damage('it ends early');
    if (!hasBegun) return damage('a base offset is wrong');
    // The last batch can reach into the next piece, which then begins with the same batch.
    return { batches, nextOffset: Math.min(Math.max(next, piece.endOffset), entry.pieces.at(-1)!.endOffset) };
  }

  #remember(key: string, start: ScanStart): void {
    if (this.#places.size >= placesMax) this.#places.delete(this.#places.keys().next().value!);
    this.#places.set(key, start);
  }
}
