// The memory for reads in advance, within the memory limit of the process.

import { type SequentialReadLimits, storageLimits } from '../../limits.ts';

/** The blocks that readers share take at most a sixteenth of the memory limit, unless `bytesMax` is higher. */
export function sequentialReadLimitsWithin(memoryBytesMax: number = Infinity): SequentialReadLimits {
  const limits = storageLimits.sequentialReads;
  const share = Math.max(limits.bytesMax, memoryBytesMax / 16);
  return { ...limits, sharedBytesMax: Math.min(limits.sharedBytesMax, share) };
}
