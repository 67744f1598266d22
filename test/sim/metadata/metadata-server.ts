/** A simulated machine that takes part in the metadata quorum, and runs the controller while it leads. */
import type { BrokerId } from '../../../common/base/brand.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { loadConfig } from '../../../broker/config.ts';
import type { Voter } from '../../../broker/core/raft/voter-set.ts';
import { MetadataLogError } from '../../../broker/host/metadata-log/metadata-log-error.ts';
import { QuorumMetadata } from '../../../broker/host/quorum/quorum-metadata.ts';
import { alwaysAdmit } from '../../../broker/server/connection/admission.ts';
import { KafkaEndpoint } from '../../../broker/server/kafka-endpoint.ts';
import { quorumRoutes } from '../../../broker/server/cluster/quorum-routes.ts';
import { noObserver } from '../../../broker/server/request-observer.ts';
import { withPowerCutAsIoError } from './dead-disk.ts';
import { voterAt } from '../quorum/quorum-server.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimWorld } from '../world/sim-world.ts';

const port = 9093;
const clusterId = 'the-cluster';
const timeouts = { fetchMs: 2_000, electionMs: 1_000, backoffMaxMs: 1_000, requestMs: 2_000 };
/** The founder: the only voter at first. */
const founderId = 1;

export class MetadataServer {
  readonly machine: SimMachine;
  readonly self: Voter;
  readonly #world: SimWorld;
  readonly #onImage: (server: MetadataServer) => void;
  /** Undefined while the process starts, and after a kill. */
  running: QuorumMetadata | undefined;

  /** `onImage` is called after each new image. */
  constructor(world: SimWorld, id: number, onImage: (server: MetadataServer) => void) {
    this.#world = world;
    this.#onImage = onImage;
    this.self = voterAt(id);
    this.machine = world.machine(`10.0.0.${id}`);
    this.start();
  }

  start(): void {
    const { disk } = this.machine;
    const starting = this.#start().catch((error: unknown) => {
      if (!disk.isDead) throw error;
    });
    this.#world.watch(starting);
  }

  async #start(): Promise<void> {
    const { ports, disk, address } = this.machine;
    const metadata = await QuorumMetadata.open({
      ports: { ...ports, disk: withPowerCutAsIoError(disk) },
      logDirectory: '/',
      withoutReserve: true,
      clusterId,
      self: this.self,
      isFounder: this.self.id === founderId,
      bootstrap: voterAt(founderId).endpoints,
      timeouts,
      owner: { brokerId: this.self.id as BrokerId, staticConfigs: new Map() },
      snapshotBytes: 20_000,
      onFatal: (error) => {
        if (!disk.isDead) this.#world.fail(error);
      },
    });
    metadata.publisher.subscribe(() => this.#onImage(this));
    const { config } = loadConfig({ flags: [], environment: {}, file: undefined });
    const endpoint = new KafkaEndpoint({
      ports,
      config: () => config,
      routes: quorumRoutes({ node: metadata.node, log: metadata.log, clusterId }),
      admission: alwaysAdmit,
      observer: noObserver,
      pool: new ChunkPool({ chunkBytesMin: 4_096, freeBytesMax: 0 }),
    });
    await endpoint.listen([{ name: 'CONTROLLER', host: address, port }]);
    this.running = metadata;
    metadata
      .start(() => undefined)
      .catch((error: unknown) => {
        if (!(error instanceof MetadataLogError)) throw error;
      });
  }

  kill(): void {
    this.running = undefined;
    this.machine.kill();
  }

  cutPower(): void {
    this.running = undefined;
    this.machine.cutPower();
  }
}
