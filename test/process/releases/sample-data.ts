/** Writes data of many kinds with kafkajs, and remembers what was acknowledged. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs, { type Kafka, type Producer } from 'kafkajs';
import { createTopics, deleteTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { alterConfigs, type ConfigResource } from '../../../client/admin/configs.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { record } from '../../support/wire/batch.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { type Contents, lineOf, recordsOf } from './contents.ts';

export type Settings = Readonly<Record<string, string>>;

export class SampleData {
  readonly #client: Cluster;
  readonly #kafka: Kafka;
  readonly #replicationFactor: number;
  /** It is idempotent, and continues its sequence after each restart of the brokers. */
  readonly #producer: Producer;
  /** The committed records, by names such as `orders-0`. */
  readonly #records = new Map<string, string[]>();
  readonly #settings = new Map<string, Settings>();

  constructor(client: Cluster, kafka: Kafka, replicationFactor = 1) {
    this.#client = client;
    this.#kafka = kafka;
    this.#replicationFactor = replicationFactor;
    this.#producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  }

  async create(name: string, partitions: number, settings: Settings = {}): Promise<void> {
    const configs = new Map(Object.entries(settings));
    const topic = { name, partitions, replicationFactor: this.#replicationFactor, configs };
    const [created] = await createTopics(this.#client, [topic]);
    assert.equal(created?.error, undefined);
    this.#settings.set(`topic ${name}`, settings);
  }

  async set(resource: ConfigResource, settings: Settings): Promise<void> {
    await alterConfigs(this.#client, resource, { set: new Map(Object.entries(settings)), remove: [] });
    const name = `${resource.type} ${resource.name}`;
    this.#settings.set(name, { ...this.#settings.get(name), ...settings });
  }

  /** Writes one batch. Each second batch of a partition is compressed. */
  async write(
    topic: string,
    partition: number,
    values: Readonly<Record<string, string | null>>,
  ): Promise<void> {
    const lines = this.#records.get(`${topic}-${partition}`) ?? [];
    this.#records.set(`${topic}-${partition}`, lines);
    const timestamp = Date.now();
    const records = Object.entries(values).map(([key, text]) => ({
      key: Buffer.from(key),
      value: text === null ? null : Buffer.from(text),
    }));
    const { GZIP, None } = kafkajs.CompressionTypes;
    const [result] = await this.#producer.send({
      topic,
      compression: lines.length % 2 === 1 ? GZIP : None,
      messages: records.map((one) => ({
        ...one,
        partition,
        timestamp: String(timestamp),
        headers: { from: 'ü' },
      })),
    });
    const headers = [{ key: 'from', value: Buffer.from('ü') }];
    lines.push(
      ...records.map((one, at) =>
        lineOf({ ...one, headers, timestamp, offset: Number(result!.baseOffset) + at }),
      ),
    );
  }

  async writeAll(): Promise<void> {
    await this.#producer.connect();
    await this.create('orders', 3, { 'segment.bytes': '1048576', 'retention.ms': '-1' });
    for (const partition of [0, 1, 2])
      for (const round of [1, 2, 3])
        await this.write('orders', partition, { a: `${round}`, b: '', '': null });
    for (const fill of 'xyz') await this.write('orders', 0, { large: fill.repeat(700_000), after: fill });
    await this.#deleteSome();
    await this.#compact();
    await this.#commitOffsets();
    await this.set({ type: 'group', name: 'billing' }, { 'consumer.session.timeout.ms': '50000' });
    await this.set({ type: 'broker', name: '' }, { 'log.retention.ms': '86400000' });
  }

  /** The log of `orders-1` then starts in the middle of a batch, and `again` is the second topic with its name. */
  async #deleteSome(): Promise<void> {
    const admin = this.#kafka.admin();
    try {
      await admin.connect();
      await admin.fetchTopicOffsets('orders');
      await admin.deleteTopicRecords({ topic: 'orders', partitions: [{ partition: 1, offset: '4' }] });
    } finally {
      await admin.disconnect();
    }
    this.#records.get('orders-1')!.splice(0, 4);
    await this.create('again', 1);
    // Another producer writes it, because kafkajs would keep the old partitions of the topic.
    const other = this.#kafka.producer();
    await other.connect();
    await other.send({ topic: 'again', messages: [{ value: 'first life' }] });
    await other.disconnect();
    await deleteTopics(this.#client, ['again']);
    await this.create('again', 2);
    this.#records.set('again-0', []);
    await this.write('again', 1, { second: 'life' });
  }

  /** Afterwards each key has one record, so a later compaction changes nothing. */
  async #compact(): Promise<void> {
    await this.create('prices', 1, {
      'cleanup.policy': 'compact',
      'segment.ms': '50',
      'min.cleanable.dirty.ratio': '0.0',
    });
    await this.write('prices', 0, { a: '1', b: '1', c: '1' });
    await this.write('prices', 0, { a: '2', b: null });
    await sleep(100);
    await this.write('prices', 0, { d: '1' });
    this.#records.get('prices-0')!.splice(0, 2);
    const read = (): ReturnType<typeof recordsOf> =>
      recordsOf(this.#client, { topic: 'prices', partition: 0, readCommitted: false });
    await eventually(read, ({ records }) => records.length === 4);
  }

  async #commitOffsets(): Promise<void> {
    const member = this.#kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    let hasJoined = false;
    member.on(member.events.GROUP_JOIN, () => (hasJoined = true));
    try {
      await member.subscribe({ topic: 'orders' });
      await member.run({ autoCommit: false, eachMessage: () => Promise.resolve() });
      // `run` also resolves if the coordinator of a new cluster is not ready. kafkajs then joins later.
      await eventually(
        () => Promise.resolve(hasJoined),
        (isMember) => isMember,
      );
      await member.commitOffsets(
        [0, 1, 2].map((partition) => ({ topic: 'orders', partition, offset: '5', metadata: 'año' })),
      );
    } finally {
      await member.disconnect();
    }
  }

  /** Asserts that `contents` has all records, offsets and settings that were acknowledged. */
  assertIn({ partitions, groups, settings }: Contents): void {
    for (const [name, lines] of this.#records) assert.deepEqual(partitions[name]?.committed, lines, name);
    for (const [name, values] of this.#settings) assert.partialDeepStrictEqual(settings[name], values, name);
    const offsets = [0, 1, 2].map((partition) => ({
      topic: 'orders',
      partition,
      offset: 5,
      metadata: 'año',
    }));
    assert.deepEqual(groups['billing'], offsets);
  }

  close(): Promise<void> {
    return this.#producer.disconnect();
  }
}

/** Writes one batch without keys. */
export async function writeValues(
  client: Cluster,
  topic: string,
  values: readonly string[],
  partition = 0,
): Promise<void> {
  await client.routeWhenReady(topic);
  await new ClusterClient(client).append(
    topic,
    values.map((value) => record(value, { timestamp: Date.now() })),
    partition,
  );
}

/** Settings of brokers that make the data quick to write. */
export const quickSettings: Settings = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '3',
  'log.cleaner.backoff.ms': '100',
};
