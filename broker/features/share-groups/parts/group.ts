// Makes leaders measure the share groups of this coordinator, also those without members. It begins when the metrics are read.

import { QueueWatch } from '../group/queue-watch.ts';
import { shareLeaderMetrics } from '../leader-metrics.ts';
import type { BrokerContext } from '../../../parts/context.ts';
import type { GroupsPart } from '../../../parts/groups.ts';
import type { Part } from '../../../parts/part.ts';
import type { PartitionsPart } from '../../../parts/partitions.ts';
import type { ShareLeaderPart } from './leader.ts';

export function queueWatchPart(
  { ports: { timers }, cluster, image }: BrokerContext,
  { replicas }: PartitionsPart,
  { groups }: GroupsPart,
  describeHere: ShareLeaderPart['describeHere'],
): Part {
  const watch = new QueueWatch({
    timers,
    image,
    groups,
    replicas,
    peers: cluster.peers?.('queue-watch'),
    describeHere,
  });
  return {
    observe(registry) {
      registry.observe(shareLeaderMetrics.unmeasured, () => {
        watch.start();
        return [[[], watch.unmeasured]];
      });
    },
    stop: () => watch.stop(),
  };
}
