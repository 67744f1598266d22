/** Brokers pause between their attempts to reach a dead one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';

test('no part of a broker dials without a pause, when the others die while its fetcher reconnects', async (context) => {
  const three = new ClusterOfThree(1);
  const { world } = three;
  await world.run(async () => {
    await three.startAll();
    await three.create('first', [2, 3]);
    await world.sleep(2_000);
    const open = PeerConnection.open.bind(PeerConnection);
    const dials = new Map<string, number>();
    const fetcher = 'broker-3-fetcher-0';
    context.mock.method(PeerConnection, 'open', (...given: Parameters<typeof open>) => {
      const [, , clientId] = given;
      if (clientId === fetcher && !dials.has(fetcher)) for (const id of [1, 2]) three.kill(id);
      dials.set(clientId, (dials.get(clientId) ?? 0) + 1);
      return open(...given);
    });
    // For a new partition, the fetcher closes its connection and opens another one. The creation may fail with the controller.
    three.create('second', [2, 3]).catch(() => undefined);
    await three.until(() => dials.has(fetcher));
    await world.sleep(5_000);
    for (const [clientId, count] of dials)
      assert.ok(count <= 250, `${clientId} dialled ${count} times in 5 s`);
  });
});
