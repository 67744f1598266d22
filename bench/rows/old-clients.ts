/** Rows 99 and 100: clients of Kafka 0.10, whose records both brokers must convert. Kafka 4 refuses them, so the peer is Kafka 3.9.1. */
import { startOldKafka } from '../../test/support/programs/old-kafka.ts';
import { AdminClient } from '../admin-client.ts';
import type { Experiment, Reading, Size } from '../experiment.ts';
import { fetchLoad, type ProduceLoad, produceLoad } from '../load-tools.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';
import { kafkaJvmFlags, type Side } from '../side.ts';

const partitions = 16;
export const oldKafka = 'Apache Kafka 3.9.1';
export const filledTopic = 'filled';
const filledBytes = 200e6;
const batches = { ...batchOf16Kilobytes, partitions, depth: 2, connections: 4 };
const singleRecords = { partitions, depth: 5, connections: 4 };

interface ConvertingBroker {
  readonly port: number;
  /** Settings with which a topic is acknowledged from the page cache. */
  readonly topicConfig: Readonly<Record<string, string>>;
  remove(): Promise<void>;
}

async function start(side: Side): Promise<ConvertingBroker> {
  if (side.kind === 'caudal') {
    const { port, peer } = await side.fresh();
    return { port, topicConfig: { 'flush.mode': 'replicated' }, remove: () => peer.remove() };
  }
  const kafka = await startOldKafka({ version: '3.9.1', jvmFlags: kafkaJvmFlags });
  return { port: Number(kafka.bootstrap.split(':')[1]), topicConfig: {}, remove: () => kafka.remove() };
}

export async function withAdmin(
  broker: ConvertingBroker,
  use: (client: AdminClient) => Promise<unknown>,
): Promise<void> {
  const client = await AdminClient.connect(broker.port);
  try {
    await use(client);
  } finally {
    client.close();
  }
}

export const createTopic = (broker: ConvertingBroker, name: string): Promise<void> =>
  withAdmin(broker, (client) => client.createTopic(name, { partitions, configs: broker.topicConfig }));

let topicCount = 0;

async function measure(broker: ConvertingBroker, { seconds, bytesMax }: Size): Promise<Reading> {
  const topic = `written-${++topicCount}`;
  await createTopic(broker, topic);
  const write = (load: Omit<ProduceLoad, 'topic'>): ReturnType<typeof produceLoad> =>
    produceLoad(broker.port, { ...load, topic, seconds, maxBytes: bytesMax, old: true });
  const batched = await write(batches);
  const single = await write(singleRecords);
  const read = await fetchLoad(broker.port, {
    topic: filledTopic,
    partitions,
    seconds,
    loop: true,
    old: true,
  });
  return {
    figures: {
      oldProducerBatched: batched.recordsPerSecond,
      oldProducerSingle: single.recordsPerSecond,
      oldConsumer: read.records / read.seconds,
    },
    clientCpu: Math.max(batched.clientCpu, single.clientCpu, read.clientCpu),
    cleanUp: () => withAdmin(broker, (client) => client.deleteTopic(topic)),
  };
}

/** Starts a broker, and writes `filledTopic` in the new format. */
export async function startConverting(side: Side, { bytesMax }: Size): Promise<ConvertingBroker> {
  const broker = await start(side);
  await createTopic(broker, filledTopic);
  const maxBytes = Math.min(filledBytes, bytesMax);
  await produceLoad(broker.port, { ...batches, topic: filledTopic, seconds: 120, maxBytes });
  return broker;
}

const brokers = new Map<Side, ConvertingBroker>();

async function brokerOf(side: Side, size: Size): Promise<ConvertingBroker> {
  const broker = brokers.get(side) ?? (await startConverting(side, size));
  brokers.set(side, broker);
  return broker;
}

const level = { unit: 'records/s', target: { ratio: 'at least', value: 1 } } as const;

export const oldClients: Experiment = {
  name: 'clients of Kafka 0.10',
  peer: oldKafka,
  how:
    'one broker, records of 100 B without compression, 16 partitions. Row 99 sends Produce v2 over four connections: sets of 150 messages' +
    ' at depth 2, and single messages at depth 5. Row 100 reads what a new producer has written, by Fetch v3 in responses of 8 MB',
  regime: 'page cache',
  usesSharedBrokers: false,
  keepsOwnBrokers: true,
  measures: [
    {
      ...level,
      key: 'oldProducerBatched',
      row: 99,
      metric: 'old producer, 150 records a request',
      limit:
        'About 40 % of the CPU time is the conversion thread, most of it the CRC-32 of each message in JavaScript. A native call costs twice as much for so short a message. The event loop also copies each request for the thread. Copying by words gains nothing.',
    },
    { ...level, key: 'oldProducerSingle', row: 99, metric: 'old producer, one record a request' },
    {
      ...level,
      key: 'oldConsumer',
      row: 100,
      metric: 'old consumer',
      limit:
        'A response is read, converted and sent one step after the other. About half of the CPU time is the conversion, above all the CRC-32 of each message in JavaScript; reading by words would save a quarter of that checksum. A quarter is the collection of garbage, which the new buffers of each response cause. Earlier collections of young objects gain nothing.',
    },
  ],
  run: async (side, size) => measure(await brokerOf(side, size), size),
  async finish() {
    await Promise.all(Array.from(brokers.values(), (broker) => broker.remove()));
    brokers.clear();
  },
};
