// The log line about invalid objects. The leader of their partition writes it when it finds them, and the active controller after a restore point.
//
// See `docs/internals/histories.md`.

import type { Logger } from '../../../../common/port/logger.ts';
import { isoTime } from '../rules/iso-time.ts';

export interface InvalidOffsets {
  readonly leaderEpoch: number;
  readonly from: number;
  readonly end: number;
  /** The number of objects with these offsets, if it is not 1. */
  readonly count?: number;
}

/** All `objects` must have the same leader epoch. */
export function logInvalid(
  logger: Logger,
  {
    topic,
    partition,
    untilMs,
  }: { readonly topic: string; readonly partition: number; readonly untilMs: number },
  objects: readonly InvalidOffsets[],
): void {
  logger.warn(
    'the bucket has records that the log has lost, or has deleted after a takeover or a move of its folder; see caudal kept list, or caudal restore export',
    {
      topic,
      partition,
      leaderEpoch: objects[0]!.leaderEpoch,
      firstOffset: objects.reduce((lowest, { from }) => Math.min(lowest, from), Infinity),
      lastOffset: objects.reduce((highest, { end }) => Math.max(highest, end), 0) - 1,
      objects: objects.reduce((sum, { count = 1 }) => sum + count, 0),
      keptUntil: isoTime(untilMs),
    },
  );
}
