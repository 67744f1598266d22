// The assignor `simple` of share groups. It may give a partition to several members.
//
// Topics with the same subscribers form a *pool*, and each pool is assigned by itself. In a pool with M members and P partitions:
// - each partition has ceil(M / P) members, so each member has at least one partition
// - the partition counts of two members differ by at most one
// - members keep their partitions as far as these rules allow

import type { TopicId } from '../../../../../common/base/brand.ts';
import {
  type Assignment,
  AssignmentDraft,
  type AssignorMember,
  type TopicPartitions,
} from '../../../../core/group/assignors/assignment.ts';

export type ShareAssignorMember = Omit<AssignorMember, 'instanceId'>;

interface Pool {
  readonly members: readonly ShareAssignorMember[];
  readonly topicIds: TopicId[];
}

interface Place {
  readonly topicId: TopicId;
  readonly partition: number;
  readonly holders: Set<Holder>;
}

interface Holder {
  readonly memberId: string;
  readonly before: readonly Place[];
  count: number;
}

/** It is fastest if members with equal subscriptions have the same object in `topics`. */
export function assignSimple(
  members: readonly ShareAssignorMember[],
  assignable: TopicPartitions,
): Assignment {
  const draft = new AssignmentDraft(members);
  for (const pool of poolsOf(members, assignable))
    for (const { topicId, partition, holders } of assignPool(pool, assignable))
      for (const { memberId } of holders) draft.add(memberId, topicId, partition);
  return draft.result;
}

function poolsOf(members: readonly ShareAssignorMember[], assignable: TopicPartitions): Iterable<Pool> {
  const subscriptions = [...Map.groupBy(members, ({ topics }) => topics)];
  const indexesByTopic = new Map<TopicId, number[]>(Array.from(assignable.keys(), (id) => [id, []]));
  for (const [index, [topics]] of subscriptions.entries())
    for (const topicId of topics) indexesByTopic.get(topicId)?.push(index);
  const pools = new Map<string, Pool>();
  for (const [topicId, indexes] of indexesByTopic) {
    if (indexes.length === 0) continue;
    const key = indexes.join();
    const pool = pools.get(key) ?? { members: indexes.flatMap((at) => subscriptions[at]![1]), topicIds: [] };
    pools.set(key, pool);
    pool.topicIds.push(topicId);
  }
  return pools.values();
}

function assignPool({ members, topicIds }: Pool, assignable: TopicPartitions): Place[] {
  const byTopic = new Map<TopicId, Map<number, Place>>();
  for (const topicId of topicIds) {
    const ofTopic = new Map<number, Place>();
    for (const partition of assignable.get(topicId)!)
      ofTopic.set(partition, { topicId, partition, holders: new Set() });
    byTopic.set(topicId, ofTopic);
  }
  const places = [...byTopic.values()].flatMap((ofTopic) => [...ofTopic.values()]);
  const holders = members.map(({ memberId, target }): Holder => {
    const before: Place[] = [];
    for (const topicId of target.size < byTopic.size ? target.keys() : topicIds)
      for (const partition of target.get(topicId) ?? []) {
        const place = byTopic.get(topicId)?.get(partition);
        if (place !== undefined) before.push(place);
      }
    return { memberId, before, count: 0 };
  });
  // A member with few partitions has few to choose from, so it comes first.
  distribute(
    places,
    holders.sort((one, other) => one.before.length - other.before.length),
  );
  return places;
}

function distribute(places: readonly Place[], holders: readonly Holder[]): void {
  const sharing = Math.ceil(holders.length / places.length);
  const quota = Math.floor((places.length * sharing) / holders.length);
  /** Number of members that may still get one partition above the quota. */
  let extras = (places.length * sharing) % holders.length;
  const give = (holder: Holder, place: Place): void => {
    place.holders.add(holder);
    holder.count++;
  };
  const keep = (holder: Holder, countMax: number): void => {
    for (const place of holder.before)
      if (holder.count < countMax && place.holders.size < sharing && !place.holders.has(holder))
        give(holder, place);
  };
  for (const holder of holders) keep(holder, quota);
  for (const holder of holders) {
    if (extras > 0) keep(holder, quota + 1);
    if (holder.count > quota) extras--;
  }
  // Partitions are shared only with a quota of 1. So a member below its quota does not have the free partition yet.
  let at = 0;
  for (const holder of holders)
    while (holder.count < quota) {
      while (places[at]!.holders.size === sharing) at++;
      give(holder, places[at]!);
    }
  const spare = holders.filter(({ count }) => count === quota);
  for (const place of places)
    while (place.holders.size < sharing) {
      const index = spare.findLastIndex((holder) => !place.holders.has(holder));
      give(spare.splice(index, 1)[0]!, place);
    }
}
