/** A simulated machine that runs `caudal broker` with a list of peers, until its data folder has an identity. */
import { brokerId } from '../../../common/base/brand.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { loadConfig } from '../../../broker/config.ts';
import { Formation } from '../../../broker/host/formation/formation.ts';
import type { LogDirIdentity } from '../../../broker/log/files/log-dir.ts';
import { Tasks } from '../../../common/flow/tasks.ts';
import type { Logger } from '../../../common/port/logger.ts';
import type { Endpoint } from '../../../common/port/network.ts';
import { formationRoute } from '../../../broker/server/cluster/formation-route.ts';
import { KafkaEndpoint } from '../../../broker/server/kafka-endpoint.ts';
import { noObserver } from '../../../broker/server/request-observer.ts';
import { withPowerCutAsIoError } from '../metadata/dead-disk.ts';
import type { SimDisk } from '../world/sim-disk.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimWorld } from '../world/sim-world.ts';

const directory = '/data';
const port = 9093;
const { config } = loadConfig({ flags: [], environment: {}, file: undefined });

export const addressOfNode = (id: number): Endpoint => ({ host: `10.0.0.${id}`, port });

export interface FormationServerOptions {
  readonly id: number;
  readonly peers: readonly Endpoint[];
  readonly logger?: Logger;
  /** Called when the folder has an identity. */
  readonly onIdentity?: () => void;
}

export class FormationServer {
  readonly id: number;
  readonly machine: SimMachine;
  readonly #world: SimWorld;
  readonly #options: FormationServerOptions;
  /** The identity in the folder, as far as the test knows. */
  identity: LogDirIdentity | undefined;
  isRunning = false;

  constructor(world: SimWorld, options: FormationServerOptions) {
    this.id = options.id;
    this.#world = world;
    this.#options = options;
    this.machine = world.machine(addressOfNode(options.id).host);
  }

  /** Starts the node as the process of the machine, unless it runs. */
  start(): void {
    if (this.isRunning) return;
    const { disk } = this.machine;
    this.isRunning = true;
    const running = this.#run().catch((error: unknown) => {
      if (!disk.isDead) throw error;
    });
    this.#world.watch(running);
  }

  async #run(): Promise<void> {
    const { peers, logger, onIdentity } = this.#options;
    const { disk, ports: own } = this.machine;
    const ports = { ...own, disk: withPowerCutAsIoError(this.#slow(disk)), logger: logger ?? own.logger };
    const formation = new Formation({
      ports,
      tasks: new Tasks(ports, 'node'),
      directory,
      nodeId: brokerId(this.id),
      peers,
      clusterId: undefined,
      mayFound: true,
      hasExisted: false,
      hasLeader: () => true,
      requestTimeoutMs: 2_000,
    });
    const endpoint = new KafkaEndpoint({
      ports,
      config: () => config,
      routes: [formationRoute(formation)],
      observer: noObserver,
      pool: new ChunkPool({ chunkBytesMin: 4_096, freeBytesMax: 0 }),
    });
    await endpoint.listen([{ name: 'CONTROLLER', host: this.machine.address, port }]);
    const identity = await formation.form();
    if (disk.isDead) return;
    this.identity = identity;
    onIdentity?.();
  }

  /** Between the decision of a node and its identity on the disk, other nodes may be erased. Slow disks make this more likely. */
  #slow(disk: SimDisk): SimDisk {
    const { prng } = this.#world;
    const { timers } = this.machine.ports;
    const syncDirectory = async (path: string): Promise<void> => {
      if (prng.chance(0.2))
        await new Promise<void>((resolve) => void timers.after(prng.below(1_000), resolve));
      return disk.syncDirectory(path);
    };
    return new Proxy(disk, {
      get(target, property): unknown {
        if (property === 'syncDirectory') return syncDirectory;
        const member: unknown = Reflect.get(target, property, target);
        return typeof member === 'function' ? member.bind(target) : member;
      },
    });
  }

  kill(): void {
    this.isRunning = false;
    this.machine.kill();
  }

  cutPower(): void {
    this.isRunning = false;
    this.machine.cutPower();
  }

  /** Replaces the data folder of a stopped node by an empty one. */
  async erase(): Promise<void> {
    const { disk } = this.machine;
    if (disk.exists(directory)) disk.removeDirectory(directory);
    this.identity = undefined;
    await disk.syncDirectory('/');
  }
}
