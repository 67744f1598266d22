/** The API of groups and the overview with Apache Kafka as the cluster. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { GroupMembership } from '../../../client/groups/group-membership.ts';
import type { GroupDetail } from '../../../console/api/groups.ts';
import type { ClusterOverview } from '../../../console/api/overview.ts';
import type { ResetPreview } from '../../../console/api/resets.ts';
import { startConsole } from '../../support/console/console.ts';
import { commit, fillTopics, firstRecordMs, offsetsOf } from '../../support/console/groups.ts';
import { ownClient } from '../../support/own-client.ts';
import { startKafka } from '../../support/programs/kafka-peer.ts';
import { skipWithout } from '../../support/toolchain.ts';

test('on Apache Kafka, a group lacks the facts of Caudal, and a reset needs an empty group', {
  skip: await skipWithout('java'),
}, async (context) => {
  const kafka = await startKafka();
  const [api, client] = [await startConsole(kafka), ownClient(kafka.bootstrap, { retryTimeoutMs: 60_000 })];
  context.after(async () => {
    client.close();
    await api.stop().finally(() => kafka.remove());
  });
  await fillTopics(kafka.bootstrap, ['t']);
  await commit(client, 'g', 't', [7, 9007199254740993n]);
  const member = new GroupMembership(client, 'g', 'm');
  await member.heartbeat(['t']);
  const { canFenceMembers, lastRebalance, members, partitions } = await api.json<GroupDetail>('/groups/g');
  assert.deepEqual([canFenceMembers, lastRebalance, members.length], [false, undefined, 1]);
  assert.deepEqual(
    partitions.map((one) => [one.committedOffset, one.lag]),
    [
      ['7', '3'],
      ['9007199254740993', '0'],
    ],
  );
  const { disks, moves, laggingGroups } = await api.json<ClusterOverview>('/overview');
  assert.deepEqual([disks.length, moves ?? [], laggingGroups[0]?.groupId], [1, [], 'g']);

  const preview = await api.json<ResetPreview>(`/groups/g/reset-preview?to=time&timeMs=${firstRecordMs + 1}`);
  const offsets = preview.offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
  const reset = () =>
    api.fetch('/groups/g/offsets', { method: 'PATCH', body: { offsets, fenceMembers: true } });
  assert.equal((await reset()).status, 409);
  await member.leave();
  assert.equal((await reset()).status, 200);
  assert.deepEqual(await offsetsOf(client, 'g'), [1, 1]);
});
