/** The controller finds the time of the majority, and names the other clocks. It is node 1. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokerId } from '../../../common/base/brand.ts';
import { ClockComparison } from './clock-comparison.ts';

const dayMs = 86_400_000;
const freshMs = 4_000;

type Skew = number | 'away' | 'old';

/** Each broker sends a heartbeat. Returns the verdict, relative to the true time. */
function round(
  comparison: ClockComparison,
  nowMs: number,
  skews: readonly Skew[],
  sentMs = nowMs,
): unknown[] {
  const brokers = skews.map((_, index) => brokerId(index + 1));
  for (const [index, skew] of skews.entries()) {
    if (skew === 'away') continue;
    const report = skew === 'old' ? undefined : { wallMs: sentMs + skew, monotonicMs: sentMs };
    comparison.hear({ broker: brokers[index]!, brokerEpoch: 1, report }, nowMs);
  }
  const own = { wallMs: nowMs + Number(skews[0]), monotonicMs: nowMs };
  const { outcome, earliestMs, latestMs } = comparison.judge(own, brokers, 0);
  return [outcome, earliestMs - nowMs, latestMs - nowMs];
}

const newComparison = (): ClockComparison => new ClockComparison(brokerId(1), freshMs);

for (const [title, skews, verdict, wrong] of [
  ['small differences are no fault', [0, 9_000, -9_000], ['agreed', 0, 0], {}],
  ['two brokers outvote the controller', [dayMs, 0, 0], ['agreed', 0, 0], { 1: dayMs }],
  ['a clock that is behind is named', [0, 0, -dayMs], ['agreed', 0, 0], { 3: -dayMs }],
  ['two clocks that differ are both named', [0, dayMs], ['disputed', 0, dayMs], { 1: -dayMs, 2: dayMs }],
  ['brokers that report nothing have no vote', [0, 'old', 'old'], ['alone', 0, 0], {}],
  ['the first two of five decide nothing', [0, 0, 'away', 'away', 'away'], ['waiting', 0, 0], {}],
] as const)
  test(title, () => {
    const comparison = newComparison();
    assert.deepEqual(round(comparison, 0, skews), verdict);
    assert.deepEqual(comparison.findings(0), []);
    round(comparison, freshMs, skews);
    const named = comparison.findings(freshMs).map(({ broker, measuredMs }) => [broker, measuredMs]);
    assert.deepEqual(Object.fromEntries(named), wrong);
  });

test('the wait for absent brokers ends', () => {
  for (const [skews, waitMs, outcome] of [
    [[0, 0, 'away', 'away'], 10_000, 'agreed'],
    [[0, 'away', 'away'], 300_000, 'alone'],
  ] as const) {
    const comparison = newComparison();
    const outcomes = [0, waitMs - 1, waitMs].map((nowMs) => round(comparison, nowMs, skews)[0]);
    assert.deepEqual(outcomes, ['waiting', 'waiting', outcome]);
  }
});

test('heartbeats that have waited for a paused controller do not set the time back', () => {
  const comparison = newComparison();
  round(comparison, 0, [0, 0, 0]);
  for (const sentMs of [500, 1_600, 2_700])
    assert.deepEqual(round(comparison, 60_000, [0, 0, 0], sentMs), ['waiting', 0, 0]);
  assert.deepEqual(round(comparison, 60_100, [0, 0, 0]), ['agreed', 0, 0]);
});

test('the first broker of a restored cluster waits for the others', () => {
  assert.equal(newComparison().judge({ wallMs: 0, monotonicMs: 0 }, [brokerId(1)], 3).outcome, 'waiting');
});

test('a clock of the majority is not named when that majority is lost, unless it jumps', () => {
  const comparison = newComparison();
  const namedAfter = (nowMs: number, skews: readonly Skew[]): number[] => {
    round(comparison, nowMs, skews);
    return comparison.findings(nowMs + freshMs).map(({ broker }) => broker);
  };
  assert.deepEqual(namedAfter(0, [dayMs, 0, 0]), [1]);
  assert.deepEqual(namedAfter(60_000, [dayMs, 0, 'away']), [1]);
  assert.deepEqual(namedAfter(61_000, [dayMs, -dayMs, 'away']), [1, 2]);
});
