// Reads from the metadata what the leader of a mirrored partition must do, and how fast a broker may copy.
//
// See `docs/internals/mirror.md#phases`.

import { assert } from '../../../../../common/base/assert.ts';
import { isDeleted } from '../../../../core/metadata/deleted-topics.ts';
import type { TopicImage } from '../../../../core/metadata/topics.ts';
import { noFailure } from '../outcomes.ts';

type CopyDuty =
  | 'copy'
  /** A promotion or a failover waits for the reset marker. */
  | 'reset'
  /** For example, the topic is paused, the partition has failed, or its copy has ended. */
  | 'none';

/** True in the phases in which the leaders of the topic copy records. In `holding`, a promotion copies the last ones. */
export function isCopying(topic: TopicImage): boolean {
  const phase = topic.mirror?.phase;
  return (phase === 'copying' || phase === 'holding') && !isDeleted(topic);
}

export function dutyOf(topic: TopicImage, index: number): CopyDuty {
  const phase = topic.mirror?.phase;
  const partition = topic.mirror?.partitions[index];
  if (phase === 'promoting' || phase === 'stopping') return partition?.resetOffset === -1 ? 'reset' : 'none';
  return isCopying(topic) && partition?.failure === noFailure ? 'copy' : 'none';
}

/** The number of partitions of the topic that are being copied, on any broker. */
export const copiedPartitionCount = (topic: TopicImage): number =>
  topic.mirror?.partitions.filter((_, index) => dutyOf(topic, index) === 'copy').length ?? 0;

/**
 * The rate limit of a mirror is for the whole cluster, but brokers do not know each other's load. So each partition gets an equal part:
 * with 100 MB/s and 10 partitions, a broker that leads 3 of them copies at most 30 MB/s.
 */
export function brokerRate(mirrorRate: number, partitionsHere: number, partitionsInCluster: number): number {
  assert(partitionsHere <= partitionsInCluster, 'a broker gets at most the whole rate of its mirror');
  return (mirrorRate * partitionsHere) / partitionsInCluster;
}
