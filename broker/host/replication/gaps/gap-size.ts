// Estimates how many offsets a partition may have used after the end of this log. It reads a few batches, each four times further from the
// end than the last one, and takes the highest rate that their timestamps show. So no append has to count anything.
//
// For example, the log has 6,000 records in its last minute, and 5 minutes may be lost. The gap has 4 × 30,000 offsets.

import {
  type GapSpan,
  noGaps,
  offsetBefore,
  type OffsetGaps,
  offsetsBetween,
} from '../../../../common/protocol/history/offset-gaps.ts';
import {
  batchBaseOffset,
  batchNewestTime,
  batchRecordsCount,
  isControlBatch,
} from '../../../../common/protocol/record-batch.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { type ColdReader, visitBatches } from '../../../log/read/data-end.ts';

const margin = 4;
/** A reader with a rate limit in offsets, such as Spark, needs time for each offset. So a quiet partition gets no more. */
const estimateMin = 10_000;
/** The highest value of `caudal.offset.gap` too. */
const estimateMax = 2 ** 40;
/** Neither the lost time nor the time of a rate counts as shorter. */
const windowMsMin = 60_000;
/** A rate is not assumed to last longer than this multiple of its time. Otherwise one old burst would cause a huge gap. */
const stretchMax = 100;

export interface GapFacts {
  readonly gaps: OffsetGaps | undefined;
  /** `caudal.offset.gap` */
  readonly setting: number;
  readonly nowMs: number;
}

/** If too few batches can be read to show a rate, the gap gets as long as the log. A short one could hide new records silently. */
async function lostOffsets(reader: ColdReader, log: PartitionLog, facts: GapFacts): Promise<number> {
  const { gaps = noGaps, nowMs } = facts;
  const { writtenOffset: end, logStartOffset } = log;
  const sinceMs = gaps.due?.sinceMs ?? -1;
  let lastMs: number | undefined;
  let most = 0;
  let measuredMs = 0;
  let hasFailed = false;
  for (let count = 1, limit: number = end; limit > logStartOffset; count *= 4) {
    const from = Math.max(logStartOffset, offsetBefore(gaps, end, count));
    let sample: { readonly offset: number; readonly timeMs: number } | undefined;
    // A read of the bucket that was given up returns no batch.
    let isGivenUp = log.isRemote(from) && from < limit;
    const isRead = await visitBatches(reader, log, { from, limit }, (bytes, at) => {
      isGivenUp = false;
      if (isControlBatch(bytes, at) || batchRecordsCount(bytes, at) === 0) return true;
      sample = { offset: batchBaseOffset(bytes, at), timeMs: batchNewestTime(bytes, at) };
      return false;
    });
    hasFailed ||= isGivenUp || !isRead;
    limit = Math.min(limit, from);
    if (sample === undefined) continue;
    lastMs ??= sample.timeMs;
    const lostMs = Math.max(windowMsMin, nowMs - (sinceMs < 0 ? lastMs : sinceMs));
    measuredMs = lastMs - sample.timeMs;
    const spanMs = Math.max(windowMsMin, measuredMs);
    most = Math.max(most, offsetsBetween(gaps, sample.offset, end) * Math.min(stretchMax, lostMs / spanMs));
    if (measuredMs >= lostMs) break;
  }
  if (!hasFailed || measuredMs >= windowMsMin) return most;
  return Math.max(most, offsetsBetween(gaps, logStartOffset, end) / margin);
}

/** Returns the gap after which this log would continue. It also passes the earlier gaps that the log has missed. */
export async function chooseGap(reader: ColdReader, log: PartitionLog, facts: GapFacts): Promise<GapSpan> {
  const { gaps: { spans, due } = noGaps, setting } = facts;
  const estimate = setting < 0 ? Math.ceil(margin * (await lostOffsets(reader, log, facts))) : 0;
  const size = setting < 0 ? Math.max(estimateMin, estimate) : setting;
  const from = log.logEndOffset;
  if (size === 0) return { from, end: from };
  const usedEnd = Math.max(from, spans.at(-1)?.end ?? 0, due?.knownEnd ?? 0);
  return { from, end: usedEnd + Math.min(estimateMax, size * (due?.losses ?? 1)) };
}
