// Returns the partitions of each member of a group, by topic id. In a classic group, the assignments come from the leader, and only
// those of the consumer protocol can be parsed. Unknown topics and invalid assignments are left out.

import type { TopicPartitions } from './assignors/assignment.ts';
import type { AnyPartitions } from './consumer/partitions.ts';
import { assignmentIn } from './consumer/classic-consumer-data.ts';
import { noPartitions } from './consumer/partitions.ts';
import { type AnyGroup, isClassicGroup } from './group-overview.ts';
import { consumerProtocolType } from './classic/group-subscription.ts';
import type { TopicCatalog } from './topic-catalog.ts';

export function* memberAssignments(
  group: AnyGroup,
  catalog: TopicCatalog,
): Generator<readonly [memberId: string, partitions: AnyPartitions]> {
  if (!isClassicGroup(group)) {
    for (const { memberId, current } of group.members.values()) yield [memberId, current.assigned];
    return;
  }
  const isReadable = group.protocolType === consumerProtocolType;
  for (const { memberId, assignment } of group.members.values()) {
    const partitions: TopicPartitions | undefined = isReadable
      ? assignmentIn(assignment, catalog)
      : undefined;
    yield [memberId, partitions ?? noPartitions];
  }
}
