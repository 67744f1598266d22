/** Sets up queues for tests. The topic and its share group have the same name. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';

import { createTopics } from '../../client/admin/admin.ts';
import { alterConfigs } from '../../client/admin/configs.ts';
import type { Cluster } from '../../client/cluster.ts';
import { Producer } from '../../client/producer.ts';
import type { ShareVerdict } from '../../client/share/leader-session.ts';
import { type QueuedRecord, ShareConsumer } from '../../client/share/share-consumer.ts';
import { resetShareOffsets } from '../../client/share/share-offsets.ts';
import { nodeCrc32c } from '../../common/os/checksum.ts';
import { nodeCompression } from '../../common/os/compression.ts';
import { ownClient } from './own-client.ts';
import { patienceMs } from './patience.ts';

const codecs = { crc32c: nodeCrc32c, compression: nodeCompression };

export interface QueueContent {
  readonly values: readonly string[];
  readonly timestamp?: number;
  /** They go to `dlq.NAME`, with or without a copy of the record. */
  readonly deadLetters?: 'copied' | 'bare';
  readonly settings?: Readonly<Record<string, string>>;
}

export async function createTopic(
  cluster: Cluster,
  name: string,
  partitions = 1,
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  const [created] = await createTopics(cluster, [
    { name, partitions, replicationFactor: -1, configs: new Map(Object.entries(configs)) },
  ]);
  assert.equal(created!.error, undefined);
}

/** Creates a topic with one partition, and a share group at its start. Each record has the header `trace`. */
export async function fillQueue(cluster: Cluster, name: string, content: QueueContent): Promise<void> {
  const { values, timestamp = Date.now(), deadLetters, settings = {} } = content;
  await createTopic(cluster, name);
  const set = new Map(Object.entries(settings));
  if (deadLetters !== undefined) {
    await createTopic(cluster, `dlq.${name}`, 1, { 'errors.deadletterqueue.group.enable': 'true' });
    set.set('errors.deadletterqueue.topic.name', `dlq.${name}`);
    set.set('errors.deadletterqueue.copy.record.enable', String(deadLetters === 'copied'));
  }
  if (set.size > 0) await alterConfigs(cluster, { type: 'group', name }, { set, remove: [] });
  const producer = await Producer.open(cluster, name, {
    acks: -1,
    codec: 'none',
    codecs,
    deliveryTimeoutMs: patienceMs,
  });
  const headers = [{ key: 'trace', value: Buffer.from('t1') }];
  for (const value of values)
    await producer.send(0, { key: null, value: Buffer.from(value), headers, timestamp });
  await producer.flush();
  assert.deepEqual(await resetShareOffsets(cluster, name, [{ topic: name, partition: 0, offset: 0 }]), []);
}

/** A member of a queue on connections of its own. */
export class QueueWorker {
  readonly #cluster: Cluster;
  readonly #consumer: ShareConsumer;

  private constructor(cluster: Cluster, consumer: ShareConsumer) {
    this.#cluster = cluster;
    this.#consumer = consumer;
  }

  static async start(bootstrap: string, name: string): Promise<QueueWorker> {
    const cluster = ownClient(bootstrap);
    const options = { groupId: name, memberId: randomUUID(), maxWaitMs: 100, ...codecs };
    return new QueueWorker(cluster, new ShareConsumer(cluster, await cluster.routeWhenReady(name), options));
  }

  /** Takes one record for each verdict. A record without a verdict stays locked. */
  async take(verdicts: readonly (ShareVerdict | undefined)[]): Promise<QueuedRecord[]> {
    const taken: QueuedRecord[] = [];
    while (taken.length < verdicts.length) {
      const delivery = await this.#consumer.poll(verdicts.length - taken.length);
      taken.push(...delivery.records);
      await delivery.acknowledge((one) => verdicts[taken.indexOf(one)]);
    }
    return taken;
  }

  async close(): Promise<void> {
    await this.#consumer.close();
    this.#cluster.close();
  }
}
