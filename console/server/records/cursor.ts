/**
 * Where reading starts. A cursor has one position per partition, which lies between two offsets. So it divides each partition in two,
 * whatever the timestamps are. It gives no rights, and therefore needs no signature.
 */
import { deflateRawSync, inflateRawSync } from 'node:zlib';

import { earliestTimestamp, latestTimestamp } from '../../../client/offsets.ts';
import type { TopicRoute } from '../../../client/route.ts';
import type { RecordSelection } from '../../api/records.ts';
import { HttpError } from '../http/errors.ts';
import { readPartitionsMax } from '../limits.ts';

export interface ReadStart {
  readonly topicId: string;
  readonly isBackward: boolean;
  /** True if the caller chose no partitions. The read then also covers partitions that are added later. */
  readonly hasAllPartitions: boolean;
  /** The timestamp with which ListOffsets finds the position of a partition that has none yet. */
  readonly timestamp: number;
  readonly positions: ReadonlyMap<number, bigint | undefined>;
}

const format = 1;

export function encodeCursor({
  topicId,
  isBackward,
  hasAllPartitions,
  timestamp,
  positions,
}: ReadStart): string {
  const list = [...positions].map(([partition, position]) => `${partition}:${position ?? ''}`).join();
  const text = [format, topicId, Number(isBackward), Number(hasAllPartitions), timestamp, list].join(' ');
  return deflateRawSync(text).toString('base64url');
}

function decodeCursor(cursor: string): ReadStart {
  const invalid = new HttpError(400, 'The cursor is not valid. Use it exactly as a response had it.');
  let text: string;
  try {
    const maxOutputLength = 100 + 32 * readPartitionsMax;
    text = inflateRawSync(Buffer.from(cursor, 'base64url'), { maxOutputLength }).toString();
  } catch {
    throw invalid;
  }
  const [, topicId, backward, all, timestamp, list] =
    new RegExp(`^${format} (\\S+) ([01]) ([01]) (-[12]|\\d{1,16}) (\\S+)$`).exec(text) ?? [];
  if (topicId === undefined) throw invalid;
  const positions = list!.split(',').map((entry) => {
    const [, partition, position] = /^(\d{1,9}):(\d{0,20})$/.exec(entry) ?? [];
    if (partition === undefined) throw invalid;
    return [Number(partition), position ? BigInt(position) : undefined] as const;
  });
  const isBackward = backward === '1';
  const hasAllPartitions = all === '1';
  return {
    topicId,
    isBackward,
    hasAllPartitions,
    timestamp: Number(timestamp),
    positions: new Map(positions),
  };
}

export function checkPartition({ topic, partitions }: TopicRoute, partition: number): void {
  if (partition >= partitions.length)
    throw new HttpError(404, `${topic} has no partition ${partition}. It has 0 to ${partitions.length - 1}.`);
}

/** A live tail only goes forward, and starts at the end by default. */
export function startOf(route: TopicRoute, selection: RecordSelection, isLive = false): ReadStart {
  const { cursor, partitions, offset, timeMs, direction } = selection;
  if (cursor !== undefined) {
    if ((partitions ?? offset ?? timeMs ?? direction) !== undefined)
      throw new HttpError(400, 'A cursor cannot be combined with partitions, offset, timeMs or direction.');
    const start = decodeCursor(cursor);
    if (start.topicId === route.topicId) return start;
    throw new HttpError(409, 'The cursor belongs to another topic, or to a deleted one with this name.');
  }
  if (offset !== undefined && timeMs !== undefined)
    throw new HttpError(400, 'Give offset or timeMs, not both.');
  const numbers = partitions?.split(',').map(Number) ?? route.partitions.map(({ partition }) => partition);
  for (const partition of numbers) checkPartition(route, partition);
  const startsAtNewest = !isLive && offset === undefined && timeMs === undefined;
  const isBackward = direction === undefined ? startsAtNewest : direction === 'backward';
  // A position lies before its offset. A backward read must include that offset, so it starts one later.
  const position = offset === undefined ? undefined : BigInt(offset) + (isBackward ? 1n : 0n);
  const isFromOldest = direction === 'forward' && !isLive;
  return {
    topicId: route.topicId,
    isBackward,
    hasAllPartitions: partitions === undefined,
    timestamp: timeMs ?? (isFromOldest ? earliestTimestamp : latestTimestamp),
    positions: new Map(numbers.map((partition) => [partition, position])),
  };
}
