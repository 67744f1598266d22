/**
 * A simulated metadata quorum. Messages are delayed and lost, links are cut one way, nodes are stopped and lose power. After each
 * event, the guarantees of Raft are checked.
 */
import { Prng } from '../../../common/base/prng.ts';
import { VoterSet } from '../../../broker/core/raft/voter-set.ts';
import { Violation } from '../../support/violation.ts';
import { SimTimers } from '../world/sim-timers.ts';
import { type Call, type Entry, type RaftSurroundings, SimRaftNode } from './sim-raft-node.ts';

const requestTimeoutMs = 2_000;

export class RaftFixture implements RaftSurroundings {
  readonly prng: Prng;
  readonly timers: SimTimers = new SimTimers();
  readonly nodes: SimRaftNode[];
  readonly firstVoters: VoterSet;
  /** All committed records, as the first node that knew them had them. */
  readonly committed: Entry[] = [];
  /** Links that lose all messages, as `from>to`. */
  readonly cut: Set<string> = new Set();
  lossRate = 0;
  delayMaxMs = 2;
  /** Requests without a response, by the function that resets their connection, with the id of the receiver. */
  readonly #calls = new Map<() => void, number>();
  readonly #leaders = new Map<number, SimRaftNode>();
  readonly #highWatermarks = new WeakMap<object, number>();
  elections = 0;

  constructor(seed: number, counts: { readonly voters: number; readonly observers: number }) {
    this.prng = new Prng(seed);
    const count = counts.voters + counts.observers;
    this.nodes = Array.from({ length: count }, (_, at) => new SimRaftNode(this, at + 1, `disk ${at + 1}`));
    this.firstVoters = new VoterSet(this.nodes.slice(0, counts.voters).map(({ key }) => key));
  }

  call(from: SimRaftNode, toId: number, { deliver, onFailed, onRefused }: Call): void {
    let reset: () => void = () => undefined;
    const end = (use: (() => void) | undefined): void => {
      if (!this.#calls.delete(reset)) return;
      use?.();
    };
    const refuse = (): void =>
      this.#travel(toId, from.key.id, () =>
        end(() => {
          onRefused?.();
          onFailed?.();
        }),
      );
    reset = refuse;
    this.#calls.set(reset, toId);
    this.timers.after(requestTimeoutMs, () => end(onFailed));
    this.#travel(from.key.id, toId, () => {
      const to = this.nodes.find(({ key }) => key.id === toId);
      if (to === undefined || !to.isRunning) return refuse();
      deliver(to, (receive) => this.#travel(toId, from.key.id, () => end(receive)));
    });
  }

  /** The connections of a stopped process are reset. */
  resetCallsTo(node: SimRaftNode): void {
    for (const [reset, id] of this.#calls) if (id === node.key.id) reset();
  }

  #travel(from: number, to: number, arrive: () => void): void {
    if (this.cut.has(`${from}>${to}`) || this.prng.chance(this.lossRate)) return;
    this.timers.after(this.prng.unit() * this.delayMaxMs, arrive);
  }

  fail(problem: string): never {
    const epochs = this.nodes.map(
      ({ key, isRunning, raft, entries }) =>
        `${key.id}${isRunning ? '' : ' (stopped)'}: ${raft.role} epoch ${raft.epoch} end ${entries.length} committed ${raft.highWatermark} leader ${raft.leaderId} voters ${raft.voters.voters.map(({ id }) => id).join()}`,
    );
    throw new Violation(`at ${this.timers.nowMs.toFixed(1)} ms: ${problem}\n  ${epochs.join('\n  ')}`);
  }

  check(node: SimRaftNode): void {
    const { raft, entries, key } = node;
    const voters = entries.findLast((entry) => entry.voters !== undefined)?.voters ?? this.firstVoters;
    if (raft.voters !== voters) this.fail(`node ${key.id} does not use the voters of its log`);
    if (raft.role === 'leader') {
      const before = this.#leaders.get(raft.epoch);
      if (before !== undefined && before !== node)
        this.fail(`nodes ${before.key.id} and ${key.id} lead in epoch ${raft.epoch}`);
      if (before === undefined) {
        this.elections++;
        this.#leaders.set(raft.epoch, node);
        const missing = this.committed.findIndex((entry, at) => entries[at] !== entry);
        if (missing >= 0) this.fail(`the new leader ${key.id} does not have the committed record ${missing}`);
      }
    }
    const { highWatermark } = raft;
    if (highWatermark === undefined) return;
    const known = this.#highWatermarks.get(raft) ?? 0;
    if (highWatermark < known) this.fail(`the high watermark of node ${key.id} went back from ${known}`);
    if (highWatermark > entries.length) this.fail(`node ${key.id} does not have all committed records`);
    for (let at = known; at < highWatermark; at++) {
      if (at >= this.committed.length) this.#commit(node, at);
      if (this.committed[at] !== entries[at])
        this.fail(`node ${key.id} has another record at the committed offset ${at}`);
    }
    this.#highWatermarks.set(raft, highWatermark);
  }

  /** A majority must have a newly committed record on the disk. */
  #commit(node: SimRaftNode, at: number): void {
    const { voters } = node.raft;
    const holders = this.nodes.filter(
      (one) => one.isIn(voters) && one.log.flushedOffset > at && one.entries[at] === node.entries[at],
    );
    if (holders.length < voters.majority)
      this.fail(`record ${at} is committed, but only ${holders.length} voters have it`);
    this.committed.push(node.entries[at]!);
  }

  checkTruncation(node: SimRaftNode, end: number): void {
    if (end < (node.raft.highWatermark ?? 0))
      this.fail(`node ${node.key.id} would truncate committed records at ${end}`);
  }

  snapshotOf(leaderId: number | undefined): {
    readonly entries: readonly Entry[];
    readonly startOffset: number;
  } {
    const leader = this.nodes.find(({ key }) => key.id === leaderId)!;
    return { entries: leader.entries, startOffset: leader.startOffset };
  }

  get leader(): SimRaftNode | undefined {
    return this.nodes
      .filter(({ isRunning, raft }) => isRunning && raft.role === 'leader')
      .sort((left, right) => right.raft.epoch - left.raft.epoch)[0];
  }

  /** Adds a node to the voters, or removes it. At least one voter is left. */
  changeVoters({ key }: SimRaftNode): void {
    const { leader } = this;
    if (leader === undefined || leader.raft.voterChangeProblem() !== undefined) return;
    const { voters } = leader.raft;
    if (voters.has(key) && voters.size === 1) return;
    const next = voters.has(key) ? voters.without(key) : voters.with(key);
    leader.propose({ value: this.prng.uint32(), voters: next });
  }

  heal(): void {
    this.cut.clear();
    this.lossRate = 0;
    this.delayMaxMs = 2;
  }

  /** Runs for `ms`, and proposes a record every few milliseconds. */
  async run(ms: number): Promise<void> {
    const end = this.timers.nowMs + ms;
    const propose = (): void => {
      if (this.timers.nowMs >= end) return;
      for (const node of this.nodes) node.propose({ value: this.prng.uint32() });
      this.timers.after(this.prng.unit() * 40, propose);
    };
    propose();
    await this.timers.run({ untilMs: end });
  }

  /** Runs for `ms` without new records. */
  async rest(ms: number): Promise<void> {
    await this.timers.run({ untilMs: this.timers.nowMs + ms });
  }

  /** Runs until a new record is committed on each of `nodes`. */
  async untilProgress(nodes: readonly SimRaftNode[], withinMs: number): Promise<number> {
    const began = this.timers.nowMs;
    const wanted = this.committed.length + 2;
    while (nodes.some(({ raft }) => (raft.highWatermark ?? 0) < wanted)) {
      if (this.timers.nowMs - began > withinMs)
        this.fail(`the nodes commit no new record within ${withinMs} ms`);
      await this.run(10);
    }
    return this.timers.nowMs - began;
  }
}
