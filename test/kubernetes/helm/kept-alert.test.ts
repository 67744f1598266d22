// promtool evaluates the alert of kept records on series such as brokers export them.

import { join } from 'node:path';
import { test } from 'node:test';

import { assertRulesBehave } from '../../support/programs/promtool.ts';
import { chartFolder } from './chart.ts';

const deadline = (pod: string, labels: string, values: string): object => ({
  series: `caudal_kept_next_deadline_timestamp_seconds{namespace="data",pod="${pod}",place="disk",${labels}}`,
  values,
});

const firing = (minute: number, reasons: readonly string[]): object => ({
  expr: 'count by (alertname, reason) (ALERTS{alertstate="firing"})',
  eval_time: `${minute}m`,
  exp_samples: reasons.map((reason) => ({
    labels: `{alertname="CaudalRecordsKept",reason="${reason}"}`,
    value: 1,
  })),
});

test(
  'kept records fire one alert until they are gone, and routine ones fire none',
  { timeout: 600_000 },
  (context) =>
    assertRulesBehave(context, join(chartFolder, 'files/alerts.yaml'), [
      {
        interval: '1m',
        input_series: [
          deadline('main-0', 'reason="source-start",routine="true"', '604800x30'),
          deadline('main-0', 'reason="unclean-election",routine="false"', '_x5 604800x10 stale'),
          deadline('main-1', 'reason="unclean-election",routine="false"', '_x5 604900x10 stale'),
        ],
        promql_expr_test: [firing(3, []), firing(6, ['unclean-election']), firing(20, [])],
      },
    ]),
);
