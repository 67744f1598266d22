/**
 * Stories of a simulated quorum: those of Kafka's own simulation of its quorum, and random faults. Each one fails if the quorum makes
 * no progress in time. The world checks the guarantees of Raft after each event.
 */
import assert from 'node:assert/strict';

import { monotonicMs } from '../../../common/base/brand.ts';
import { Violation } from '../../support/violation.ts';
import { RaftWorld } from './raft-world.ts';
import type { SimRaftNode } from './sim-raft-node.ts';

export interface Scenario {
  readonly title: string;
  readonly run: (world: RaftWorld) => Promise<void>;
}

/** Enough for two failed elections. */
const electionMsMax = 12_000;

async function leaderOf(world: RaftWorld): Promise<SimRaftNode> {
  await world.untilProgress(world.nodes, electionMsMax);
  return world.leader!;
}

const others = (world: RaftWorld, ...without: readonly SimRaftNode[]): readonly SimRaftNode[] =>
  world.nodes.filter((node) => !without.includes(node));

function isolate(world: RaftWorld, node: SimRaftNode): void {
  for (const { key } of others(world, node)) {
    world.cut.add(`${node.key.id}>${key.id}`);
    world.cut.add(`${key.id}>${node.key.id}`);
  }
}

export const scenarios: readonly Scenario[] = [
  {
    title: 'a new quorum elects a leader, and all nodes get its records',
    run: async (world) => {
      await leaderOf(world);
    },
  },

  {
    title: 'after the death of the leader, the next one commits within a second',
    run: async (world) => {
      const leader = await leaderOf(world);
      leader.stop(true);
      const tookMs = await world.untilProgress(others(world, leader), 1_000);
      assert.ok(tookMs < 1_000);
      leader.start();
      await world.untilProgress(world.nodes, electionMsMax);
    },
  },

  {
    title: 'after the resignation of the leader, the next one commits within half a second',
    run: async (world) => {
      const leader = await leaderOf(world);
      leader.resign();
      await world.untilProgress(world.nodes, 500);
      assert.notEqual(world.leader, leader);
    },
  },

  {
    title: 'a quorum recovers after a power cut of all nodes, with a bare majority',
    run: async (world) => {
      await leaderOf(world);
      for (const node of world.nodes) node.stop(true);
      const back = world.nodes.slice(0, world.firstVoters.majority);
      for (const node of back) node.start();
      await world.untilProgress(back, electionMsMax);
    },
  },

  {
    title: 'an isolated leader is replaced, and follows after the partition has healed',
    run: async (world) => {
      const leader = await leaderOf(world);
      isolate(world, leader);
      await world.untilProgress(others(world, leader), electionMsMax);
      await world.run(3_000);
      assert.notEqual(leader.raft.role, 'leader', 'a leader without a majority resigns');
      world.heal();
      await world.untilProgress(world.nodes, electionMsMax);
    },
  },

  {
    title: 'an isolated follower does not disturb the leader when it returns',
    run: async (world) => {
      const leader = await leaderOf(world);
      const follower = world.nodes.find((node) => node !== leader)!;
      const { epoch } = leader.raft;
      isolate(world, follower);
      // Without new records, its log is still good enough to win an election.
      if (world.prng.chance(0.5)) await world.run(8_000);
      else await world.rest(8_000);
      world.heal();
      await world.rest(5_000);
      await world.untilProgress(world.nodes, electionMsMax);
      assert.ok(
        world.leader === leader && leader.raft.epoch === epoch,
        'the follower has caused an election',
      );
    },
  },

  {
    title: 'a follower whose connection to a living leader is refused once follows this leader again',
    run: async (world) => {
      const leader = await leaderOf(world);
      const follower = world.nodes.find((node) => node !== leader)!;
      follower.handle(() => follower.raft.leaderDied(leader.key.id, monotonicMs(world.timers.nowMs)));
      await world.untilProgress(world.nodes, 1_000);
      assert.equal(world.leader, leader);
    },
  },

  {
    title: 'leaders that fail one after the other are replaced',
    run: async (world) => {
      for (let round = 0; round < 4; round++) {
        const leader = await leaderOf(world);
        leader.stop(round % 2 === 0);
        await world.untilProgress(others(world, leader), electionMsMax);
        leader.start();
      }
    },
  },

  {
    title: 'random faults break no guarantee, and the quorum makes progress after them',
    run: async (world) => {
      const { prng, nodes } = world;
      for (let step = 0; step < 50; step++) {
        const node = prng.pick(nodes);
        const to = prng.pick(nodes);
        const faults = [
          () => (node.isRunning ? node.stop(prng.chance(0.5)) : node.start()),
          () => (node.isRunning ? undefined : node.start()),
          () => world.cut.add(`${node.key.id}>${to.key.id}`),
          () => world.heal(),
          () => void (world.lossRate = prng.unit() * 0.3),
          () => void (world.delayMaxMs = prng.pick([2, 50, 700])),
          () => node.trim(),
          () => world.leader?.resign(),
          () => world.changeVoters(node),
          () => [node, to, prng.pick(nodes)].forEach((one) => world.changeVoters(one)),
        ];
        prng.pick(faults)();
        await world.run(prng.unit() * prng.pick([5, 50, 500, 3_000]));
      }
      world.heal();
      for (const node of nodes) if (!node.isRunning) node.start();
      await world.untilProgress(nodes, 20_000);
    },
  },
];

/** Runs a scenario with 3 or 5 voters and up to 2 observers. */
export async function play({ title, run }: Scenario, seed: number): Promise<RaftWorld> {
  const world = new RaftWorld(seed, { voters: 3 + 2 * (seed % 2), observers: seed % 3 });
  for (const node of world.nodes) node.start();
  try {
    await run(world);
    return world;
  } catch (error) {
    const command = `CAUDAL_SEED=${seed} CAUDAL_SEEDS=1 node --test test/sim/raft/raft.test.ts`;
    throw new Violation(`${title}: ${String(error)}\nRepeat the run: ${command}`, { cause: error });
  }
}
