/** The limit of producers follows a memory limit that changes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { rawClientAt } from '../world/sim-request.ts';

const minuteMs = 60_000;
const producers = 300;

async function write(cluster: ScriptedCluster, producerId: number): Promise<string> {
  const { ports, clock } = cluster.machine(4);
  const records = [record('x', { timestamp: clock.wall() })];
  const batch = batchOf(records, { producerId, producerEpoch: 0, baseSequence: 0 });
  const client = rawClientAt(ports, cluster.machine(1).address, minuteMs);
  return errorName((await client.produce(orders, batch)).errorCode);
}

test('a lower memory limit refuses new producers at once, and a higher one admits them', () => {
  const cluster = new ScriptedCluster(1);
  return cluster.world.run(async () => {
    await cluster.startAll();
    await cluster.create(orders, [1]);
    for (let id = 0; id < producers; id++) assert.equal(await write(cluster, id), 'NONE');
    const { budgets } = cluster.broker(1);
    budgets.resize(budgetTable(ampleLimits, { producers: budgets.producers.used / 4 }));
    assert.equal(await write(cluster, producers), 'NOT_ENOUGH_REPLICAS');
    budgets.resize(budgetTable());
    assert.equal(await write(cluster, producers), 'NONE');
  });
});
