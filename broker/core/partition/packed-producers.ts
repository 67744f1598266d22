// Producers as rows of numbers, in pages that are sorted by producer id. A row has all fields of its entry, in a quarter of the memory.
//
// A copy shares the pages. Each side copies a page before it changes its rows, so a snapshot takes almost no time or memory.

import type { Offset } from '../../../common/base/brand.ts';
import type { IdleProducer, KeptBatch, ProducerEntry } from './producer-entry.ts';

/** Positions in a row. The id is first, and the batches follow these cells. */
const cell = {
  rowLength: 1,
  epoch: 2,
  coordinatorEpoch: 3,
  txnOffset: 4,
  timestamp: 5,
  idleSince: 6,
} as const;
const headCells = 7;
const batchCells = 5;
const pageCellsMax = 1024;
/** A page grows by this many cells, and shrinks when twice as many are free. */
const spareCells = 128;
/** The objects of a page, with the header of its allocation. */
const pageOverheadBytes = 300;

interface RowPage {
  readonly cells: Float64Array;
  /** Never 0. */
  length: number;
  /** Only the table with this token may change the rows. */
  readonly owner: symbol;
}

function readRow(cells: Float64Array, row: number): ProducerEntry {
  const batches: KeptBatch[] = [];
  for (let at = row + headCells; at < row + cells[row + cell.rowLength]!; at += batchCells)
    batches.push({
      baseSequence: cells[at]! | 0,
      lastSequence: cells[at + 1]!,
      baseOffset: cells[at + 2] as Offset,
      lastOffset: cells[at + 3] as Offset,
      timestamp: cells[at + 4]!,
    });
  return {
    producerId: cells[row]!,
    producerEpoch: cells[row + cell.epoch]! | 0,
    coordinatorEpoch: cells[row + cell.coordinatorEpoch]! | 0,
    batches,
    currentTxnFirstOffset: cells[row + cell.txnOffset]!,
    lastTimestamp: cells[row + cell.timestamp]!,
  };
}

function writeRow(cells: Float64Array, row: number, entry: ProducerEntry, idleSince: number): void {
  let at = row + headCells;
  for (const batch of entry.batches) {
    cells[at++] = batch.baseSequence;
    cells[at++] = batch.lastSequence;
    cells[at++] = batch.baseOffset;
    cells[at++] = batch.lastOffset;
    cells[at++] = batch.timestamp;
  }
  cells[row] = entry.producerId;
  cells[row + cell.rowLength] = at - row;
  cells[row + cell.epoch] = entry.producerEpoch;
  cells[row + cell.coordinatorEpoch] = entry.coordinatorEpoch;
  cells[row + cell.txnOffset] = entry.currentTxnFirstOffset;
  cells[row + cell.timestamp] = entry.lastTimestamp;
  cells[row + cell.idleSince] = idleSince;
}

const rowAfter = (cells: Float64Array, row: number): number => row + (cells[row + cell.rowLength]! | 0);

/** The first row with this id or a higher one, or else the end of the page. */
function rowFrom({ cells, length }: RowPage, producerId: number): number {
  let row = 0;
  while (row < length && cells[row]! < producerId) row = rowAfter(cells, row);
  return row;
}

const bytesOf = ({ cells }: RowPage): number => pageOverheadBytes + cells.byteLength;

export class PackedProducers {
  #pages: RowPage[] = [];
  #token = Symbol();
  size = 0;
  bytes = 0;

  copy(): PackedProducers {
    const copy = new PackedProducers();
    copy.#pages = this.#pages.slice();
    copy.size = this.size;
    copy.bytes = this.bytes;
    this.#token = Symbol();
    return copy;
  }

  /** The rows must not change meanwhile. */
  *entries(): Generator<ProducerEntry> {
    for (const { cells, length } of this.#pages)
      for (let row = 0; row < length; row = rowAfter(cells, row)) yield readRow(cells, row);
  }

  /** Ascending. */
  writeIds(ids: Float64Array): void {
    let count = 0;
    for (const { cells, length } of this.#pages)
      for (let row = 0; row < length; row = rowAfter(cells, row)) ids[count++] = cells[row]!;
  }

  /** The rows must not change meanwhile. */
  *idleProducers(idleBefore: number): Generator<IdleProducer> {
    for (const { cells, length } of this.#pages)
      for (let row = 0; row < length; row = rowAfter(cells, row))
        if (cells[row + cell.idleSince]! <= idleBefore)
          yield {
            producerId: cells[row]!,
            coordinatorEpoch: cells[row + cell.coordinatorEpoch]!,
            currentTxnFirstOffset: cells[row + cell.txnOffset]!,
            idleSince: cells[row + cell.idleSince]!,
          };
  }

  get(producerId: number): ProducerEntry | undefined {
    const found = this.#find(producerId);
    return found && readRow(found.cells, found.row);
  }

  idleSince(producerId: number): number | undefined {
    const found = this.#find(producerId);
    const since = found?.cells[found.row + cell.idleSince];
    return Number.isNaN(since) ? undefined : since;
  }

  /** A copy that shares the page has the same last write, so it may see the time too. */
  setIdleSince(producerId: number, since: number): void {
    const found = this.#find(producerId);
    if (found !== undefined) found.cells[found.row + cell.idleSince] = since;
  }

  /** The producer must not have a row yet. */
  add(entry: ProducerEntry, idleSince: number = Number.NaN): void {
    const rowLength = headCells + batchCells * entry.batches.length;
    const index = this.#indexFor(entry.producerId);
    const page = this.#writable(index, rowLength);
    const row = rowFrom(page, entry.producerId);
    page.cells.copyWithin(row + rowLength, row, page.length);
    writeRow(page.cells, row, entry, idleSince);
    page.length += rowLength;
    this.size++;
    if (page.length > pageCellsMax) this.#split(index);
  }

  delete(producerId: number): void {
    const found = this.#find(producerId);
    if (found === undefined) return;
    const { index, row } = found;
    const page = this.#writable(index, 0);
    const next = rowAfter(page.cells, row);
    page.cells.copyWithin(row, next, page.length);
    page.length -= next - row;
    this.size--;
    if (page.length === 0) this.#replace(index, []);
  }

  #find(producerId: number): { index: number; cells: Float64Array; row: number } | undefined {
    if (this.size === 0) return undefined;
    const index = this.#indexFor(producerId);
    const page = this.#pages[index]!;
    const row = rowFrom(page, producerId);
    return row < page.length && page.cells[row] === producerId
      ? { index, cells: page.cells, row }
      : undefined;
  }

  /** The last page that begins at or below this id; 0 if there is none. */
  #indexFor(producerId: number): number {
    let low = 0;
    let high = this.#pages.length;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (this.#pages[middle]!.cells[0]! <= producerId) low = middle;
      else high = middle;
    }
    return low;
  }

  #writable(index: number, addedCells: number): RowPage {
    const page = this.#pages[index];
    const length = page?.length ?? 0;
    const free = (page?.cells.length ?? 0) - length - addedCells;
    if (page?.owner === this.#token && free >= 0 && free < 2 * spareCells) return page;
    const cells = new Float64Array(length + addedCells + Math.min(length, spareCells));
    if (page !== undefined) cells.set(page.cells.subarray(0, length));
    this.#replace(index, [{ cells, length, owner: this.#token }]);
    return this.#pages[index]!;
  }

  #split(index: number): void {
    const { cells, length, owner } = this.#pages[index]!;
    let middle = 0;
    while (middle < length / 2) middle = rowAfter(cells, middle);
    const halves = [cells.slice(0, middle), cells.slice(middle, length)].filter((half) => half.length > 0);
    this.#replace(
      index,
      halves.map((half) => ({ cells: half, length: half.length, owner })),
    );
  }

  #replace(index: number, pages: readonly RowPage[]): void {
    for (const removed of this.#pages.splice(index, 1, ...pages)) this.bytes -= bytesOf(removed);
    for (const added of pages) this.bytes += bytesOf(added);
  }
}
