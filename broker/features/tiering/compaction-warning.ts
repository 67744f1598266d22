// Warns when this broker begins to lead a compacted log that has records in the bucket. Compaction does not reach those records.

import type { BrokerContext } from '../../parts/context.ts';
import type { Part } from '../../parts/part.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';
import { onEachNewLeader } from '../../parts/new-leaders.ts';

export function compactionWarningPart({ ports }: BrokerContext, { replicas }: PartitionsPart): Part {
  return onEachNewLeader(replicas, (topic, { stored: { log } }) => {
    if (log.hasRemoteRecords && topic.config.cleanupPolicy.includes('compact'))
      ports.logger.warn('a compacted partition has records in the bucket, where deleted values stay', {
        partition: log.name,
        localStartOffset: log.localStartOffset,
      });
  });
}
