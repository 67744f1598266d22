// Snapshots of the metadata quorum: nodes write their own ones, and copy those of the leader.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { QuorumServer, voterAt } from '../../../test/sim/quorum/quorum-server.ts';
import { SimWorld } from '../../../test/sim/world/sim-world.ts';
import { offset, type Offset, offsetAdd } from '../../../common/base/brand.ts';
import { VoterSet } from '../../core/raft/voter-set.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { voterHistoryOf } from './control-records.ts';
import { nothingDurable } from '../metadata-log/durable-offset.ts';
import { RaftLog } from '../metadata-log/raft-log.ts';
import { SnapshotReads } from './snapshot-reads.ts';
import { readRaftLog } from '../metadata-log/stored-raft-log.ts';

const first = new VoterSet([1, 2, 3].map(voterAt));

async function leaderOf(world: SimWorld, servers: readonly QuorumServer[]): Promise<QuorumServer> {
  for (;;) {
    const leader = servers.find(({ running }) => running?.node.raft.role === 'leader');
    if (leader !== undefined) return leader;
    await world.sleep(10);
  }
}

/** Writes two snapshots, so that the log no longer has its first records. Returns the end of the last one. */
async function trim(leader: QuorumServer): Promise<Offset> {
  for (const round of [1, 2]) {
    for (let count = 0; count < 5; count++) await leader.propose(`topic-${round}-${count}`);
    const { node, metadata } = leader.running!;
    await node.snapshot(metadata.image, offsetAdd(metadata.image.lastContainedOffset, 1));
  }
  return leader.running!.log.snapshot!.endOffset;
}

test('a follower without the first records continues from a snapshot of the leader', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const servers = [1, 2].map((id) => new QuorumServer(world, id, { first }));
    const leader = await leaderOf(world, servers);
    const end = await trim(leader);
    await leader.propose('later');
    const late = new QuorumServer(world, 3, { first });
    while (late.running?.metadata.image.topics.visibleByName.get('later') === undefined)
      await world.sleep(10);
    assert.equal(late.running.log.position.startOffset, end);
    assert.equal(late.running.metadata.image.topics.visibleByName.size, 11);
    assert.equal(late.running.node.raft.voters.size, 3);
  });
});

test('the log begins at the snapshot before the last one, so that a slow follower needs none', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const servers = [1, 2].map((id) => new QuorumServer(world, id, { first }));
    const leader = await leaderOf(world, servers);
    const end = await trim(leader);
    const { startOffset } = leader.running!.log.position;
    assert.ok(startOffset > 0 && startOffset < end, `${startOffset} of ${end}`);
  });
});

test('the voters are known after a restart from a snapshot', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const server = new QuorumServer(world, 1, { first: new VoterSet([voterAt(1)]) });
    await leaderOf(world, [server]);
    await trim(server);
    const { folder, crc32c } = server.running!.log.tools;
    server.kill();
    const stored = readRaftLog({ disk: server.machine.disk, folder, crc32c }, nothingDurable);
    assert.ok(stored.snapshot !== undefined);
    assert.deepEqual(voterHistoryOf(stored, new VoterSet([])).latest.voters, [voterAt(1)]);
  });
});

test('a snapshot may end before records that are not committed', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const server = new QuorumServer(world, 1, { first: new VoterSet([voterAt(1)]) });
    await leaderOf(world, [server]);
    await server.propose('first');
    await world.sleep(10);
    const { node, log, metadata } = server.running!;
    const end = offsetAdd(metadata.image.lastContainedOffset, 1);
    const second = server.propose('second');
    await node.snapshot(metadata.image, end);
    await second;
    assert.deepEqual([log.snapshot!.endOffset, log.endOffset], [end, end + 1]);
  });
});

test('a follower that gets no snapshot asks again after a pause', async (t) => {
  const gone = t.mock.method(SnapshotReads.prototype, 'read', () => {
    const leader = { epoch: 1, leaderId: 1 };
    return Promise.resolve({ code: errorCode.SNAPSHOT_NOT_FOUND, leader, size: 0, bytes: new Uint8Array(0) });
  });
  const world = new SimWorld(1);
  await world.run(async () => {
    const servers = [1, 2].map((id) => new QuorumServer(world, id, { first }));
    await trim(await leaderOf(world, servers));
    const late = new QuorumServer(world, 3, { first });
    await world.sleep(2_000);
    assert.equal(late.running!.log.endOffset, offset(0));
    const calls = gone.mock.callCount();
    assert.ok(calls > 1 && calls < 100, `${calls} requests`);
  });
});

test('a replaced snapshot is kept while a node copies it', async (t) => {
  const install = t.mock.method(RaftLog.prototype, 'install');
  const world = new SimWorld(1);
  await world.run(async () => {
    const servers = [1, 2].map((id) => new QuorumServer(world, id, { first }));
    const leader = await leaderOf(world, servers);
    const end = await trim(leader);
    const { node } = leader.running!;
    const serve = node.onFetchSnapshot.bind(node);
    // Each portion has 100 bytes. After the first one, the leader writes the next snapshot.
    let portions = 0;
    t.mock.method(node, 'onFetchSnapshot', async (request: Parameters<typeof serve>[0]) => {
      if (portions++ === 1) await trim(leader);
      return serve({ ...request, maxBytes: 100 });
    });
    const late = new QuorumServer(world, 3, { first });
    while (install.mock.callCount() === 0) await world.sleep(10);
    assert.equal(install.mock.calls[0]!.arguments[0].endOffset, end);
    assert.ok(portions > 3 && leader.running!.log.snapshot!.endOffset > end);
    while (late.running!.log.endOffset < leader.running!.log.endOffset) await world.sleep(10);
  });
});
