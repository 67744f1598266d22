// promtool evaluates the alerts of mirrors on series such as brokers export them, with one sample a minute.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';

import { mirrorFailures, passingMirrorCauses } from '../../../common/protocol/mirror/mirror-problem.ts';
import { runbookText } from '../../support/runbook-page.ts';
import { assertRulesBehave } from '../../support/programs/promtool.ts';
import { chartFolder } from './chart.ts';

const ruleFile = join(chartFolder, 'files/alerts.yaml');

/** `values` has promtool's notation: `1x3` is four samples of 1, and `_x3` is three minutes without a sample. */
const series = (name: string, labels: string, values: string, pod = 'main-0'): object => ({
  series: `caudal_mirror_${name}{namespace="data",pod="${pod}",mirror="old",${labels}}`,
  values,
});

/** The active controller changes every four minutes, and each change leaves a minute without a sample. */
const ofChangingControllers = (name: string, labels: string, value: number): object[] =>
  Array.from({ length: 10 }, (_, turn) =>
    series(name, labels, `${turn === 0 ? '' : `_x${4 * turn} `}${value}x2 stale`, `main-${turn}`),
  );

const stateIsKnown = series('state', 'state="copying"', '1x90');

/** By minute, all alerts that must fire then, without the start `CaudalMirror` of their names. */
type Firing = Readonly<Record<number, readonly string[]>>;

const situations: { name: string; input: readonly object[]; firing: Firing }[] = [];
const situation = (name: string, input: readonly object[], firing: Firing): unknown =>
  situations.push({ name, input, firing });

const alertOfCause: Readonly<Record<string, string>> = {
  'topic-conflict': 'Incomplete',
  'setting-not-copied': 'Incomplete',
  'acls-not-copied': 'Incomplete',
  'source-still-written': 'SourceStillWritten',
  ...Object.fromEntries(mirrorFailures.map((cause) => [cause, 'Failed'])),
};
for (const cause of [...passingMirrorCauses, ...mirrorFailures, 'no-leader', 'secrets-missing', 'awaits-cut'])
  situation(cause, ofChangingControllers('problems', `cause="${cause}"`, 1), {
    19: [alertOfCause[cause] ?? 'Interrupted'],
    45: [],
  });

situation(
  'a healthy mirror, with a loss from long ago',
  [
    stateIsKnown,
    series('topics', 'phase="copying"', '3x90'),
    series('topics', 'phase="paused"', '0x90'),
    series('topics', 'phase="stopping"', '0x90'),
    series('lag_seconds', 'topic="orders"', '2x90'),
    series('unknown_lag_topics', '', '0x90'),
    series('lost_offsets', '', '7x90'),
    series('forward_errors_total', '', '4x90'),
    series('groups', 'state="at-source"', '2x90'),
  ],
  { 1: [], 80: [] },
);
situation('a short outage', [series('problems', 'cause="source-unreachable"', '1x1 stale')], {
  3: [],
  6: [],
});
situation('a lag', ofChangingControllers('lag_seconds', 'topic="orders"', 900), { 10: [], 19: ['Lagging'] });
situation('an unknown lag', ofChangingControllers('unknown_lag_topics', '', 1), {
  5: [],
  15: ['LagUnknown'],
});
situation(
  'no active controller',
  [series('topics', 'phase="copying"', '3x90'), series('state', 'state="copying"', '1x4 stale')],
  { 10: [], 20: ['LagUnknown'] },
);
situation('a pause', [stateIsKnown, series('topics', 'phase="paused"', '1x90')], { 50: [], 70: ['Paused'] });
situation('a failover without a leader', [series('topics', 'phase="stopping"', '1x90')], {
  2: [],
  10: ['TransitionStuck'],
});
situation(
  'a loss that only a new broker has seen',
  [series('lost_offsets', '', '0x4 stale'), series('lost_offsets', '', '_x6 5x90', 'main-1')],
  { 4: [], 7: ['LostOffsets'], 80: [] },
);
situation('errors of forwarding', [series('forward_errors_total', '', '0+3x30')], {
  5: [],
  20: ['ForwardingFails'],
});
situation('one error of forwarding', [series('forward_errors_total', '', '0 0 1x30')], { 5: [], 13: [] });
situation('members that wait', ofChangingControllers('groups', 'state="waiting"', 1), {
  20: [],
  35: ['GroupsSplit'],
});

test('each situation of a mirror fires its alert and no other', { timeout: 600_000 }, (context) =>
  assertRulesBehave(
    context,
    ruleFile,
    situations.map(({ name, input, firing }) => ({
      name,
      interval: '1m',
      input_series: input,
      promql_expr_test: Object.entries(firing).map(([minute, alerts]) => ({
        expr: 'count by (alertname, mirror) (ALERTS{alertstate="firing"})',
        eval_time: `${minute}m`,
        exp_samples: alerts.map((alert) => ({
          labels: `{alertname="CaudalMirror${alert}",mirror="old"}`,
          value: 1,
        })),
      })),
    })),
  ),
);

test('each alert of mirrors has a situation here, and an entry in the runbook', () => {
  const { groups } = parse(readFileSync(ruleFile, 'utf8')) as { groups: { rules: { alert: string }[] }[] };
  const alerts = groups.flatMap(({ rules }) => rules.map(({ alert }) => alert));
  const tested = situations.flatMap(({ firing }) => Object.values(firing).flat());
  assert.deepEqual(
    new Set(alerts.filter((alert) => alert.startsWith('CaudalMirror'))),
    new Set(tested.map((alert) => `CaudalMirror${alert}`)),
  );
  for (const alert of tested) assert.ok(runbookText.includes(`\`CaudalMirror${alert}\``), alert);
});
