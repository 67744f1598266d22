/** Reads payments in the group `ledger`, and checks that the payments of each account arrive in order, with none missing. */
import { Kafka, logLevel } from 'kafkajs';

const brokers = process.env['KAFKA_BOOTSTRAP_SERVERS'] ?? '127.0.0.1:9192,127.0.0.1:9292,127.0.0.1:9392';

const kafka = new Kafka({ clientId: 'ledger', brokers: brokers.split(','), logLevel: logLevel.NOTHING });
const consumer = kafka.consumer({ groupId: 'ledger', maxWaitTimeInMs: 500 });
consumer.on(consumer.events.CRASH, ({ payload }) => console.error(payload.error.message));

const lastOffsetOfPartition = new Map<number, number>();
const lastNumberOfAccount = new Map<string, number>();
let read = 0;
let outOfOrder = 0;

await consumer.subscribe({ topic: 'payments', fromBeginning: true });
await consumer.run({
  // The client commits an offset after this function has handled its record.
  eachMessage: async ({ partition, message }) => {
    // If a broker fails before a commit, the group gets the uncommitted records again.
    const offset = Number(message.offset);
    if (offset <= (lastOffsetOfPartition.get(partition) ?? -1)) return;
    lastOffsetOfPartition.set(partition, offset);

    const account = String(message.key);
    const { number } = JSON.parse(String(message.value)) as { number: number };
    const last = lastNumberOfAccount.get(account);
    if (last !== undefined && number !== last + 1) outOfOrder++;
    lastNumberOfAccount.set(account, number);
    read++;
  },
});
setInterval(() => console.log(`${read} payments read, ${outOfOrder} out of order`), 1000);

// A consumer that leaves its group does not make the next one wait for its session timeout.
const stop = (): void => void consumer.disconnect().then(() => process.exit());
process.once('SIGINT', stop);
process.once('SIGTERM', stop);
