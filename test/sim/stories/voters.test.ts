/** The number of voters of a cluster follows `quorum.voters.max`, while the cluster serves. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { setDraining } from '../../../client/admin/broker-drain.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { brokerId } from '../../../common/base/brand.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';

test('voters leave and return when the maximum changes, and the cluster goes on', async () => {
  const three = new ClusterOfThree(1);
  const { world, client } = three;
  await world.run(async () => {
    await three.startAll();
    for (const [votersMax, voters] of [
      [1, 1],
      [3, 3],
      [2, 1],
      [undefined, 3],
    ] as const) {
      const name = 'quorum.voters.max';
      const change =
        votersMax === undefined
          ? { set: new Map<string, string>(), remove: [name] }
          : { set: new Map([[name, String(votersMax)]]), remove: [] };
      await alterConfigs(client.cluster, { type: 'broker', name: '' }, change);
      await three.until(() =>
        three.brokers.values().every(({ quorum }) => quorum!.node.raft.voters.size === voters),
      );
      await three.create(`voters-${votersMax}`, 1);
    }
    assert.deepEqual(
      three.brokers
        .values()
        .map(({ quorum }) => quorum!.node.raft.voters.size)
        .toArray(),
      [3, 3, 3],
    );
  });
});

test('a drained voter stays while another voter has just died, so the cluster keeps its majority', async () => {
  for (const seed of [1, 2, 3]) {
    const three = new ClusterOfThree(seed);
    await three.world.run(async () => {
      await three.startAll();
      const leader = [1, 2, 3].find((id) => three.broker(id).quorum!.isHere)!;
      const [dead, drained] = [1, 2, 3].filter((id) => id !== leader);
      three.kill(dead!);
      await setDraining(three.client.cluster, drained!, true);
      await three.world.sleep(10_000);
      const { raft } = three.broker(leader).quorum!.node;
      assert.notEqual(raft.leaderId, undefined, `seed ${seed}: the quorum has no leader`);
      assert.equal(raft.voters.size, 3);
      await three.start([dead!]);
      await three.until(() => raft.voters.find(brokerId(drained!)) === undefined);
    });
  }
});
