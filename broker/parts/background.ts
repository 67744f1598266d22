// Periodic work on the logs: checkpoints, retention and compaction. It goes on until the last response is sent, because an append may
// wait for a checkpoint.

import { BackgroundWork, type RetentionPolicy } from '../host/background-work.ts';
import type { Housekeeping } from '../log/housekeeping.ts';
import { observeCleaner } from '../observe/cleaner-gauges.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export interface BackgroundPart extends Part {
  readonly housekeeping: Housekeeping;
}

/** It takes the limits of compaction from `earlierParts`. */
export function backgroundPart(
  { ports, storage, config }: BrokerContext,
  { replicas }: PartitionsPart,
  retention: RetentionPolicy,
  earlierParts: readonly Part[],
): BackgroundPart {
  const compactionLimits = earlierParts.flatMap((part) => part.compactionLimit ?? []);
  const work = new BackgroundWork({ ports, storage, replicas, config, retention, compactionLimits });
  return {
    housekeeping: work.housekeeping,
    onListening: () => work.start(),
    observe: (registry) => observeCleaner({ storage, cleaner: work.cleaner }, registry),
    finish: () => work.stop(),
  };
}
