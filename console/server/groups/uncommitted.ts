/** The partitions that the lag of a group leaves out, because the group has never committed in them. */
import { offsetsBetween } from '../../../common/protocol/history/offset-gaps.ts';
import type { UncommittedPart } from '../../api/groups.ts';
import type { ClusterSnapshot, SampledGroup } from '../sampler/snapshot.ts';

/** `assignedTopics` adds topics in which the group has no commit at all. Returns undefined if the lag leaves out no partition. */
export function uncommittedOf(
  { type, positions }: SampledGroup,
  { topics }: Pick<ClusterSnapshot, 'topics'>,
  assignedTopics: readonly string[] = [],
): UncommittedPart | undefined {
  // A share group does not commit. Its setting share.auto.offset.reset says where it starts.
  if (type === 'share') return undefined;
  const byTopic = Map.groupBy(positions, ({ topic }) => topic);
  let partitionCount = 0;
  let offsets = 0;
  for (const name of new Set([...byTopic.keys(), ...assignedTopics])) {
    const committed = new Set(byTopic.get(name)?.map(({ partition }) => partition));
    for (const { partition, start, end, gaps } of topics.get(name)?.partitions ?? []) {
      if (committed.has(partition)) continue;
      partitionCount++;
      if (start !== undefined && end !== undefined) offsets += offsetsBetween(gaps, start, end);
    }
  }
  return partitionCount === 0 ? undefined : { partitionCount, offsets: BigInt(offsets).toString() };
}
