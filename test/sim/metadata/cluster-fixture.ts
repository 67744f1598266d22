// A controller with active brokers that have joined one another, for tests of single commands. The topic `t` has one partition on the
// brokers 1, 2 and 3, led by 1.

import { offset, type BrokerId, type TopicId, type Uuid } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import type { ConfigOwner } from '../../../broker/core/config/config-cache.ts';
import type { BrokerHeartbeatCommand } from '../../../broker/core/controller/brokers/broker-heartbeat.ts';
import type { RegisterBrokerCommand } from '../../../broker/core/controller/brokers/broker-registration.ts';
import {
  Controller,
  type ControllerCommandName,
  type ControllerCommands,
} from '../../../broker/core/controller/controller.ts';
import type { BrokerImage } from '../../../broker/core/metadata/brokers.ts';
import { emptyImage, type MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { MetadataRecord } from '../../../broker/core/metadata/metadata-record.ts';
import type { PartitionImage } from '../../../broker/core/metadata/partition-image.ts';
import { now, uuid } from './images.ts';

type Response<Name extends ControllerCommandName> = ControllerCommands[Name]['response'];

export class ClusterFixture {
  readonly #prng = new Prng(77);
  readonly #controller: Controller;
  readonly owner: ConfigOwner & { formingBrokers?: number };
  nextOffset = 0;
  image: MetadataImage = emptyImage;
  /** Records of the last command. */
  records: readonly MetadataRecord[] = [];

  constructor(
    brokers = 5,
    configs: Readonly<Record<string, string>> = {},
    staticConfigs: ReadonlyMap<string, string> = new Map(),
  ) {
    this.owner = { brokerId: 1 as BrokerId, staticConfigs };
    this.#controller = new Controller(this.owner, emptyImage);
    for (let id = 1; id <= brokers; id++) {
      this.register(id);
      this.heartbeat(id);
    }
    if (brokers >= 3) this.create('t', [1, 2, 3], configs);
  }

  do<Name extends ControllerCommandName>(
    name: Name,
    command: ControllerCommands[Name]['command'],
  ): Response<Name> {
    const { records, response } = this.#controller.decide(name, command, now, offset(this.nextOffset));
    for (const record of records) this.#controller.apply(record, offset(this.nextOffset++));
    this.image = this.#controller.takeUpdate().image;
    this.records = records;
    return response;
  }

  register(id: number, fields: Partial<RegisterBrokerCommand> = {}): Response<'registerBroker'> {
    return this.do('registerBroker', {
      brokerId: id as BrokerId,
      incarnationId: uuid(this.#prng),
      endpoints: [],
      features: [],
      rack: null,
      logDirs: [directoryOf(id)],
      cleanShutdown: true,
      joining: { previousMayRun: false },
      ...fields,
    });
  }

  heartbeat(id: number, fields: Partial<BrokerHeartbeatCommand> = {}): Response<'brokerHeartbeat'> {
    return this.do('brokerHeartbeat', {
      brokerId: id as BrokerId,
      brokerEpoch: this.broker(id).epoch,
      currentMetadataOffset: this.image.lastContainedOffset,
      othersMetadataOffset: this.image.lastContainedOffset,
      wantFence: false,
      wantShutDown: false,
      offlineLogDirs: [],
      ...fields,
    });
  }

  fence(...ids: readonly number[]): Response<'fenceBrokers'> {
    const brokers = ids.map((id) => ({ brokerId: id as BrokerId, brokerEpoch: this.broker(id).epoch }));
    return this.do('fenceBrokers', { brokers });
  }

  /** Creates a topic with one partition on these brokers, or with one replica where the controller wants it. */
  create(name: string, brokerIds: readonly number[], configs: Readonly<Record<string, string>> = {}): void {
    const topic = {
      name,
      topicId: uuid(this.#prng),
      numPartitions: -1,
      replicationFactor: -1,
      assignments: brokerIds.length === 0 ? [] : [{ partitionIndex: 0, brokerIds }],
      configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
    };
    this.do('createTopics', { topics: [topic], validateOnly: false });
  }

  broker(id: number): BrokerImage {
    return this.image.brokers.get(id as BrokerId)!;
  }

  topicId(name = 't'): TopicId {
    return this.image.topics.visibleByName.get(name)!.id;
  }

  partition(name = 't'): PartitionImage {
    return this.image.topics.visibleByName.get(name)!.partitions[0]!;
  }

  /** Replicas, ISR and leader. */
  state(name = 't'): readonly [readonly number[], readonly number[], number] {
    const { replicas, isr, leader } = this.partition(name);
    return [replicas, isr, leader];
  }
}

/** Id of the log directory of a broker. */
export const directoryOf = (id: number): Uuid => `${id}`.padEnd(22, 'A') as Uuid;
