// Decides how long the sync of a mirror pauses between two passes: `caudal.sync.interval.ms`, unless something waits for the next pass.

import type { TopicOfMirror } from '../control/mirror-reports.ts';

/** The pause after a pass that a promotion still waits for. Writes are held meanwhile. */
const urgentPauseMs = 200;
/** After a failed pass, a long `caudal.sync.interval.ms` must not delay the next attempt. */
const retryPauseMsMax = 5_000;
/** A long `caudal.sync.interval.ms` must not delay the steps of a fold. Its closed partitions are not fetched, and so report no change. */
const foldPauseMsMax = 5_000;

interface AfterPass {
  readonly syncIntervalMs: number;
  readonly hasFailed: boolean;
  /** The offset of the metadata at the start of the last complete pass. */
  readonly syncedOffset: number;
}

export function pauseAfterPass(
  topics: readonly TopicOfMirror[],
  { syncIntervalMs, hasFailed, syncedOffset }: AfterPass,
): number {
  // The attempt of a topic is the offset of the metadata at which its phase has begun.
  const isAwaited = topics.some(({ mirror }) => mirror.phase === 'holding' && mirror.attempt > syncedOffset);
  const followsFold = topics.some(({ mirror }) => mirror.phase === 'copying' && mirror.fold !== undefined);
  return Math.min(
    syncIntervalMs,
    isAwaited ? urgentPauseMs : Infinity,
    followsFold ? foldPauseMsMax : Infinity,
    hasFailed ? retryPauseMsMax : Infinity,
  );
}
