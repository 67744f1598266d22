/**
 * Nodes with one list of peers form a cluster. Meanwhile they are started late, killed, erased and paused, lose power, and their links are
 * slow or cut. There is never a second cluster, and in the end all nodes belong to one.
 */
import type { LogDirIdentity } from '../../../broker/log/files/log-dir.ts';
import { Violation } from '../../support/violation.ts';
import { SimWorld } from '../world/sim-world.ts';
import { addressOfNode, FormationServer } from './formation-server.ts';

export class FormingCluster {
  readonly world: SimWorld;
  readonly servers: readonly FormationServer[];
  readonly #founded = new Set<string>();

  constructor(seed: number, count: number) {
    this.world = new SimWorld(seed);
    const ids = Array.from({ length: count }, (_, at) => at + 1);
    const peers = ids.map(addressOfNode);
    const onIdentity = (): void => this.#check();
    this.servers = ids.map((id) => new FormationServer(this.world, { id, peers, onIdentity }));
  }

  /** Cluster ids in the data folders. */
  get clusters(): ReadonlySet<string> {
    return new Set(this.#identities.map(({ clusterId }) => clusterId));
  }

  get #identities(): LogDirIdentity[] {
    return this.servers.flatMap(({ identity }) => identity ?? []);
  }

  #check(): void {
    for (const { isFounder, clusterId } of this.#identities) if (isFounder) this.#founded.add(clusterId);
    const { clusters } = this;
    if (clusters.size > 1) this.world.fail(new Violation(`one list has made ${clusters.size} clusters`));
    for (const id of clusters)
      if (!this.#founded.has(id))
        this.world.fail(new Violation('a node has joined a cluster without a founder'));
  }

  async untilFormed(): Promise<void> {
    const until = this.world.timers.nowMs + 60_000;
    while (this.servers.some(({ identity }) => identity === undefined)) {
      if (this.world.timers.nowMs > until) throw new Violation('a node belongs to no cluster');
      await this.world.sleep(50);
    }
  }
}

type Disturbance = (cluster: FormingCluster) => Promise<void>;

const stopped = async (server: FormationServer, { world }: FormingCluster): Promise<void> => {
  if (world.prng.chance(0.7)) return server.kill();
  server.cutPower();
  await world.sleep(world.prng.below(200));
  server.machine.powerOn();
};

const disturbances: readonly Disturbance[] = [
  async (cluster) => {
    const { world } = cluster;
    const running = cluster.servers.filter(({ isRunning }) => isRunning);
    if (running.length === 0) return;
    const server = world.prng.pick(running);
    await stopped(server, cluster);
    if (world.prng.chance(0.7)) await server.erase();
    await world.sleep(world.prng.below(300));
    server.start();
  },
  async ({ servers, world }) => {
    const from = world.prng.pick(servers);
    const to = world.prng.pick(servers);
    world.network.delay(from.machine.address, to.machine.address, world.prng.below(1_500));
  },
  async ({ servers, world }) => {
    const from = world.prng.pick(servers);
    const to = world.prng.pick(servers);
    world.network.cut(from.machine.address, to.machine.address);
    await world.sleep(world.prng.below(1_000));
    world.network.restore(from.machine.address, to.machine.address);
  },
  async ({ servers, world }) => {
    const { machine } = world.prng.pick(servers);
    machine.pause();
    world.timers.after(world.prng.below(3_000), () => machine.resume());
  },
];

/** Rejects if there is a second cluster, or a node without one. */
export async function run(seed: number): Promise<void> {
  const cluster = new FormingCluster(seed, seed % 2 === 0 ? 3 : 5);
  const { world, servers } = cluster;
  try {
    await world.run(async () => {
      for (const server of servers) {
        server.machine.clock.skewMs = world.prng.between(-1, 1) * world.prng.below(86_400_000);
        world.timers.after(world.prng.below(world.prng.chance(0.9) ? 1_000 : 30_000), () => server.start());
      }
      for (let count = world.prng.between(5, 40); count > 0; count--) {
        await world.prng.pick(disturbances)(cluster);
        await world.sleep(world.prng.below(300));
      }
      world.network.heal();
      while (servers.some(({ isRunning }) => !isRunning)) await world.sleep(1_000);
      await cluster.untilFormed();
    });
  } catch (error) {
    const command = `CAUDAL_SEED=${seed} node --test test/sim/formation/formation.test.ts`;
    throw new Violation(`${String(error)}\nRepeat the run: ${command}`, { cause: error });
  }
}
