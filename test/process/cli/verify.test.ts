// `caudal topic verify`, the status and the metrics on real brokers whose files get flipped bits.

import assert from 'node:assert/strict';
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import type { CaudalPeer } from '../../support/caudal.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { until } from '../../support/until.ts';

const segmentOf = ({ dataFolder }: CaudalPeer): string =>
  join(dataFolder, 'orders-0/00000000000000000000.log');

function damage(broker: CaudalPeer, value: string): void {
  const file = openSync(segmentOf(broker), 'r+');
  writeSync(file, '?', readFileSync(segmentOf(broker)).indexOf(value));
  closeSync(file);
}

test('a check repairs what another replica has, and reports the rest', async (context) => {
  const cluster = await CaudalCluster.start(3, { 'auto.replica.rebalance.enable': 'false' });
  context.after(() => cluster.remove());
  const caudal = caudalFor(cluster.bootstrap);
  const run = (line: string, input = ''): Promise<string> => succeeds(caudal, line.split(' '), { input });
  const brokers = [...cluster.brokers.values()];
  const values = ['first', 'second', 'third'];
  await run('topic create orders --partitions 1 --replication-factor 3');
  for (const value of values) await run('produce orders', `${value}\n`);
  await until('all replicas have the records', () =>
    brokers.every((one) => readFileSync(segmentOf(one)).includes('third')),
  );
  const intact = readFileSync(segmentOf(brokers[0]!));

  for (const [at, broker] of brokers.entries()) damage(broker, values[at]!);
  const text = await run('topic verify orders');
  assert.match(text, /\n +0 +2 +repaired +offsets 1 to 1 were repaired\n/);
  assert.match(text, /\nIntact replicas: 3 of 3\./);
  for (const broker of brokers) assert.deepEqual(readFileSync(segmentOf(broker)), intact);
  const { admin } = brokers[0]!;
  assert.match(await (await fetch(`http://${admin}/metrics`)).text(), /^caudal_repaired_ranges_total 1$/m);

  for (const broker of brokers) damage(broker, 'second');
  const damaged = await caudal('topic verify orders --repair-wait 1ms -o json'.split(' '));
  assert.equal(damaged.code, 3);
  const replica = { state: 'damaged', damage: [{ startOffset: 1, endOffset: 2, isRepaired: false }] };
  assert.partialDeepStrictEqual(JSON.parse(damaged.stdout), {
    result: 'damaged',
    replicas: [replica, replica, replica],
  });
  const overview = await run('cluster status');
  assert.match(overview, /damaged records that are not repaired: orders-0 on broker 1, orders-0 on broker 2/);
  assert.match(overview, /\nBROKER +OLDEST-CHECK +REPAIRED-RANGES.*\n +1 +- +1 /);
  assert.doesNotMatch(overview, /partitions are (available|replicated)/);
});
