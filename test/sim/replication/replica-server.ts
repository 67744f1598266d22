/** A simulated machine with a broker, as far as replication needs it: partition logs, replicas, and the Kafka endpoint. */
import type { BrokerId, Uuid } from '../../../common/base/brand.ts';
import { loadConfig } from '../../../broker/config.ts';
import { ConfigCache } from '../../../broker/core/config/config-cache.ts';
import type { BrokerConfig } from '../../../broker/core/config/config-tables.ts';
import { controllerOnly } from '../../../broker/host/membership/broker-membership.ts';
import { BackgroundWork } from '../../../broker/host/background-work.ts';
import { ProposalError } from '../../../broker/host/controller/controller-gate.ts';
import { openPartitionLogs } from '../../../broker/host/partition-logs.ts';
import { ReplicaManager } from '../../../broker/host/replication/replica-manager.ts';
import { Replication } from '../../../broker/host/replication/replication.ts';
import { RequestDeadlines } from '../../../broker/host/replication/request-deadlines.ts';
import { TimestampLookups } from '../../../broker/host/replication/read/timestamp-lookups.ts';
import type { Storage } from '../../../broker/host/storage.ts';
import { sleep, type Timers } from '../../../common/port/timers.ts';
import type { BrokerPorts } from '../../../broker/ports.ts';
import { alwaysAdmit } from '../../../broker/server/connection/admission.ts';
import { KafkaEndpoint } from '../../../broker/server/kafka-endpoint.ts';
import { noObserver } from '../../../broker/server/request-observer.ts';
import { ProducerIdAllocator } from '../../../broker/host/controller/producer-id-allocator.ts';
import { brokerRoutes, fetchSessions, type RouteOptions } from '../../../broker/server/routes.ts';
import { noTraffic } from '../../../broker/server/traffic.ts';
import { withPowerCutAsIoError } from '../metadata/dead-disk.ts';
import { brokerPort } from '../world/sim-broker.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { type ControllerFault, MetadataLink, type SimMetadata } from './sim-metadata.ts';

const directory = '/data';
const heartbeatMs = 200;
const flags = [
  'replica.lag.time.max.ms=1000',
  'replica.fetch.max.bytes=3000',
  'replica.fetch.response.max.bytes=20000',
  'auto.create.topics.enable=false',
];

export class ReplicaServer {
  readonly machine: SimMachine;
  readonly id: BrokerId;
  readonly #world: SimWorld;
  readonly #metadata: SimMetadata;
  controllerFault: ControllerFault | undefined;
  /** Undefined while the broker does not run or has not opened its logs yet. */
  replicas: ReplicaManager | undefined;
  /** No process runs. */
  #isDown = false;
  /** Of the last process. */
  #link: MetadataLink | undefined;

  constructor(world: SimWorld, metadata: SimMetadata, id: number) {
    this.#world = world;
    this.#metadata = metadata;
    this.id = id as BrokerId;
    this.machine = world.machine(`10.0.0.${id}`);
    this.#begin();
  }

  kill(downMs: number): void {
    if (this.#isDown) return;
    this.machine.kill();
    this.#beginAfter(downMs);
  }

  cutPower(downMs: number): void {
    if (this.#isDown) return;
    this.machine.cutPower();
    this.#beginAfter(downMs, () => this.machine.powerOn());
  }

  #beginAfter(downMs: number, first: () => void = () => undefined): void {
    this.#isDown = true;
    this.replicas = undefined;
    this.#world.timers.after(downMs, () => {
      first();
      this.#begin();
    });
  }

  #begin(): void {
    this.#isDown = false;
    const { disk } = this.machine;
    const starting = this.#start().catch((error: unknown) => {
      if (!disk.isDead) throw error;
    });
    this.#world.watch(starting);
  }

  async #start(): Promise<void> {
    const { disk } = this.machine;
    const ports: BrokerPorts = { ...this.machine.ports, disk: withPowerCutAsIoError(disk) };
    const link = new MetadataLink(this.#metadata, ports.timers, () => this.controllerFault, this.#link);
    this.#link = link;
    const { static: staticConfigs } = loadConfig({ flags, environment: {}, file: undefined });
    const configs = new ConfigCache({ brokerId: this.id, staticConfigs });
    const config = (): BrokerConfig => configs.brokerConfig(link.view.image());
    ports.disk.makeDirectory(directory);
    await ports.disk.syncDirectory('/');
    const opened = await openPartitionLogs({
      ports,
      directory,
      image: link.view.image(),
      configs,
      removed: new Set(),
      onWalFailure: () => undefined,
    });
    const incarnationId = ports.random.uuid();
    const peers = new Replication({
      pool: opened.pool,
      ports,
      metadata: link.view,
      controller: link,
      brokerId: this.id,
      incarnationId,
      listenerName: undefined,
      config,
    });
    const replicas = new ReplicaManager({
      brokerId: this.id,
      store: opened.store,
      timers: ports.timers,
      logger: ports.logger,
      topicConfig: (topic) => configs.topicConfig(link.view.image(), topic),
      damaged: opened.damaged,
      peers,
    });
    replicas.load(link.view.image());
    link.view.subscribe((_, delta) => replicas.apply(delta));
    const identity = { clusterId: 'the-cluster', nodeId: this.id };
    const storage = { ...opened, identity } as unknown as Storage;
    const background = new BackgroundWork({ ports, storage, replicas, config });
    const routes = brokerRoutes({
      ports,
      storage,
      metadata: link.view,
      controller: link,
      configs,
      staticConfigs,
      replicas,
      lookUps: new TimestampLookups({ ...ports, lookUpsMax: 1 }),
      sessions: fetchSessions(config(), ports.random),
      producerIds: new ProducerIdAllocator({ metadata: link.view, controller: link, brokerId: this.id }),
      housekeeping: background.housekeeping,
      deadlines: new RequestDeadlines(ports.clock, ports.timers),
      folds: { isUsed: false } as RouteOptions['folds'],
      traffic: noTraffic,
      membership: controllerOnly,
    } as Partial<RouteOptions> as RouteOptions);
    const { pool } = opened;
    const endpoint = new KafkaEndpoint({
      ports,
      config,
      routes,
      admission: alwaysAdmit,
      observer: noObserver,
      pool,
    });
    await endpoint.listen([{ name: 'PLAINTEXT', host: this.machine.address, port: brokerPort }]);
    background.start();
    link.begin();
    this.replicas = replicas;
    await this.#register(link, incarnationId, ports.timers);
  }

  async #register(link: MetadataLink, incarnationId: Uuid, timers: Timers): Promise<void> {
    const { address } = this.machine;
    const endpoint = { name: 'PLAINTEXT', host: address, port: brokerPort, securityProtocol: 0 };
    const brokerEpoch = await untilDone(timers, async () => {
      const registered = await link.propose('registerBroker', {
        brokerId: this.id,
        incarnationId,
        endpoints: [endpoint],
        features: [],
        rack: null,
        logDirs: [`directory-of-node-${this.id}AAAA` as Uuid],
        cleanShutdown: false,
        joining: { previousMayRun: false },
      });
      return registered.brokerEpoch;
    });
    const beat = (): void => {
      if (this.controllerFault !== 'cut') {
        this.#metadata.onHeartbeat(this.id);
        this.#metadata.decide('brokerHeartbeat', {
          brokerId: this.id,
          brokerEpoch,
          currentMetadataOffset: link.view.image().lastContainedOffset,
          othersMetadataOffset: -1,
          wantFence: false,
          wantShutDown: false,
          offlineLogDirs: [],
        });
      }
      timers.after(heartbeatMs, beat);
    };
    beat();
  }
}

async function untilDone<T>(timers: Timers, work: () => Promise<T>): Promise<T> {
  for (;;)
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof ProposalError)) throw error;
      await sleep(timers, heartbeatMs);
    }
}
