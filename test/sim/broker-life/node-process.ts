/**
 * The process of a simulated broker, as far as the controller knows it: its life, its way to the controller, and the requests of clients and
 * other nodes. It stores no records.
 */
import type { BrokerId, Uuid } from '../../../common/base/brand.ts';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { loadConfig, type LoadedConfig } from '../../../broker/config.ts';
import { ConfigCache } from '../../../broker/core/config/config-cache.ts';
import type { ActiveController } from '../../../broker/host/controller/active-controller.ts';
import { BrokerLifecycle } from '../../../broker/host/membership/broker-lifecycle.ts';
import { ClusterController } from '../../../broker/host/controller/cluster-controller.ts';
import type { ControllerGate } from '../../../broker/host/controller/controller-gate.ts';
import type { MetadataView } from '../../../broker/host/metadata/metadata-view.ts';
import { alwaysAdmit } from '../../../broker/server/connection/admission.ts';
import type { AdminDependencies } from '../../../broker/server/api/admin-dependencies.ts';
import type { AnyRoute } from '../../../broker/server/route.ts';
import { clusterCommandRoutes } from '../../../broker/server/cluster/command-routes.ts';
import { controllerRoutes } from '../../../broker/server/cluster/controller-routes.ts';
import { forwarded } from '../../../broker/server/cluster/forwarding.ts';
import { KafkaEndpoint } from '../../../broker/server/kafka-endpoint.ts';
import { noObserver } from '../../../broker/server/request-observer.ts';
import type { SimMachine } from '../world/sim-machine.ts';

export const clusterId = 'the-cluster';
export const clientPort = 9092;
export const controllerPort = 9093;

export const hostOf = (id: number): string => `10.0.0.${id}`;
export const directoryOf = (id: number): Uuid => `directory-of-node-${String(id).padStart(3, '0')}A` as Uuid;

export interface NodeProcessOptions {
  readonly id: BrokerId;
  readonly machine: SimMachine;
  readonly metadata: MetadataView;
  /** The controller of this node, which may be active. */
  readonly local: ControllerGate & ActiveController;
}

export class NodeProcess {
  readonly controller: ClusterController;
  readonly life: BrokerLifecycle;
  readonly #options: NodeProcessOptions;
  readonly #loaded: LoadedConfig;

  constructor(options: NodeProcessOptions) {
    const { id, machine, metadata, local } = options;
    const { ports } = machine;
    this.#options = options;
    this.#loaded = loadConfig({ flags: [`node.id=${id}`], environment: {}, file: undefined });
    const { config } = this.#loaded;
    this.controller = new ClusterController({
      brokerNetwork: ports.network,
      ports,
      metadata,
      active: local,
      local,
      brokerId: id,
      sessionTimeoutMs: config.brokerSessionTimeoutMs,
      interBrokerListener: 'PLAINTEXT',
    });
    this.life = new BrokerLifecycle({
      ports,
      metadata,
      registry: this.controller,
      active: local,
      controller: this.controller,
      brokerId: id,
      clusterId,
      directoryId: directoryOf(id),
      incarnationId: ports.random.uuid(),
      advertisedListeners: [],
      hostName: machine.address,
      config: () => config,
      data: { canWrite: () => true, damagedReplicas: () => [] },
    });
  }

  get metadata(): MetadataView {
    return this.#options.metadata;
  }

  /** Serves other nodes. `quorum` are the requests of the quorum. */
  async listen(quorum: readonly AnyRoute[] = []): Promise<void> {
    const { machine, local } = this.#options;
    const endpoint = this.#endpoint(
      controllerRoutes({
        active: local,
        registry: this.controller.sessions,
        admin: this.#admin(),
        controllers: () => ({ leaderId: -1, nodes: [] }),
        logger: machine.ports.logger,
        quorum,
      }),
    );
    await endpoint.listen([{ name: 'CONTROLLER', host: machine.address, port: controllerPort }]);
  }

  /** Serves clients. Resolves when the broker is active. */
  async serve(wasClean: boolean): Promise<void> {
    const { address } = this.#options.machine;
    const commands = clusterCommandRoutes(this.#admin());
    const clients = this.#endpoint(commands.map((command) => forwarded(command, this.controller)));
    const listeners = await clients.listen([{ name: 'PLAINTEXT', host: address, port: clientPort }]);
    await this.life.begin(listeners, wasClean);
  }

  #admin(): AdminDependencies {
    const { id: brokerId, machine, metadata } = this.#options;
    const { static: staticConfigs } = this.#loaded;
    const { random, cryptography, logger } = machine.ports;
    const configs = new ConfigCache({ brokerId, staticConfigs });
    return {
      metadata,
      controller: this.controller,
      random,
      cryptography,
      logger,
      configs,
      clusterId,
      brokerId,
      staticConfigs,
    };
  }

  #endpoint(routes: readonly AnyRoute[]): KafkaEndpoint {
    return new KafkaEndpoint({
      ports: this.#options.machine.ports,
      config: () => this.#loaded.config,
      routes,
      admission: alwaysAdmit,
      observer: noObserver,
      pool: new ChunkPool({ chunkBytesMin: 4_096, freeBytesMax: 0 }),
    });
  }
}
