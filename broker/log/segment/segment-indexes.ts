// The indexes of one segment while they are in memory.

import { OffsetIndex } from './offset-index.ts';
import { TimeIndex } from './time-index.ts';

/** The newest timestamp of a segment, and the last offset of the batch that carries it. */
export interface MaxTimestamp {
  readonly timestamp: number;
  readonly offset: number;
}

export const noTimestamp: MaxTimestamp = { timestamp: -1, offset: -1 };

export interface Indexes {
  readonly offsets: OffsetIndex;
  readonly times: TimeIndex;
  maxTimestamp: MaxTimestamp;
  bytesSinceEntry: number;
  /** `maxTimestamp` covers all batches. Index files may end with an earlier one. */
  hasAllTimes: boolean;
}

export const newIndexes = (): Indexes => ({
  offsets: new OffsetIndex(),
  times: new TimeIndex(),
  maxTimestamp: noTimestamp,
  bytesSinceEntry: 0,
  hasAllTimes: true,
});
