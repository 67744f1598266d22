// One segment file of the metadata log, and the check of its content after a restart.
//
// Usually a batch is written only after the previous one is durable. So only the last batch of the last segment can be torn, and no
// valid batch can follow it. A damaged batch is corruption if a valid one follows, if it is below the durable offset, or if a later
// segment exists. A follower may write several batches at once, and notes this before (durable-offset.ts).

import { offset, offsetAdd, type Offset } from '../../../common/base/brand.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import {
  batchBytes,
  batchHeaderBytes,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../../common/protocol/record-batch.ts';
import type { DurableMark } from './durable-offset.ts';
import { isNextBatch, isWholeBatch } from './metadata-batch.ts';
import { MetadataLogError } from './metadata-log-error.ts';

const offsetDigits = 20;
const suffix = '.log';

export const segmentName = (base: Offset): string => `${String(base).padStart(offsetDigits, '0')}${suffix}`;

/** Parses the base offset from a segment's name. Returns undefined for other files. */
export function segmentBase(name: string): Offset | undefined {
  return /^\d{20}\.log$/.test(name) ? offset(Number(name.slice(0, offsetDigits))) : undefined;
}

export interface SegmentScan {
  /** Start position of each complete batch. */
  readonly batches: readonly number[];
  /** Length of the valid part; the rest must be truncated. */
  readonly validBytes: number;
  readonly endOffset: Offset;
}

export interface SegmentPlace {
  readonly path: string;
  readonly base: Offset;
  /** Only the last segment may have a torn tail. */
  readonly last: boolean;
  readonly durable: DurableMark;
}

/** Throws MetadataLogError when the segment is corrupt. */
export function scanSegment(bytes: Uint8Array, place: SegmentPlace, crc32c: Crc32c): SegmentScan {
  const batches: number[] = [];
  let position = 0;
  let next = place.base;
  let epoch = 0;
  while (position < bytes.length && isNextBatch(bytes, position, { next, epoch }, crc32c)) {
    batches.push(position);
    epoch = batchLeaderEpoch(bytes, position);
    next = offsetAdd(offset(batchLastOffset(bytes, position)), 1);
    position += batchBytes(bytes, position);
  }
  if (position < bytes.length || next < place.durable.offset) {
    const where = `${place.path} at byte ${position} (offset ${next})`;
    if (!place.last) throw corrupt(where, 'a later segment follows');
    if (next < place.durable.offset) throw corrupt(where, `offset ${place.durable.offset} was durable`);
    const later = place.durable.isTailOpen ? undefined : findWholeBatch(bytes, position + 1, crc32c);
    if (later !== undefined) throw corrupt(where, `a whole batch follows at byte ${later}`);
  }
  return { batches, validBytes: position, endOffset: next };
}

const corrupt = (where: string, why: string): MetadataLogError =>
  new MetadataLogError('corrupt', `metadata log is damaged: ${where}; this is no torn tail, since ${why}`);

/** Checks every position: after a damaged length, the start of the next batch is unknown. */
function findWholeBatch(bytes: Uint8Array, from: number, crc32c: Crc32c): number | undefined {
  for (let start = from; start + batchHeaderBytes <= bytes.length; start++) {
    if (isWholeBatch(bytes, start, crc32c)) return start;
  }
  return undefined;
}
