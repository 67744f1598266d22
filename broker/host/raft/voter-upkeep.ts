// Changes the voters of the quorum automatically (KIP-1186).
//
// - A node that wants to vote asks the leader again and again (AddRaftVoter). So does a voter whose address has changed (UpdateRaftVoter).
// - The leader decides when the number of voters changes (core/raft/voter-plan.ts).

import type { MonotonicMs } from '../../../common/base/brand.ts';
import type { Leadership } from '../../core/raft/leadership.ts';
import { hasSameEndpoints, nextVoters } from '../../core/raft/voter-plan.ts';
import type { Voter } from '../../core/raft/voter-set.ts';
import type { LocationOf } from '../../core/raft/voter-spread.ts';
import { isPeerFailure, PeerError } from '../../../common/peer/peer-connection.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { ConnectError } from '../../../common/port/network.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import { MetadataLogError } from '../metadata-log/metadata-log-error.ts';
import type { QuorumNode } from './quorum-node.ts';
import { askToJoin, askToUpdate } from './voter-wire.ts';

export interface VoterUpkeepOptions {
  readonly node: QuorumNode;
  readonly ports: { readonly clock: Clock };
  readonly tasks: Tasks;
  /** This node wants to vote, and decides about others when it leads (controller.quorum.auto.join.enable). */
  readonly joins: boolean;
  /** True for a node that an administrator drains. It neither votes nor wants to. */
  readonly isLeaving: (id: number) => boolean;
  /** `quorum.voters.max` */
  readonly votersMax: () => number;
  readonly locationOf: LocationOf;
}

/** Time between two requests to the leader, and between two looks at the voters. */
const periodMs = 1_000;
/** A new voter must have had all records within this time. */
export const caughtUpMs = 2_000;
/** A candidate that has not asked for this time has stopped. */
const candidateMs = 3 * periodMs;
/** A voter that fetches has a response at least every half a second. A leader without a majority resigns after three seconds. */
const silentMs = 1_500;
const goneMs = 300_000;
/** An even number of voters is reduced after this time without a candidate. */
const restMs = 10_000;

interface Candidate {
  readonly voter: Voter;
  readonly askedAt: MonotonicMs;
}

export class VoterUpkeep {
  readonly #options: VoterUpkeepOptions;
  readonly #candidates = new Map<number, Candidate>();
  /** Nodes that accepted no connection. They are no candidates, because the plan would choose them for their racks again and again. */
  readonly #unreached = new Set<number>();
  #isBusy = false;
  /** The leadership that is observed, and the last time at which a node wanted to vote in it. */
  #leadership: Leadership | undefined;
  #restsSince = 0;
  /** Since this time, the plan has answered `wait`. */
  #waitsSince: number | undefined;

  constructor(options: VoterUpkeepOptions) {
    this.#options = options;
  }

  start(): void {
    this.#options.tasks.repeat(periodMs, () => {
      this.hurry();
      return periodMs;
    });
  }

  /** Does now what the next period would do. */
  hurry(): void {
    void this.#look();
  }

  /** A node asks to become a voter by itself. Returns false if this leader leaves that to the operator. */
  offer(voter: Voter): boolean {
    if (!this.#options.joins) return false;
    this.#candidates.set(voter.id, { voter, askedAt: this.#options.ports.clock.monotonic() });
    if (this.#unreached.has(voter.id)) void this.#reaches(voter);
    void this.#look();
    return true;
  }

  async #reaches({ id, endpoints }: Voter): Promise<boolean> {
    try {
      await this.#options.node.peers.reach(endpoints[0]!);
      this.#unreached.delete(id);
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
      this.#unreached.add(id);
    }
    return !this.#unreached.has(id);
  }

  async #look(): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      if (this.#options.node.raft.leadership === undefined) await this.#ask();
      else if (this.#options.joins) while (await this.#change());
    } catch (error) {
      // The next look tries it again.
      const isExpected = [MetadataLogError, PeerError, ConnectError].some((type) => error instanceof type);
      if (!isExpected) throw error;
    } finally {
      this.#isBusy = false;
    }
  }

  /** Tells the leader what this node wants. */
  async #ask(): Promise<void> {
    const { node, joins, isLeaving } = this.#options;
    const { self, peers } = node;
    const { leaderId, voters, epoch } = node.raft;
    if (leaderId === undefined) return;
    if (!voters.has(self)) {
      if (joins && !voters.isRemoved(self) && !isLeaving(self.id)) await askToJoin(peers, leaderId, self);
    } else if (!hasSameEndpoints(voters.find(self.id)!, self))
      await askToUpdate(peers, { leaderId, epoch }, self);
  }

  /** Makes the next change as the leader. Resolves with true if there may be another one. */
  async #change(): Promise<boolean> {
    const { node, ports, isLeaving, votersMax, locationOf } = this.#options;
    const { leadership, voters } = node.raft;
    if (leadership === undefined || node.raft.voterChangeProblem() !== undefined) return false;
    const now = ports.clock.monotonic();
    const candidates = this.#readyCandidates(leadership, now);
    // The name of a new pod may resolve late. The metadata must not depend on one disk meanwhile.
    const awaitsThird = voters.size === 2 && this.#candidates.keys().some((id) => this.#unreached.has(id));
    if (candidates.length > 0 || awaitsThird || leadership !== this.#leadership || voters.size % 2 === 1)
      this.#restsSince = now;
    if (leadership !== this.#leadership) this.#waitsSince = undefined;
    this.#leadership = leadership;
    const waitsSince = this.#waitsSince ?? now;
    const next = nextVoters({
      voters,
      leader: node.self,
      candidates,
      silent: leadership.silent(voters, now - silentMs),
      unconfirmed: leadership.silent(voters, waitsSince + 1),
      gone: leadership.silent(voters, now - goneMs),
      leaving: voters.voters.filter(({ id }) => isLeaving(id)),
      votersMax: votersMax(),
      isAtRest: now - this.#restsSince > restMs,
      locationOf,
    });
    this.#waitsSince = next === 'wait' ? waitsSince : undefined;
    if (next === undefined || next === 'wait') return false;
    const added = next.voters.find((voter) => !voters.has(voter));
    if (added !== undefined) {
      this.#candidates.delete(added.id);
      // A voter that nobody can reach would never vote.
      if (!(await this.#reaches(added))) return false;
    }
    await node.changeVoters((present) => (present === voters ? next : undefined));
    return true;
  }

  #readyCandidates(leadership: Leadership, now: MonotonicMs): Voter[] {
    for (const [id, { askedAt }] of this.#candidates)
      if (now - askedAt > candidateMs) this.#candidates.delete(id);
    return [...this.#candidates.values()]
      .map(({ voter }) => voter)
      .filter(({ id }) => !this.#unreached.has(id))
      .filter(
        (voter) => !this.#options.isLeaving(voter.id) && leadership.hasCaughtUp(voter, now - caughtUpMs),
      );
  }
}
