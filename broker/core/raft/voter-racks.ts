// What racks mean for the choice of voters. The quorum survives the loss of a rack if the other racks have a majority of the voters.
//
// A node has no rack if it is only a controller, if it has no `broker.rack`, or until its broker has registered. It counts as alone in its rack.

import type { ReplicaKey } from './voter-set.ts';

/** Null if the rack of this node is unknown. */
export type RackOf = (id: number) => string | null;

type Node = Pick<ReplicaKey, 'id'>;

/** With fewer racks, no choice of voters survives the loss of each one. */
const racksMin = 3;

/** The number of `nodes` in each rack. */
function rackSizes(nodes: readonly Node[], rackOf: RackOf): number[] {
  return [...Map.groupBy(nodes, ({ id }) => rackOf(id) ?? id).values()].map(({ length }) => length);
}

export const oddAtMost = (most: number): number => most - ((most + 1) % 2);

/** The most voters that one rack may have, of an odd number. */
export const rackShareOf = (voters: number): number => (voters - 1) / 2;

export const hasThreeRacks = (nodes: readonly Node[], rackOf: RackOf): boolean =>
  new Set(nodes.flatMap(({ id }) => rackOf(id) ?? [])).size >= racksMin;

export const dependsOnOneRack = (voters: readonly Node[], rackOf: RackOf): boolean =>
  Math.max(...rackSizes(voters, rackOf)) > rackShareOf(voters.length);

/** The number of voters for these nodes. It is odd. Three voters that survive the loss of each rack are better than five that do not. */
export function voterCountFor(nodes: readonly Node[], rackOf: RackOf, votersMax: number): number {
  let count = oddAtMost(Math.max(1, Math.min(nodes.length, votersMax)));
  if (!hasThreeRacks(nodes, rackOf)) return count;
  const sizes = rackSizes(nodes, rackOf);
  const seats = (): number => sizes.reduce((sum, size) => sum + Math.min(size, rackShareOf(count)), 0);
  while (count > racksMin && seats() < count) count -= 2;
  return count;
}

/** The number of other `voters` in the rack of `node`. An unknown rack may have some, so it counts as between none and one. */
export function neighboursOf(node: Node, voters: readonly Node[], rackOf: RackOf): number {
  const rack = rackOf(node.id);
  return rack === null ? 0.5 : voters.filter(({ id }) => id !== node.id && rackOf(id) === rack).length;
}
