/** Tests that a comparison of builds gives each figure and each setting to the right side. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Experiment } from '../experiment.ts';
import { parseOptions } from '../options.ts';
import { Side } from '../side.ts';
import { alternate, compareBuilds, comparisonTable } from './compare.ts';

test('the sides take turns to go first, and the table leaves out the first pair', async () => {
  const newSide = (): Side => new Side({ kind: 'caudal', ours: true, warm: async () => undefined });
  const sides = { before: newSide(), after: newSide() };
  const rates = { before: [1, 10, 20, 40], after: [900, 30, 40, 60] };
  const order: string[] = [];
  const experiment: Experiment = {
    name: 'any',
    how: 'any',
    regime: 'durable',
    usesSharedBrokers: false,
    measures: [{ key: 'rate', row: 1, metric: 'rate', unit: 'MB/s' }],
    async run(side) {
      const name = side === sides.before ? 'before' : 'after';
      order.push(name);
      return { figures: { rate: rates[name].shift()! } };
    },
  };
  const pairs = await alternate(experiment, sides, parseOptions(['PAIRS=3'], {}));
  assert.equal(order.join(' '), 'before after after before before after after before');
  assert.match(comparisonTable(experiment.measures, pairs), /\| 20 \| 40 \| 2 \| 1\.5 to 3 \|$/);
});

test('a setting goes to one side, and is refused in a comparison with Kafka', () => {
  assert.deepEqual(parseOptions(['BEFORE=old', 'AFTER=new', 'AFTER_SET=a=1 b=x,y=z'], {}).builds, {
    before: { checkout: 'old', settings: {}, levels: {} },
    after: { checkout: 'new', settings: { a: '1', b: 'x,y=z' }, levels: {} },
  });
  assert.throws(() => parseOptions(['AFTER_SET=a=1'], {}), /AFTER_SET needs BEFORE/);
  assert.throws(() => parseOptions(['BEFORE=.', 'AFTER_SET=a'], {}), /expected name=value/);
});

test('a run of one side takes Kafka, or a checkout with its settings', () => {
  assert.equal(parseOptions(['ALONE=kafka'], {}).alone, 'kafka');
  const alone = { checkout: 'old', settings: { a: '1' }, levels: {} };
  assert.deepEqual(parseOptions(['ALONE=old', 'ALONE_SET=a=1'], {}).alone, alone);
  assert.throws(() => parseOptions(['ALONE=kafka', 'ALONE_SET=a=1'], {}), /need a checkout/);
  assert.throws(() => parseOptions(['ALONE=.', 'BEFORE=.'], {}), /exclude each other/);
});

test('a row that starts its brokers by itself is refused', async () => {
  const options = parseOptions(['BEFORE=.', 'ROWS=20'], {});
  await assert.rejects(compareBuilds(options.builds!, options, assert.fail), /has no row 20/);
});
