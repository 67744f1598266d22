// The table of clients stays bounded under floods, and keeps its steady clients.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TopicId } from '../../../common/base/brand.ts';
import { clientListLimits as limits } from '../../limits.ts';
import { ClientTable } from './client-table.ts';
import type { KnownClient } from './known-client.ts';
import { TrafficMeter } from './traffic-meter.ts';

const user = 'User:ada';
const idsIn = (table: ClientTable, now: number): string[] =>
  Array.from(table.from(0, now), (one) => one.clientId);

/** Adds a client that has left at `toMs`. */
function visit(table: ClientTable, id: string, fromMs: number, toMs = fromMs): void {
  const client = table.join(id, user, fromMs)!;
  client.lastSeenMs = toMs;
  table.leave(client);
}

function useTopics(client: KnownClient, count: number): void {
  for (let topic = 0; topic < count; topic++) client.meterOf(client.writes, `t${topic}` as TopicId, 0);
}

test('100,000 brief clients replace only each other, and are counted as left out', () => {
  const table = new ClientTable(0);
  visit(table, 'nightly', 0, 60_000);
  table.join('just connected', user, 60_000);
  for (let index = 0; index < 100_000; index++) visit(table, `random-${index}`, 60_000 + index);
  const ids = idsIn(table, 200_000);
  assert.deepEqual(
    [ids.length, ...ids.slice(0, 2), ids.at(-1)],
    [5_000, 'nightly', 'just connected', 'random-99999'],
  );
  assert.equal(table.leftOut(200_000), 100_002 - 5_000);
  assert.equal(table.leftOut(200_000 + limits.keptMs), 0);
});

test('a table with half the memory has half the clients', () => {
  const table = new ClientTable(0, 8 << 20);
  for (let index = 0; index < 3_000; index++) visit(table, `random-${index}`, index);
  assert.equal(table.size, 2_500);
});

test('a table full of connected clients admits nobody, until a steady client has been away for an hour', () => {
  const table = new ClientTable(0);
  visit(table, 'nightly', 0, 60_000);
  for (let index = 1; index < limits.clientsMax; index++) table.join(`open-${index}`, user, 60_000);
  assert.equal(table.join('late', user, 120_000), undefined);
  assert.equal(table.leftOut(120_000), 1);
  assert.equal(table.join('late', user, 60_001 + limits.protectedMs)?.clientId, 'late');
  assert.equal(table.has('nightly', user), false);
});

test('a client that has left expires after 24 hours, and a connected one does not', () => {
  const table = new ClientTable(0);
  visit(table, 'gone', 0);
  table.join('silent', user, 0);
  assert.deepEqual(idsIn(table, limits.keptMs), ['gone', 'silent']);
  assert.deepEqual(idsIn(table, limits.keptMs + 1), ['silent']);
  table.join('new', user, limits.keptMs + 1);
  assert.deepEqual([table.size, table.leftOut(limits.keptMs + 1)], [2, 0]);
});

test('brief clients with many topics give their room to a connected client', () => {
  const table = new ClientTable(0);
  const steady = table.join('steady', user, 0)!;
  for (let index = 0; index < 20; index++) {
    const client = table.join(`wide-${index}`, user, 0)!;
    useTopics(client, limits.topicsMax + 1);
    assert.deepEqual([client.writes.byTopic.size, client.isIncomplete], [limits.topicsMax, true]);
    table.leave(client);
  }
  useTopics(steady, 10_000);
  assert.deepEqual([steady.writes.byTopic.size, steady.isIncomplete], [10_000, false]);
  const details = table.from(0, 0).reduce((sum, one) => sum + one.details, 0);
  assert.deepEqual([table.details, details], [limits.detailsMax, limits.detailsMax]);
});

test('names are cut, lists keep their latest entries, and one error in many topics hides no other error', () => {
  const client = new ClientTable(0).join('x'.repeat(30_000), user, 0)!;
  assert.equal(client.clientId, 'x'.repeat(249));
  client.onError(10, 'Produce', 'orders', 0);
  for (let index = 0; index < 10_000; index++) {
    client.onName(client.groups, `group-${index}`, index);
    client.onError(3, 'Metadata', `missing-${index}`, index);
  }
  assert.equal(client.groups.length, limits.listLengthMax);
  assert.ok(client.groups.every(({ lastMs }) => lastMs >= 10_000 - limits.listLengthMax));
  assert.partialDeepStrictEqual(client.errors, [
    { code: 10, topic: 'orders', count: 1 },
    { code: 3, topic: '', count: 10_000 - limits.topicsPerErrorMax },
  ]);
});

test('a rate follows the last minute, and is 0 after a minute without traffic', () => {
  const meter = new TrafficMeter(0);
  for (let second = 0; second < 200; second++) {
    const request = { atMs: second * 1_000, serial: second, count: 1 };
    const bytes = second < 100 ? 5_000 : 50;
    meter.addPart(request, bytes, 2);
    meter.addPart(request, bytes, 2);
  }
  assert.deepEqual(meter.rates(200_000), { bytesPerSecond: 100, recordsPerSecond: 4, requestsPerSecond: 1 });
  assert.deepEqual(meter.rates(260_000), { bytesPerSecond: 0, recordsPerSecond: 0, requestsPerSecond: 0 });
  assert.deepEqual([meter.bytes, meter.requests, meter.lastMs], [1_010_000, 200, 199_000]);
});
