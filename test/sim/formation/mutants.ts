/** Bugs that are planted around the formation of a cluster to test that the simulation finds them. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';

const decision = 'broker/host/formation/formation-decision.ts';

export const mutants: readonly PlantedBug[] = [
  {
    name: 'a node founds a cluster before all nodes have met',
    file: decision,
    find: 'isSameReplica(node, self) || (node.hasMetAll && isSameSet(met, node.met))',
    replace: 'true',
    expects: /one list has made 2 clusters/,
    seed: 52,
  },
  {
    name: 'an erased node counts as the one that the others have met',
    file: decision,
    find: 'right.some((other) => isSameReplica(one, other))',
    replace: 'right.some((other) => one.id === other.id)',
    expects: /one list has made 2 clusters/,
    seed: 272,
  },
  {
    name: 'a node names its cluster before the folder belongs to it',
    file: 'broker/host/formation/formation.ts',
    find: 'const request = { path',
    replace: 'this.#clusterId = newIdentity?.clusterId; const request = { path',
    expects: /has joined a cluster without a founder/,
    seed: 2,
  },
  {
    name: 'a missing answer does not delay a new cluster',
    file: decision,
    find: "node === undefined || node === 'silent');",
    replace: 'node === undefined);',
    expects: /one list has made 2 clusters/,
    seed: 3,
  },
];
