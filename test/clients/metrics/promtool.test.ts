// promtool accepts all metric definitions of a broker: names, units, suffixes, help texts and format. All label values contain
// characters that must be escaped.

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { type MetricDefinition, MetricRegistry } from '../../../common/base/metrics.ts';
import { prometheusText } from '../../../common/telemetry/prometheus.ts';
import { assertPromtoolAccepts } from '../../support/programs/promtool.ts';
import { root } from '../../support/repository.ts';

const tableFiles = globSync([
  join(root, 'broker/observe/tables/*-metrics.ts'),
  join(root, 'broker/features/*/*metrics.ts'),
  join(root, 'common/telemetry/process-metric-table.ts'),
  join(root, 'operator/runtime/runtime-metrics.ts'),
]);

/** The definitions in a module, in its tables or in its lists. */
function definitionsIn(value: unknown): readonly MetricDefinition[] {
  if (typeof value !== 'object' || value === null) return [];
  return 'help' in value ? [value as MetricDefinition] : Object.values(value).flatMap(definitionsIn);
}

const allMetrics = [...new Set(definitionsIn(await Promise.all(tableFiles.map((file) => import(file)))))];

test('promtool accepts every metric', { timeout: 600_000 }, (context) =>
  assertPromtoolAccepts(context, () => {
    const registry = new MetricRegistry(1000);
    for (const definition of allMetrics) {
      const labels = definition.labels.map((label) => `${label} "quoted" \\ and\nbroken`);
      if (definition.type === 'histogram') registry.histogram(definition, labels).observe(0.3);
      else registry.cell(definition, labels).set(1.5);
    }
    return [...prometheusText(registry)].join('');
  }),
);

test('all metric names are unique, and the reference has each of them', () => {
  const page = readFileSync(join(root, 'docs/reference/metrics.md'), 'utf8');
  const documented = Array.from(page.matchAll(/^\| `(\w+)` \|/gm), ([, name]) => name);
  assert.deepEqual(allMetrics.map(({ name }) => name).sort(), documented.sort());
});
