/**
 * Exactly once: a program reads payments and writes a receipt for each, in transactions that also commit its offsets. It is killed in the
 * middle of a transaction, and started again. A reader with `read_committed` finds each receipt once.
 *
 * `--read-uncommitted` reads all records, also those of the transaction that was never committed.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';

const bootstrap = process.env['KAFKA_BOOTSTRAP_SERVERS'] ?? '127.0.0.1:9092';
const readUncommitted = process.argv.includes('--read-uncommitted');
const run = Date.now().toString(36);
const source = `payments-${run}`;
const target = `receipts-${run}`;
const payments = Array.from({ length: 200 }, (_, number) => `payment-${number}`);
const killedIn = 2;

const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING });
const admin = kafka.admin();
await admin.connect();
const topics = [source, target].map((topic) => ({ topic, numPartitions: 1 }));
await admin.createTopics({ topics, waitForLeaders: true });
await admin.disconnect();
const producer = kafka.producer();
await producer.connect();
await producer.send({ topic: source, messages: payments.map((value) => ({ value })) });
await producer.disconnect();

/** Runs the processor until it ends, or until `left` payments are processed. Returns the number of processed payments. */
async function processPayments(left: number, ...more: string[]): Promise<number> {
  const args = ['--disable-warning=TimeoutNegativeWarning', 'kafkajs-processor.ts'];
  const child = spawn(process.execPath, [...args, bootstrap, run, source, target, ...more], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let count = 0;
  for await (const line of createInterface({ input: child.stdout })) {
    count += Number(line);
    if (count === left) child.kill('SIGKILL');
  }
  return count;
}
const first = await processPayments(payments.length, String(killedIn));
console.log(`the processor was killed in transaction ${killedIn}, after ${first} payments`);
const second = await processPayments(payments.length - first);
console.log(`a new one has processed the other ${second}`);

const receipts: string[] = [];
const consumer = kafka.consumer({ groupId: `reader-${run}`, readUncommitted });
await consumer.connect();
await consumer.subscribe({ topics: [target], fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => void receipts.push(String(message.value)) });
for (let before = -1; receipts.length < payments.length || receipts.length > before; await sleep(500))
  before = receipts.length;
await consumer.disconnect();

const twice = receipts.filter((receipt, at) => receipts.indexOf(receipt) !== at).length;
console.log(`${payments.length} payments, ${receipts.length} receipts`);
if (twice > 0) {
  console.log(`BROKEN: ${twice} receipts were read twice`);
  process.exit(1);
}
console.log('OK: each payment has one receipt');
