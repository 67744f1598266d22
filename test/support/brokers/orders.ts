/** A topic with one partition, whose records are the numbers from 0 on. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { openBatch } from '../../../client/batch-decoder.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Consumer } from '../../../client/consumer.ts';
import { latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import type { ClientPorts } from '../../../client/ports.ts';
import { Producer } from '../../../client/producer.ts';
import { describeTopics, type PartitionDescription } from '../../../client/admin/topics.ts';
import { ownClient } from '../own-client.ts';
import { patienceMs } from '../patience.ts';
import { mustHold } from '../violation.ts';

export const topic = 'orders';

export class Orders {
  readonly client: Cluster;

  constructor(bootstrap: string, ports: ClientPorts = systemClientPorts()) {
    this.client = ownClient(bootstrap, { retryTimeoutMs: patienceMs, ports });
  }

  async create(replicationFactor: number): Promise<void> {
    const [created] = await createTopics(this.client, [
      { name: topic, partitions: 1, replicationFactor, configs: new Map() },
    ]);
    assert.equal(created?.error, undefined);
  }

  /** Writes the next numbers below `end`, and calls `after` after each. Resolves when all are acknowledged by all in-sync replicas. */
  async write(
    { from = 0, end }: { readonly from?: number; readonly end: number },
    after: (written: number) => Promise<void> = async () => {},
  ): Promise<void> {
    const producer = await Producer.open(this.client, topic, {
      acks: -1,
      codec: 'none',
      codecs: { crc32c: nodeCrc32c, compression: undefined },
      deliveryTimeoutMs: patienceMs,
      allowAutoTopicCreation: false,
    });
    for (let number = from; number < end; number++) {
      const value = Buffer.from(String(number));
      await producer.send(0, { key: null, value, headers: [], timestamp: Date.now() });
      await after(number);
      await sleep(1);
    }
    await producer.flush();
  }

  /** Checks that the partition has exactly the numbers below `end`, in order. All of them must have been acknowledged. */
  assertNumbers(end: number): Promise<void> {
    return mustHold('each acknowledged record is there once', async () => {
      const expected = Array.from({ length: end }, (_, number) => number);
      assert.deepEqual(await this.#numbers(), expected);
    });
  }

  /** Reads to the end of the log. A read up to an expected offset would hang after a loss, and miss a duplicate at the end. */
  async #numbers(): Promise<number[]> {
    const { client } = this;
    const ends = await listOffsets(client, { topic, partitions: [0], timestamp: latestTimestamp });
    const end = ends.get(0) ?? 0;
    const route = await client.routeWhenReady(topic);
    const consumer = new Consumer(client, route, {
      crc32c: nodeCrc32c,
      maxWaitMs: 100,
      readCommitted: false,
    });
    const values: number[] = [];
    for await (const { batch } of consumer.batches([{ partition: 0, start: 0, end }]))
      for (const { value } of await openBatch(batch, topic, nodeCompression))
        values.push(Number(Buffer.from(value ?? []).toString()));
    return values;
  }

  async partition(): Promise<PartitionDescription> {
    const [described] = await describeTopics(this.client, [topic]);
    return described!.topic!.partitions[0]!;
  }

  close(): void {
    this.client.close();
  }
}
