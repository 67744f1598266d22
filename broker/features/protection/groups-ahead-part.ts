// When this broker begins to lead a log that has lost records, this part loads the share groups that are beyond the end of that log.

import { lastLossEpoch } from '../../core/metadata/partition-image.ts';
import { shareStateTopicName } from '../../host/coordinator/internal-topics.ts';
import { GroupsAhead } from './groups-ahead.ts';
import type { PartitionLeader } from '../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../host/replication/hosting/hosted-topics.ts';
import type { BrokerContext } from '../../parts/context.ts';
import type { Part } from '../../parts/part.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';
import type { ProtectionPart } from './part.ts';
import { onEachNewLeader } from '../../parts/new-leaders.ts';
import type { ShareGroupsPart } from '../share-groups/part.ts';
import { withoutOuterGaps } from '../../../common/protocol/history/offset-gaps.ts';

export function groupsAheadPart(
  { ports, tasks, image }: BrokerContext,
  { replicas }: PartitionsPart,
  protection: ProtectionPart['protection'],
  { describeHere: loadShares }: ShareGroupsPart,
): Part {
  const groupsAhead = new GroupsAhead({
    ports,
    tasks: tasks.child('groups-ahead'),
    readers: protection.dependencies,
    loadShares,
  });
  const inspectLeader = (topic: HostedTopic, leader: PartitionLeader): void => {
    const { log } = leader.stored;
    const { topics } = image();
    const isAfterLoss =
      lastLossEpoch(topics.visibleById.get(topic.id)?.partitions[leader.partition]) === leader.leaderEpoch;
    if ((leader.isUnclean || isAfterLoss) && topics.visibleByName.has(shareStateTopicName))
      groupsAhead.check(topic.id, {
        partition: leader.partition,
        // The tail has the records that only this election commits. A group beyond its start counts as ahead too.
        endOffset: leader.unnotedTail?.offset ?? withoutOuterGaps(leader.gaps, 0, log.logEndOffset).end,
        openOffset: leader.firstInheritedTransaction,
      });
  };
  return onEachNewLeader(replicas, inspectLeader);
}
