// Process metrics have plausible values, and a blocked event loop is measured.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { until } from '../../test/support/until.ts';
import { MetricRegistry } from '../base/metrics.ts';
import { processMetrics } from './process-metric-table.ts';
import { watchProcess } from './process-metrics.ts';
import { prometheusText } from './prometheus.ts';

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

test('measures a blocked event loop, memory, CPU and file descriptors', async (context) => {
  const registry = new MetricRegistry(100);
  const end = watchProcess(registry, '1.2.3');
  // To the waiting timer, the event loop seems to have been blocked.
  const now = performance.now.bind(performance);
  context.mock.method(performance, 'now', () => now() + 320);
  const lag = registry.histogram(processMetrics.loopLag);
  await until('a lag is measured', () => lag.counts.some((count) => count > 0));
  const slow = lag.counts.slice(lag.bounds.indexOf(0.1) + 1);
  assert.ok(
    slow.some((count) => count > 0),
    [...lag.counts].join(' '),
  );

  const cpuBefore = cpuSeconds();
  const text = [...prometheusText(registry)].join('');
  const value = (name: string): number =>
    Number(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'm').exec(text)?.[1]);
  assert.ok(value('process_resident_memory_bytes') > 10_000_000);
  const cpu = value('process_cpu_seconds_total');
  assert.ok(cpuBefore <= cpu && cpu <= cpuSeconds());
  // Only Linux lists the descriptors in /proc.
  assert.equal(value('process_open_fds') > 2, process.platform === 'linux');
  assert.ok(Math.abs(value('process_start_time_seconds') - performance.timeOrigin / 1000) < 600);
  assert.ok(value('caudal_event_loop_busy_ratio') > 0);
  assert.match(text, /^caudal_build_info\{version="1\.2\.3",node="\d+\.[\d.]+"\} 1$/m);
  end();
  assert.doesNotMatch([...prometheusText(registry)].join(''), /^process_resident_memory_bytes /m);
});
