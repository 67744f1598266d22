// Changes the voters of the quorum by request (KIP-853). Only the leader does this, one change at a time. The result is an error code
// of Kafka.

import type { ReplicaKey, Voter, VoterSet } from '../../core/raft/voter-set.ts';
import { isPeerFailure } from '../../../common/peer/peer-connection.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { type Tasks, timedOut } from '../../../common/flow/tasks.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import { MetadataLogError } from '../metadata-log/metadata-log-error.ts';
import type { QuorumNode } from './quorum-node.ts';
import { caughtUpMs, type VoterUpkeep } from './voter-upkeep.ts';

export interface VoterResult {
  readonly code: ErrorCode;
  readonly message: string | null;
}

export interface VoterRequestsOptions {
  readonly node: QuorumNode;
  readonly upkeep: VoterUpkeep;
  readonly ports: { readonly clock: Clock };
  readonly tasks: Tasks;
}

/** Kafka's RemoveRaftVoter has no timeout. */
const commitMs = 10_000;

const done: VoterResult = { code: errorCode.NONE, message: null };
const refused = (code: ErrorCode, message: string): VoterResult => ({ code, message });
const noAddress = refused(
  errorCode.INVALID_REQUEST,
  "A voter needs an address for the controller's listener of this node.",
);
const tryLater = (message: string): VoterResult => refused(errorCode.REQUEST_TIMED_OUT, message);

export class VoterRequests {
  readonly #options: VoterRequestsOptions;

  constructor(options: VoterRequestsOptions) {
    this.#options = options;
  }

  /** A node wants to become a voter by itself. It sees the result in the log, so the response does not wait for the commit. */
  async join(request: Voter): Promise<VoterResult> {
    const problem = this.#problem();
    if (problem !== undefined) return problem;
    const voter = this.#withAddress(request);
    if (voter === undefined) return noAddress;
    const { node, upkeep } = this.#options;
    if (node.raft.voters.isRemoved(voter))
      return refused(errorCode.INVALID_REQUEST, `Node ${voter.id} was removed. Add it by request.`);
    if (upkeep.offer(voter)) return tryLater('Nodes join in pairs, or to replace a voter.');
    return this.add(voter, 0);
  }

  /** Adds a node that has caught up. A node that was removed before may vote again. */
  async add(request: Voter, timeoutMs: number): Promise<VoterResult> {
    const problem = this.#problem();
    if (problem !== undefined) return problem;
    const voter = this.#withAddress(request);
    if (voter === undefined) return noAddress;
    const { node, ports } = this.#options;
    if (node.raft.voters.find(voter.id) !== undefined)
      return refused(errorCode.DUPLICATE_VOTER, `Node ${voter.id} is a voter already.`);
    try {
      await node.peers.reach(voter.endpoints[0]!);
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
      return tryLater(`Node ${voter.id} cannot be reached: ${error.message}`);
    }
    const { leadership } = node.raft;
    if (leadership?.hasCaughtUp(voter, ports.clock.monotonic() - caughtUpMs) === false)
      return tryLater(`Node ${voter.id} does not have all records yet.`);
    return this.#change(
      (voters) => (voters.find(voter.id) === undefined ? voters.with(voter) : undefined),
      timeoutMs,
    );
  }

  /** Removes a voter, which may be the leader. It does not join again by itself. */
  async remove(replica: ReplicaKey): Promise<VoterResult> {
    const problem = this.#problem();
    if (problem !== undefined) return problem;
    const { voters } = this.#options.node.raft;
    if (!voters.has(replica))
      return refused(errorCode.VOTER_NOT_FOUND, `Node ${replica.id} with this directory id is no voter.`);
    if (voters.size === 1) return refused(errorCode.INVALID_REQUEST, 'The last voter cannot be removed.');
    return this.#change(
      (now) => (now.has(replica) && now.size > 1 ? now.withRemoved(replica) : undefined),
      commitMs,
    );
  }

  /** Changes the addresses of a voter. Its next fetch may commit this, so the response does not wait. */
  async update(request: Voter): Promise<VoterResult> {
    const problem = this.#problem();
    if (problem !== undefined) return problem;
    const voter = this.#withAddress(request);
    if (voter === undefined) return noAddress;
    if (!this.#options.node.raft.voters.has(voter))
      return refused(errorCode.VOTER_NOT_FOUND, `Node ${voter.id} with this directory id is no voter.`);
    return this.#change((voters) => (voters.has(voter) ? voters.with(voter) : undefined), 0);
  }

  /** The reason why this node cannot change the voters now. */
  #problem(): VoterResult | undefined {
    switch (this.#options.node.raft.voterChangeProblem()) {
      case undefined:
        return undefined;
      case 'not-leader':
        return refused(errorCode.NOT_LEADER_OR_FOLLOWER, 'This node does not lead the quorum.');
      case 'not-ready':
        return tryLater('The new leader has not committed a record yet.');
      case 'in-progress':
        return tryLater('Another change of the voters is not committed yet.');
    }
  }

  /**
   * Returns the voter with the address first at which this node calls it. Returns undefined if it has none.
   */
  #withAddress(voter: Voter): Voter | undefined {
    const { node } = this.#options;
    const used = voter.endpoints.find(({ name }) => name === node.self.endpoints[0]?.name);
    if (used === undefined) return undefined;
    return { ...voter, endpoints: [used, ...voter.endpoints.filter((one) => one !== used)] };
  }

  /** Waits for the commit, at most `timeoutMs`. */
  async #change(change: (voters: VoterSet) => VoterSet | undefined, timeoutMs: number): Promise<VoterResult> {
    const { node, tasks } = this.#options;
    try {
      const outcome = await tasks.withTimeout(node.changeVoters(change), timeoutMs);
      return outcome === timedOut && timeoutMs !== 0 ? tryLater('The change is not committed yet.') : done;
    } catch (error) {
      if (!(error instanceof MetadataLogError)) throw error;
      return error.problem === 'not-leader'
        ? refused(errorCode.NOT_LEADER_OR_FOLLOWER, error.message)
        : tryLater(error.message);
    }
  }
}
