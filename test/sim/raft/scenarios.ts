/**
 * Stories of a simulated quorum: those of Kafka's own simulation of its quorum, and random faults. Each one fails if the quorum makes
 * no progress in time. The fixture checks the guarantees of Raft after each event.
 */
import assert from 'node:assert/strict';

import { monotonicMs } from '../../../common/base/brand.ts';
import { Violation } from '../../support/violation.ts';
import { RaftFixture } from './raft-fixture.ts';
import type { SimRaftNode } from './sim-raft-node.ts';

export interface Scenario {
  readonly title: string;
  readonly run: (fixture: RaftFixture) => Promise<void>;
}

/** Enough for two failed elections. */
const electionMsMax = 12_000;

async function leaderOf(fixture: RaftFixture): Promise<SimRaftNode> {
  await fixture.untilProgress(fixture.nodes, electionMsMax);
  return fixture.leader!;
}

const others = (fixture: RaftFixture, ...without: readonly SimRaftNode[]): readonly SimRaftNode[] =>
  fixture.nodes.filter((node) => !without.includes(node));

function isolate(fixture: RaftFixture, node: SimRaftNode): void {
  for (const { key } of others(fixture, node)) {
    fixture.cut.add(`${node.key.id}>${key.id}`);
    fixture.cut.add(`${key.id}>${node.key.id}`);
  }
}

export const scenarios: readonly Scenario[] = [
  {
    title: 'a new quorum elects a leader, and all nodes get its records',
    run: async (fixture) => {
      await leaderOf(fixture);
    },
  },

  {
    title: 'after the death of the leader, the next one commits within a second',
    run: async (fixture) => {
      const leader = await leaderOf(fixture);
      leader.stop(true);
      const tookMs = await fixture.untilProgress(others(fixture, leader), 1_000);
      assert.ok(tookMs < 1_000);
      leader.start();
      await fixture.untilProgress(fixture.nodes, electionMsMax);
    },
  },

  {
    title: 'after the resignation of the leader, the next one commits within half a second',
    run: async (fixture) => {
      const leader = await leaderOf(fixture);
      leader.resign();
      await fixture.untilProgress(fixture.nodes, 500);
      assert.notEqual(fixture.leader, leader);
    },
  },

  {
    title: 'a quorum recovers after a power cut of all nodes, with a bare majority',
    run: async (fixture) => {
      await leaderOf(fixture);
      for (const node of fixture.nodes) node.stop(true);
      const back = fixture.nodes.slice(0, fixture.firstVoters.majority);
      for (const node of back) node.start();
      await fixture.untilProgress(back, electionMsMax);
    },
  },

  {
    title: 'an isolated leader is replaced, and follows after the partition has healed',
    run: async (fixture) => {
      const leader = await leaderOf(fixture);
      isolate(fixture, leader);
      await fixture.untilProgress(others(fixture, leader), electionMsMax);
      await fixture.run(3_000);
      assert.notEqual(leader.raft.role, 'leader', 'a leader without a majority resigns');
      fixture.heal();
      await fixture.untilProgress(fixture.nodes, electionMsMax);
    },
  },

  {
    title: 'an isolated follower does not disturb the leader when it returns',
    run: async (fixture) => {
      const leader = await leaderOf(fixture);
      const follower = fixture.nodes.find((node) => node !== leader)!;
      const { epoch } = leader.raft;
      isolate(fixture, follower);
      // Without new records, its log is still good enough to win an election.
      if (fixture.prng.chance(0.5)) await fixture.run(8_000);
      else await fixture.rest(8_000);
      fixture.heal();
      await fixture.rest(5_000);
      await fixture.untilProgress(fixture.nodes, electionMsMax);
      assert.ok(
        fixture.leader === leader && leader.raft.epoch === epoch,
        'the follower has caused an election',
      );
    },
  },

  {
    title: 'a follower whose connection to a living leader is refused once follows this leader again',
    run: async (fixture) => {
      const leader = await leaderOf(fixture);
      const follower = fixture.nodes.find((node) => node !== leader)!;
      follower.handle(() => follower.raft.leaderDied(leader.key.id, monotonicMs(fixture.timers.nowMs)));
      await fixture.untilProgress(fixture.nodes, 1_000);
      assert.equal(fixture.leader, leader);
    },
  },

  {
    title: 'leaders that fail one after the other are replaced',
    run: async (fixture) => {
      for (let round = 0; round < 4; round++) {
        const leader = await leaderOf(fixture);
        leader.stop(round % 2 === 0);
        await fixture.untilProgress(others(fixture, leader), electionMsMax);
        leader.start();
      }
    },
  },

  {
    title: 'random faults break no guarantee, and the quorum makes progress after them',
    run: async (fixture) => {
      const { prng, nodes } = fixture;
      for (let step = 0; step < 50; step++) {
        const node = prng.pick(nodes);
        const to = prng.pick(nodes);
        const faults = [
          () => (node.isRunning ? node.stop(prng.chance(0.5)) : node.start()),
          () => (node.isRunning ? undefined : node.start()),
          () => fixture.cut.add(`${node.key.id}>${to.key.id}`),
          () => fixture.heal(),
          () => void (fixture.lossRate = prng.unit() * 0.3),
          () => void (fixture.delayMaxMs = prng.pick([2, 50, 700])),
          () => node.trim(),
          () => fixture.leader?.resign(),
          () => fixture.changeVoters(node),
          () => [node, to, prng.pick(nodes)].forEach((one) => fixture.changeVoters(one)),
        ];
        prng.pick(faults)();
        await fixture.run(prng.unit() * prng.pick([5, 50, 500, 3_000]));
      }
      fixture.heal();
      for (const node of nodes) if (!node.isRunning) node.start();
      await fixture.untilProgress(nodes, 20_000);
    },
  },
];

/** Runs a scenario with 3 or 5 voters and up to 2 observers. */
export async function play({ title, run }: Scenario, seed: number): Promise<RaftFixture> {
  const fixture = new RaftFixture(seed, { voters: 3 + 2 * (seed % 2), observers: seed % 3 });
  for (const node of fixture.nodes) node.start();
  try {
    await run(fixture);
    return fixture;
  } catch (error) {
    const command = `CAUDAL_SEED=${seed} node --test test/sim/raft/raft.test.ts`;
    throw new Violation(`${title}: ${String(error)}\nRepeat the run: ${command}`, { cause: error });
  }
}
