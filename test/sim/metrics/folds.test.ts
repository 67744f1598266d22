// The metrics of a fold, on simulated brokers.

import assert from 'node:assert/strict';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import { prometheusText } from '../../../common/telemetry/prometheus.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { scenario } from '../scenario/scenario.ts';

scenario(
  'metrics show the phase, the writers, and the forwarded and copied records of a fold',
  async (actors) => {
    const { cluster } = actors;
    const registry = new MetricRegistry(1000);
    cluster.broker(1).observe(registry);
    const text = (): string => [...prometheusText(registry)].join('');
    const topic = await FoldingTopic.create(actors, [[1], [1]], { 'cleanup.policy': 'compact' });
    for (const key of ['a', 'b']) await topic.send({ partition: 1, key, value: 'old' });
    await topic.change(1, 'drain');
    await topic.send({ partition: 1, key: 'c', value: 'new' });
    await topic.until('gone');
    await cluster.world.sleep(5_000);
    assert.match(text(), /^caudal_fold_phase_seconds\{topic="orders",phase="gone"\} 5/m);
    assert.match(text(), /^caudal_fold_writers\{topic="orders"\} 1$/m);
    assert.match(text(), /^caudal_fold_forwarded_batches_total 1$/m);
    assert.match(text(), /^caudal_fold_copied_records_total 2$/m);
    await topic.until('done');
    assert.doesNotMatch(text(), /^caudal_fold_.*orders/m);
  },
);
