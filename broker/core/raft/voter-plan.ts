// Plans the automatic changes of the quorum's voters. The leader asks for the next step after each change.
//
// With an odd number of voters, the quorum survives the most failures: one node leads alone, three survive one failure, five survive two.
// So nodes join in pairs, except when they replace a voter. With nodes in three racks or on three machines, none of these keeps a majority.

import { isSameReplica, type ReplicaKey, type Voter, type VoterSet } from './voter-set.ts';
import { type LocationOf, oddAtMost, VoterSpread } from './voter-spread.ts';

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
  readonly locationOf: LocationOf;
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

function wantedVoters(situation: VoterSituation): VoterSet | undefined {
  const { voters, leader, silent, gone, leaving, votersMax, isAtRest, locationOf } = situation;
  // A leader that was removed only leads until that is committed.
  if (!voters.has(leader)) return undefined;
  if (!hasSameEndpoints(voters.find(leader.id)!, leader)) return voters.with(leader);
  const candidates = situation.candidates.filter((one) => !voters.has(one) && !voters.isRemoved(one));
  const erased = silent.find(({ id }) => candidates.some((one) => one.id === id));
  if (erased !== undefined) return voters.without(erased);
  const newcomers = candidates.filter(({ id }) => voters.find(id) === undefined);
  const staying = voters.voters.filter((voter) => !isAmong(leaving, voter));
  const spread = new VoterSpread([...voters.voters, ...newcomers], locationOf);
  const successors = spread.safestFirst(newcomers, staying);
  const [candidate] = successors;
  const withoutSurplus = (all: VoterSet = voters): VoterSet =>
    all.without(spread.safestFirst(all.othersThan(leader), all.voters).at(-1)!);
  if (leaving[0] !== undefined) {
    // The successor joins first. If all voters leave, because the cluster moves to other machines, there is never only one left.
    if (candidate !== undefined && voters.size % 2 === 1) return voters.with(candidate);
    if (voters.size > 1) return voters.without(leaving[0]);
  }
  const [inactive] = silent;
  const isEven = voters.size % 2 === 0;
  const isTooLarge = voters.size > oddAtMost(votersMax);
  // The others decide more easily without it.
  if (inactive !== undefined && (isEven || isTooLarge)) return voters.without(inactive);
  if (isTooLarge) return withoutSurplus();
  const wanted = spread.countFor(votersMax);
  if (candidate !== undefined && gone[0] !== undefined) return voters.without(gone[0]);
  if (candidate !== undefined && voters.size < wanted) return voters.with(candidate);
  // A candidate that is left here would give one group too many voters, so waiting is of no use.
  if (isEven) return isAtRest || candidate !== undefined ? withoutSurplus() : undefined;
  // A repair passes through an even number of voters, so it begins only while all of them answer.
  if (voters.size === 1 || inactive !== undefined) return undefined;
  // The successor joins first here too. Without one, the quorum gets smaller.
  if (spread.dependOnOneDomain(voters.voters))
    return candidate !== undefined && spread.hasRoomFor(candidate, voters.voters)
      ? voters.with(candidate)
      : withoutSurplus();
  return successors
    .map((one) => voters.with(one))
    .find((larger) => spread.separatesMachines(voters.voters, withoutSurplus(larger).voters));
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
