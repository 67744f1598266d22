// Periodic work on the logs: checkpoints, retention and compaction. It goes on until the last response is sent, because an append may
// wait for a checkpoint.

import { BackgroundWork } from '../host/background-work.ts';
import type { GroupProtection } from '../features/protection/group-protection.ts';
import type { Housekeeping } from '../log/housekeeping.ts';
import { observeCleaner } from '../observe/cleaner-gauges.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export interface BackgroundPart extends Part {
  readonly housekeeping: Housekeeping;
}

/** Without `protection`, no records expire. */
export function backgroundPart(
  { ports, storage, config }: BrokerContext,
  { replicas }: PartitionsPart,
  protection: GroupProtection | undefined,
): BackgroundPart {
  const work = new BackgroundWork({ ports, storage, replicas, config, ...(protection && { protection }) });
  return {
    housekeeping: work.housekeeping,
    onListening: () => work.start(),
    observe: (registry) => observeCleaner({ storage, cleaner: work.cleaner }, registry),
    finish: () => work.stop(),
  };
}
