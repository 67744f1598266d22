/**
 * A producer and a consumer of kafkajs with their default settings. Arguments: address, topic, seconds, records per second (0: as many as
 * possible, with 64 sends in flight). Prints a line after a warm-up of the same length, and one line of JSON at the end.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';

const [address = '', topic = '', ...numbers] = process.argv.slice(2);
const [seconds = 0, rate = 0] = numbers.map(Number);
const recordBytes = 1000;

const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING });
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: topic });
await Promise.all([producer.connect(), consumer.connect()]);
await consumer.subscribe({ topic, fromBeginning: true });
const latencies: number[] = [];
await consumer.run({
  eachMessage: async ({ message }) => void latencies.push(performance.now() - message.value!.readDoubleLE()),
});

async function send(): Promise<void> {
  const value = Buffer.alloc(recordBytes);
  value.writeDoubleLE(performance.now());
  await producer.send({ topic, messages: [{ value }] });
}

async function sendForever(): Promise<never> {
  for (;;) await send();
}

await send();
const began = performance.now();
let sent = 0;
if (rate === 0) for (let senders = 0; senders < 64; senders++) void sendForever();
else
  setInterval(() => {
    for (; sent < ((performance.now() - began) * rate) / 1000; sent++) void send();
  }, 1);
await sleep(seconds * 1000);
latencies.length = 0;
console.log('warm');
await sleep(seconds * 1000);
const p99Ms = latencies.sort((left, right) => left - right)[Math.floor(latencies.length * 0.99)];
console.log(JSON.stringify({ p99Ms, megabytes: (latencies.length * recordBytes) / 1e6 }));
process.exit(0);
