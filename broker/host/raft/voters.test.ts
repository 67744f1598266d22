// Changes of the voters, by request and by themselves, on simulated machines.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { QuorumServer, voterAt } from '../../../test/sim/quorum/quorum-server.ts';
import type { QuorumSettings } from '../../../test/sim/quorum/start-quorum-node.ts';
import { SimWorld } from '../../../test/sim/world/sim-world.ts';
import { VoterSet } from '../../core/raft/voter-set.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { describeQuorumApi } from '../../../common/protocol/generated/describe-quorum.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import { describeQuorum } from './quorum-status.ts';
import type { VoterRequests } from './voter-requests.ts';

/** Nodes of a cluster that node 1 has founded. */
class Cluster {
  readonly world = new SimWorld(1);
  readonly servers: QuorumServer[] = [];
  readonly #settings: Omit<QuorumSettings, 'first'>;

  constructor(settings: Omit<QuorumSettings, 'first'> = {}) {
    this.#settings = { bootstrap: voterAt(1).endpoints, ...settings };
  }

  add(...ids: readonly number[]): void {
    for (const id of ids) {
      const first = new VoterSet(id === 1 ? [voterAt(1)] : []);
      this.servers.push(new QuorumServer(this.world, id, { ...this.#settings, first }));
    }
  }

  find(id: number): QuorumServer {
    return this.servers.find(({ self }) => self.id === id)!;
  }

  get leader(): QuorumServer | undefined {
    return this.servers.find(({ running }) => running?.node.raft.role === 'leader');
  }

  get requests(): VoterRequests {
    return this.leader!.running!.voters;
  }

  /** The committed voters, as the leader knows them. */
  get voters(): string {
    const raft = this.leader?.running?.node.raft;
    if (raft === undefined || raft.voterChangeProblem() !== undefined) return '';
    return raft.voters.voters.map(({ id }) => id).join(' ');
  }

  async untilVoters(wanted: string): Promise<void> {
    const until = this.world.timers.nowMs + 60_000;
    while (this.voters !== wanted) {
      assert.ok(this.world.timers.nowMs < until, `the voters are ${this.voters}, not ${wanted}`);
      await this.world.sleep(10);
    }
  }
}

/** Requests of operators. The nodes do not join by themselves. */
async function withThreeVoters(story: (cluster: Cluster) => Promise<void>): Promise<void> {
  const cluster = new Cluster();
  await cluster.world.run(async () => {
    cluster.add(1, 2, 3);
    await cluster.untilVoters('1');
    await cluster.world.sleep(1_000);
    for (const id of [2, 3]) assert.deepEqual(await cluster.requests.add(voterAt(id), 5_000), done);
    await story(cluster);
  });
}

const done = { code: errorCode.NONE, message: null };

test('nodes are added and removed by request, and the codes of other requests are those of Kafka', () =>
  withThreeVoters(async (cluster) => {
    const { requests } = cluster;
    const codeOf = async (result: ReturnType<VoterRequests['add']>): Promise<number> => (await result).code;
    const other = { ...voterAt(2), directoryId: voterAt(9).directoryId };
    const named = { ...voterAt(4), endpoints: [{ ...voterAt(4).endpoints[0]!, name: 'PLAINTEXT' }] };
    assert.equal(await codeOf(requests.add(other, 5_000)), errorCode.DUPLICATE_VOTER);
    assert.equal(await codeOf(requests.add(named, 5_000)), errorCode.INVALID_REQUEST);
    assert.equal(await codeOf(requests.add(voterAt(4), 5_000)), errorCode.REQUEST_TIMED_OUT);
    assert.equal(await codeOf(requests.remove(other)), errorCode.VOTER_NOT_FOUND);
    assert.equal(await codeOf(requests.update(voterAt(4))), errorCode.VOTER_NOT_FOUND);
    const follower = cluster.find(2).running!.voters;
    assert.equal(await codeOf(follower.remove(voterAt(3))), errorCode.NOT_LEADER_OR_FOLLOWER);
    assert.deepEqual(await requests.remove(voterAt(3)), done);
    assert.equal(cluster.voters, '1 2');
  }));

test('DescribeQuorum has voters and observers in all versions', () =>
  withThreeVoters(async (cluster) => {
    cluster.add(4);
    await cluster.world.sleep(1_000);
    const { node } = cluster.leader!.running!;
    for (const version of [0, 1, 2]) {
      const response = describeQuorum(node, cluster.leader!.machine.clock, version)!;
      const writer = new Writer(512);
      describeQuorumApi.writeResponse(writer, response, version);
      const read = describeQuorumApi.readResponse(new Reader(writer.toBytes()), version);
      const { currentVoters, observers } = read.topics[0]!.partitions[0]!;
      assert.deepEqual(
        [...currentVoters, ...observers].map(({ replicaId }) => replicaId),
        [1, 2, 3, 4],
      );
      const hasCaughtUp = observers[0]!.lastCaughtUpTimestamp > 0;
      assert.deepEqual([hasCaughtUp, read.nodes.length], [version >= 1, version >= 2 ? 3 : 0]);
    }
  }));

test('a node that is far behind does not become a voter', (t) =>
  withThreeVoters(async (cluster) => {
    cluster.add(4);
    t.mock.method(cluster.leader!.running!.log, 'read', () => new Promise(() => undefined));
    await cluster.world.sleep(1_000);
    assert.equal((await cluster.requests.add(voterAt(4), 5_000)).code, errorCode.REQUEST_TIMED_OUT);
    assert.equal(cluster.leader!.running!.node.raft.voters.size, 3);
  }));

test('a leader that is removed commits this, and another voter leads soon', () =>
  withThreeVoters(async (cluster) => {
    const { world } = cluster;
    const removed = cluster.leader!;
    const began = world.timers.nowMs;
    assert.deepEqual(await cluster.requests.remove(removed.self), done);
    await cluster.untilVoters('2 3');
    assert.ok(world.timers.nowMs - began < 1_000);
    await cluster.leader!.propose('later');
    await world.sleep(1_000);
    assert.notEqual(removed.running!.metadata.image.topics.visibleByName.get('later'), undefined);
  }));

test('a voter that has moved tells its new address', () =>
  withThreeVoters(async (cluster) => {
    const server = cluster.find(3);
    server.kill();
    const host = 'node-3.example';
    server.self = { ...server.self, endpoints: [{ ...server.self.endpoints[0]!, host }] };
    server.start();
    await cluster.world.sleep(5_000);
    assert.equal(cluster.leader!.running!.node.raft.voters.find(3)!.endpoints[0]!.host, host);
  }));

test('nodes join by themselves, so that there are one, three or five voters', async () => {
  const cluster = new Cluster({ joins: true });
  await cluster.world.run(async () => {
    cluster.add(1, 2);
    await cluster.world.sleep(20_000);
    assert.equal(cluster.voters, '1');
    cluster.add(3, 4);
    await cluster.world.sleep(20_000);
    assert.equal(cluster.leader!.running!.node.raft.voters.size, 3);
    cluster.add(5, 6);
    await cluster.world.sleep(20_000);
    assert.equal(cluster.leader!.running!.node.raft.voters.size, 5);
  });
});

test('a node that nobody can reach does not become a voter', async () => {
  const cluster = new Cluster({ joins: true });
  await cluster.world.run(async () => {
    cluster.add(1, 2, 3, 4);
    const hidden = cluster.find(2);
    hidden.kill();
    hidden.self = { ...hidden.self, endpoints: [{ ...hidden.self.endpoints[0]!, port: 1 }] };
    hidden.start();
    await cluster.untilVoters('1 3 4');
  });
});

test('two voters stay while the third, erased node cannot be reached', async () => {
  const cluster = new Cluster({ joins: true });
  await cluster.world.run(async () => {
    cluster.add(1, 2, 3);
    await cluster.untilVoters('1 2 3');
    const hidden = cluster.find(3);
    hidden.replaceDisk();
    hidden.kill();
    hidden.self = { ...hidden.self, endpoints: [{ ...hidden.self.endpoints[0]!, port: 1 }] };
    hidden.start();
    await cluster.world.sleep(30_000);
    assert.ok(cluster.servers.every(({ running }) => running!.node.raft.voters.size === 2));
  });
});

test('a voter that was removed by request stays an observer, also after a snapshot and a restart', async () => {
  const cluster = new Cluster({ joins: true });
  await cluster.world.run(async () => {
    cluster.add(1, 2, 3);
    await cluster.untilVoters('1 2 3');
    cluster.add(4);
    assert.deepEqual(await cluster.requests.remove(voterAt(3)), done);
    await cluster.untilVoters('1 2 4');
    for (const { running } of cluster.servers) {
      await cluster.leader!.propose('topic');
      const { node, log, metadata } = running!;
      await cluster.world.sleep(100);
      await node.snapshot(metadata.image, log.endOffset);
      assert.equal(log.snapshot!.endOffset, log.endOffset);
    }
    for (const server of cluster.servers) {
      server.kill();
      server.start();
    }
    cluster.add(5);
    await cluster.world.sleep(30_000);
    assert.equal(cluster.voters, '1 2 4');
    assert.deepEqual(await cluster.requests.add(voterAt(3), 5_000), done);
    await cluster.untilVoters('1 2 3 4 5');
  });
});

test('a node whose disk was replaced becomes a voter again', async () => {
  const cluster = new Cluster({ joins: true });
  await cluster.world.run(async () => {
    cluster.add(1, 2, 3);
    await cluster.untilVoters('1 2 3');
    const erased = cluster.find(3);
    erased.replaceDisk();
    while (cluster.leader?.running?.node.raft.voters.has(erased.self) !== true) await cluster.world.sleep(10);
    await cluster.untilVoters('1 2 3');
  });
});

test('of two voters, the leader continues alone when the other one dies', async () => {
  const cluster = new Cluster({ joins: true });
  await cluster.world.run(async () => {
    cluster.add(1, 2);
    await cluster.untilVoters('1');
    await cluster.world.sleep(1_000);
    assert.deepEqual(await cluster.requests.add(voterAt(2), 5_000), done);
    const { leader } = cluster;
    cluster.find(2).kill();
    await cluster.untilVoters('1');
    assert.equal(cluster.leader, leader);
    await leader!.propose('later');
  });
});
