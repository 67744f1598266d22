/** A topic and a share group on three simulated brokers. The fixture initializes the state itself, so members need no heartbeats. */
import assert from 'node:assert/strict';
import type { Broker } from '../../../broker/broker.ts';
import type { SharePartitionKey } from '../../../broker/features/share-groups/rules/state/share-state.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import type { Cluster } from '../../../client/cluster.ts';
import type { PeerPorts } from '../../../common/peer/peer-connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  describeSharePartitionsApi,
  type DescribeSharePartitionsResponsePartition,
} from '../../../common/protocol/generated/describe-share-partitions.ts';
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { askBroker, rawClientAt } from '../world/sim-request.ts';
import { type SharedRecord, type ShareMembership, SimShareSession } from '../world/sim-share-session.ts';
import { runShareWorker, type ShareWorkerOptions } from '../world/sim-share-worker.ts';

export const topic = 'jobs';
export const groupId = 'workers';

export const queueSettings: readonly string[] = [
  'share.coordinator.state.topic.num.partitions=1',
  'offsets.topic.num.partitions=1',
  'group.share.min.record.lock.duration.ms=1000',
];

export interface QueueSetup {
  /** Settings of the group. It starts at the earliest offset, unless they say otherwise. */
  readonly group?: Readonly<Record<string, string>>;
  readonly brokers?: readonly string[];
  readonly configs?: Readonly<Record<string, string>>;
  /** As for `ClusterOfThree.create`. By default, one partition that broker 2 leads. */
  readonly placement?: number | readonly number[];
}

export const offsetsOf = ({ records }: { readonly records: readonly SharedRecord[] }): number[] =>
  records.map(({ offset }) => offset);

export const span = (first: number, end: number): number[] =>
  Array.from({ length: end - first }, (_, index) => first + index);

export class QueueFixture {
  readonly three: ClusterOfThree;
  readonly ports: PeerPorts;
  readonly #admin: Cluster;
  #stateEpoch = 0;

  constructor(three: ClusterOfThree, ports: PeerPorts, admin: Cluster) {
    this.three = three;
    this.ports = ports;
    this.#admin = admin;
  }

  static play(setup: QueueSetup, story: (fixture: QueueFixture) => Promise<void>): Promise<void> {
    const three = new ClusterOfThree(1, [...queueSettings, ...(setup.brokers ?? [])]);
    const fixture = new QueueFixture(three, three.world.machine('10.0.0.8').ports, three.client.cluster);
    return three.world.run(async () => {
      await three.startAll();
      await three.create(topic, setup.placement ?? [2, 3, 1], setup.configs);
      await fixture.configure({ 'share.auto.offset.reset': 'earliest', ...setup.group });
      await fixture.reset(-1);
      await story(fixture);
    });
  }

  get now(): number {
    return this.three.world.timers.nowMs;
  }

  /** A broker that runs. */
  get #witness(): Broker {
    return this.three.brokers.values().next().value!;
  }

  /** The share partitions of the topic. */
  get keys(): SharePartitionKey[] {
    const { id, partitions } = this.#witness.metadata.image().topics.visibleByName.get(topic)!;
    return partitions.map((_, partition) => ({ groupId, topicId: id, partition }));
  }

  leaderId(name: string = topic, partition = 0): number {
    return this.#witness.metadata.image().topics.visibleByName.get(name)!.partitions[partition]!.leader;
  }

  get leader(): Broker {
    return this.three.broker(this.leaderId());
  }

  get address(): string {
    return `10.0.0.${this.leaderId()}`;
  }

  sleep(ms: number): Promise<void> {
    return this.three.world.sleep(ms);
  }

  kill(id: number): void {
    this.three.kill(id);
    this.three.brokers.delete(id);
  }

  /** Resolves when all brokers know the settings. */
  async configure(
    settings: Readonly<Record<string, string>>,
    type: 'group' | 'topic' = 'group',
    name: string = groupId,
  ): Promise<void> {
    await alterConfigs(this.#admin, { type, name }, { set: new Map(Object.entries(settings)), remove: [] });
    await this.sleep(100);
  }

  /** Replaces the state, as the group coordinator does for a new topic and for a reset. */
  async reset(startOffset: number, stateEpoch: number = ++this.#stateEpoch): Promise<void> {
    for (const key of this.keys) {
      const result = await this.#witness.shareStates.initialize({ ...key, stateEpoch, startOffset });
      assert.equal(errorName(result.errorCode), 'NONE');
    }
    await this.three.until(() => this.three.isInSync('__share_group_state'));
  }

  async storedStart(): Promise<number> {
    return (await this.#witness.shareStates.readSummary(this.keys[0]!)).startOffset;
  }

  /** Appends one batch. Each value is `job-` and the index in the batch. */
  async produce(
    count: number,
    {
      keyOf = () => null,
      partition = 0,
    }: { keyOf?: (index: number) => string | null; partition?: number } = {},
  ): Promise<void> {
    const timestamp = this.three.machines[0]!.clock.wall();
    const records = span(0, count).map((index): KafkaRecord => {
      const key = keyOf(index);
      return record(`job-${index}`, { timestamp, key: key === null ? null : Buffer.from(key) });
    });
    await this.append(batchOf(records), partition);
  }

  async append(records: Uint8Array, partition = 0): Promise<void> {
    const leader = rawClientAt(this.ports, `10.0.0.${this.leaderId(topic, partition)}`);
    const spec = { version: 13, topicId: this.keys[0]!.topicId, partition, timeoutMs: 5_000 };
    assert.equal(errorName((await leader.produce(topic, records, spec)).errorCode), 'NONE');
  }

  /** Connects to the leader of the first partition. */
  member(
    memberId: string,
    fields: Partial<ShareMembership> = {},
    ports: PeerPorts = this.ports,
  ): Promise<SimShareSession> {
    return SimShareSession.connect(ports, this.address, {
      groupId,
      memberId,
      partitions: [this.keys[0]!],
      ...fields,
    });
  }

  /** Runs workers until `isDone` is true. */
  async work(
    count: number,
    options: Omit<ShareWorkerOptions, keyof ShareMembership | 'leader'>,
  ): Promise<void> {
    const leader = (): string | undefined => (this.leaderId() < 0 ? undefined : this.address);
    const partitions = [this.keys[0]!];
    await Promise.all(
      span(0, count).map((index) =>
        runShareWorker(this.ports, { groupId, memberId: `worker-${index}`, partitions, leader, ...options }),
      ),
    );
  }

  async describe(
    group: string = groupId,
    address: string = this.address,
    key: SharePartitionKey = this.keys[0]!,
  ): Promise<DescribeSharePartitionsResponsePartition> {
    const request = { groupId: group, partitions: [key] };
    const asked = { api: describeSharePartitionsApi, version: 0, request, timeoutMs: 10_000 };
    return (await askBroker(this.ports, address, asked)).partitions[0]!;
  }
}
