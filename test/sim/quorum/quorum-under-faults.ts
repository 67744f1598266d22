/**
 * Nodes of the metadata quorum under random faults: leaders are killed, machines lose power or are paused, and links are cut while
 * records are written.
 */
import assert from 'node:assert/strict';

import { offset } from '../../../common/base/brand.ts';
import { VoterSet } from '../../../broker/core/raft/voter-set.ts';
import { MetadataLogError } from '../../../broker/host/metadata-log/metadata-log-error.ts';
import { Violation } from '../../support/violation.ts';
import { PowerCutError } from '../world/sim-disk.ts';
import { SimWorld } from '../world/sim-world.ts';
import { QuorumServer, voterAt } from './quorum-server.ts';

export class Quorum {
  readonly world: SimWorld;
  readonly servers: readonly QuorumServer[];
  readonly committed: { readonly name: string; readonly at: number }[] = [];
  #isWriting = true;
  readonly #writing: Promise<void>;

  /** All nodes are voters from the start. If they join by themselves, the first one founds the cluster. */
  constructor(seed: number, count: number, joins = false) {
    this.world = new SimWorld(seed);
    const nodes = Array.from({ length: count }, (_, at) => voterAt(at + 1));
    const bootstrap = nodes.flatMap(({ endpoints }) => endpoints);
    this.servers = nodes.map((node) => {
      const founders = node.id === 1 ? [node] : [];
      const first = new VoterSet(joins ? founders : nodes);
      return new QuorumServer(this.world, node.id, { first, bootstrap, joins, snapshotBytes: 4_000 });
    });
    this.#writing = this.#write();
    this.world.watch(this.#writing);
  }

  get leader(): QuorumServer | undefined {
    return this.servers.find(({ running }) => running?.node.raft.role === 'leader');
  }

  /** Writes records, one after the other. */
  async #write(): Promise<void> {
    let number = 0;
    while (this.#isWriting) {
      const { leader } = this;
      await this.world.sleep(5);
      if (leader?.running?.node.raft.role !== 'leader') continue;
      const name = `topic-${number++}`;
      try {
        // A process that was killed never answers.
        const at = await Promise.race([leader.propose(name), this.world.sleep(200)]);
        if (at !== undefined) this.committed.push({ name, at });
      } catch (error) {
        if (!(error instanceof MetadataLogError || error instanceof PowerCutError)) throw error;
      }
    }
  }

  async untilCommitted(more: number): Promise<void> {
    const wanted = this.committed.length + more;
    await this.#until('the quorum makes no progress', () => this.committed.length >= wanted);
  }

  async #until(failure: string, isTrue: () => boolean): Promise<void> {
    const endMs = this.world.timers.nowMs + 30_000;
    while (!isTrue()) {
      if (this.world.timers.nowMs > endMs) throw new Violation(failure);
      await this.world.sleep(10);
    }
  }

  /** Waits until all nodes have all committed records, and compares their logs and images. */
  async assertEqual(): Promise<void> {
    this.#isWriting = false;
    await this.#writing;
    await this.#until('a node does not start', () =>
      this.servers.every(({ running }) => running !== undefined),
    );
    const end = (this.committed.at(-1)?.at ?? 0) + 1;
    await this.#until('a node does not get all committed records', () =>
      this.servers.every(({ running }) => running!.metadata.image.lastContainedOffset + 1 >= end),
    );
    await this.#assertEqualLogs();
    for (const { running, self } of this.servers)
      for (const { name } of this.committed)
        if (running!.metadata.image.topics.visibleByName.get(name) === undefined)
          throw new Violation(`node ${self.id} has lost the committed record ${name}`);
  }

  /** Compares the logs byte by byte, from the newest start on. */
  async #assertEqualLogs(): Promise<void> {
    const logs = this.servers.map(({ running }) => running!.log);
    const start = offset(Math.max(...logs.map(({ position }) => position.startOffset)));
    const [first, ...others] = await Promise.all(logs.map((log) => log.read(start, 1 << 26)));
    for (const other of others) {
      const bytes = Math.min(first!.length, other.length);
      assert.ok(Buffer.compare(first!.subarray(0, bytes), other.subarray(0, bytes)) === 0, 'the logs differ');
    }
  }
}

export type Disturbance = (quorum: Quorum) => Promise<void>;

export const disturbances: readonly Disturbance[] = [
  async ({ leader, world }) => {
    leader?.kill();
    await world.sleep(world.prng.below(2_000));
    leader?.start();
  },
  async ({ servers, world }) => {
    const server = world.prng.pick(servers);
    server.cutPower();
    await world.sleep(world.prng.below(3_000));
    server.machine.powerOn();
    server.start();
  },
  async ({ servers, world }) => {
    for (const { machine } of servers) machine.cutPower();
    for (const server of servers) server.running = undefined;
    await world.sleep(100);
    for (const server of servers) {
      server.machine.powerOn();
      server.start();
    }
  },
  async ({ servers, leader = servers[0]!, world }) => {
    for (const { machine } of servers) {
      world.network.cut(machine.address, leader.machine.address);
      if (world.prng.chance(0.5)) world.network.cut(leader.machine.address, machine.address);
    }
    await world.sleep(world.prng.below(6_000));
    world.network.heal();
  },
  async ({ servers, world }) => {
    const { machine } = world.prng.pick(servers);
    machine.pause();
    await world.sleep(world.prng.below(4_000));
    machine.resume();
  },
];

/**
 * Plays some of the disturbances. Resolves with the number of committed records. Rejects if one of them is lost, or if the nodes differ in
 * the end.
 */
export async function play(
  quorum: Quorum,
  faults: readonly Disturbance[],
  finish: () => Promise<void> = () => Promise.resolve(),
): Promise<number> {
  const { world } = quorum;
  await world.run(async () => {
    await quorum.untilCommitted(5);
    for (let count = world.prng.between(1, 6); count > 0; count--) {
      await world.prng.pick(faults)(quorum);
      if (world.prng.chance(0.7)) await quorum.untilCommitted(5);
    }
    await quorum.untilCommitted(5);
    await finish();
    await quorum.assertEqual();
  });
  return quorum.committed.length;
}

/** Adds the command that repeats the run to its error. */
export async function repeatable(seed: number, run: Promise<number>): Promise<number> {
  try {
    return await run;
  } catch (error) {
    const command = `CAUDAL_SEED=${seed} node --test test/sim/quorum/quorum.test.ts`;
    throw new Violation(`${String(error)}\nRepeat the run: ${command}`, { cause: error });
  }
}

export const run = (seed: number): Promise<number> =>
  repeatable(seed, play(new Quorum(seed, seed % 2 === 0 ? 3 : 5), disturbances));
