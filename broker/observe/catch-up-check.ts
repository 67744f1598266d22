// Readiness of a broker that has been away. It is ready when all its replicas are in sync. So Kubernetes does not evict the next broker
// before that, even if no operator runs. Once ready, the broker stays ready: slow replicas must not take it away from its clients.

import type { BrokerId } from '../../common/base/brand.ts';
import { noLeader, originalReplicas, type PartitionImage } from '../core/metadata/partition-image.ts';
import type { MetadataView } from '../host/metadata/metadata-view.ts';
import type { HealthCheck } from '../../common/admin-api/broker-view.ts';

const name = 'replicas';

/** Without a leader, there is nobody to copy from. */
const isBehind = (partition: PartitionImage, here: BrokerId): boolean =>
  partition.leader !== noLeader &&
  !partition.isr.includes(here) &&
  originalReplicas(partition).includes(here);

/** The replicas of a demoted broker cannot join an ISR, so its start does not wait for them. */
export function catchUpCheck(
  metadata: MetadataView,
  here: BrokerId,
  isDemoted: () => boolean,
): () => HealthCheck {
  let hasCaughtUp = false;
  return () => {
    let behind = 0;
    if (!hasCaughtUp)
      for (const { partitions } of metadata.image().topics.visibleByName.values())
        for (const partition of partitions) if (isBehind(partition, here)) behind++;
    hasCaughtUp ||= behind === 0 || isDemoted();
    if (hasCaughtUp) return { name, state: 'ok', reason: '' };
    return { name, state: 'failed', reason: `${behind} replicas are not in sync yet` };
  };
}
