// The unfinished records of a share partition, for people and for the operator.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { QueueDepth } from '../../../core/share/partition/share-partition.ts';
import type { SharePartitionKey, StateResult } from '../../../core/share/state/share-state.ts';
import { writtenAt } from '../../../log/read/record-age.ts';
import { LedSharePartition } from './led-share-partition.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';
import type { SharePartitions } from './share-partitions.ts';

export interface QueueStatus extends QueueDepth {
  readonly startOffset: number;
  readonly members: number;
  /** The approximate time of the oldest unfinished record. -1 without one, or if it is not known. */
  readonly oldestTimestamp: number;
  /** Why the last write of dead letters has failed. */
  readonly deadLetterError: string | null;
}

/** Longest wait for the share coordinator. */
const checkTimeoutMs = 5_000;

/** Undefined while the state is not loaded. */
export function queueStatusOf({ loaded, log, memberCount }: LedSharePartition): QueueStatus | undefined {
  if (loaded === undefined) return undefined;
  const { startOffset } = loaded.partition;
  const oldest = Math.max(startOffset, log.startOffset);
  return {
    ...loaded.partition.depth(log.limit),
    startOffset,
    members: memberCount,
    oldestTimestamp: (oldest < log.limit ? writtenAt(log.leader.stored.log, oldest) : undefined) ?? -1,
    deadLetterError: loaded.deadLetters.problem ?? null,
  };
}

/** Loads the share partition if necessary, so it also answers for a group without members. */
export async function describeQueue(
  { timers }: Pick<ShareLeaderDependencies, 'timers'>,
  partitions: SharePartitions,
  key: SharePartitionKey,
): Promise<QueueStatus | StateResult> {
  const led = partitions.open(key);
  if (!(led instanceof LedSharePartition)) return led;
  const { promise: timeout, resolve } = Promise.withResolvers<void>();
  const timer = timers.after(checkTimeoutMs, resolve);
  const inspect = async (): Promise<void> => {
    await led.inspect();
    while (led.loaded?.scanner.reading !== undefined) {
      await led.loaded.scanner.reading;
      if (led.loaded?.scanner.hasFailed === true) return;
    }
  };
  await Promise.race([inspect(), timeout]);
  timer.cancel();
  return (
    led.error ?? queueStatusOf(led) ?? { errorCode: errorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: null }
  );
}
