/** Tests the order of the runs before the counted pairs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Experiment } from './experiment.ts';
import { runPairs } from './pair-runner.ts';
import type { Side } from './side.ts';

test('the counted pairs wait for what follows the warm-up, in which Caudal has every fourth run', async () => {
  const side = (ours: boolean): Side => ({ ours, shared: async (): Promise<unknown> => undefined }) as Side;
  let order = '';
  const experiment: Experiment = {
    name: 'any',
    how: 'any',
    regime: 'durable',
    usesSharedBrokers: true,
    measures: [{ key: 'cpu', row: 1, metric: 'CPU', unit: 'CPU-s/GB' }],
    async run({ ours }) {
      order += ours ? 'c' : 'k';
      return { figures: { cpu: 1 } };
    },
    async afterWarmUp() {
      await new Promise(setImmediate);
      order += ' pause ';
    },
  };
  await runPairs(experiment, {
    theirs: side(false),
    ours: side(true),
    pairs: 2,
    size: { seconds: 1, bytesMax: 1, share: 1 },
    warmsFully: true,
    commit: 'any',
    runStartedAt: 'any',
    progress: () => {},
  });
  assert.equal(order, 'kkkkckkkkckkkkc pause kckc');
});
