/**
 * A cluster whose topics are deleted, undeleted and purged under a few names, also in the middle of transactions. A model has what each
 * topic id must contain. The invariant: a topic that is not purged has exactly its own records, configuration and committed offset.
 */
import assert from 'node:assert/strict';
import { configResourceType, configValuesOf } from '../../../broker/core/metadata/configs.ts';
import { storedTopic } from '../../../broker/core/metadata/topics.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { deleteTopicsApi, deleteTopicsRequest } from '../../../common/protocol/generated/delete-topics.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { purgeTopic, undeleteTopic } from '../../../client/admin/deleted-topics.ts';
import { ApiError } from '../../../client/errors.ts';
import { commitOffsets, committedOffsets } from '../../../client/groups/group-offsets.ts';
import { FaultyCluster, orders } from '../cluster/faulty-cluster.ts';
import { servedRecords } from '../world/served-records.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { simProducer } from '../transactions/sim-producer.ts';

const names = [orders.topic, 'invoices'];
const groupId = 'billing';
const deletedMax = 3;
const pauseMsMax = 400;
const ownConfig = 'retention.bytes';

interface ModelTopic {
  readonly id: TopicId;
  /** Undefined while it is deleted. */
  name: string | undefined;
  readonly configValue: string;
  /** Of partition 0. */
  readonly values: string[];
  offset: number | undefined;
}

const hasCode = (error: unknown, code: number): boolean => error instanceof ApiError && error.code === code;

export class UndeletingCluster extends FaultyCluster {
  #topics: ModelTopic[] = [];
  readonly #reader = this.clientMachine(11);
  readonly #writer = this.client(12);
  readonly #steps = this.prng.fork();
  #working: Promise<void> | undefined;
  #count = 0;
  #checkedRecords = 0;
  /** Brokers may have purged deleted topics. */
  hasFullDisks = false;

  constructor(world: SimWorld, brokers: number) {
    super(world, brokers, 1, [
      'caudal.topic.undelete.ms=86400000',
      'log.flush.offset.checkpoint.interval.ms=3000',
    ]);
  }

  async begin(): Promise<void> {
    await this.untilFormed();
    await this.#create(orders.topic);
    await this.#write(this.#topics[0]!);
    this.#working = this.#work();
    this.world.watch(this.#working);
  }

  async #work(): Promise<void> {
    const prng = this.#steps;
    while (!this.isSettling) {
      const name = prng.pick(names);
      const topic = this.#topics.find((one) => one.name === name);
      const deleted = this.#topics.filter((one) => one.name === undefined);
      if (deleted.length > deletedMax) await this.#purge(prng.pick(deleted));
      else if (topic === undefined)
        await (deleted.length > 0 && prng.chance(0.6)
          ? this.#undelete(prng.pick(deleted), name)
          : this.#create(name));
      else if (prng.chance(0.35)) await this.#write(topic);
      else if (prng.chance(0.3)) await this.#deleteInTransaction(topic);
      else await this.#delete(topic);
      if (prng.chance(0.5)) await this.world.sleep(prng.below(pauseMsMax));
    }
  }

  /** Clients use names, so they wait until the brokers that run agree on them. Deletions and undeletes do not wait. */
  #untilKnown({ id, name }: ModelTopic): Promise<void> {
    const knows = (): boolean =>
      this.brokers.length > 0 &&
      this.brokers.every(({ metadata }) => metadata.image().topics.visibleById.get(id)?.name === name);
    return this.until(`all brokers know ${name}`, knows);
  }

  async #create(name: string): Promise<void> {
    const configValue = String(1e9 + this.#count++);
    const topic = {
      name,
      partitions: orders.partitions,
      replicationFactor: 3,
      configs: new Map([[ownConfig, configValue]]),
    };
    const created = (): TopicId | undefined =>
      this.brokers
        .map(({ metadata }) => metadata.image())
        .find(
          ({ configs }) =>
            configValuesOf(configs, configResourceType.topic, name).get(ownConfig) === configValue,
        )
        ?.topics.visibleByName.get(name)?.id;
    // The result of a request may be lost. The metadata shows it.
    while (created() === undefined) {
      await this.admin.cluster.retry(() => createTopics(this.admin.cluster, [topic]));
      if (created() === undefined) await this.world.sleep(pauseMsMax);
    }
    this.#topics.push({ id: created()!, name, configValue, values: [], offset: undefined });
  }

  async #write(topic: ModelTopic): Promise<void> {
    await this.#untilKnown(topic);
    const value = `record-${this.#count++}`;
    await this.#writer.produce(topic.name!, [value]);
    topic.values.push(value);
    topic.offset = this.#count;
    const offsets = [{ topic: topic.name!, partition: 0, offset: topic.offset }];
    const { cluster } = this.#writer;
    await cluster.retry(async () => {
      const [failure] = await commitOffsets(cluster, groupId, offsets);
      if (failure !== undefined) throw failure;
    });
  }

  async #deleteInTransaction(topic: ModelTopic): Promise<void> {
    await this.#untilKnown(topic);
    const name = topic.name!;
    const offset = this.#count++;
    const value = `transaction-${offset}`;
    const producer = simProducer(this.#writer.cluster, value);
    const identity = await producer.init({ timeoutMs: 900_000 });
    await producer.produce(identity, { topic: name, value });
    await producer.commitOffset(identity, { groupId, topic: name, offset });
    await this.#delete(topic);
    if (this.#steps.chance(0.5)) await this.#create(name);
    if (this.#steps.chance(0.3) && this.#topics.every((one) => one.name !== 'invoices'))
      await this.#undelete(topic, 'invoices');
    const commits = this.#steps.chance(0.7);
    await producer.end(identity, commits);
    if (!commits) return;
    topic.values.push(value);
    topic.offset = offset;
  }

  async #delete(topic: ModelTopic): Promise<void> {
    const { cluster } = this.admin;
    const request = deleteTopicsRequest({ topics: [{ name: null, topicId: topic.id }], timeoutMs: 5_000 });
    await cluster.retry(async () => {
      const { errorCode: code, errorMessage } = (await cluster.askAdmin(deleteTopicsApi, request))
        .responses[0]!;
      if (code !== errorCode.NONE && code !== errorCode.UNKNOWN_TOPIC_ID)
        throw new ApiError(code, topic.id, errorMessage);
    });
    topic.name = undefined;
  }

  async #undelete(topic: ModelTopic, name: string): Promise<void> {
    try {
      await undeleteTopic(this.admin.cluster, topic.id, name);
      topic.name = name;
    } catch (error) {
      if (!this.hasFullDisks || !hasCode(error, errorCode.UNKNOWN_TOPIC_ID)) throw error;
      this.#topics = this.#topics.filter((other) => other !== topic);
    }
  }

  async #purge(topic: ModelTopic): Promise<void> {
    await purgeTopic(this.admin.cluster, topic.id).catch((error: unknown) => {
      // An earlier attempt has purged it.
      if (!hasCode(error, errorCode.UNKNOWN_TOPIC_ID)) throw error;
    });
    this.#topics = this.#topics.filter((other) => other !== topic);
  }

  async settle(): Promise<number> {
    this.endFaults();
    await this.until('all brokers serve', () => this.brokers.length === this.servers.length);
    await this.#working;
    for (const topic of this.#topics.filter(({ name }) => name === undefined))
      await this.#undelete(topic, `restored-${this.#count++}`);
    await this.untilWhole();
    for (const topic of this.#topics) await this.#check(topic);
    const known = new Set(this.#topics.map(({ id }) => id));
    assert.deepEqual(
      this.topics.filter(({ id, name }) => !known.has(id) && !name.startsWith('__')),
      [],
    );
    return this.#checkedRecords;
  }

  async #check({ id, name, values, offset, configValue }: ModelTopic): Promise<void> {
    const copies = () =>
      this.servers.flatMap(({ serving, machine: { address } }) => {
        const replica = serving?.replicas.visibleTopicById(id)?.replicas[0];
        return replica === undefined ? [] : [{ address, replica }];
      });
    const ends = (): ReadonlySet<number> =>
      new Set(copies().flatMap(({ replica }) => [replica.lastStableOffset, replica.stored.log.logEndOffset]));
    await this.until(`all transactions end in ${name}`, () => ends().size === 1);
    await this.until(`the folders of ${name} have its name`, () =>
      copies().every(({ replica }) => replica.stored.log.directory === `/data/${name}-0`),
    );
    for (const { address, replica } of copies()) {
      const served = await servedRecords(this.#reader.ports, address, replica);
      assert.deepEqual(
        served.map(([, value]) => value),
        values,
        `${name} has other records on ${address}`,
      );
    }
    const { configs, topics } = this.brokers[0]!.metadata.image();
    assert.equal(storedTopic(topics, id)?.name, name);
    assert.deepEqual(
      [...configValuesOf(configs, configResourceType.topic, name!)],
      [[ownConfig, configValue]],
    );
    const committed = (await committedOffsets(this.admin.cluster, groupId)).filter(
      ({ topic }) => topic === name,
    );
    assert.deepEqual(
      committed.map((one) => Number(one.offset)),
      offset === undefined ? [] : [offset],
      `${name} has another offset`,
    );
    this.#checkedRecords += values.length;
  }
}
