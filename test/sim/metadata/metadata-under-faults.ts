/**
 * The metadata of a cluster under random faults. One node founds the quorum, and its leader adds the others as voters while commands change
 * the cluster.
 */
import assert from 'node:assert/strict';

import { ProposalError } from '../../../broker/host/controller/controller-gate.ts';
import { MetadataLogError } from '../../../broker/host/metadata-log/metadata-log-error.ts';
import { Violation } from '../../support/violation.ts';
import { contentOf, randomCommand, registration } from './images.ts';
import { SimWorld } from '../world/sim-world.ts';
import { MetadataServer } from './metadata-server.ts';

const ids = [1, 2, 3];

export class MetadataCluster {
  readonly world: SimWorld;
  readonly servers: readonly MetadataServer[];
  /** Content of the image at each offset. All nodes must have the same. */
  readonly #contents = new Map<number, string>();
  /** Highest offset of an image that a command was answered with. */
  #answered = -1;
  answers = 0;
  #isWorking = true;
  readonly #working: Promise<unknown>;

  constructor(seed: number) {
    this.world = new SimWorld(seed);
    this.servers = ids.map((id) => new MetadataServer(this.world, id, (server) => this.#check(server)));
    this.#working = Promise.all([this.#command(), this.#addVoters()]);
    this.world.watch(this.#working);
  }

  get leader(): MetadataServer | undefined {
    return this.servers.find(({ running }) => running?.isHere === true);
  }

  #check({ running, self }: MetadataServer): void {
    const image = running!.publisher.image();
    const content = JSON.stringify(contentOf(image));
    const known = this.#contents.get(image.lastContainedOffset) ?? content;
    if (known !== content)
      this.world.fail(new Violation(`node ${self.id} has other metadata at ${image.lastContainedOffset}`));
    this.#contents.set(image.lastContainedOffset, content);
  }

  /** Sends commands to the active controller, one after the other. */
  async #command(): Promise<void> {
    const { world } = this;
    while (this.#isWorking) {
      const metadata = this.leader?.running;
      await world.sleep(world.prng.between(1, 10));
      if (metadata?.isHere !== true) continue;
      const image = metadata.publisher.image();
      const next = image.brokers.size === 0 ? registration(world.prng) : randomCommand(world.prng, image);
      try {
        // A process that was killed never answers.
        const answer = metadata.propose(next.name, next.command);
        const isAnswered = await Promise.race([answer.then(() => true), world.sleep(200)]);
        if (isAnswered !== true) continue;
        this.answers++;
        this.#answered = Math.max(this.#answered, metadata.publisher.image().lastContainedOffset);
      } catch (error) {
        if (!(error instanceof ProposalError)) throw error;
      }
    }
  }

  async #addVoters(): Promise<void> {
    while (this.#isWorking) {
      await this.world.sleep(50);
      const node = this.leader?.running?.node;
      const missing = this.servers.find(({ self }) => node?.raft.voters.has(self) === false);
      if (node === undefined || missing === undefined) continue;
      try {
        await Promise.race([node.changeVoters((voters) => voters.with(missing.self)), this.world.sleep(200)]);
      } catch (error) {
        if (!(error instanceof MetadataLogError)) throw error;
      }
    }
  }

  async untilAnswered(more: number): Promise<void> {
    const wanted = this.answers + more;
    const until = this.world.timers.nowMs + 30_000;
    while (this.answers < wanted) {
      if (this.world.timers.nowMs > until) throw new Violation('the controller makes no progress');
      await this.world.sleep(10);
    }
  }

  /** Waits until all nodes have the same image, with everything that was answered. */
  async untilEqual(): Promise<void> {
    this.#isWorking = false;
    await this.#working;
    const until = this.world.timers.nowMs + 30_000;
    const offsets = (): Set<number> =>
      new Set(this.servers.map(({ running }) => running?.publisher.image().lastContainedOffset ?? -1));
    while (offsets().size > 1 || offsets().has(-1)) {
      if (this.world.timers.nowMs > until) throw new Violation(`the images differ: ${[...offsets()].join()}`);
      await this.world.sleep(10);
    }
    const [offset] = offsets();
    assert.ok(offset! >= this.#answered, `offset ${this.#answered} was answered, and ${offset} is left`);
  }
}

const disturbances: readonly ((cluster: MetadataCluster) => Promise<void>)[] = [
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
  async ({ leader, world }) => {
    leader?.running?.node.resign();
    await world.sleep(world.prng.below(100));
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

/** Returns the number of answered commands. */
export async function run(seed: number): Promise<number> {
  const cluster = new MetadataCluster(seed);
  const { world } = cluster;
  try {
    await world.run(async () => {
      await cluster.untilAnswered(20);
      for (let count = world.prng.between(1, 6); count > 0; count--) {
        await world.prng.pick(disturbances)(cluster);
        if (world.prng.chance(0.7)) await cluster.untilAnswered(10);
      }
      await cluster.untilAnswered(20);
      await cluster.untilEqual();
    });
  } catch (error) {
    const command = `CAUDAL_SEED=${seed} node --test test/sim/metadata/metadata.test.ts`;
    throw new Violation(`${String(error)}\nRepeat the run: ${command}`, { cause: error });
  }
  return cluster.answers;
}
