// Plans the automatic changes of the quorum's voters. The leader asks for the next step after each change.
//
// With an odd number of voters, the quorum survives the most failures: one node leads alone, three survive one failure, five survive two.
// So nodes join in pairs, except when they replace a voter.

import { isSameReplica, type ReplicaKey, type Voter, type VoterSet } from './voter-set.ts';

export interface VoterSituation {
  readonly voters: VoterSet;
  readonly leader: Voter;
  /** Nodes that want to vote, and have all records. */
  readonly candidates: readonly Voter[];
  /** Voters that do not fetch at the moment. */
  readonly silent: readonly ReplicaKey[];
  /** Voters that have not fetched since the plan began to answer `wait`. Before that, all but the leader. */
  readonly unconfirmed: readonly ReplicaKey[];
  /** Voters that have not fetched for minutes. */
  readonly gone: readonly ReplicaKey[];
  /** Voters that an administrator wants to remove from the cluster. */
  readonly leaving: readonly ReplicaKey[];
  /** Maximum number of voters. An even one counts as the odd number below it. */
  readonly votersMax: number;
  /** True if no other node has wanted to vote for some time. */
  readonly isAtRest: boolean;
}

/** Returns the next voters, which differ by one voter. Undefined if nothing has to change. `wait` until more voters are confirmed. */
export function nextVoters(situation: VoterSituation): VoterSet | 'wait' | undefined {
  const { voters, silent, unconfirmed } = situation;
  const next = wantedVoters(situation);
  // The new voters commit the change.
  if (next === undefined || !hasMajorityWithout(next, silent)) return undefined;
  // A voter that has just died is not silent yet. So before an active one is removed, a majority of those that stay must fetch once more.
  const removesActive = voters.voters.some((voter) => !next.has(voter) && !isAmong(silent, voter));
  return removesActive && !hasMajorityWithout(next, unconfirmed) ? 'wait' : next;
}

const isAmong = (keys: readonly ReplicaKey[], voter: ReplicaKey): boolean =>
  keys.some((one) => isSameReplica(one, voter));

const hasMajorityWithout = ({ voters, majority }: VoterSet, absent: readonly ReplicaKey[]): boolean =>
  voters.filter((voter) => !isAmong(absent, voter)).length >= majority;

function wantedVoters({
  voters,
  leader,
  silent,
  gone,
  leaving,
  votersMax,
  isAtRest,
  ...rest
}: VoterSituation): VoterSet | undefined {
  // A leader that was removed only leads until that is committed.
  if (!voters.has(leader)) return undefined;
  if (!hasSameEndpoints(voters.find(leader.id)!, leader)) return voters.with(leader);
  const candidates = rest.candidates.filter((one) => !voters.has(one) && !voters.isRemoved(one));
  const erased = silent.find(({ id }) => candidates.some((one) => one.id === id));
  if (erased !== undefined) return voters.without(erased);
  const [candidate, second] = candidates.filter(({ id }) => voters.find(id) === undefined);
  if (leaving[0] !== undefined) {
    // The successor joins first. If all voters leave, because the cluster moves to other machines, there is never only one left.
    if (candidate !== undefined && voters.size % 2 === 1) return voters.with(candidate);
    if (voters.size > 1) return voters.without(leaving[0]);
  }
  const most = votersMax - ((votersMax + 1) % 2);
  if (voters.size > most) return voters.without(silent[0] ?? voters.othersThan(leader).at(-1)!);
  if (voters.size % 2 === 0) {
    const [inactive] = silent;
    // The others decide more easily without it.
    if (inactive !== undefined) return voters.without(inactive);
    if (candidate !== undefined) return voters.with(candidate);
    return isAtRest ? voters.without(voters.othersThan(leader).at(-1)!) : undefined;
  }
  if (candidate === undefined) return undefined;
  if (gone[0] !== undefined) return voters.without(gone[0]);
  return second !== undefined && voters.size < most ? voters.with(candidate) : undefined;
}

/** Ignores the order, because each node puts the listener first at which it calls the others. */
export function hasSameEndpoints(left: Voter, right: Voter): boolean {
  const textOf = ({ endpoints }: Voter): string =>
    endpoints
      .map(({ name, host, port }) => `${name}://${host}:${port}`)
      .sort()
      .join();
  return textOf(left) === textOf(right);
}
