/** Topics that current clients have written, with features that old clients do not know. */
import kafkajs from 'kafkajs';
import { patienceMs } from '../../support/patience.ts';
import { until } from '../../support/until.ts';
import type { OldCodec } from './drivers.ts';
import type { OldFixture, PrintedRecord } from './fixture.ts';

export interface WrittenTopic {
  readonly topic: string;
  /** The records that an old consumer must get. */
  readonly records: readonly PrintedRecord[];
}

/** The time of the first record in the topic of `writeTransactions`. Each offset adds one second. */
export const firstTimestamp: number = Date.now() - 3_600_000;

/** Writes a committed and an aborted transaction, then another committed one. The records have headers, null keys and null values. */
export async function writeTransactions(fixture: OldFixture): Promise<WrittenTopic> {
  const topic = await fixture.createTopic('transactions');
  const record = (offset: number, key: string | null, value: string | null): PrintedRecord => ({
    partition: 0,
    offset,
    key,
    value,
    timestamp: firstTimestamp + offset * 1_000,
  });
  // The markers take the offsets 3, 5 and 7.
  const transactions = [
    {
      end: 'commit',
      records: [record(0, 'a', 'first'), record(1, null, 'no key'), record(2, 'no value', null)],
    },
    { end: 'abort', records: [record(4, 'b', 'aborted')] },
    { end: 'commit', records: [record(6, 'c', 'last')] },
  ] as const;
  const kafka = new kafkajs.Kafka({
    brokers: [fixture.bootstrap],
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: patienceMs,
    requestTimeout: patienceMs,
    retry: { retries: 100, maxRetryTime: 1_000 },
  });
  const producer = kafka.producer({ transactionalId: topic, transactionTimeout: 5 * patienceMs });
  await producer.connect();
  for (const { end, records } of transactions) {
    const transaction = await producer.transaction();
    const messages = records.map(({ key, value, timestamp }) => ({
      key,
      value,
      timestamp: String(timestamp),
      headers: { trace: 'abc' },
    }));
    await transaction.send({ topic, messages });
    await transaction[end]();
  }
  await producer.disconnect();
  return { topic, records: transactions.flatMap(({ records }) => [...records]) };
}

/** Lines for `writeWithKcat`. The values are long, because librdkafka does not compress a batch that would not get smaller. */
export function compressibleLines(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `key-${index}:${`value-${index}`.padEnd(200, '.')}`);
}

/** Writes records with a header. Partition n has the codec n of the list. */
export async function writeCodecs(fixture: OldFixture, codecs: readonly OldCodec[]): Promise<WrittenTopic> {
  const topic = await fixture.createTopic('codecs', codecs.length);
  for (const [partition, codec] of codecs.entries()) {
    await fixture.writeWithKcat(topic, compressibleLines(500), [
      '-p',
      String(partition),
      '-z',
      codec,
      '-H',
      'trace=abc',
    ]);
  }
  return { topic, records: await fixture.readWithKcat(topic) };
}

/** Writes a compacted topic, and waits until compaction has left a gap in a batch and has emptied another batch. */
export async function writeCompacted(fixture: OldFixture): Promise<WrittenTopic> {
  const configs = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'segment.ms': '100' };
  const topic = await fixture.createTopic('compacted', 1, configs);
  const padding = '.'.repeat(200);
  const write = (...keys: string[]): Promise<void> =>
    fixture.writeWithKcat(
      topic,
      keys.map((key) => `${key}:${padding}`),
      ['-z', 'gzip', '-X', 'enable.idempotence=true'],
    );
  await write('kept-1', 'replaced-1', 'kept-2');
  await write('replaced-2', 'replaced-3');
  await write('replaced-1', 'replaced-2', 'replaced-3');
  let records: PrintedRecord[] = [];
  let later = 0;
  await until(
    'compaction removes the replaced records',
    async () => {
      // Only a later record closes the active segment.
      await write(`later-${later++}`);
      records = await fixture.readWithKcat(topic);
      return records.filter(({ key }) => key?.startsWith('replaced')).length === 3;
    },
    { pauseMs: 500 },
  );
  return { topic, records };
}
