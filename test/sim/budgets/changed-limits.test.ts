/** The limit of producers falls from outside: the memory limit changes, or connections need the room. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, type BudgetTable, budgetTable } from '../../../broker/budget/budget-table.ts';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { brokerPort } from '../world/sim-broker.ts';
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

function story(title: string, table: BudgetTable, run: (cluster: ScriptedCluster) => Promise<void>): void {
  test(title, () => {
    const cluster = new ScriptedCluster(1);
    cluster.settings.push('log.retention.check.interval.ms=20000', 'connections.max.idle.ms=3600000');
    cluster.machine(1).budgetTable = table;
    return cluster.world.run(async () => {
      await cluster.startAll();
      await cluster.create(orders, [1]);
      for (let id = 0; id < producers; id++) assert.equal(await write(cluster, id), 'NONE');
      await run(cluster);
    }, 90 * minuteMs);
  });
}

const ample = budgetTable();

story(
  'a lower memory limit refuses new producers at once, and a higher one admits them',
  ample,
  async (cluster) => {
    const { budgets } = cluster.broker(1);
    budgets.resize(budgetTable(ampleLimits, { producers: budgets.producers.used / 4 }));
    assert.equal(await write(cluster, producers), 'NOT_ENOUGH_REPLICAS');
    budgets.resize(ample);
    assert.equal(await write(cluster, producers), 'NONE');
  },
);

/** Without producers, 40 connections fit. */
const { shares } = ample;
const crowded: BudgetTable = {
  ...ample,
  poolBytes: shares.requests.floor + shares.responses.floor + shares.sockets.floor + 360_000,
  shares: { ...shares, producers: { floor: 1_000, max: 1e6 }, connections: { floor: 1_000, max: 1e6 } },
};

story('idle producers expire before a connection closes', crowded, async (cluster) => {
  await cluster.world.sleep(11 * minuteMs);
  const { budgets } = cluster.broker(1);
  const target = { host: cluster.machine(1).address, port: brokerPort, timeoutMs: 5_000 };
  const all: PeerConnection[] = [];
  while (budgets.connections.room > 0) {
    all.push(await PeerConnection.open(cluster.machine(4).ports, target, 'app'));
    await all.at(-1)!.ask(metadataApi, metadataRequest({ topics: [] }), 5_000);
  }
  assert.equal(cluster.log(1).producers.size, producers);
  assert.equal(await write(cluster, producers), 'NONE', 'connections refuse no producer');
  await cluster.world.sleep(6 * minuteMs);
  assert.ok(cluster.log(1).producers.size < producers);
  assert.ok(all.length > 20 && all.every(({ isOpen }) => isOpen));
});
