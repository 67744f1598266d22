/** A simulated machine with a broker, as far as replication needs it: partition logs, replicas, and the Kafka endpoint. */
import assert from 'node:assert/strict';
import type { BrokerId, Uuid } from '../../../common/base/brand.ts';
import { loadConfig } from '../../../broker/config.ts';
import { ConfigCache } from '../../../broker/core/config/config-cache.ts';
import { controllerOnly } from '../../../broker/host/membership/broker-membership.ts';
import { ProposalError } from '../../../broker/host/controller/controller-gate.ts';
import { openPartitionLogs } from '../../../broker/host/partition-logs.ts';
import type { ReplicaManager } from '../../../broker/host/replication/replica-manager.ts';
import { Replication } from '../../../broker/host/replication/replication.ts';
import { HeldMetadata } from '../../../broker/host/metadata/metadata-view.ts';
import { backgroundPart } from '../../../broker/parts/background.ts';
import { contextOf } from '../../../broker/parts/context.ts';
import { dataPart } from '../../../broker/parts/data.ts';
import { servedRoutes } from '../../../broker/parts/endpoint.ts';
import { producePart, producePath } from '../../../broker/parts/produce.ts';
import { partitionsPart } from '../../../broker/parts/partitions.ts';
import { transactionsPart } from '../../../broker/parts/transactions.ts';
import { sleep, type Timers } from '../../../common/port/timers.ts';
import type { BrokerPorts } from '../../../broker/ports.ts';
import { alwaysAdmit } from '../../../broker/server/connection/admission.ts';
import { KafkaEndpoint } from '../../../broker/server/kafka-endpoint.ts';
import { noObserver } from '../../../broker/server/request-observer.ts';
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

const notSimulated = (): never => assert.fail('this simulation has no groups and no clean stops');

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
    const loaded = loadConfig({ flags, environment: {}, file: undefined });
    const configs = new ConfigCache({ brokerId: this.id, staticConfigs: loaded.static });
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
    const directoryId = `directory-of-node-${this.id}AAAA` as Uuid;
    const metadata = new HeldMetadata(link.view);
    const self = { brokerId: this.id, incarnationId, listenerName: undefined };
    const context = contextOf({
      ports,
      loaded,
      traffic: noTraffic,
      configs,
      node: undefined,
      authorizer: undefined,
      storage: {
        ...opened,
        identity: { clusterId: 'the-cluster', nodeId: this.id, directoryId, isFounder: false },
        directoryId,
        ignoresCase: false,
        close: notSimulated,
      },
      cluster: {
        metadata,
        controller: link,
        removedTopics: new Set(),
        replication: (own) => new Replication({ ...own, ...self, ports, metadata, controller: link }),
        membership: () => controllerOnly,
        close: notSimulated,
      },
    });
    const partitions = partitionsPart(context);
    const background = backgroundPart(context, partitions, undefined);
    const routes = servedRoutes(context, [
      dataPart(context, partitions, background.housekeeping),
      producePart(context, partitions, producePath(context, partitions), []),
      // For the ids of producers.
      transactionsPart(context, partitions, { endTransaction: notSimulated, partitionOf: notSimulated }),
    ]);
    partitions.start?.();
    metadata.subscribe((_, delta) => partitions.onMetadata?.(delta));
    metadata.release();
    const { pool } = opened;
    const endpoint = new KafkaEndpoint({
      ports,
      config: context.config,
      routes,
      admission: alwaysAdmit,
      observer: noObserver,
      pool,
    });
    await endpoint.listen([{ name: 'PLAINTEXT', host: this.machine.address, port: brokerPort }]);
    background.onListening?.();
    link.begin();
    this.replicas = partitions.replicas;
    await this.#register(link, { incarnationId, directoryId }, ports.timers);
  }

  async #register(
    link: MetadataLink,
    { incarnationId, directoryId }: Record<'incarnationId' | 'directoryId', Uuid>,
    timers: Timers,
  ): Promise<void> {
    const { address } = this.machine;
    const endpoint = { name: 'PLAINTEXT', host: address, port: brokerPort, securityProtocol: 0 };
    const brokerEpoch = await untilDone(timers, async () => {
      const registered = await link.propose('registerBroker', {
        brokerId: this.id,
        incarnationId,
        endpoints: [endpoint],
        features: [],
        rack: null,
        logDirs: [directoryId],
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
