// Sends requests to the other nodes of the quorum, and learns the address of the leader from their responses.
//
// A voter may have several listeners, for example while the cluster moves to TLS. This node calls the listener that has the same security
// protocol as its own.

import type {
  KnownLeader,
  RaftFetchRequest,
  RaftRequest,
  RaftVoteResponse,
} from '../../core/raft/messages.ts';
import type { Voter, VoterEndpoint, VoterSet } from '../../core/raft/voter-set.ts';
import { PeerError, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import { PeerPool } from '../../../common/peer/peer-pool.ts';
import type { Endpoint } from '../../../common/port/network.ts';
import { beginQuorumEpochApi } from '../../../common/protocol/generated/begin-quorum-epoch.ts';
import { endQuorumEpochApi } from '../../../common/protocol/generated/end-quorum-epoch.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import { fetchSnapshotApi } from '../../../common/protocol/generated/fetch-snapshot.ts';
import { voteApi } from '../../../common/protocol/generated/vote.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import {
  decodeFetched,
  decodeVoteResponse,
  encodeBegin,
  encodeEnd,
  encodeFetch,
  encodeVote,
  type FetchedMetadata,
  type FetchTerms,
  knownLeader,
} from './quorum-wire.ts';
import {
  decodeSnapshotPortion,
  encodeSnapshotRequest,
  type SnapshotPortion,
  type SnapshotRequest,
} from './snapshot-wire.ts';

export interface QuorumPeersOptions {
  readonly ports: PeerPorts;
  readonly clusterId: string;
  readonly self: Voter;
  /** The listener at which this node calls the others. Undefined, or if a voter has no such listener: its first one. */
  readonly listenerName?: string | undefined;
  /** Addresses of nodes that may know the leader (controller.quorum.bootstrap.servers). */
  readonly bootstrap: readonly Endpoint[];
  /** The present voters. */
  readonly voters: () => VoterSet;
  readonly requestTimeoutMs: number;
}

type ElectionRequest = Exclude<RaftRequest, { readonly kind: 'fetch' }>;

export class QuorumPeers {
  readonly #options: QuorumPeersOptions;
  readonly #pool: PeerPool;
  /** The last leader that has told its address, or another node did. It may have moved since its voter record was written. */
  #leader: { readonly id: number; readonly endpoint: Endpoint } | undefined;
  #nextAsked = 0;

  constructor(options: QuorumPeersOptions) {
    this.#options = options;
    const { ports, self, requestTimeoutMs: connectTimeoutMs } = options;
    this.#pool = new PeerPool({ ports, clientId: `raft-client-${self.id}`, connectTimeoutMs });
  }

  get clusterId(): string {
    return this.#options.clusterId;
  }

  /** Asks a voter for its vote. Rejects with ConnectError and PeerError. */
  async vote(request: Extract<RaftRequest, { kind: 'vote' }>): Promise<RaftVoteResponse> {
    const body = encodeVote(request.request, this.#options.clusterId);
    // The voter may first store the new epoch, and then its vote. That takes four syncs.
    const factor = request.request.isPreVote ? 1 : 4;
    const response = decodeVoteResponse(await this.#call(this.#voterAt(request.to), voteApi, body, factor));
    if (response === undefined) throw new PeerError('bad-answer', 'a vote without a result');
    return response;
  }

  /** Tells a voter that this node leads now, or that it resigns. Rejects with ConnectError and PeerError. */
  async announce(request: Exclude<ElectionRequest, { kind: 'vote' }>): Promise<KnownLeader> {
    const { clusterId, self: leader } = this.#options;
    const to = this.#voterAt(request.to);
    const { topics } =
      request.kind === 'begin-epoch'
        ? await this.#call(
            to,
            beginQuorumEpochApi,
            encodeBegin(request.request, { leader, voter: request.to, clusterId }),
          )
        : await this.#call(to, endQuorumEpochApi, encodeEnd(request.request, { leader, clusterId }));
    const partition = topics[0]?.partitions[0];
    if (partition === undefined) throw new PeerError('bad-answer', 'an announcement without a result');
    return knownLeader(partition);
  }

  /**
   * Fetches from the leader, or from any node that may know it. Rejects with ConnectError and PeerError. `refused` means that the
   * process of the leader has ended.
   */
  async fetchMetadata(
    leaderId: number | undefined,
    request: RaftFetchRequest,
    terms: FetchTerms,
  ): Promise<FetchedMetadata> {
    const to = leaderId === undefined ? this.#anyNode() : this.leaderAt(leaderId);
    if (to === undefined) throw new PeerError('closed', 'no node of the quorum is known');
    const body = encodeFetch(request, { ...terms, clusterId: this.#options.clusterId });
    const fetched = decodeFetched(await this.#fetchFrom(to, body));
    if (fetched === undefined) throw new PeerError('bad-answer', 'a fetch without a result');
    const { response, leader } = fetched;
    if (response.leaderId !== undefined && leader !== undefined) this.noteLeader(response.leaderId, leader);
    return fetched;
  }

  /** If the connection is lost, a new one shows whether the process still runs. */
  async #fetchFrom(
    to: Endpoint,
    body: Parameters<typeof fetchApi.writeRequest>[1],
  ): Promise<ReturnType<typeof fetchApi.readResponse>> {
    try {
      return await this.#call(to, fetchApi, body);
    } catch (error) {
      if (!(error instanceof PeerError) || error.code !== 'closed') throw error;
      await this.#pool.reach(to);
      throw error;
    }
  }

  noteLeader(id: number, endpoint: Endpoint): void {
    this.#leader = { id, endpoint };
  }

  /** Returns the address of the leader, if it is known. */
  leaderAt(id: number): Endpoint | undefined {
    const { self, voters } = this.#options;
    if (id !== self.id && this.#leader?.id === id) return this.#leader.endpoint;
    return this.choose((id === self.id ? self : voters().find(id))?.endpoints ?? []);
  }

  /** Returns the address of the leader for a node that has called this one at `listenerName`. */
  leaderOn(id: number, listenerName: string | undefined): Endpoint | undefined {
    const { self, voters, listenerName: own = listenerName } = this.#options;
    if (listenerName === undefined || listenerName === own) return this.leaderAt(id);
    return (id === self.id ? self : voters().find(id))?.endpoints.find(({ name }) => name === listenerName);
  }

  /** Returns the address at which this node calls a voter. */
  choose(endpoints: readonly VoterEndpoint[]): Endpoint | undefined {
    return endpoints.find(({ name }) => name === this.#options.listenerName) ?? endpoints[0];
  }

  #voterAt({ id, endpoints }: Voter): Endpoint {
    const endpoint = this.choose(endpoints);
    if (endpoint === undefined) throw new PeerError('closed', `voter ${id} has no address`);
    return endpoint;
  }

  /** Sends a request to the leader. Rejects with ConnectError and PeerError. */
  async callLeader<Request, Response>(
    leaderId: number | undefined,
    api: Api<Request, Response>,
    body: Request,
  ): Promise<Response> {
    const to = leaderId === undefined ? undefined : this.leaderAt(leaderId);
    if (to === undefined) throw new PeerError('closed', 'the leader of the quorum is not known');
    return this.#call(to, api, body);
  }

  /** Fetches a portion of a snapshot from the leader. Rejects with ConnectError and PeerError. */
  async fetchSnapshot(leaderId: number | undefined, request: SnapshotRequest): Promise<SnapshotPortion> {
    const body = encodeSnapshotRequest(request, this.#options.clusterId);
    const portion = decodeSnapshotPortion(await this.callLeader(leaderId, fetchSnapshotApi, body));
    if (portion === undefined) throw new PeerError('bad-answer', 'a fetch of a snapshot without a result');
    return portion;
  }

  /** Resolves if a process accepts connections at the address. Rejects with ConnectError and PeerError. */
  reach(endpoint: Endpoint): Promise<void> {
    return this.#pool.reach(endpoint);
  }

  /** Asks one node after the other. */
  #anyNode(): Endpoint | undefined {
    const { voters, self, bootstrap } = this.#options;
    const others = voters()
      .othersThan(self)
      .flatMap(({ endpoints }) => this.choose(endpoints) ?? []);
    const all = [...others, ...bootstrap];
    return all[this.#nextAsked++ % all.length];
  }

  #call<Request, Response>(
    to: Endpoint,
    api: Api<Request, Response>,
    body: Request,
    factor = 1,
  ): Promise<Response> {
    return this.#pool.call(to, api, { request: body, timeoutMs: factor * this.#options.requestTimeoutMs });
  }

  /** Closes all connections. Later requests reject with PeerError. */
  close(): void {
    this.#pool.close();
  }
}
