// Nodes of the quorum on simulated machines: stops, damaged and cut responses, and a log without a ballot.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { QuorumServer, voterAt } from '../../../test/sim/quorum/quorum-server.ts';
import { SimWorld } from '../../../test/sim/world/sim-world.ts';
import { leaderEpoch, offset } from '../../../common/base/brand.ts';
import { VoterSet } from '../../core/raft/voter-set.ts';
import { batchBytes, isControlBatch } from '../../../common/protocol/record-batch.ts';
import { MetadataLogError } from '../metadata-log/metadata-log-error.ts';
import type { QuorumNode } from './quorum-node.ts';
import { RaftLog } from '../metadata-log/raft-log.ts';

const votersOf = (count: number): VoterSet =>
  new VoterSet(Array.from({ length: count }, (_, at) => voterAt(at + 1)));

async function nodeOf(world: SimWorld, server: QuorumServer): Promise<QuorumNode> {
  while (server.running === undefined) await world.sleep(1);
  return server.running.node;
}

async function untilLeading(world: SimWorld, servers: readonly QuorumServer[]): Promise<QuorumServer> {
  for (;;) {
    const leader = servers.find(({ running }) => running?.node.raft.role === 'leader');
    if (leader !== undefined) return leader;
    await world.sleep(10);
  }
}

test('a stopped node grants no vote, because it does not store it', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const node = await nodeOf(world, new QuorumServer(world, 1, { first: votersOf(3) }));
    node.stop();
    const position = { lastEpoch: leaderEpoch(9), endOffset: offset(9), isPreVote: false };
    const vote = { candidate: voterAt(2), voter: voterAt(1), epoch: leaderEpoch(9), ...position };
    await assert.rejects(node.onVote(vote), MetadataLogError);
  });
});

test('after a power cut, a node does not vote for another candidate of the same epoch', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const server = new QuorumServer(world, 1, { first: votersOf(3) });
    const position = { lastEpoch: leaderEpoch(8), endOffset: offset(9), isPreVote: false };
    const voteFor = async (id: number): Promise<boolean> => {
      const vote = { candidate: voterAt(id), voter: voterAt(1), epoch: leaderEpoch(9), ...position };
      return (await (await nodeOf(world, server)).onVote(vote)).isGranted;
    };
    assert.equal(await voteFor(2), true);
    server.cutPower();
    server.machine.powerOn();
    server.start();
    assert.deepEqual([await voteFor(3), await voteFor(2)], [false, true]);
  });
});

test('an append that is being written when the node stops is rejected', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const server = new QuorumServer(world, 1, { first: votersOf(1) });
    const node = await nodeOf(world, server);
    await server.propose('first');
    const appended = server.propose('second');
    await world.sleep(0);
    node.stop();
    const late = world.sleep(5_000).then(() => 'pending');
    await assert.rejects(Promise.race([appended, late]), MetadataLogError);
    await assert.rejects(server.propose('third'), MetadataLogError);
  });
});

test('a node with a full disk votes when there is room again', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const server = new QuorumServer(world, 1, { first: votersOf(3) });
    const node = await nodeOf(world, server);
    const { disk } = server.machine;
    disk.capacityBytes = disk.usedBytes;
    const position = { lastEpoch: leaderEpoch(8), endOffset: offset(9), isPreVote: false };
    const vote = { candidate: voterAt(2), voter: voterAt(1), epoch: leaderEpoch(9), ...position };
    let isAnswered = false;
    const answer = node.onVote(vote).finally(() => {
      isAnswered = true;
    });
    await world.sleep(2_000);
    assert.equal(isAnswered, false);
    disk.capacityBytes = Infinity;
    assert.equal((await answer).isGranted, true);
  });
});

test('a log without a ballot continues in a higher epoch', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const server = new QuorumServer(world, 1, { first: votersOf(1) });
    for (let starts = 1; starts <= 3; starts++) {
      await nodeOf(world, server);
      await server.propose('topic');
      server.kill();
      if (starts === 2) server.machine.disk.remove('/__cluster_metadata-0/ballot');
      server.start();
    }
    await nodeOf(world, server);
    await server.propose('topic');
    assert.equal(server.running!.log.epoch, 4);
  });
});

test('a follower takes the complete batches of a response whose last batch is cut', async (t) => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const servers = [1, 2].map((id) => new QuorumServer(world, id, { first: votersOf(3) }));
    const leader = await untilLeading(world, servers);
    for (let count = 0; count < 5; count++) await leader.propose('topic');
    const { log } = leader.running!;
    const read = log.read.bind(log);
    t.mock.method(log, 'read', async (...range: Parameters<RaftLog['read']>) => {
      const bytes = await read(...range);
      return bytes.length > 0 && batchBytes(bytes, 0) < bytes.length ? bytes.subarray(0, -1) : bytes;
    });
    const late = new QuorumServer(world, 3, { first: votersOf(3) });
    await nodeOf(world, late);
    await world.sleep(10_000);
    assert.equal(late.running!.log.endOffset, log.endOffset);
  });
});

test('a follower finds a leader that has moved to another address', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const { endpoints } = voterAt(9);
    const known = votersOf(3).with({ ...voterAt(1), endpoints });
    const servers = [1, 2].map((id) => new QuorumServer(world, id, { first: known }));
    const observer = new QuorumServer(world, 4, { first: known });
    const leader = await untilLeading(world, servers);
    const late = world.sleep(20_000).then(() => undefined);
    assert.notEqual(await Promise.race([leader.propose('topic'), late]), undefined);
    await world.sleep(5_000);
    assert.equal(observer.running!.log.endOffset, leader.running!.log.endOffset);
  });
});

test('a second change of the voters is rejected until the first one is committed', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const servers = [1, 2, 3].map((id) => new QuorumServer(world, id, { first: votersOf(3) }));
    const leader = await untilLeading(world, servers);
    await leader.propose('topic');
    const { node } = leader.running!;
    const add = (id: number): Promise<void> => node.changeVoters((voters) => voters.with(voterAt(id)));
    const results = await Promise.allSettled([add(4), add(5)]);
    assert.deepEqual(
      results.map(({ status }) => status),
      ['fulfilled', 'rejected'],
    );
    assert.equal(node.raft.voters.size, 4);
  });
});

test('voters that all have full disks elect a leader at most once a second', async (t) => {
  const full = (): Promise<void> => Promise.reject(new MetadataLogError('append-failed', 'the disk is full'));
  t.mock.method(RaftLog.prototype, 'append', full);
  const world = new SimWorld(1);
  await world.run(async () => {
    const servers = [1, 2, 3].map((id) => new QuorumServer(world, id, { first: votersOf(3) }));
    const leader = await untilLeading(world, servers);
    await world.sleep(10_000);
    assert.ok(leader.running!.node.raft.epoch <= 11, `epoch ${leader.running!.node.raft.epoch}`);
  });
});

test('a leader whose first batch has no room resigns, and writes it when it leads again', async (t) => {
  const full = (): Promise<void> => Promise.reject(new MetadataLogError('append-failed', 'the disk is full'));
  t.mock.method(RaftLog.prototype, 'append', full, { times: 1 });
  const world = new SimWorld(1);
  await world.run(async () => {
    const server = new QuorumServer(world, 1, { first: votersOf(1) });
    await nodeOf(world, server);
    await world.sleep(1_100);
    await untilLeading(world, [server]);
    await server.propose('topic');
    assert.ok(isControlBatch(await server.running!.log.read(offset(0), 1), 0));
  });
});
