// Connections between the nodes of the quorum: how many are opened, and when they are closed.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { SimTimers } from '../../../test/sim/world/sim-timers.ts';
import { leaderEpoch, offset, type Uuid } from '../../../common/base/brand.ts';
import type { RaftFetchRequest } from '../../core/raft/messages.ts';
import { type Voter, VoterSet } from '../../core/raft/voter-set.ts';
import { PeerError } from '../../../common/peer/peer-connection.ts';
import type { ConnectTarget, Stream, StreamHandler } from '../../../common/port/network.ts';
import { QuorumPeers } from './quorum-peers.ts';

const voterAt = (id: number, port = 9093): Voter => ({
  id,
  directoryId: `directory-of-node-00${id}A` as Uuid,
  endpoints: [{ name: 'CONTROLLER', host: `10.0.0.${id}`, port }],
});

const request: RaftFetchRequest = {
  replica: voterAt(1),
  epoch: leaderEpoch(1),
  offset: offset(0),
  lastEpoch: leaderEpoch(0),
  highWatermark: undefined,
};

/** Accepts each connection, and never answers. */
class SilentNetwork {
  readonly streams: { isOpen: boolean; readonly handler: StreamHandler }[] = [];

  async connect<Handler extends StreamHandler>(
    target: ConnectTarget,
    open: (stream: Stream) => Handler,
  ): Promise<Handler> {
    const handler = open({
      remoteAddress: target.host,
      remotePort: target.port,
      write: (_, done) => done(),
      queuedBytes: () => 0,
      pause: () => undefined,
      resume: () => undefined,
      end: () => undefined,
      destroy: () => {
        connection.isOpen = false;
      },
    });
    const connection = { isOpen: true, handler };
    this.streams.push(connection);
    return handler;
  }

  get openCount(): number {
    return this.streams.filter(({ isOpen }) => isOpen).length;
  }
}

function peersOn(network: SilentNetwork, leader = voterAt(2)): QuorumPeers {
  return new QuorumPeers({
    ports: { network, timers: new SimTimers() },
    clusterId: 'the-cluster',
    self: voterAt(1),
    bootstrap: [],
    voters: () => new VoterSet([voterAt(1), leader]),
    requestTimeoutMs: 2_000,
  });
}

const fetchFrom = (peers: QuorumPeers): Promise<unknown> =>
  peers.fetchMetadata(2, request, { maxWaitMs: 500, maxBytes: 1 }).catch((error: unknown) => error);
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('after close, no connection is open, and none is opened', async () => {
  const network = new SilentNetwork();
  const peers = peersOn(network);
  const pending = fetchFrom(peers);
  await turn();
  peers.close();
  assert.ok((await pending) instanceof PeerError);
  assert.ok((await fetchFrom(peers)) instanceof PeerError);
  assert.deepEqual([network.streams.length, network.openCount], [1, 0]);
});

test('two requests after the loss of a connection share the new one', async () => {
  const network = new SilentNetwork();
  const peers = peersOn(network);
  void fetchFrom(peers);
  void fetchFrom(peers);
  await turn();
  assert.equal(network.streams.length, 1);
  network.streams[0]!.handler.onClose(undefined);
  void fetchFrom(peers);
  void fetchFrom(peers);
  await turn();
  assert.equal(network.openCount, 1);
  peers.close();
  await turn();
  assert.equal(network.openCount, 0);
});

test('an address with an invalid port is an unreachable node', async () => {
  const network = new SilentNetwork();
  assert.ok((await fetchFrom(peersOn(network, voterAt(2, 0)))) instanceof PeerError);
  assert.equal(network.streams.length, 0);
});
