/**
 * Chooses the brokers that leave groups with too many, one after the other. The first difference decides:
 *
 * 1. Its whole group leaves, or it has begun to leave.
 * 2. It is in `spec.remove`.
 * 3. Its volume must be replaced.
 * 4. It has never joined, and finds no node. So a lower number takes back a growth that has failed.
 * 5. Its group has another broker in its zone.
 * 6. Its zone has the most brokers that stay.
 * 7. It has never joined.
 * 8. It has the highest id.
 */
import { failureOf, hasAnnotation } from '../facts.ts';
import * as names from '../objects/names.ts';
import type { SizedGroup } from '../plan/broker-group.ts';
import type { ZoneFacts } from '../plan/zones.ts';

/** A pod outlives its StatefulSet for a moment. The mark is then on its claim. */
const hasBegunToLeave = (id: number, { statefulSets, claims }: ZoneFacts): boolean =>
  statefulSets.has(id)
    ? hasAnnotation(statefulSets.get(id), names.leavingAnnotation)
    : hasAnnotation(claims.get(id), names.drainedAnnotation);

const descending = (left: readonly number[], right: readonly number[]): number =>
  right.map((value, index) => value - left[index]!).find((difference) => difference !== 0) ?? 0;

/** Returns the ids in the order of their choice. `zones` has the zones by id. */
export function leavingIds(
  groups: readonly SizedGroup[],
  zones: ReadonlyMap<number, string>,
  facts: ZoneFacts,
): readonly number[] {
  const leaving = new Set<number>();
  const all = groups.flatMap(({ ids }) => ids);
  const priorityOf = (id: number, { replicas, cluster, migrating, ids }: SizedGroup): readonly number[] => {
    const inZone = (among: readonly number[]): number =>
      among.filter((other) => !leaving.has(other) && zones.get(other) === zones.get(id)).length;
    const isNew = facts.overview?.brokers.every((broker) => broker.id !== id) === true;
    const pod = facts.brokers.find((broker) => broker.id === id)?.pod;
    return [
      replicas === 0 || hasBegunToLeave(id, facts),
      cluster.spec.remove?.includes(id) === true,
      migrating.includes(id),
      isNew && pod !== undefined && failureOf(pod)?.kind === 'unschedulable',
      inZone(ids) > 1,
      inZone(all),
      isNew,
      id,
    ].map(Number);
  };
  for (;;) {
    const candidates = groups.flatMap((group) => {
      const staying = group.ids.filter((id) => !leaving.has(id));
      const hasTooMany = group.ids.length - staying.length < group.surplus;
      return hasTooMany ? staying.map((id) => ({ id, priority: priorityOf(id, group) })) : [];
    });
    const [next] = candidates.toSorted((left, right) => descending(left.priority, right.priority));
    if (next === undefined) return [...leaving];
    leaving.add(next.id);
  }
}
