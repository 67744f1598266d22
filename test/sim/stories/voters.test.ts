/** The number of voters of a cluster follows `quorum.voters.max`, while the cluster serves. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { alterConfigs } from '../../../client/admin/configs.ts';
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
