// A feature that is loaded on demand, with a stop before, during and after its import, and with imports that fail.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { type OnDemand, onDemand, type RetryPorts } from './on-demand.ts';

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

/** Returns a feature whose first imports fail. */
const failing = (failures: number): OnDemand<string> =>
  onDemand({
    importCode: () => (failures-- > 0 ? Promise.reject(new Error('no code')) : Promise.resolve('code')),
    create: (code) => `feature of ${code}`,
    stop: () => undefined,
  });

test('the next load repeats an import that has failed', async () => {
  const feature = failing(1);
  await assert.rejects(feature.load(), /no code/);
  assert.ok(feature.isRequested);
  assert.equal(await feature.load(), 'feature of code');
});

for (const isStopped of [false, true])
  test(`a load in the background ${isStopped ? 'ends with the stop' : 'is repeated until it succeeds'}`, async () => {
    const feature = failing(2);
    const due: (() => void)[] = [];
    const seen: string[] = [];
    const ports: RetryPorts = {
      tasks: {
        after(_, callback) {
          due.push(callback);
          return { cancel: () => undefined };
        },
      },
      logger: { error: () => void seen.push('error') },
    };
    feature.loadInBackground(ports, (loaded) => void seen.push(loaded));
    if (isStopped) feature.stop();
    for (await setImmediate(); due.length > 0; await setImmediate()) due.pop()!();
    assert.deepEqual(seen, isStopped ? ['error'] : ['error', 'error', 'feature of code']);
  });
