/** Row 78: the time that a test waits for a broker of its own, from the call that starts it to the first record that a group reads. */
import { Kafka, logLevel, Partitioners } from 'kafkajs';

import { start } from '../../test/process/testing/library.ts';
import type { Experiment } from '../experiment.ts';
import type { Side } from '../side.ts';

const partitions = 6;

interface Started {
  readonly bootstrap: string;
  readonly topic: string;
  readonly remove: () => Promise<void>;
}

async function startWithTopic(side: Side): Promise<Started> {
  if (side.kind === 'caudal') {
    const kafka = await start({ topics: { orders: partitions } });
    return { bootstrap: kafka.bootstrapServers, topic: 'orders', remove: () => kafka.stop() };
  }
  // The same as in `startBroker`. Both sides also have no initial delay of groups.
  const broker = await side.fresh({ settings: { 'offsets.topic.num.partitions': '1' } });
  const topic = await broker.createTopic({ partitions, regime: side.defaultRegime });
  return { bootstrap: broker.peer.bootstrap, topic, remove: () => broker.peer.remove() };
}

/** Returns the time at which the group had the record. */
async function sendAndRead({ bootstrap, topic }: Started): Promise<number> {
  // With the default back-off, the result would depend on the moment of a retry.
  const retry = { initialRetryTime: 10, maxRetryTime: 10, retries: 3_000 };
  const client = new Kafka({
    brokers: [bootstrap],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 60_000,
    retry,
  });
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const consumer = client.consumer({ groupId: 'test', maxWaitTimeInMs: 100, retry });
  const read = Promise.withResolvers<number>();
  consumer.on('consumer.crash', ({ payload }) => payload.restart || read.reject(payload.error));
  try {
    await producer.connect();
    await producer.send({ topic, messages: [{ value: 'first' }] });
    await consumer.subscribe({ topic, fromBeginning: true });
    const running = consumer.run({ eachMessage: async () => read.resolve(performance.now()) });
    return (await Promise.all([read.promise, running]))[0];
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
  }
}

export const testBroker: Experiment = {
  name: 'a broker inside a test',
  how: 'time from the call of `startBroker` until a group of kafkajs has read the first record of a new topic with 6 partitions. Kafka starts on a copy of a formatted folder, without a container. Both have one partition of `__consumer_offsets`, and no initial delay of groups. `startBroker` sets write-ahead files of 4 MiB',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  measures: [
    {
      key: 'testBroker',
      row: 78,
      unit: 'ms',
      metric: 'start in a test to first record of a group',
      target: { ratio: 'at most', value: 0.05 },
      limit:
        '`startBroker` starts two Node processes one after the other: `caudal dev`, which supervises, and the broker. Most of the time is the start of Node and the loading of code, twice. The broker then syncs the files of its new data folder one by one.',
    },
  ],
  run: async (side) => {
    const called = performance.now();
    const started = await startWithTopic(side);
    try {
      return { figures: { testBroker: (await sendAndRead(started)) - called } };
    } finally {
      await started.remove();
    }
  },
};
