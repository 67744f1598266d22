/**
 * The foreign clients that npm brings write to three brokers, and the leader is killed during a send. Each acknowledged record is there
 * once, in order, and each client reads the records of both.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { Partitioners } from 'kafkajs';

import { topic } from '../../support/brokers/orders.ts';
import { patienceMs } from '../../support/patience.ts';
import { clientOf, receive } from '../testing/library.ts';
import { OrdersCluster } from './orders-cluster.ts';

const recordsOfEach = 100;
const retryMs = 200;
const retries = patienceMs / retryMs;

interface Writer {
  /** Resolves when all in-sync replicas have the record. */
  send(value: string): Promise<unknown>;
  close(): Promise<void>;
}

interface ForeignClient {
  writer(brokers: string[]): Promise<Writer>;
  /** Reads the first `count` values, as the member of a new group. */
  read(brokers: string[], count: number): Promise<string[]>;
}

const kafkajsOf = (brokers: string[]): ReturnType<typeof clientOf> =>
  clientOf(brokers, { retry: { retries, maxRetryTime: retryMs } });

const kafkajs: ForeignClient = {
  async writer(brokers) {
    const producer = kafkajsOf(brokers).producer({
      idempotent: true,
      createPartitioner: Partitioners.DefaultPartitioner,
      retry: { retries, maxRetryTime: retryMs },
    });
    await producer.connect();
    return {
      send: (value) => producer.send({ topic, messages: [{ value }] }),
      close: () => producer.disconnect(),
    };
  },
  read: (brokers, count) => receive(kafkajsOf(brokers), topic, count),
};

const platformaticOptions = { clientId: 'platformatic', retries, retryDelay: retryMs };

const platformatic: ForeignClient = {
  async writer(bootstrapBrokers) {
    const options = { ...platformaticOptions, bootstrapBrokers };
    const producer = new Producer({ ...options, idempotent: true, serializers: stringSerializers });
    return {
      send: (value) => producer.send({ messages: [{ topic, partition: 0, value }] }),
      close: () => producer.close(),
    };
  },
  async read(bootstrapBrokers, count) {
    const options = { ...platformaticOptions, bootstrapBrokers, maxWaitTime: 100 };
    const consumer = new Consumer({
      ...options,
      groupId: 'platformatic',
      deserializers: stringDeserializers,
    });
    const values: string[] = [];
    try {
      for await (const { value } of await consumer.consume({ topics: [topic], mode: 'earliest' }))
        if (values.push(value) === count) break;
    } finally {
      await consumer.close(true);
    }
    return values;
  },
};

const clients = Object.entries({ kafkajs, '@platformatic/kafka': platformatic });
const options = { timeout: 3 * patienceMs };

let cluster: OrdersCluster;
let written = 0;
const addresses = (): string[] => cluster.brokers.bootstrap.split(',');

before(async () => {
  cluster = await OrdersCluster.start();
});
after(() => cluster?.remove());

for (const [name, client] of clients)
  test(`${name} goes on after the death of the leader, and loses no record`, options, async (context) => {
    const writer = await client.writer(addresses());
    context.after(() => writer.close());
    const write = async (count: number): Promise<void> => {
      for (const end = written + count; written < end; written++) await writer.send(String(written));
    };
    await write(recordsOfEach / 2);
    const leader = cluster.brokers.broker(await cluster.leader());
    await Promise.all([write(1), leader.kill()]);
    await write(recordsOfEach / 2 - 1);
    await cluster.assertNumbers(written);
    await leader.start();
    await cluster.brokers.untilReplicated();
  });

for (const [name, client] of clients)
  test(`${name} reads the records of both clients in a group`, options, async () => {
    const expected = Array.from({ length: clients.length * recordsOfEach }, (_, number) => String(number));
    assert.equal(written, expected.length);
    assert.deepEqual(await client.read(addresses(), written), expected);
  });
