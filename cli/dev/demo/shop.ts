/** The topics and groups of the demo: an invented web shop. Rates depend only on the time, so the history and the live traffic fit together. */
import { randomBytes, randomInt, randomUUID } from 'node:crypto';

import { partitionForKey } from '../../../common/base/hash/murmur2.ts';
import type { NewRecord } from '../../../client/batch-encoder.ts';

export const minuteMs = 60_000;
export const hourMs: number = 60 * minuteMs;

export interface DemoTopic {
  readonly name: string;
  readonly partitions: number;
  readonly configs: Readonly<Record<string, string | number>>;
  /** With it, records are written in transactions, and this share of them is aborted. */
  readonly abortedShare?: number;
  /** Records a second in one partition. */
  rate(timeMs: number, partition: number): number;
  record(timeMs: number, partition: number): NewRecord;
}

export interface DemoGroup {
  readonly groupId: string;
  readonly topic: string;
  /** The client IDs. A group without members keeps its first offsets, so a user can reset them. */
  readonly members: readonly string[];
  /** The age of the next record that the group reads. It grows more slowly than the time. */
  lagMs(timeMs: number, runningMs: number): number;
}

export const pick = <T>(values: readonly T[]): T => values[randomInt(values.length)]!;
/** Between 0 and 1. */
const wave = (timeMs: number, periodMs: number, shift = 0): number =>
  (1 + Math.sin((2 * Math.PI * timeMs) / periodMs + shift)) / 2;
/** Near 1 for a short part of each period, and near 0 otherwise. */
const burst = (timeMs: number, periodMs: number, shift = 0): number => wave(timeMs, periodMs, shift) ** 40;
export const visitors = (timeMs: number): number =>
  0.2 + wave(timeMs, 5 * hourMs) + 0.3 * wave(timeMs, 47 * minuteMs);

/** A number above 2^53, which a reader that uses doubles would round. */
export const largeId = (timeMs: number): bigint => (BigInt(timeMs) << 22n) + BigInt(randomInt(1 << 22));

/** JSON in which a bigint is a number with all its digits. */
const json = (value: object): string =>
  JSON.stringify(value, (_, field: unknown) => (typeof field === 'bigint' ? `#${field}` : field)).replaceAll(
    /"#(\d+)"/g,
    '$1',
  );

export function recordOf(
  timestamp: number,
  key: string | null,
  value: string | Uint8Array | null,
  headers: Readonly<Record<string, string>> = {},
): NewRecord {
  return {
    timestamp,
    key: key === null ? null : Buffer.from(key),
    value: typeof value === 'string' ? Buffer.from(value) : value,
    headers: Object.entries(headers).map(([name, text]) => ({ key: name, value: Buffer.from(text) })),
  };
}

/** A key that Kafka's default partitioner sends to this partition. */
export function customerIn(partition: number, partitions: number): string {
  for (;;) {
    const key = `customer-${randomInt(1000, 1600)}`;
    if (partitionForKey(Buffer.from(key), partitions) === partition) return key;
  }
}

const products = [
  { sku: 'KETTLE-17', name: 'Electric kettle', priceCents: 3490 },
  { sku: 'LAMP-04', name: 'Desk lamp', priceCents: 5900 },
  { sku: 'MUG-31', name: 'Stoneware mug', priceCents: 1250 },
  { sku: 'BEANS-09', name: 'Café de Colombia, 1 kg', priceCents: 2180 },
  { sku: 'PACK-22', name: 'Backpack, 22 l', priceCents: 8900 },
];
export const places: readonly { readonly city: string; readonly country: string }[] = [
  { city: 'Madrid', country: 'ES' },
  { city: 'München', country: 'DE' },
  { city: 'Lyon', country: 'FR' },
  { city: 'Kraków', country: 'PL' },
  { city: 'Porto', country: 'PT' },
];

function order(timeMs: number, customerId: string): string {
  const first = randomInt(products.length);
  const items = products
    .slice(first, first + randomInt(1, 4))
    .map((product) => ({ ...product, quantity: pick([1, 1, 1, 2, 3]) }));
  return json({
    orderId: largeId(timeMs),
    customerId,
    status: pick(['placed', 'placed', 'placed', 'paid', 'paid', 'shipped', 'cancelled']),
    totalCents: items.reduce((sum, { priceCents, quantity }) => sum + priceCents * quantity, 0),
    currency: 'EUR',
    items,
    shipTo: pick(places),
    placedAt: new Date(timeMs).toISOString(),
  });
}

const traceHeaders = (): Readonly<Record<string, string>> => ({
  'content-type': 'application/json',
  traceparent: `00-${randomUUID().replaceAll('-', '')}-${randomUUID().slice(-12).padStart(16, 'a')}-01`,
  source: pick(['web', 'web', 'ios', 'android']),
});

function deadLetter(timeMs: number): NewRecord {
  const partition = randomInt(6);
  const key = customerIn(partition, 6);
  const whole = order(timeMs, key);
  const [value, error] = pick<[string | Uint8Array, string]>([
    [whole, 'The address service did not answer within 5000 ms'],
    [whole, 'The address service did not answer within 5000 ms'],
    [whole, 'The warehouse does not know this product'],
    [whole.slice(0, 90), 'Unexpected end of JSON input'],
    [randomBytes(48), 'The value is not UTF-8'],
  ]);
  return recordOf(timeMs, key, value, {
    ...traceHeaders(),
    'original-topic': 'orders',
    'original-partition': String(partition),
    error,
  });
}

/** A demo that runs for weeks does not fill the disk. */
export const oneDay: DemoTopic['configs'] = { 'retention.ms': 24 * hourMs, 'segment.ms': hourMs };

export const demoQueue = {
  groupId: 'mailer',
  topic: 'mails',
  deadLetterTopic: 'dlq.mails',
  settings: {
    'share.auto.offset.reset': 'earliest',
    'caudal.share.backoff.ms': '15000',
    'errors.deadletterqueue.topic.name': 'dlq.mails',
    'errors.deadletterqueue.copy.record.enable': 'true',
  },
} as const;

function mail(timeMs: number): NewRecord {
  const name = `customer-${randomInt(1000, 1600)}`;
  const to = randomInt(12) > 0 ? `${name}@shop.example` : pick([name, `${name}@slow.example`]);
  return recordOf(
    timeMs,
    to,
    json({ to, template: pick(['receipt', 'shipped', 'welcome']) }),
    traceHeaders(),
  );
}

export const demoTopics: readonly DemoTopic[] = [
  {
    name: 'orders',
    partitions: 6,
    configs: oneDay,
    rate: (timeMs, partition) =>
      [0.12, 0.09, 0.3, 0.1, 0.05, 0.14][partition]! * visitors(timeMs) +
      0.4 * burst(timeMs, (110 + 35 * partition) * minuteMs, partition),
    record(timeMs, partition) {
      const key = customerIn(partition, 6);
      return recordOf(timeMs, key, order(timeMs, key), traceHeaders());
    },
  },
  {
    name: 'orders.dead-letters',
    partitions: 1,
    configs: oneDay,
    rate: (timeMs) => 0.004 + 0.08 * burst(timeMs, 3 * hourMs),
    record: deadLetter,
  },
  {
    name: demoQueue.topic,
    partitions: 1,
    configs: oneDay,
    rate: (timeMs) => 0.05 * visitors(timeMs),
    record: mail,
  },
  {
    name: 'payments',
    partitions: 3,
    configs: oneDay,
    abortedShare: 0.05,
    rate: (timeMs) => 0.08 * visitors(timeMs),
    record: (timeMs, partition) =>
      recordOf(
        timeMs,
        customerIn(partition, 3),
        json({
          paymentId: largeId(timeMs),
          amountCents: pick(products).priceCents,
          currency: 'EUR',
          method: pick(['card', 'card', 'transfer', 'voucher']),
        }),
        traceHeaders(),
      ),
  },
  {
    name: 'customers',
    partitions: 3,
    configs: { 'cleanup.policy': 'compact', 'segment.ms': hourMs },
    rate: (timeMs) => 0.03 * visitors(timeMs),
    record(timeMs, partition) {
      const customerId = customerIn(partition, 3);
      const customer = { customerId, tier: pick(['basic', 'basic', 'plus']), address: pick(places) };
      return recordOf(timeMs, customerId, randomInt(20) === 0 ? null : json(customer));
    },
  },
  {
    name: 'page-views',
    partitions: 4,
    configs: { 'retention.ms': 6 * hourMs, 'segment.ms': 15 * minuteMs },
    rate: (timeMs, partition) => 0.3 * visitors(timeMs) * (0.4 + wave(timeMs, 2 * hourMs, partition)),
    record: (timeMs) =>
      recordOf(
        timeMs,
        null,
        `GET ${pick(['/', '/cart', '/search', `/products/${pick(products).sku}`])} ${pick([200, 200, 200, 304, 404])} ${randomInt(4, 300)}ms`,
      ),
  },
];

export const demoGroups: readonly DemoGroup[] = [
  { groupId: 'shipping', topic: 'orders', members: ['shipping-0', 'shipping-1'], lagMs: () => 0 },
  { groupId: 'ledger', topic: 'payments', members: ['ledger-0'], lagMs: () => 0 },
  {
    groupId: 'fraud-check',
    topic: 'orders',
    members: ['fraud-check-0'],
    lagMs: () => 35 * minuteMs,
  },
  // It reads at a quarter of the speed of the writers, so retention overtakes it in less than an hour. It begins well above
  // four fifths of the retention, where a group is warned at once: the coordinator's estimate of its lag may be 20 minutes too low.
  {
    groupId: 'analytics',
    topic: 'page-views',
    members: ['analytics-0'],
    lagMs: (_, runningMs) => 5.5 * hourMs + 0.75 * runningMs,
  },
  { groupId: 'nightly-export', topic: 'orders', members: [], lagMs: () => 3 * hourMs },
];
