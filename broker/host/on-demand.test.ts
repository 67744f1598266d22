// A feature that is loaded on demand, with a stop before, during and after its import.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type OnDemand, onDemand } from './on-demand.ts';

/** Returns a feature that writes each of its steps into `steps`. */
const recorded = (steps: string[]): OnDemand<string> =>
  onDemand({
    importCode() {
      steps.push('import');
      return Promise.resolve('code');
    },
    create(code) {
      steps.push('create');
      return `feature of ${code}`;
    },
    stop: (feature) => void steps.push(`stop ${feature}`),
  });

test('the code is imported at the first load, and only once', async () => {
  const steps: string[] = [];
  const feature = recorded(steps);
  assert.deepEqual([feature.isRequested, feature.loaded, steps.length], [false, undefined, 0]);
  const loads = [feature.load(), feature.load()];
  assert.deepEqual([feature.isRequested, feature.loaded], [true, undefined]);
  assert.deepEqual(await Promise.all(loads), ['feature of code', 'feature of code']);
  assert.equal(feature.loaded, 'feature of code');
  assert.deepEqual(steps, ['import', 'create']);
});

for (const moment of ['before', 'during', 'after'])
  test(`a stop ${moment} the import stops the feature once`, async () => {
    const steps: string[] = [];
    const feature = recorded(steps);
    if (moment === 'before') feature.stop();
    const loading = feature.load();
    if (moment === 'during') feature.stop();
    await loading;
    if (moment === 'after') feature.stop();
    assert.deepEqual(steps, ['import', 'create', 'stop feature of code']);
  });
