// Selects the partitions whose leadership should return to the preferred replica (`auto.leader.rebalance.enable`). Without this, a broker
// that was restarted would lead nothing until another one fails.

import type { BrokerId } from '../../../common/base/brand.ts';
import { noLeader } from '../metadata/partition-image.ts';
import { storedTopics, type TopicsImage } from '../metadata/topics.ts';
import type { PartitionRef } from './balance-requests.ts';

/** Returns at most `max` partitions, which other brokers lead. Only the brokers in `steady` get leaderships. */
export function preferredElections(
  topics: TopicsImage,
  steady: ReadonlySet<BrokerId>,
  max: number,
): PartitionRef[] {
  const elections: PartitionRef[] = [];
  for (const { name, partitions } of storedTopics(topics)) {
    for (const [index, { replicas, isr, leader }] of partitions.entries()) {
      if (elections.length >= max) return elections;
      const [preferred] = replicas;
      if (preferred === undefined || leader === preferred || leader === noLeader) continue;
      if (isr.includes(preferred) && steady.has(preferred)) elections.push({ topic: name, partition: index });
    }
  }
  return elections;
}
