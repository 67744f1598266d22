// The series of old requests stay few and clean, whatever ids the clients send.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MetricRegistry } from '../../common/base/metrics.ts';
import { apiKey } from '../../common/protocol/api-keys.ts';
import { endpointMetrics } from './tables/broker-metrics.ts';
import { TrafficMetrics } from './traffic-metrics.ts';

/** Returns the counts by client label, after one old request of each client. */
function countsAfter(clientIds: readonly (string | null)[]): Map<string | undefined, number> {
  const registry = new MetricRegistry(1_000_000);
  const traffic = new TrafficMetrics(registry);
  const request = { apiKey: apiKey.Fetch, apiVersion: 3, count: 1, bytes: 10 };
  for (const clientId of clientIds) traffic.onRequest({ ...request, isOld: true, clientId });
  traffic.onRequest({ ...request, apiVersion: 4, isOld: false, clientId: 'new' });
  const { cells } = [...registry.families()].find(
    ({ definition }) => definition === endpointMetrics.oldRequests,
  )!;
  return new Map(cells.values().map(({ labels, value }) => [labels[1], value.value]));
}

test('100,000 client ids make 1,001 series, and every request is counted', () => {
  const counts = countsAfter([
    ...Array.from({ length: 100_000 }, (_, index) => `client-${index}`),
    'client-0',
  ]);
  assert.equal(counts.size, 1_001);
  assert.equal(counts.get('client-0'), 2);
  assert.equal(counts.get('(other)'), 99_000);
});

test('the label of a client is short, and has no control characters or half characters', () => {
  const counts = countsAfter([null, 'a\0b\n\x1b', `${'x'.repeat(99)}🚀${'y'.repeat(30_000)}`]);
  assert.deepEqual([...counts.keys()], ['', 'a\ufffdb\ufffd\ufffd', `${'x'.repeat(99)}\ufffd`]);
});
