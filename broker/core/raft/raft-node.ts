// One node of the metadata quorum: elections, replication progress and commits (Raft as in KIP-595, with pre-votes of KIP-996).
//
// The host reports events: requests and responses of other nodes, changes of its log, and time. After each event it does this:
//
//   1. It stores `ballot` on the disk, if that has changed.
//   2. It sends the requests of `takeRequests`, and the response to the event, if there is one.
//   3. It reads `role`, `leaderId` and `highWatermark`, and starts or stops its controller.
//   4. It calls `tick` at `nextDeadline`.
//
// The node sees offsets and epochs, never records.
//
//   unattached --no leader heard--> prospective --pre-vote won--> candidate --vote won--> leader
//       ^                                                                                   |
//       +---- a higher epoch, a lost vote, or a majority that is silent <-------------------+
//   follower: fetches from the leader; if the leader is silent or dead, it becomes prospective.

import { assert } from '../../../common/base/assert.ts';
import {
  leaderEpoch,
  type LeaderEpoch,
  type MonotonicMs,
  monotonicAdd,
  monotonicMs,
  type Offset,
} from '../../../common/base/brand.ts';
import { Leadership } from './leadership.ts';
import type { LogPosition } from './log-position.ts';
import type {
  BeginEpochRequest,
  EndEpochRequest,
  RaftFetchRequest,
  RaftFetchResponse,
  RaftRequest,
  KnownLeader,
  RaftVoteRequest,
  RaftVoteResponse,
} from './messages.ts';
import { isSameReplica, type ReplicaKey, type Voter, type VoterSet } from './voter-set.ts';
import type { VoterHistory } from './voter-history.ts';
import { Votes } from './votes.ts';

/** What a node must not forget: a voter votes once in each epoch. */
export interface Ballot {
  readonly epoch: LeaderEpoch;
  readonly votedFor: ReplicaKey | undefined;
}

export interface RaftTimeouts {
  /** A follower stands for election after this time without a response of the leader. */
  readonly fetchMs: number;
  /** An election without a result ends after this time. */
  readonly electionMs: number;
  /** Maximum of the random pause before the next election. */
  readonly backoffMaxMs: number;
}

export interface RaftOptions {
  readonly self: ReplicaKey;
  readonly ballot: Ballot;
  readonly log: LogPosition;
  readonly voters: VoterHistory;
  readonly timeouts: RaftTimeouts;
  /** Uniform in [0, 1). */
  readonly random: () => number;
}

/** A sick voter lets the others stand first. A stalled one cannot store a ballot, and stays out of elections. */
export type VoterHealth = 'healthy' | 'sick' | 'stalled';

type Role =
  | { readonly kind: 'unattached' }
  | { readonly kind: 'follower'; readonly leaderId: number; hasFetched: boolean }
  | { readonly kind: 'prospective' | 'candidate'; readonly votes: Votes; readonly formerLeader?: number }
  | { readonly kind: 'leader'; readonly leadership: Leadership };

interface GoneLeader {
  readonly leaderId: number;
  /** False if it has only resigned. */
  readonly hasDied: boolean;
  readonly epoch: LeaderEpoch;
  readonly since: MonotonicMs;
}

const never = monotonicMs(Infinity);
/** After the death of a leader, the voters stand one after the other, so that they do not split the votes. */
const staggerMs = 40;
/** Pause before the next fetch after one that failed. */
const fetchRetryMs = 50;
const electionFactorMax = 8;

export class RaftNode {
  health: () => VoterHealth = () => 'healthy';
  readonly #options: RaftOptions;
  #ballot: Ballot;
  #role: Role = { kind: 'unattached' };
  #highWatermark: Offset | undefined;
  #isCaughtUp = false;
  #requests: RaftRequest[] = [];
  /** The next election, the end of the present one, or the next check of a leader. */
  #deadline: MonotonicMs = never;
  #sentFetch: RaftFetchRequest | undefined;
  /** The host still changes the log by the response to this fetch. The end of the log must not move after an election has begun. */
  #appliedFetch: RaftFetchRequest | undefined;
  #fetchAt: MonotonicMs = never;
  /** The leader of this epoch that resigned or died. Other nodes may still name it. */
  #goneLeader: GoneLeader | undefined;
  /** The others have had their turn since this node last had a leader. */
  #hasYielded = false;
  /** Votes in a row that have timed out. A slow disk may need longer for a ballot than one election lasts. */
  #lateVotes = 0;

  constructor(options: RaftOptions) {
    assert(
      options.ballot.epoch >= options.log.lastEpoch,
      'a node starts in the last epoch of its log, or later',
    );
    this.#options = options;
    this.#ballot = options.ballot;
  }

  get ballot(): Ballot {
    return this.#ballot;
  }

  get epoch(): LeaderEpoch {
    return this.#ballot.epoch;
  }

  get role(): Role['kind'] {
    return this.#role.kind;
  }

  get leaderId(): number | undefined {
    if (this.#role.kind === 'leader') return this.#options.self.id;
    return this.#role.kind === 'follower' ? this.#role.leaderId : undefined;
  }

  /** True if it leads, or its leader has answered a fetch. `leaderId` can name a lost leader, which a voter tries after each pre-vote. */
  get hasLiveLeader(): boolean {
    return this.#role.kind === 'follower' ? this.#role.hasFetched : this.#role.kind === 'leader';
  }

  /** Defined on the leader only. */
  get leadership(): Leadership | undefined {
    return this.#role.kind === 'leader' ? this.#role.leadership : undefined;
  }

  /** Records below it are committed. Undefined until this process knows one. Never decreases. */
  get highWatermark(): Offset | undefined {
    return this.#highWatermark;
  }

  /** True once this process has had all records that were committed at that moment. */
  get isCaughtUp(): boolean {
    return this.#isCaughtUp;
  }

  get voters(): VoterSet {
    return this.#options.voters.latest;
  }

  get committedVoters(): VoterSet {
    return this.#options.voters.before(this.#highWatermark ?? (0 as Offset));
  }

  get isVoter(): boolean {
    return this.voters.has(this.#options.self);
  }

  get #mayStand(): boolean {
    return this.#options.voters.mayContain(this.#options.self);
  }

  /** Returns the requests that this event caused, once. */
  takeRequests(): readonly RaftRequest[] {
    const requests = this.#requests;
    this.#requests = [];
    return requests;
  }

  nextDeadline(): MonotonicMs {
    const { log } = this.#options;
    const canFetch = this.#sentFetch === undefined && log.flushedOffset === log.endOffset;
    return canFetch && this.#fetchAt < this.#deadline ? this.#fetchAt : this.#deadline;
  }

  /** A sole voter becomes the leader at once. */
  start(now: MonotonicMs): void {
    this.#detach(now);
    if (this.voters.size === 1 && this.isVoter) this.#stand(now);
  }

  tick(now: MonotonicMs): void {
    if (now >= this.#deadline) this.#onDeadline(now);
    if (now >= this.#fetchAt) this.#sendFetch();
  }

  #onDeadline(now: MonotonicMs): void {
    if (this.#role.kind === 'leader') return this.#checkFollowers(this.#role.leadership, now);
    if (this.#role.kind === 'candidate') this.#lateVotes++;
    if (this.#role.kind === 'prospective' || this.#role.kind === 'candidate') return this.#lose(now);
    const health = this.health();
    if (health === 'stalled' || (health === 'sick' && this.#mayStand && !this.#hasYielded)) this.#yield(now);
    else if (this.#appliedFetch !== undefined) this.#deadline = monotonicAdd(now, staggerMs);
    else if (this.#mayStand) this.#stand(now);
    // An observer looks for another leader.
    else this.#detach(now);
  }

  // Elections

  /** Waits for the length of one election. A follower keeps its leader, because its heartbeats need one. */
  #yield(now: MonotonicMs): void {
    this.#hasYielded = true;
    if (this.#role.kind === 'follower') this.#role.hasFetched = false;
    this.#deadline = monotonicAdd(now, Math.max(staggerMs, this.#options.timeouts.electionMs));
  }

  /** This node has a leader again, or is the leader. */
  #resetElectionDelays(): void {
    this.#hasYielded = false;
    this.#lateVotes = 0;
  }

  #setBallot(next: Ballot): void {
    const { epoch, votedFor } = this.#ballot;
    assert(next.epoch >= epoch, 'the epoch of a node never decreases');
    assert(next.epoch > epoch || votedFor === undefined, 'a vote is final in its epoch');
    this.#ballot = next;
  }

  /** Forgets the leader, and looks for one. A voter stands for election later, unless it hears of a leader. */
  #detach(now: MonotonicMs, electionInMs: number = this.#randomElectionDelay()): void {
    this.#role = { kind: 'unattached' };
    this.#deadline = this.#mayStand ? monotonicAdd(now, electionInMs) : never;
    this.#sentFetch = undefined;
    this.#fetchAt = now;
  }

  #randomElectionDelay(): number {
    const { timeouts, random } = this.#options;
    return timeouts.fetchMs * (1 + random());
  }

  #follow(leaderId: number, now: MonotonicMs): void {
    assert(leaderId !== this.#options.self.id, 'a node does not follow itself');
    this.#role = { kind: 'follower', leaderId, hasFetched: false };
    this.#deadline = monotonicAdd(now, this.#options.timeouts.fetchMs);
    this.#sentFetch = undefined;
    this.#fetchAt = now;
    this.#sendFetch();
  }

  /** Asks for pre-votes. */
  #stand(now: MonotonicMs): void {
    assert(this.#mayStand, 'an observer does not stand for election');
    assert(this.#appliedFetch === undefined, 'no fetch changes the log of a candidate');
    const formerLeader = this.#role.kind === 'follower' ? this.#role.leaderId : undefined;
    const votes = this.#newVotes();
    this.#role = { kind: 'prospective', votes, ...(formerLeader === undefined ? {} : { formerLeader }) };
    this.#askForVotes(now, true);
    if (votes.isWon) this.#becomeCandidate(now);
  }

  #newVotes(): Votes {
    const gone = this.#goneLeader;
    const deadId = gone?.epoch === this.epoch && gone.hasDied ? gone.leaderId : undefined;
    return new Votes(this.voters, this.#options.self, deadId);
  }

  #becomeCandidate(now: MonotonicMs): void {
    assert(this.#role.kind === 'prospective' && this.#role.votes.isWon, 'a candidate has won its pre-vote');
    const { self } = this.#options;
    const votes = this.#newVotes();
    this.#setBallot({ epoch: leaderEpoch(this.epoch + 1), votedFor: self });
    this.#role = { kind: 'candidate', votes };
    this.#askForVotes(now, false);
    if (votes.isWon) this.#lead(now);
  }

  #askForVotes(now: MonotonicMs, isPreVote: boolean): void {
    const { self, log, timeouts } = this.#options;
    const factor = isPreVote ? 1 : Math.min(2 ** this.#lateVotes, electionFactorMax);
    this.#deadline = monotonicAdd(now, factor * timeouts.electionMs);
    this.#sentFetch = undefined;
    this.#fetchAt = never;
    const { epoch } = this;
    const { lastEpoch, endOffset } = log;
    for (const voter of this.voters.othersThan(self)) {
      const request = { candidate: self, voter, epoch, lastEpoch, endOffset, isPreVote };
      this.#requests.push({ kind: 'vote', to: voter, request });
    }
  }

  #lead(now: MonotonicMs): void {
    const { self, log } = this.#options;
    const { epoch } = this;
    const role = this.#role;
    assert(role.kind === 'candidate' && role.votes.isWon, 'only an elected candidate leads');
    const { votedFor } = this.#ballot;
    assert(votedFor !== undefined && isSameReplica(votedFor, self), 'a leader has voted for itself');
    assert(this.#appliedFetch === undefined, 'no fetch changes the log of a leader');
    const leadership = new Leadership({ epoch, startOffset: log.endOffset, self, now });
    this.#role = { kind: 'leader', leadership };
    this.#resetElectionDelays();
    this.#fetchAt = never;
    this.#goneLeader = undefined;
    for (const to of this.voters.othersThan(self)) this.#introduceTo(to);
    this.#deadline = this.#nextCheck(now);
  }

  #introduceTo(to: Voter): void {
    const request = { epoch: this.epoch, leaderId: this.#options.self.id };
    this.#requests.push({ kind: 'begin-epoch', to, request });
  }

  #nextCheck(now: MonotonicMs): MonotonicMs {
    const isAlone = this.voters.othersThan(this.#options.self).length === 0;
    return isAlone ? never : monotonicAdd(now, this.#options.timeouts.fetchMs / 2);
  }

  /** The pre-vote or the vote was lost, or nobody answered in time. */
  #lose(now: MonotonicMs): void {
    const role = this.#role;
    assert(role.kind === 'prospective' || role.kind === 'candidate', 'only a candidate loses');
    if (role.kind === 'prospective' && role.formerLeader !== undefined)
      return this.#follow(role.formerLeader, now);
    // The other voters notice the death of the leader a moment later.
    const { random, timeouts } = this.#options;
    const gone = this.#goneLeader;
    const isLeaderDead = gone?.epoch === this.epoch && now - gone.since < timeouts.fetchMs;
    this.#detach(now, isLeaderDead ? staggerMs * (1 + random()) : random() * timeouts.backoffMaxMs);
  }

  /** Handles a request for a vote. Store the ballot before the response is sent. */
  onVote(request: RaftVoteRequest, now: MonotonicMs): RaftVoteResponse {
    this.#learn({ epoch: request.epoch, leaderId: undefined }, now);
    const isGranted = this.#grants(request);
    if (isGranted && !request.isPreVote && this.#ballot.votedFor === undefined) {
      this.#setBallot({ epoch: this.epoch, votedFor: request.candidate });
      this.#detach(now);
    }
    return { epoch: this.epoch, leaderId: this.leaderId, isGranted };
  }

  #grants({ candidate, voter, epoch, lastEpoch, endOffset, isPreVote }: RaftVoteRequest): boolean {
    const { self, log } = this.#options;
    if (epoch !== this.epoch || !isSameReplica(voter, self) || !log.isCoveredBy(lastEpoch, endOffset))
      return false;
    // Its vote would not follow. Two candidates could then both count on it, and split the other votes.
    if (isPreVote && this.health() === 'stalled') return false;
    // A follower that hears its leader refuses: an election would only disturb.
    if (isPreVote)
      return this.#role.kind !== 'leader' && !(this.#role.kind === 'follower' && this.#role.hasFetched);
    const { votedFor } = this.#ballot;
    if (votedFor !== undefined) return isSameReplica(votedFor, candidate);
    return this.#role.kind === 'unattached' || this.#role.kind === 'prospective';
  }

  voteAnswered(request: RaftVoteRequest, response: RaftVoteResponse, now: MonotonicMs): void {
    // A leader that answers is alive: only the connection to it was refused.
    if (response.leaderId === request.voter.id) this.#goneLeader = undefined;
    if (this.#learn(response, now)) return;
    const role = this.#role;
    const wanted = request.isPreVote ? 'prospective' : 'candidate';
    if (request.epoch !== this.epoch || role.kind !== wanted) return;
    role.votes.add(request.voter.id, response.isGranted);
    if (role.votes.isWon) return request.isPreVote ? this.#becomeCandidate(now) : this.#lead(now);
    if (role.votes.isLost) this.#lose(now);
  }

  /** Takes over a higher epoch, and a leader that this node did not know. Returns true if the role has changed. */
  #learn({ epoch, leaderId }: KnownLeader, now: MonotonicMs): boolean {
    if (epoch < this.epoch || leaderId === this.#options.self.id) return false;
    const isNewEpoch = epoch > this.epoch;
    // A leader that does not answer this node may still answer others.
    const isGone =
      (this.#goneLeader?.epoch === epoch && this.#goneLeader.leaderId === leaderId) ||
      (this.#role.kind === 'prospective' && this.#role.formerLeader === leaderId);
    const isNewLeader = leaderId !== undefined && !isGone && (isNewEpoch || this.leaderId === undefined);
    if (isNewEpoch) this.#setBallot({ epoch, votedFor: undefined });
    if (isNewLeader) this.#follow(leaderId, now);
    else if (isNewEpoch) this.#detach(now);
    return isNewEpoch || isNewLeader;
  }

  /** The leader of an epoch introduces itself. */
  onBeginEpoch({ epoch, leaderId }: BeginEpochRequest, now: MonotonicMs): KnownLeader {
    if (this.#goneLeader?.epoch === epoch) this.#goneLeader = undefined;
    this.#learn({ epoch, leaderId }, now);
    return { epoch: this.epoch, leaderId: this.leaderId };
  }

  /** The response to `begin-epoch` or `end-epoch`. */
  epochAnswered(response: KnownLeader, now: MonotonicMs): void {
    this.#learn(response, now);
  }

  /** The leader has resigned. The first successor stands for election at once. */
  onEndEpoch({ epoch, leaderId, successors }: EndEpochRequest, now: MonotonicMs): KnownLeader {
    this.#learn({ epoch, leaderId: undefined }, now);
    if (epoch === this.epoch && (this.leaderId === undefined || this.leaderId === leaderId)) {
      const place = successors.findIndex((replica) => isSameReplica(replica, this.#options.self));
      this.#leaderGone({ leaderId, hasDied: false, epoch, since: now }, place);
    }
    return { epoch: this.epoch, leaderId: this.leaderId };
  }

  /** The process of the leader has ended: its connection was reset, and it accepts no new one. */
  leaderDied(leaderId: number, now: MonotonicMs): void {
    if (this.leaderId !== leaderId || this.#role.kind !== 'follower') return;
    if (!this.#mayStand) {
      this.#detach(now);
      this.#fetchAt = monotonicAdd(now, fetchRetryMs);
      return;
    }
    const left = this.voters.voters.filter(({ id }) => id !== leaderId);
    const place = left.findIndex((voter) => isSameReplica(voter, this.#options.self));
    this.#leaderGone({ leaderId, hasDied: true, epoch: this.epoch, since: now }, place);
  }

  #leaderGone(gone: GoneLeader, place: number): void {
    this.#goneLeader = gone;
    this.#detach(gone.since, place < 0 ? undefined : place * staggerMs);
  }

  // Leader

  /** Handles a fetch of a replica. The host adds the records, and may hold the response until there are new ones. */
  onFetch(request: RaftFetchRequest, now: MonotonicMs): RaftFetchResponse {
    const { log } = this.#options;
    const known = { epoch: this.epoch, leaderId: this.leaderId };
    if (this.#role.kind !== 'leader' || request.epoch !== this.epoch) return { kind: 'refused', ...known };
    const { leadership } = this.#role;
    if (log.isTrimmedFor(request.offset, request.lastEpoch)) return { kind: 'snapshot', ...known };
    const shared = log.divergenceFrom(request.offset, request.lastEpoch);
    if (shared !== undefined)
      return { kind: 'diverging', lastEpoch: shared.epoch, endOffset: shared.endOffset, ...known };
    leadership.fetched(request.replica, request.offset, { now, endOffset: log.endOffset });
    this.#commit(leadership, now);
    return { kind: 'records', highWatermark: this.#highWatermark, ...known };
  }

  /** True if the response to this fetch would tell the replica something new. Until then, the host may hold it. */
  hasNewsFor({ epoch, offset, highWatermark = -1 as Offset }: RaftFetchRequest): boolean {
    if (this.#role.kind !== 'leader' || epoch !== this.epoch) return true;
    return this.#options.log.endOffset > offset || (this.#highWatermark ?? -1) > highWatermark;
  }

  #commit(leadership: Leadership, now: MonotonicMs): void {
    const { log, voters } = this.#options;
    assert(leadership === this.leadership, 'only the current leader commits');
    assert(leadership.epoch === this.epoch, 'a leadership ends with its epoch');
    const committed = leadership.committed(voters.latest, log.flushedOffset);
    if (committed === undefined) return;
    this.#isCaughtUp = true;
    this.#advance(committed);
    // A leader that is no longer a voter leads until its removal is committed.
    if (!this.isVoter && (voters.latestOffset ?? 0) < committed) this.resign(now);
  }

  #advance(highWatermark: Offset): void {
    assert(highWatermark <= this.#options.log.endOffset, 'the high watermark is within the metadata log');
    if (this.#highWatermark !== undefined && highWatermark <= this.#highWatermark) return;
    this.#highWatermark = highWatermark;
    this.#options.voters.committed(highWatermark);
  }

  /** The log was flushed, or the voters have changed. */
  progressed(now: MonotonicMs): void {
    if (this.#role.kind === 'leader') {
      // A sole voter has no followers to check, until the first ones are added.
      if (this.#deadline === never) this.#deadline = this.#nextCheck(now);
      this.#commit(this.#role.leadership, now);
    } else if (now >= this.#fetchAt) this.#sendFetch();
  }

  /** Resigns if a majority is silent, because it may have another leader. Introduces itself to voters that do not fetch. */
  #checkFollowers(leadership: Leadership, now: MonotonicMs): void {
    const { fetchMs } = this.#options.timeouts;
    const lost = leadership.silent(this.voters, now - fetchMs * 1.5).length;
    if (this.voters.size - lost < this.voters.majority) return this.#detach(now);
    for (const { id } of leadership.silent(this.voters, now - fetchMs / 2))
      this.#introduceTo(this.voters.find(id)!);
    this.#deadline = this.#nextCheck(now);
  }

  /** True if this node leads, and the other voters that fetch could elect a leader without it. */
  isReplaceable(now: MonotonicMs): boolean {
    const others = this.voters.othersThan(this.#options.self);
    return others.filter(({ id }) => this.leadership?.hears(id, now)).length >= this.voters.majority;
  }

  /** Gives up leadership. The voter with the longest log should follow. */
  resign(now: MonotonicMs): void {
    if (this.#role.kind !== 'leader') return;
    const { self } = this.#options;
    const successors = this.#role.leadership.successors(this.voters);
    const request = { epoch: this.epoch, leaderId: self.id, successors };
    this.#goneLeader = { epoch: this.epoch, leaderId: self.id, since: now, hasDied: false };
    this.#detach(now);
    for (const to of successors) this.#requests.push({ kind: 'end-epoch', to, request });
  }

  /** The reason why the voters cannot change now. Undefined if they can. */
  voterChangeProblem(): 'not-leader' | 'not-ready' | 'in-progress' | undefined {
    if (this.#role.kind !== 'leader') return 'not-leader';
    const { highWatermark } = this;
    if (highWatermark === undefined || highWatermark <= this.#role.leadership.startOffset) return 'not-ready';
    return (this.#options.voters.latestOffset ?? 0) >= highWatermark ? 'in-progress' : undefined;
  }

  // Follower

  /** A fetch tells the leader that all records below its offset are on the disk. So it waits for the flush. */
  #sendFetch(): void {
    const { self, log } = this.#options;
    if (this.#sentFetch !== undefined || log.flushedOffset < log.endOffset) return;
    assert(this.role === 'follower' || this.role === 'unattached', 'leaders and candidates do not fetch');
    const { epoch, leaderId } = this;
    const offset = log.endOffset;
    const lastEpoch = log.epochBefore(offset);
    const request = { replica: self, epoch, offset, lastEpoch, highWatermark: this.#highWatermark };
    this.#sentFetch = request;
    this.#requests.push({ kind: 'fetch', leaderId, request });
  }

  /** True if the response to this fetch still counts. Check it before records are appended. */
  isCurrentFetch(request: RaftFetchRequest): boolean {
    return this.#sentFetch === request;
  }

  /** Handles the response to a fetch. The host then appends, truncates or loads the snapshot, and calls `fetched`. */
  fetchAnswered(request: RaftFetchRequest, response: RaftFetchResponse, now: MonotonicMs): boolean {
    if (!this.isCurrentFetch(request)) return false;
    if (this.#learn(response, now)) return false;
    if (response.kind === 'refused' || this.#role.kind !== 'follower') {
      this.fetchFailed(request, now);
      return false;
    }
    this.#role.hasFetched = true;
    this.#resetElectionDelays();
    this.#deadline = monotonicAdd(now, this.#options.timeouts.fetchMs);
    this.#appliedFetch = request;
    return true;
  }

  /** The records of a fetch were written, or the log was truncated. The next fetch leaves when that is on the disk. */
  fetched(request: RaftFetchRequest, leaderHighWatermark: Offset | undefined, now: MonotonicMs): void {
    if (this.#appliedFetch === request) this.#appliedFetch = undefined;
    if (!this.isCurrentFetch(request)) return;
    const { endOffset } = this.#options.log;
    if (leaderHighWatermark !== undefined) {
      this.#isCaughtUp ||= leaderHighWatermark <= endOffset;
      this.#advance(leaderHighWatermark < endOffset ? leaderHighWatermark : endOffset);
    }
    this.#sentFetch = undefined;
    this.#fetchAt = now;
    this.#sendFetch();
  }

  fetchFailed(request: RaftFetchRequest, now: MonotonicMs): void {
    if (this.#appliedFetch === request) this.#appliedFetch = undefined;
    if (!this.isCurrentFetch(request)) return;
    this.#sentFetch = undefined;
    this.#fetchAt = monotonicAdd(now, fetchRetryMs);
  }
}
