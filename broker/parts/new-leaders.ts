// Looks at each partition that this broker begins to lead. It loads the share groups that are beyond the end of a log that has lost records,
// and warns of a compacted log with records in the bucket.

import { lastLossEpoch } from '../core/metadata/partition-image.ts';
import { isInternalTopic } from '../core/metadata/topic-name.ts';
import { shareStateTopicName } from '../host/coordinator/internal-topics.ts';
import { GroupsAhead } from '../features/protection/groups-ahead.ts';
import type { PartitionLeader } from '../host/replication/partition-leader.ts';
import type { HostedTopic } from '../host/replication/replica-manager.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';
import type { ProtectionPart } from '../features/protection/part.ts';
import type { ShareLeaderPart } from '../features/share-groups/parts/leader.ts';

export function newLeadersPart(
  { ports, image }: BrokerContext,
  { replicas }: PartitionsPart,
  protection: ProtectionPart['protection'],
  loadShares: ShareLeaderPart['describeHere'],
): Part {
  const groupsAhead = new GroupsAhead({ ports, readers: protection.dependencies, loadShares });
  const seen = new WeakSet<PartitionLeader>();

  const inspectLeader = (topic: HostedTopic, leader: PartitionLeader): void => {
    const { log } = leader.stored;
    const { topics } = image();
    const isAfterLoss =
      lastLossEpoch(topics.visibleById.get(topic.id)?.partitions[leader.partition]) === leader.leaderEpoch;
    if ((leader.isUnclean || isAfterLoss) && topics.visibleByName.has(shareStateTopicName))
      groupsAhead.check(topic.id, {
        partition: leader.partition,
        endOffset: leader.unnotedTail?.offset ?? log.logEndOffset,
        openOffset: leader.firstInheritedTransaction,
      });
    if (log.hasRemoteRecords && topic.config.cleanupPolicy.includes('compact'))
      ports.logger.warn('a compacted partition has records in the bucket, where deleted values stay', {
        partition: log.name,
        localStartOffset: log.localStartOffset,
      });
  };

  const inspect = (topic: HostedTopic | undefined): void => {
    if (topic === undefined || isInternalTopic(topic.name)) return;
    for (const replica of topic.replicas) {
      const leader = replica?.leader;
      if (leader === undefined || seen.has(leader)) continue;
      seen.add(leader);
      inspectLeader(topic, leader);
    }
  };

  const inspectAll = (): void => {
    for (const topic of replicas.visibleTopics()) inspect(topic);
  };

  return {
    start: inspectAll,
    onMetadata({ topics, brokers }) {
      // A broker begins to lead when the metadata has its registration.
      if (brokers.changed.size > 0) inspectAll();
      else for (const { after } of topics.changed.values()) inspect(replicas.visibleTopicById(after.id));
    },
    onLateLeader: (name) => inspect(replicas.visibleTopicByName(name)),
    stop: () => groupsAhead.stop(),
  };
}
