/** Tests the rule that gives slow writes their causes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CauseEvent, causeShares, type SlowCause } from './causes.ts';

const writes = [
  ...Array.from({ length: 198 }, (_, plannedMs) => ({ plannedMs, latencyMs: 1 })),
  { plannedMs: 1000, latencyMs: 90 },
  { plannedMs: 2000, latencyMs: 90 },
];
const event = (cause: SlowCause, fromMs: number, toMs: number): CauseEvent => ({ cause, fromMs, toMs });
const shares = (...events: CauseEvent[]): Record<string, number> =>
  Object.fromEntries([...causeShares(writes, events)].filter(([, share]) => share > 0));

test('only the slowest 1 % of the writes get a cause', () => {
  assert.deepEqual(shares(event('Cores', 0, 500), event('Disk', 1000, 2090)), { Disk: 100 });
});

test('a cause must cover a third of the time of a write', () => {
  assert.deepEqual(shares(event('Disk', 900, 1030), event('Cores', 2061, 3000)), {
    Disk: 50,
    Unexplained: 50,
  });
});

test('successive events add up, and simultaneous events count once', () => {
  const successive = [event('Disk', 1050, 1070), event('Disk', 1000, 1020)];
  const simultaneous = [event('Cores', 2000, 2025), event('Cores', 2005, 2020)];
  assert.deepEqual(shares(...successive, ...simultaneous), { Disk: 50, Unexplained: 50 });
});

test('the order of the causes decides, not the longer overlap', () => {
  const events = [event('Disk', 0, 3000), event('Checkpoint', 0, 2040), event('Collection', 1000, 1040)];
  assert.deepEqual(shares(...events), { Collection: 50, Checkpoint: 50 });
});
