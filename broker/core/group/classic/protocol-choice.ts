// Chooses the protocol (assignor) of a classic group. Only protocols that every member supports are candidates. Each member votes
// for the first candidate in its list. In a tie, the protocol that got its first vote earlier wins.

import type { JoinGroupRequestProtocol } from '../../../../common/protocol/generated/join-group.ts';
import type { ClassicGroup } from './classic-group.ts';

type Protocols = readonly JoinGroupRequestProtocol[];

/** True if a member with these protocols can join. An Empty group accepts any member that has protocols. */
export function supportsProtocols(group: ClassicGroup, protocolType: string, protocols: Protocols): boolean {
  if (group.state === 'Empty' || group.members.size === 0) return protocolType !== '' && protocols.length > 0;
  if (group.protocolType !== protocolType) return false;
  // The members have a protocol in common, so the list of any member contains it. Most joins need not look at the others.
  const leader = group.members.get(group.leader ?? '');
  if (leader !== undefined && haveSameNames(leader.protocols, protocols)) return true;
  const common = commonProtocols(group);
  return protocols.some(({ name }) => common.has(name));
}

/** Returns undefined if no protocol is supported by all members. */
export function chosenProtocol(group: ClassicGroup): string | undefined {
  const common = commonProtocols(group);
  const votes = new Map<string, number>();
  for (const member of group.members.values()) {
    const vote = member.protocols.find(({ name }) => common.has(name));
    if (vote !== undefined) votes.set(vote.name, (votes.get(vote.name) ?? 0) + 1);
  }
  let chosen: string | undefined;
  let most = 0;
  for (const [name, count] of votes) {
    if (count > most) {
      chosen = name;
      most = count;
    }
  }
  return chosen;
}

function commonProtocols(group: ClassicGroup): Set<string> {
  let common: Set<string> | undefined;
  let previous: Protocols | undefined;
  for (const { protocols } of group.members.values()) {
    // Most members of a group have the same protocols.
    if (previous !== undefined && haveSameNames(previous, protocols)) continue;
    previous = protocols;
    const names = new Set(protocols.map(({ name }) => name));
    common = common === undefined ? names : common.intersection(names);
  }
  return common ?? new Set();
}

const haveSameNames = (one: Protocols, other: Protocols): boolean =>
  one.length === other.length && one.every(({ name }, at) => name === other[at]!.name);
