// Real brokers with little memory, beside an application that leaks groups.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { listGroups } from '../../../client/groups/groups.ts';
import { bystanderLoad, LimitedCluster, skipWithoutLimits } from '../../support/accidents/accident.ts';
import { leakedGroupPrefix, leakedGroupsWith } from '../../support/accidents/leaked-groups.ts';
import { mustRun } from '../../support/process.ts';
import { caudalCommand } from '../../support/caudal.ts';
import { until } from '../../support/until.ts';

test('a leak of groups is refused, a failover keeps all of them, and one command deletes them', {
  skip: await skipWithoutLimits(),
}, async (context) => {
  const cluster = await LimitedCluster.start({
    memoryMiB: 320,
    settings: { 'offsets.topic.num.partitions': '6' },
  });
  context.after(() => cluster.remove());
  const count = 8_000;
  const { served } = await leakedGroupsWith(Array<string>(5).fill('x'.repeat(4_000)))(cluster, count);
  assert.ok(served > 1_000 && served < count, `${served} groups were served`);
  const leakedCount = async (): Promise<number> =>
    (await listGroups(cluster.client)).filter(({ groupId }) => groupId.startsWith(leakedGroupPrefix)).length;

  const { peer } = cluster.brokers[2]!;
  await peer.stop();
  await peer.start();
  await cluster.untilReplicated();
  await commitOffsets(cluster.client, 'newcomer', [{ topic: bystanderLoad.topic, partition: 0, offset: 0 }]);
  await until('all groups are listed', async () => (await leakedCount()) >= served, { pauseMs: 500 });

  const deletion = ['group', 'delete', '--prefix', leakedGroupPrefix, '--yes'];
  await mustRun(caudalCommand, [...deletion, '--bootstrap-server', cluster.bootstrap]);
  assert.equal(await leakedCount(), 0);
  assert.ok((await listGroups(cluster.client)).some(({ groupId }) => groupId === 'newcomer'));
  await cluster.assertUnharmed();
});
