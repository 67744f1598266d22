/**
 * A node of the simulated quorum: a RaftNode with a log in memory. It does what the host of a broker does: it stores ballots, copies
 * records from the leader and flushes them. A power cut loses records that were not flushed.
 */
import type { Prng } from '../../../common/base/prng.ts';
import type { SimTimers } from '../world/sim-timers.ts';
import { assert } from '../../../common/base/assert.ts';
import { leaderEpoch, monotonicMs, type MonotonicMs, offset, type Uuid } from '../../../common/base/brand.ts';
import { LeaderEpochs } from '../../../common/base/leader-epochs.ts';
import { LogPosition } from '../../../broker/core/raft/log-position.ts';
import type { RaftFetchRequest, RaftFetchResponse, RaftRequest } from '../../../broker/core/raft/messages.ts';
import { type Ballot, RaftNode } from '../../../broker/core/raft/raft-node.ts';
import { VoterHistory } from '../../../broker/core/raft/voter-history.ts';
import { isSameReplica, type Voter, type VoterSet } from '../../../broker/core/raft/voter-set.ts';

/** A record with the epoch in which a leader wrote it. A record with voters changes the quorum. */
export interface Entry {
  readonly epoch: number;
  readonly value: number;
  readonly voters?: VoterSet;
}

/** A request to another node. */
export interface Call {
  /** Runs on the receiver, which answers at once or later. `answer` takes the callback that runs on the sender. */
  readonly deliver: (to: SimRaftNode, answer: (receive: () => void) => void) => void;
  readonly onFailed?: () => void;
  /** No process listens at the address. */
  readonly onRefused?: () => void;
}

/** The simulation as a node sees it. */
export interface RaftSurroundings {
  readonly prng: Prng;
  readonly timers: SimTimers;
  readonly nodes: readonly SimRaftNode[];
  readonly firstVoters: VoterSet;
  call(from: SimRaftNode, toId: number, call: Call): void;
  resetCallsTo(node: SimRaftNode): void;
  /** Called after each event. */
  check(node: SimRaftNode): void;
  checkTruncation(node: SimRaftNode, end: number): void;
  snapshotOf(leaderId: number | undefined): {
    readonly entries: readonly Entry[];
    readonly startOffset: number;
  };
}

interface Held {
  readonly request: RaftFetchRequest;
  readonly answer: (response: RaftFetchResponse, entries: readonly Entry[]) => void;
}

const fetchWaitMs = 500;
export const timeouts = { fetchMs: 2_000, electionMs: 1_000, backoffMaxMs: 1_000 };

export class SimRaftNode {
  readonly key: Voter;
  readonly #fixture: RaftSurroundings;
  // On the disk.
  #ballot: Ballot = { epoch: leaderEpoch(0), votedFor: undefined };
  #entries: Entry[] = [];
  /** Records below it were removed, as if a snapshot had replaced them. The entries are kept for the checks. */
  #startOffset = 0;
  // In memory.
  raft!: RaftNode;
  #log!: LogPosition;
  #voters!: VoterHistory;
  #held: Held[] = [];
  /** Number of fetches that went to any node, one after the other. */
  #bootstrap = 0;
  #lastTerm: object | undefined;
  /** Changes with each start: events of an earlier life are ignored. */
  #life = 0;
  isRunning = false;

  constructor(fixture: RaftSurroundings, id: number, directoryId: string) {
    this.#fixture = fixture;
    this.key = { id, directoryId: directoryId as Uuid, endpoints: [] };
  }

  get entries(): readonly Entry[] {
    return this.#entries;
  }

  get startOffset(): number {
    return this.#startOffset;
  }

  get log(): LogPosition {
    return this.#log;
  }

  get #now(): MonotonicMs {
    return monotonicMs(this.#fixture.timers.nowMs);
  }

  /** The first voters of the cluster are stored like a snapshot of an empty log. */
  start(): void {
    assert(!this.isRunning, 'a running node is not started');
    const epochs = new LeaderEpochs();
    const voters = new VoterHistory();
    voters.add(offset(-1), this.#fixture.firstVoters);
    this.#entries.forEach((entry, at) => {
      epochs.assign(leaderEpoch(entry.epoch), offset(at));
      if (entry.voters !== undefined) voters.add(offset(at), entry.voters);
    });
    const startEpoch = leaderEpoch(this.#entries[this.#startOffset - 1]?.epoch ?? 0);
    epochs.truncateFromStart(offset(this.#startOffset));
    const endOffset = offset(this.#entries.length);
    this.#log = new LogPosition({ startOffset: offset(this.#startOffset), startEpoch, endOffset, epochs });
    this.#voters = voters;
    this.raft = new RaftNode({
      self: this.key,
      ballot: this.#ballot,
      log: this.#log,
      voters,
      timeouts,
      random: () => this.#fixture.prng.unit(),
    });
    this.isRunning = true;
    this.#life++;
    this.handle(() => this.raft.start(this.#now));
  }

  /** Ends the process. A power cut also loses records that were not flushed, or only some of them. */
  stop(isPowerCut: boolean): void {
    this.isRunning = false;
    this.#life++;
    this.#held = [];
    this.#fixture.resetCallsTo(this);
    if (!isPowerCut) return;
    const kept = this.#fixture.prng.between(this.#log.flushedOffset, this.#entries.length);
    this.#entries.length = kept;
  }

  /** Runs `event`, and then what the host does after each event. */
  handle<T>(event: () => T): T {
    const result = event();
    this.#ballot = this.raft.ballot;
    this.#leadIfElected();
    for (const request of this.raft.takeRequests()) this.#send(request);
    this.#answerHeld();
    this.#scheduleTick();
    this.#fixture.check(this);
    return result;
  }

  #scheduleTick(): void {
    const life = this.#life;
    const at = this.raft.nextDeadline();
    if (at === Infinity) return;
    this.#fixture.timers.after(at - this.#now, () => {
      if (life === this.#life && this.raft.nextDeadline() <= this.#now)
        this.handle(() => this.raft.tick(this.#now));
    });
  }

  #leadIfElected(): void {
    const { leadership } = this.raft;
    if (leadership === this.#lastTerm) return;
    this.#lastTerm = leadership;
    if (leadership !== undefined) this.#append([{ epoch: leadership.epoch, value: 0 }]);
  }

  /** Appends a record as the leader. Returns false if this node does not lead. */
  propose(entry: { readonly value: number; readonly voters?: VoterSet }): boolean {
    if (!this.isRunning || this.raft.role !== 'leader') return false;
    this.handle(() => this.#append([{ ...entry, epoch: this.raft.epoch }]));
    return true;
  }

  #append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const at = offset(this.#entries.length);
      this.#entries.push(entry);
      if (entry.voters !== undefined) this.#voters.add(at, entry.voters);
      this.#log.appended(leaderEpoch(entry.epoch), offset(at + 1));
    }
    const life = this.#life;
    const end = this.#entries.length;
    const { epoch } = this.raft;
    this.#fixture.timers.after(this.#fixture.prng.unit() * 5, () => {
      // Records that were truncated meanwhile are not on the disk.
      if (life !== this.#life || (epoch !== this.raft.epoch && end > this.#entries.length)) return;
      this.handle(() => {
        this.#log.flushed(offset(Math.min(end, this.#entries.length)));
        this.raft.progressed(this.#now);
      });
    });
  }

  #send(request: RaftRequest): void {
    if (request.kind === 'fetch') return this.#sendFetch(request.leaderId, request.request);
    const now = (): MonotonicMs => this.#now;
    const life = this.#life;
    const answered = (use: () => void): void => {
      if (life === this.#life) this.handle(use);
    };
    const call = (to: SimRaftNode): (() => void) => {
      switch (request.kind) {
        case 'vote': {
          const response = to.handle(() => to.raft.onVote(request.request, now()));
          return () => answered(() => this.raft.voteAnswered(request.request, response, now()));
        }
        case 'begin-epoch': {
          const response = to.handle(() => to.raft.onBeginEpoch(request.request, now()));
          return () => answered(() => this.raft.epochAnswered(response, now()));
        }
        case 'end-epoch': {
          const response = to.handle(() => to.raft.onEndEpoch(request.request, now()));
          return () => answered(() => this.raft.epochAnswered(response, now()));
        }
      }
    };
    this.#fixture.call(this, request.to.id, { deliver: (to, answer) => answer(call(to)) });
  }

  #sendFetch(leaderId: number | undefined, request: RaftFetchRequest): void {
    const life = this.#life;
    const to = leaderId ?? this.#fixture.nodes[this.#bootstrap++ % this.#fixture.nodes.length]!.key.id;
    this.#fixture.call(this, to, {
      deliver: (node, answer) =>
        node.#onFetch(request, (response, entries) =>
          answer(() => {
            if (life === this.#life) this.handle(() => this.#onRecords(request, response, entries));
          }),
        ),
      onFailed: () => {
        if (life === this.#life) this.handle(() => this.raft.fetchFailed(request, this.#now));
      },
      onRefused: () => {
        if (life === this.#life && leaderId !== undefined)
          this.handle(() => this.raft.leaderDied(leaderId, this.#now));
      },
    });
  }

  #onFetch(request: RaftFetchRequest, answer: Held['answer']): void {
    this.handle(() => {
      const held = { request, answer };
      // The fetch counts when it arrives. The response is made when it leaves.
      const response = this.raft.onFetch(request, this.#now);
      if (response.kind !== 'records' || this.raft.hasNewsFor(request)) return this.#answer(held);
      this.#held.push(held);
      const life = this.#life;
      this.#fixture.timers.after(fetchWaitMs, () => {
        if (life !== this.#life || !this.#held.includes(held)) return;
        this.#held = this.#held.filter((one) => one !== held);
        this.handle(() => this.#answer(held));
      });
    });
  }

  #answerHeld(): void {
    if (this.#held.length === 0) return;
    const ready = this.#held.filter(({ request }) => this.raft.hasNewsFor(request));
    this.#held = this.#held.filter((one) => !ready.includes(one));
    for (const one of ready) this.#answer(one);
  }

  #answer({ request, answer }: Held): void {
    const response = this.raft.onFetch(request, this.#now);
    const from = request.offset;
    const count = this.#fixture.prng.pick([1, 20]);
    answer(response, response.kind === 'records' ? this.#entries.slice(from, from + count) : []);
  }

  #onRecords(request: RaftFetchRequest, response: RaftFetchResponse, entries: readonly Entry[]): void {
    if (!this.raft.fetchAnswered(request, response, this.#now)) return;
    if (response.kind === 'diverging') {
      const end = this.#log.truncationPoint(response.lastEpoch, response.endOffset);
      this.#fixture.checkTruncation(this, end);
      this.#entries.length = end;
      this.#voters.truncateFromEnd(end);
      this.#log.truncated(end);
    }
    if (response.kind === 'snapshot') this.#load(this.#fixture.snapshotOf(response.leaderId));
    if (response.kind === 'records' && entries.length > 0) this.#append(entries);
    const highWatermark = response.kind === 'records' ? response.highWatermark : undefined;
    this.raft.fetched(request, highWatermark, this.#now);
  }

  #load({
    entries,
    startOffset,
  }: {
    readonly entries: readonly Entry[];
    readonly startOffset: number;
  }): void {
    this.#entries = entries.slice(0, startOffset);
    this.#startOffset = startOffset;
    this.#voters.truncateFromEnd(offset(0));
    this.#entries.forEach(({ voters }, at) => {
      if (voters !== undefined) this.#voters.add(offset(at), voters);
    });
    const end = offset(startOffset);
    const startEpoch = leaderEpoch(this.#entries.at(-1)?.epoch ?? 0);
    this.#log.replaced({ startOffset: end, startEpoch, endOffset: end, epochs: new LeaderEpochs() });
  }

  resign(): void {
    if (this.isRunning) this.handle(() => this.raft.resign(this.#now));
  }

  /** Removes committed records from the start of the log, as after a snapshot. */
  trim(): void {
    const { highWatermark } = this.raft;
    if (!this.isRunning || highWatermark === undefined || highWatermark <= this.#startOffset) return;
    this.#startOffset = this.#fixture.prng.between(this.#startOffset, highWatermark);
    this.#log.trimmed(offset(this.#startOffset));
  }

  isIn(voters: VoterSet): boolean {
    return voters.voters.some((voter) => isSameReplica(voter, this.key));
  }
}
