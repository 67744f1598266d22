// A node of the quorum responds only when the records and the vote are on its disk.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { SimDisk } from '../../../test/sim/world/sim-disk.ts';
import { SimClock } from '../../../test/sim/world/sim-clock.ts';
import { SimRandom } from '../../../test/sim/world/sim-random.ts';
import { SimTimers } from '../../../test/sim/world/sim-timers.ts';
import { leaderEpoch, offset, type Uuid } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../common/base/prng.ts';
import type { Ballot } from '../../core/raft/raft-node.ts';
import { VoterSet } from '../../core/raft/voter-set.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { BallotFile } from './ballot-file.ts';
import { voterHistoryOf } from './control-records.ts';
import { nothingDurable } from '../metadata-log/durable-offset.ts';
import { QuorumNode } from './quorum-node.ts';
import { QuorumPeers } from './quorum-peers.ts';
import { RaftLog } from '../metadata-log/raft-log.ts';
import { readRaftLog } from '../metadata-log/stored-raft-log.ts';

const voterOf = (id: number): { id: number; directoryId: Uuid; endpoints: [] } => ({
  id,
  directoryId: `disk ${id}` as Uuid,
  endpoints: [],
});

test('a vote is sent only when it is on the disk', async () => {
  const timers = new SimTimers();
  const disk = new SimDisk({ prng: new Prng(1) });
  const folder = '/quorum';
  disk.makeDirectory(folder);
  const tools = { disk, folder, crc32c };
  const stored = readRaftLog(tools, nothingDurable);
  const log = await RaftLog.open(
    { tools, logger: silentLogger, reserveBytes: 0, withoutReserve: true },
    stored,
  );
  const written = Promise.withResolvers<void>();
  const ballots = new BallotFile(disk, folder);
  let saved: Ballot | undefined;
  ballots.write = (ballot) => {
    saved = ballot;
    return written.promise;
  };
  const self = voterOf(1);
  const candidate = voterOf(2);
  const voters = voterHistoryOf(stored, new VoterSet([self, candidate, voterOf(3)]));
  const random = new SimRandom(new Prng(2));
  const ports = { clock: new SimClock(timers), timers, random, logger: silentLogger, crc32c };
  const node = new QuorumNode({
    ports,
    self,
    log,
    ballots,
    voters,
    peers: new QuorumPeers({
      ports: { timers, network: { connect: () => Promise.reject(new Error('no network')) } },
      clusterId: 'c',
      self,
      bootstrap: [],
      voters: () => voters.latest,
      requestTimeoutMs: 1,
    }),
    timeouts: { fetchMs: 1, electionMs: 1, backoffMaxMs: 1 },
    onProgress: () => undefined,
    onFatal: (error) => assert.fail(error),
  });
  let isAnswered = false;
  const request = { candidate, voter: self, epoch: leaderEpoch(1), lastEpoch: leaderEpoch(0) };
  const response = node.onVote({ ...request, endOffset: offset(0), isPreVote: false });
  void response.then(() => (isAnswered = true));
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual([saved?.votedFor, isAnswered], [candidate, false]);
  written.resolve();
  assert.equal((await response).isGranted, true);
  node.stop();
});
