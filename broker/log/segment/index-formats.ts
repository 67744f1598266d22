// The entries of the two sparse indexes of a segment, in Kafka's formats. Offsets are relative to the base
// offset of the segment. Both columns ascend.

import { setLargeLong } from '../../../common/base/long.ts';

/** `at` is the first byte of an entry. */
export interface IndexFormat {
  readonly suffix: string;
  readonly entryBytes: number;
  offset(view: DataView, at: number): number;
  value(view: DataView, at: number): number;
  write(view: DataView, at: number, offset: number, value: number): void;
}

/** The last offset of a batch, then its position. An entry that Kafka wrote can cover several batches. */
export const offsetFormat: IndexFormat = {
  suffix: '.index',
  entryBytes: 8,
  offset: (view, at) => view.getUint32(at),
  value: (view, at) => view.getUint32(at + 4),
  write(view, at, offset, position) {
    view.setUint32(at, offset);
    view.setUint32(at + 4, position);
  },
};

/** The largest timestamp so far, then an offset of the batch that has it. */
export const timeFormat: IndexFormat = {
  suffix: '.timeindex',
  entryBytes: 12,
  offset: (view, at) => view.getUint32(at + 8),
  value: (view, at) => view.getInt32(at) * 2 ** 32 + view.getUint32(at + 4),
  write(view, at, offset, timestamp) {
    const high = Math.floor(timestamp / 2 ** 32);
    view.setInt32(at, high);
    view.setUint32(at + 4, timestamp - high * 2 ** 32);
    if (timestamp >= 2 ** 63) setLargeLong(new Uint8Array(view.buffer), at, timestamp);
    view.setUint32(at + 8, offset);
  },
};

/** False for most kinds of damage, also for the zeros with which Kafka pads an active index. */
export function ascends(format: IndexFormat, view: DataView): boolean {
  let offset = 0;
  let value = -1;
  for (let at = 0; at < view.byteLength; at += format.entryBytes) {
    if (format.offset(view, at) < offset || format.value(view, at) <= value) return false;
    offset = format.offset(view, at);
    value = format.value(view, at);
  }
  return true;
}
