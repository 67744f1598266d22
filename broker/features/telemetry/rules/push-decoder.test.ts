// The decoder of pushes keeps only finite values and harmless names, pauses in large payloads, and rejects damaged ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../../common/base/prng.ts';
import { kafkaGauge, otlpPayload, sized } from '../../../../test/support/wire/otlp-payload.ts';
import { DamagedProtobufError } from './proto-cursor.ts';
import { type DecodedPush, decodePush, pushLimits } from './push-decoder.ts';
import { summaryOf } from './summary.ts';

function decode(payload: Uint8Array): DecodedPush & { pauses: number } {
  const decoding = decodePush(payload, () => true);
  for (let pauses = 0; ; pauses++) {
    const step = decoding.next();
    if (step.done) return { ...step.value, pauses };
  }
}

const usual = otlpPayload(
  [
    { name: 'org.a.gauge', points: [{ value: 1.5, labels: { 'node.id': -1, topic: 'orders' } }] },
    { name: 'org.a.total', sum: 'cumulative', points: [{ value: 7n }] },
    { name: 'org.a.change', sum: 'delta', points: [{ value: 2 }] },
  ],
  { group_id: 'billing' },
);

test('decodes gauges and sums, with the labels of their points and of their resource', () => {
  const labels = { group_id: 'billing' };
  const gaugeLabels = { ...labels, 'node.id': '-1', topic: 'orders' };
  assert.deepEqual(decode(usual).metrics, [
    { name: 'org.a.gauge', kind: 'gauge', isDelta: false, points: [{ labels: gaugeLabels, value: 1.5 }] },
    { name: 'org.a.total', kind: 'counter', isDelta: false, points: [{ labels, value: 7 }] },
    { name: 'org.a.change', kind: 'counter', isDelta: true, points: [{ labels, value: 2 }] },
  ]);
});

test('drops values that are not finite, and metrics that could pass for those of the broker', () => {
  const names = ['caudal_up', 'caudal.up', 'process.cpu.seconds', 'org.a b', `org.${'a'.repeat(300)}`];
  const payload = otlpPayload([
    ...[Number.NaN, Infinity, -Infinity].map((value) => kafkaGauge('a', value)),
    ...names.map((name) => ({ name, points: [{ value: 1 }] })),
  ]);
  assert.deepEqual(decode(payload).metrics, []);
});

test('drops labels that claim an identity, and limits the number and the length of the others', () => {
  const claims = ['principal', 'Principal', 'user', 'client_id', 'client.id', 'client-source-address'];
  const forged = Object.fromEntries(
    [...claims, 'service.name', 'job', '__name__'].map((name) => [name, 'x']),
  );
  const many = Object.fromEntries(Array.from({ length: 50 }, (_, at) => [`label${at}`, 'x']));
  const labels = { ...forged, long: 'x'.repeat(256), ...many };
  const [metric] = decode(otlpPayload([{ name: 'org.a', points: [{ value: 1, labels }] }], forged)).metrics;
  assert.deepEqual(Object.keys(metric!.points[0]!.labels), Object.keys(many).slice(0, pushLimits.labelsMax));
});

test('keeps a limited number of points, and still finds the metrics of the summary behind them', () => {
  const points = Array.from({ length: 20_000 }, () => ({ value: 1 }));
  const decoded = decode(
    otlpPayload([{ name: 'org.a', points }, kafkaGauge('producer.request.latency.avg', 4)]),
  );
  assert.equal(decoded.pointCount, pushLimits.pointsMax + 1);
  assert.equal(decoded.droppedPoints, points.length - pushLimits.pointsMax);
  assert.deepEqual(summaryOf(decoded.metrics), { produceLatencyAvgMs: 4 });
});

test('pauses in a flood of empty fields, at each depth of the payload', () => {
  const flood = Uint8Array.from({ length: 100_000 }, (_, at) => (at % 2 === 0 ? 15 * 8 + 2 : 0));
  const name = sized(1, new TextEncoder().encode('org.a'));
  const inMetric = (...parts: Uint8Array[]): Uint8Array => sized(1, sized(2, sized(2, name, ...parts)));
  const inPoint = (part: Uint8Array): Uint8Array => inMetric(sized(5, sized(1, part)));
  const payloads = [
    flood,
    sized(1, flood),
    sized(1, sized(1, flood)),
    sized(1, sized(2, flood)),
    inMetric(flood),
    inMetric(sized(5, flood)),
    inPoint(flood),
    inPoint(sized(7, flood)),
    inPoint(sized(7, sized(2, flood))),
  ];
  for (const [at, payload] of payloads.entries()) assert.ok(decode(payload).pauses >= 25, `payload ${at}`);
});

test('a payload that is cut off is damaged, and a changed byte causes no other error', () => {
  for (let length = 1; length < usual.length; length++)
    assert.throws(() => decode(usual.subarray(0, length)), DamagedProtobufError);
  const random = new Prng(1);
  for (let round = 0; round < 5_000; round++) {
    const changed = Uint8Array.from(usual);
    changed[random.uint32() % changed.length] = random.uint32();
    try {
      for (const { points } of decode(changed).metrics)
        assert.ok(points.every(({ value }) => Number.isFinite(value)));
    } catch (error) {
      assert.ok(error instanceof DamagedProtobufError, `round ${round}: ${String(error)}`);
    }
  }
});

test('the summary leaves out impossible values, changes instead of totals, and times that were not measured', () => {
  const payload = otlpPayload([
    kafkaGauge('producer.request.latency.avg', -1),
    kafkaGauge('producer.request.latency.max', 1e300),
    { ...kafkaGauge('producer.record.error.total', 3), sum: 'delta' },
    kafkaGauge('consumer.coordinator.commit.latency.avg', 0),
    kafkaGauge('consumer.coordinator.commit.latency.max', 0),
    kafkaGauge('producer.record.retry.total', 0),
  ]);
  assert.deepEqual(summaryOf(decode(payload).metrics), { recordRetries: 0 });
});
