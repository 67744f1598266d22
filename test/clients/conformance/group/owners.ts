/**
 * Checks that no partition of a group is assigned to two members at a time. Events of one process arrive in order. Events of
 * several processes arrive over separate pipes, so a revocation may arrive shortly after the assignment that it allowed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Member, MemberEvent } from './member.ts';

/** Maximum delay of a revocation that comes from another process. */
const apartMs = 1_000;

interface Overlap {
  readonly partition: string;
  readonly member: Member;
  readonly before: Member;
  readonly sinceMs: number;
}

export class Owners {
  readonly #slackMs: number;
  readonly #owners = new Map<string, Member>();
  readonly #leaving = new Set<Member>();
  readonly #violations: string[] = [];
  /** Assignments whose revocation by the previous owner has not arrived yet. */
  #overlaps: Overlap[] = [];

  constructor(options: { readonly apart: boolean }) {
    this.#slackMs = options.apart ? apartMs : 0;
  }

  /** Descriptions of all violations. */
  get violations(): readonly string[] {
    return [...this.#violations, ...this.#overlaps.map(describe)];
  }

  watch(member: Member): void {
    member.watch((event) => this.#follow(member, event));
  }

  /**
   * Call it before the member leaves: from then on, it owns no partitions. Some clients report no revocation when they leave, and
   * another member can get the partitions before the leave call returns.
   */
  forget(member: Member): void {
    this.#leaving.add(member);
    for (const [partition, owner] of this.#owners) {
      if (owner === member) this.#owners.delete(partition);
    }
  }

  #follow(member: Member, event: MemberEvent): void {
    if (event.event === 'records' || event.event === 'failed') return;
    for (const partition of event.partitions) {
      if (event.event === 'assigned') this.#gained(member, partition);
      else this.#lost(member, partition);
    }
  }

  #gained(member: Member, partition: string): void {
    if (this.#leaving.has(member)) return;
    const before = this.#owners.get(partition);
    this.#owners.set(partition, member);
    if (before === undefined || before === member) return;
    const overlap = { partition, member, before, sinceMs: performance.now() };
    if (this.#slackMs > 0) this.#overlaps.push(overlap);
    else this.#violations.push(describe(overlap));
  }

  #lost(member: Member, partition: string): void {
    if (this.#owners.get(partition) === member) this.#owners.delete(partition);
    const ended = this.#overlaps.find((one) => one.before === member && one.partition === partition);
    if (ended === undefined) return;
    this.#overlaps = this.#overlaps.filter((one) => one !== ended);
    if (performance.now() - ended.sinceMs > this.#slackMs) this.#violations.push(describe(ended));
  }
}

const describe = ({ member, partition, before }: Overlap): string =>
  `${member.name} was given ${partition}, which ${before.name} still owned`;

function sharedPartitions(members: readonly Member[]): Set<string> {
  const owned = members.flatMap((member) => member.owned);
  return new Set(owned.filter((partition, at) => owned.indexOf(partition) !== at));
}

/** The partitions that two of these members own now, and still own when a late revocation would have arrived. */
export async function partitionsWithTwoOwners(members: readonly Member[]): Promise<string[]> {
  const before = sharedPartitions(members);
  if (before.size > 0) await sleep(apartMs);
  return [...sharedPartitions(members).intersection(before)];
}
