/** An application leaks connections to a broker with a tiny budget of descriptors. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { brokerPort } from '../world/sim-broker.ts';

const descriptors = 30;

test('during a leak, a follower restarts, and other clients are served', () => {
  const cluster = new ScriptedCluster(1);
  cluster.machine(1).budgetTable = budgetTable(ampleLimits, { descriptors });
  const target = { host: cluster.machine(1).address, port: brokerPort, timeoutMs: 5_000 };
  const connect = (clientId: string): Promise<PeerConnection> =>
    PeerConnection.open(cluster.machine(4).ports, target, clientId);
  const isServed = (connection: PeerConnection): Promise<boolean> =>
    connection.ask(metadataApi, metadataRequest({ topics: [] }), 5_000).then(
      () => true,
      () => false,
    );
  return cluster.world.run(async () => {
    await cluster.startAll();
    await cluster.create(orders, [1, 2, 3]);
    const old = await connect('old');
    assert.ok(await isServed(old));
    await cluster.stop(2);
    const leaked: PeerConnection[] = [];
    for (let index = 0; index < 2 * descriptors; index++) {
      leaked.push(await connect(`producer-${index}`));
      await isServed(leaked[index]!);
    }
    const openCount = (): number => leaked.filter(({ isOpen }) => isOpen).length;
    const held = openCount();
    assert.ok(held < descriptors && held > descriptors / 2, `${held} are open`);
    await cluster.start([2]);
    await cluster.untilWhole();
    assert.equal(openCount(), held, 'the follower uses the reserve');
    assert.deepEqual([await isServed(await connect('new')), await isServed(old)], [true, true]);
  }, 600_000);
});
