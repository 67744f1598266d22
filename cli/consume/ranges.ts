/** Computes the offsets that `consume` reads from each partition: start offset, and end offset with `--exit` or `--until`. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import { offsetBefore, type OffsetGaps } from '../../common/protocol/history/offset-gaps.ts';
import type { Cluster } from '../../client/cluster.ts';
import type { PartitionRange } from '../../client/consumer.ts';
import { ApiError } from '../../client/errors.ts';
import { earliestTimestamp, latestTimestamp, listEndsWithGaps, listOffsets } from '../../client/offsets.ts';
import { CommandError } from '../terminal/failure.ts';
import type { StartPosition } from './start-position.ts';

export interface RangeQuery {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly from: StartPosition;
  /** Undefined: the ranges have no end. Otherwise, they reach at most to the current end of the log. */
  readonly until: StartPosition | undefined;
  readonly readCommitted: boolean;
}

/** The offsets of a log, from `start` to before `end`. */
export interface LogEnds {
  readonly start: number;
  readonly end: number;
  readonly gaps?: OffsetGaps | undefined;
}

export async function rangesOf(cluster: Cluster, query: RangeQuery): Promise<PartitionRange[]> {
  const { topic, partitions, from, until, readCommitted } = query;
  const ask = (timestamp: number): Promise<Map<number, number>> =>
    listOffsets(cluster, { topic, partitions, timestamp, readCommitted });
  const starts = await ask(earliestTimestamp);
  const ends = await ask(latestTimestamp);
  const byTime = from.kind === 'timestamp' ? await ask(from.timestampMs) : undefined;
  const endsByTime = until?.kind === 'timestamp' ? await ask(until.timestampMs) : undefined;
  const withGaps = from.kind === 'newest' ? await listEndsWithGaps(cluster, topic, partitions) : undefined;
  return partitions.map((partition) => {
    const gaps = withGaps?.get(partition)?.gaps;
    const log = { start: starts.get(partition) ?? 0, end: ends.get(partition) ?? 0, gaps };
    const start = positionIn(log, from, byTime?.get(partition));
    if (start < log.start || start > log.end) {
      throw new CommandError(
        `${topic}-${partition} has no offset ${start}; it has ${log.start} to ${log.end}`,
      );
    }
    if (until === undefined) return { partition, start, end: undefined };
    const end = Math.min(positionIn(log, until, endsByTime?.get(partition)), log.end);
    return { partition, start, end: Math.max(start, end) };
  });
}

/** Returns the offset for a start position. With `offset:N`, it may be outside of the log. */
export function positionIn(log: LogEnds, from: StartPosition, byTime: number | undefined): number {
  switch (from.kind) {
    case 'start':
      return log.start;
    case 'end':
      return log.end;
    case 'newest':
      return Math.max(log.start, offsetBefore(log.gaps, log.end, from.count));
    case 'timestamp':
      return byTime === undefined || byTime < 0 ? log.end : byTime;
    case 'offset':
      return from.offset;
    default:
      return from satisfies never;
  }
}

/** Returns the chosen partitions, by default all. Throws if one does not exist. */
export function chosenPartitions(
  topic: string,
  all: readonly number[],
  chosen: readonly number[] | undefined,
): readonly number[] {
  if (all.length === 0) throw new ApiError(errorCode.UNKNOWN_TOPIC_OR_PARTITION, topic);
  const missing = chosen?.find((partition) => !all.includes(partition));
  if (missing !== undefined) {
    throw new CommandError(`${topic} has no partition ${missing}; it has 0 to ${all.length - 1}`);
  }
  return chosen === undefined ? all : [...new Set(chosen)];
}
