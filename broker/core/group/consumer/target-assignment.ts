// Computes the target assignment of a consumer group: the partitions that each member should have in the epoch of the group. The
// assignor is the one that most members request. A new target is computed at most once per `consumer.assignment.interval.ms`
// (KIP-1263).

import type { TopicId } from '../../../../common/base/brand.ts';
import type { AssignorInput, AssignorMember } from '../assignors/assignment.ts';
import { assignors } from '../assignors/assignors.ts';
import type { GroupConfig } from '../group-config.ts';
import type { ConsumerDraft } from './consumer-draft.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { targetEpochRecord, targetRecord } from './group-record-list.ts';
import { noPartitions, samePartitions } from './partitions.ts';
import { namesOf } from './subscription.ts';
import type { TopicCatalog } from '../topic-catalog.ts';

/** Computes the target for the group's epoch if it is missing and the interval has passed. */
export function maybeAssign(draft: ConsumerDraft): void {
  if (draft.group.epoch > draft.group.targetEpoch && assignmentWaitMs(draft) === 0) assign(draft);
}

/** Returns the time until the next target may be computed. */
export function assignmentWaitMs({ group, view, now }: ConsumerDraft): number {
  const { assignmentIntervalMs } = view.config.consumerSettings(group.groupId);
  return waitAfterTargetMs(now - group.targetTimestamp, assignmentIntervalMs);
}

/** Does not wait if the clock was set back. */
export const waitAfterTargetMs = (ageMs: number, intervalMs: number): number =>
  ageMs < 0 ? 0 : Math.max(0, intervalMs - ageMs);

/** Returns the assignor that most members request, or the default of the broker if none requests one. */
export function preferredAssignor(group: ConsumerGroup, config: GroupConfig): string {
  const votes = new Map<string, number>();
  for (const { metadata } of group.members.values()) {
    const name = metadata.serverAssignor ?? '';
    if (assignors.has(name)) votes.set(name, (votes.get(name) ?? 0) + 1);
  }
  let chosen: string = config.groupConsumerAssignors[0]!;
  let most = 0;
  for (const [name, count] of votes) if (count > most) [chosen, most] = [name, count];
  return chosen;
}

function assign(draft: ConsumerDraft): void {
  const { group, view, now } = draft;
  const assignor = assignors.get(preferredAssignor(group, view.config))!;
  for (const [memberId, target] of assignor(inputOf(draft))) {
    const before = group.targets.get(memberId);
    if (before !== undefined && samePartitions(before, target)) continue;
    draft.put(targetRecord(group.groupId, memberId, target));
  }
  draft.put(targetEpochRecord({ ...group, targetEpoch: group.epoch, targetTimestamp: now }));
}

/** Returns a function that gives the ids of the existing topics, the same set for equal names. It adds the topics to `partitionCounts`. */
export function topicIdResolver(
  catalog: TopicCatalog,
  partitionCounts: Map<TopicId, number> = new Map(),
): (names: readonly string[]) => ReadonlySet<TopicId> {
  const known = new Map<string, ReadonlySet<TopicId>>();
  const idsOf = (names: readonly string[]): Set<TopicId> => {
    const ids = new Set<TopicId>();
    for (const name of names) {
      const topic = catalog.visibleByName(name);
      if (topic === undefined) continue;
      ids.add(topic.topicId);
      partitionCounts.set(topic.topicId, topic.partitionCount);
    }
    return ids;
  };
  return (names) => {
    const key = JSON.stringify(names);
    let topics = known.get(key);
    if (topics === undefined) known.set(key, (topics = idsOf(names)));
    return topics;
  };
}

function inputOf({ group, view }: ConsumerDraft): AssignorInput {
  const partitionCounts = new Map<TopicId, number>();
  const topicsOf = topicIdResolver(view.catalog, partitionCounts);
  const members = [...group.members.values()].map(
    (member): AssignorMember => ({
      memberId: member.memberId,
      instanceId: member.metadata.instanceId,
      topics: topicsOf(namesOf(group, member)),
      target: group.targets.get(member.memberId) ?? noPartitions,
    }),
  );
  return { members, partitionCounts };
}
