/** A simulated broker that takes part in a real metadata quorum, over Kafka's protocol. Broker 1 founds the quorum. */
import { brokerId, type BrokerId } from '../../../common/base/brand.ts';
import type { MetadataImage } from '../../../broker/core/metadata/image.ts';
import { QuorumMetadata } from '../../../broker/host/quorum/quorum-metadata.ts';
import { VoterRequests } from '../../../broker/host/raft/voter-requests.ts';
import { VoterUpkeep } from '../../../broker/host/raft/voter-upkeep.ts';
import { quorumRoutes } from '../../../broker/server/cluster/quorum-routes.ts';
import { voterRoutes } from '../../../broker/server/cluster/voter-routes.ts';
import { withPowerCutAsIoError } from '../metadata/dead-disk.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { restoreIsr } from './isr-restoration.ts';
import { clusterId, controllerPort, directoryOf, hostOf, NodeProcess } from './node-process.ts';

const founderId = 1;
const timeouts = { fetchMs: 2_000, electionMs: 1_000, backoffMaxMs: 1_000, requestMs: 2_000 };

interface Running {
  readonly quorum: QuorumMetadata;
  readonly process: NodeProcess;
}

export class QuorumBroker {
  readonly id: BrokerId;
  readonly machine: SimMachine;
  readonly #world: SimWorld;
  running: Running | undefined;

  constructor(world: SimWorld, id: number) {
    this.id = brokerId(id);
    this.#world = world;
    this.machine = world.machine(hostOf(id));
    this.start(true);
  }

  get isController(): boolean {
    return this.running?.quorum.isHere === true;
  }

  get voterCount(): number {
    return this.running?.quorum.node.raft.voters.voters.length ?? 0;
  }

  get image(): MetadataImage | undefined {
    return this.running?.quorum.publisher.image();
  }

  start(wasClean: boolean): void {
    const { disk } = this.machine;
    const starting = this.#start(wasClean).catch((error: unknown) => {
      if (!disk.isDead) throw error;
    });
    this.#world.watch(starting);
  }

  async #start(wasClean: boolean): Promise<void> {
    const { machine, id } = this;
    const { disk } = machine;
    const ports = { ...machine.ports, disk: withPowerCutAsIoError(disk) };
    const endpointsOf = (node: number): { name: string; host: string; port: number }[] => [
      { name: 'CONTROLLER', host: hostOf(node), port: controllerPort },
    ];
    const quorum = await QuorumMetadata.open({
      ports,
      logDirectory: '/',
      withoutReserve: true,
      clusterId,
      self: { id, directoryId: directoryOf(id), endpoints: endpointsOf(id) },
      isFounder: id === founderId,
      bootstrap: [1, 2, 3].flatMap((node) => endpointsOf(node)),
      timeouts,
      owner: { brokerId: id, staticConfigs: new Map() },
      onFatal: (error) => {
        if (!disk.isDead) this.#world.fail(error);
      },
    });
    const { node, log, publisher: metadata } = quorum;
    const upkeep = new VoterUpkeep({ node, ports, joins: true, isLeaving: () => false, votersMax: () => 5 });
    const process = new NodeProcess({ id, machine, metadata, local: quorum });
    metadata.subscribe((image) => this.#world.watch(restoreIsr(id, image, process.controller)));
    await process.listen([
      ...quorumRoutes({ node, log, clusterId }),
      ...voterRoutes({ node, requests: new VoterRequests({ node, upkeep, ports }), clock: ports.clock }),
    ]);
    this.running = { quorum, process };
    upkeep.start();
    const { sessions } = process.controller;
    await quorum.start((isActive) => (isActive ? sessions.begin() : sessions.end()));
    await process.serve(wasClean);
  }

  kill(): void {
    this.running = undefined;
    this.machine.kill();
  }
}
