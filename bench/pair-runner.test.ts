/** Tests the order of the runs before the counted pairs, and who wins a pair. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Experiment } from './experiment.ts';
import { leaderOf } from './figures.ts';
import { resultOf, runPairs } from './pair-runner.ts';
import type { Side } from './side.ts';

function side(ours: boolean): Side {
  const broker = {};
  return { ours, shared: async (): Promise<unknown> => broker } as Side;
}

test('Caudal has every fourth run of a warm-up, whose minimum counts once for each JVM', async () => {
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
  const options = {
    ours: side(true),
    pairs: 2,
    size: { seconds: 1, bytesMax: 1, share: 1 },
    warmsFully: true,
    commit: 'any',
    progress: () => {},
  };
  const orderWith = async (theirs: Side): Promise<string> => {
    order = '';
    await runPairs(experiment, { ...options, theirs });
    return order;
  };
  const kafka = side(false);
  assert.equal(await orderWith(kafka), 'kkkkckkkkckkkkc pause kckc');
  assert.equal(await orderWith(kafka), 'kkkkckk pause kckc');
  assert.equal(await orderWith(side(false)), 'kkkkckkkkckkkkc pause kckc');
});

test('a figure of all runs together gives Caudal no lead if it lost one of the runs', () => {
  const measure = { key: 'all', pairKey: 'one', row: 1, metric: 'p99', unit: 'ms' };
  const leaderWith = (runs: number[]): string => {
    const pairs = runs.map((one) => ({
      theirs: { figures: { all: 100, one: 100 } },
      ours: { figures: { all: 99, one } },
    }));
    return leaderOf(resultOf(measure, pairs));
  };
  assert.equal(leaderWith([50, 99]), 'ours');
  assert.equal(leaderWith([50, 120]), 'neither');
});
