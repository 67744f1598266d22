/**
 * Replay after a bug fix: a broken version of a consumer wrote wrong invoices, but the log still has the orders. The program sets
 * the offsets of the group back to the time of the bad release. The fixed version then reads again from there, but nothing older.
 *
 * `--too-late` sets them back to a time after the bad release: then some invoices stay wrong.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Producer, stringSerializers } from '@platformatic/kafka';
import { type Consumer, Kafka, logLevel } from 'kafkajs';

const brokers = (process.env['KAFKA_BOOTSTRAP_SERVERS'] ?? '127.0.0.1:9092').split(',');
const kafka = new Kafka({ clientId: 'replay', brokers, logLevel: logLevel.NOTHING });
const topic = `orders-${Date.now().toString(36)}`;
const groupId = `${topic}-invoices`;
const ordersADay = 200;
const taxPercent = 20;

interface Order {
  readonly id: number;
  readonly net: number;
}
type Version = (order: Order) => number;
/** Version 2 has the bug: it does not add the tax. */
const versions = {
  v1: ({ net }: Order) => net + (net * taxPercent) / 100,
  v2: ({ net }: Order) => net,
  v3: ({ net }: Order) => net + (net * taxPercent) / 100,
} satisfies Record<string, Version>;

/** Output of the consumer: the gross amount per order. A second invoice for an order replaces the first one. */
const invoices = new Map<number, number>();
const orders: Order[] = [];

/** Produces the orders of one day. The timestamp of a record is the time of its order. */
async function produceDay(): Promise<void> {
  const day = Array.from({ length: ordersADay }, (_, at) => ({ id: orders.length + at, net: 100 + at }));
  // The producer of kafkajs can lose records that it sends to several partitions at once, so another client writes them.
  const producer = new Producer({
    clientId: 'replay',
    bootstrapBrokers: brokers,
    serializers: stringSerializers,
  });
  const messages = day.map((order) => ({ topic, key: String(order.id), value: JSON.stringify(order) }));
  await producer.send({ acks: -1, messages });
  await producer.close();
  orders.push(...day);
}

/** Returns true when the group has committed the end offset of every partition. */
async function isDone(): Promise<boolean> {
  const [committed] = await admin.fetchOffsets({ groupId, topics: [topic] });
  const ends = await admin.fetchTopicOffsets(topic);
  return ends.every(({ partition, high }) => {
    const own = committed!.partitions.find((one) => one.partition === partition);
    return Number(own?.offset ?? -1) >= Number(high);
  });
}

/** Runs one version of the consumer until it has read and committed all records. Returns the number of records that it read. */
async function runVersion(name: keyof typeof versions): Promise<number> {
  const consumer: Consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 200 });
  let read = 0;
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommitInterval: 100,
    eachMessage: ({ message }) => {
      const order = JSON.parse(message.value!.toString()) as Order;
      invoices.set(order.id, versions[name](order));
      read++;
      return Promise.resolve();
    },
  });
  while (!(await isDone())) await sleep(100);
  await consumer.disconnect();
  console.log(`${name} read ${read} orders; ${wrongInvoices().length} invoices are wrong`);
  return read;
}

const wrongInvoices = (): Order[] => orders.filter((order) => invoices.get(order.id) !== versions.v3(order));

const admin = kafka.admin();
await admin.connect();
await admin.createTopics({ topics: [{ topic, numPartitions: 4 }] });

await produceDay();
await runVersion('v1');
await sleep(50);
const badRelease = Date.now();
await produceDay();
await runVersion('v2');

// The group must have no members while its offsets are set. Members would continue from their old position.
const since = process.argv.includes('--too-late') ? Date.now() : badRelease;
const partitions = await admin.fetchTopicOffsetsByTimestamp(topic, since);
await admin.setOffsets({ groupId, topic, partitions });
console.log(`offsets of ${groupId} set back to ${new Date(since).toISOString()}`);
const again = await runVersion('v3');
await admin.disconnect();

const wrong = wrongInvoices();
if (wrong.length > 0 || again !== ordersADay) {
  console.log(`BROKEN: ${wrong.length} invoices are wrong after ${again} orders were read again`);
  process.exit(1);
}
console.log('OK: every invoice is right, and only the orders since the bad release were read again');
