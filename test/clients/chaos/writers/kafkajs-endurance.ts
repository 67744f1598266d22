/** Writes with kafkajs until stdin ends, one request at a time; see README.md. */
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { headersOf, valueOf } from '../../../support/history/record-content.ts';
import { exitAfterOutput, say, WriterTask } from './writer-task.ts';

const { CompressionTypes, Kafka, logLevel } = kafkajs;
const recordsPerRequest = 24;

const task = new WriterTask('kafkajs');
const { name, baseTimestamp, recordsPerSecond, codec, targets } = task;

const kafka = new Kafka({
  clientId: name,
  brokers: [...task.bootstrapServers],
  logLevel: logLevel.NOTHING,
  connectionTimeout: 1_000,
  requestTimeout: 10_000,
  retry: { initialRetryTime: 20, maxRetryTime: 100, retries: 1_000_000 },
});
const producer = kafka.producer({
  allowAutoTopicCreation: false,
  retry: { retries: 1_000_000, maxRetryTime: 100 },
});

/** Sends the records from `first` on. A request has one batch per partition, so the offsets of each target are consecutive. */
async function send(first: number): Promise<void> {
  const numbers = Array.from({ length: recordsPerRequest }, (_, index) => first + index);
  const byTopic = new Map<string, number[]>();
  for (const n of numbers) {
    const { topic } = targets[n % targets.length] ?? { topic: '' };
    byTopic.set(topic, [...(byTopic.get(topic) ?? []), n]);
  }
  const answers = await producer.sendBatch({
    acks: -1,
    compression: codec === 'gzip' ? CompressionTypes.GZIP : CompressionTypes.None,
    topicMessages: [...byTopic].map(([topic, own]) => ({
      topic,
      messages: own.map((n) => ({
        partition: targets[n % targets.length]?.partition ?? 0,
        key: `${name}/${n}`,
        value: valueOf(name, n),
        headers: Object.fromEntries(headersOf(n)),
        timestamp: String(baseTimestamp + n),
      })),
    })),
  });
  const next = new Map(
    answers.map((each) => [`${each.topicName}:${each.partition}`, Number(each.baseOffset)]),
  );
  for (const n of numbers) {
    const target = targets[n % targets.length];
    const key = `${target?.topic}:${target?.partition}`;
    const offset = next.get(key);
    if (offset === undefined) {
      // If the leader of a partition changes, kafkajs may drop its records: it sends nothing to a broker that has already responded.
      say(`? ${key} has no response`);
      continue;
    }
    next.set(key, offset + 1);
    say(`+ ${n} ${offset}`);
  }
}

while (!task.hasEnded) {
  try {
    await producer.connect();
    break;
  } catch (error) {
    say(`? ${String(error)}`);
    await sleep(50);
  }
}
const started = performance.now();
for (let first = 0; !task.hasEnded; first += recordsPerRequest) {
  for (;;) {
    const early = first - ((performance.now() - started) / 1000) * recordsPerSecond;
    if (early > 0) await sleep((early / recordsPerSecond) * 1000);
    try {
      await send(first);
      break;
    } catch (error) {
      const { type, code } = error as { type?: string; code?: string | number };
      say(`? ${type ?? ''} ${code ?? ''} ${String(error)}`.replaceAll('\n', ' '));
      await sleep(20);
    }
  }
}
say('end');
exitAfterOutput();
