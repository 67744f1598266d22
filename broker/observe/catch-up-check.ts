// Readiness of a broker that has been away. It is ready when all its replicas are in sync. So Kubernetes does not evict the next broker
// before that, even if no operator runs. Once ready, the broker stays ready: slow replicas must not take it away from its clients.

import type { BrokerId } from '../../common/base/brand.ts';
import {
  minIsrOf,
  noLeader,
  originalReplicas,
  type PartitionImage,
} from '../core/metadata/partition-image.ts';
import type { ConfigCache } from '../core/config/config-cache.ts';
import type { NodeHealth } from '../host/node-health.ts';
import type { HealthCheck } from '../../common/admin-api/broker-view.ts';
import { ownSickness, type ProblemSources } from './broker-problems.ts';

export interface CatchUpSources extends ProblemSources {
  readonly configs: Pick<ConfigCache, 'topicConfig'>;
  readonly health: NodeHealth | undefined;
}

const name = 'replicas';

/** Without a leader, there is nobody to copy from. */
const isBehind = (partition: PartitionImage, here: BrokerId): boolean =>
  partition.leader !== noLeader &&
  !partition.isr.includes(here) &&
  originalReplicas(partition).includes(here);

/** Leaders keep a partly demoted broker out of an ISR that is large enough. */
const isLargeEnough = (partition: PartitionImage, minInsyncReplicas: number): boolean =>
  partition.isr.length >= Math.max(2, minIsrOf(partition, minInsyncReplicas));

/** Counts only the replicas that may join their ISR. */
function countBehind(sources: CatchUpSources, here: BrokerId): number {
  if (ownSickness(sources, here).some(({ isDemoted }) => isDemoted)) return 0;
  const { metadata, configs, health } = sources;
  const image = metadata.image();
  const isPartlyDemoted = health?.isPartlyDemoted(here) === true;
  const isKeptOut = (topic: string, partition: PartitionImage): boolean =>
    isPartlyDemoted && isLargeEnough(partition, configs.topicConfig(image, topic).minInsyncReplicas);
  let behind = 0;
  for (const topic of image.topics.visibleByName.values())
    for (const partition of topic.partitions)
      if (isBehind(partition, here) && !isKeptOut(topic.name, partition)) behind++;
  return behind;
}

export function catchUpCheck(sources: CatchUpSources, here: BrokerId): () => HealthCheck {
  let hasCaughtUp = false;
  return () => {
    const behind = hasCaughtUp ? 0 : countBehind(sources, here);
    hasCaughtUp = behind === 0;
    if (hasCaughtUp) return { name, state: 'ok', reason: '' };
    return { name, state: 'failed', reason: `${behind} replicas are not in sync yet` };
  };
}
