/**
 * Copies records in transactions with kafkajs; see README.md. With a fifth argument, it kills itself in this transaction: after it has
 * written its records, and before the commit.
 */
import { Kafka, logLevel } from 'kafkajs';

const [bootstrap, transactionalId, source, target, killedIn] = process.argv.slice(2) as [
  string,
  string,
  string,
  string,
  string?,
];
let transactions = 0;

const kafka = new Kafka({
  brokers: bootstrap.split(','),
  logLevel: logLevel.ERROR,
  retry: { retries: 100, maxRetryTime: 500 },
});
const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
const consumer = kafka.consumer({ groupId: transactionalId, sessionTimeout: 6_000, heartbeatInterval: 500 });
consumer.on('consumer.crash', ({ payload }) => {
  console.error(payload.error.message);
  process.exit(1);
});

await producer.connect();
await consumer.connect();
await consumer.subscribe({ topics: [source], fromBeginning: true });
await consumer.run({
  autoCommit: false,
  eachBatchAutoResolve: false,
  async eachBatch(payload) {
    const { batch } = payload;
    const messages = batch.messages.slice(0, 50);
    const last = messages.at(-1);
    if (last === undefined) return;
    const transaction = await producer.transaction();
    try {
      // Write to only one partition in each call. With several, kafkajs can lose records when a leader changes.
      await transaction.send({
        topic: target,
        messages: messages.map(({ key, value }) => ({
          key,
          value: Buffer.concat([Buffer.from('done:'), value ?? Buffer.alloc(0)]),
          partition: batch.partition,
        })),
      });
      if (++transactions === Number(killedIn)) process.kill(process.pid, 'SIGKILL');
      const offset = String(BigInt(last.offset) + 1n);
      const topics = [{ topic: source, partitions: [{ partition: batch.partition, offset }] }];
      await transaction.sendOffsets({ consumerGroupId: transactionalId, topics });
      await transaction.commit();
    } catch (error) {
      await transaction.abort();
      throw error;
    }
    payload.resolveOffset(last.offset);
    console.log(messages.length);
    await payload.heartbeat();
  },
});
