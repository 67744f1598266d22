/** The API of groups: previews, bad input, and the rights of the caller. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { createAcls } from '../../../client/admin/acls.ts';
import { groupStatus, resetGroupOffsets } from '../../../client/groups/group-control.ts';
import { GroupMembership } from '../../../client/groups/group-membership.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { GroupDetail, GroupList } from '../../../console/api/groups.ts';
import type { ClusterOverview } from '../../../console/api/overview.ts';
import type { ResetPreview } from '../../../console/api/resets.ts';
import { startCaudal } from '../../support/caudal.ts';
import { basic, startConsole } from '../../support/console/console.ts';
import { commit, createTopic, fillTopics, firstRecordMs, offsetsOf } from '../../support/console/groups.ts';
import { startSecuredBroker } from '../../support/console/secured.ts';
import { sampled } from '../../support/console/topic-data.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { passwordLogin, saslClient } from '../../support/sasl.ts';

const broker = await startCaudal();
const api = await startConsole(broker);
const client = ownClient(broker.bootstrap, { retryTimeoutMs: patienceMs });
after(async () => {
  client.close();
  await api.stop().finally(() => broker.remove());
});
await fillTopics(broker.bootstrap, ['a', 'b']);
await commit(client, 'g', 'a', [4, 6]);
await commit(client, 'g', 'b', [9]);
const change = (offset: string, more = {}) => ({
  method: 'PATCH',
  body: { offsets: [{ topic: 'a', partition: 0, offset }], ...more },
});

test('a preview finds the offsets of each kind of reset, and commits nothing', async () => {
  for (const [query, expected] of [
    ['to=earliest', 'a0:0 a1:0 b0:0 b1:0'],
    ['to=latest&topics=b', 'b0:10 b1:10'],
    [`to=time&timeMs=${firstRecordMs + 120_001}&partitions=1`, 'a1:3 b1:3'],
    [`to=time&timeMs=${Date.now()}&topics=a&partitions=0,0`, 'a0:10'],
    ['to=offset&offset=11&topics=a', 'a0:10 a1:10'],
    ['to=offset&offset=9007199254740993&topics=a&partitions=1&allowOutOfRange=true', 'a1:9007199254740993'],
    ['to=shift&shift=-5', 'a0:0 a1:1 b0:4'],
  ]) {
    const { offsets } = await api.json<ResetPreview>(`/groups/g/reset-preview?${query}`);
    assert.equal(offsets.map((one) => `${one.topic}${one.partition}:${one.offset}`).join(' '), expected);
  }
  assert.deepEqual(await offsetsOf(client, 'g'), [4, 6, 9]);
});

test('bad resets get a clear status, and change nothing', async () => {
  const withUnknown = {
    method: 'PATCH',
    body: { offsets: [0, 2].map((partition) => ({ topic: 'a', partition, offset: '1' })) },
  };
  for (const [status, path, call] of [
    [400, 'g/reset-preview?to=time'],
    [400, 'g/reset-preview?to=latest&shift=1'],
    [400, 'g/reset-preview?to=offset&offset=-1'],
    [400, 'g/reset-preview?to=latest&partitions=2'],
    [404, 'g/reset-preview?to=latest&topics=missing'],
    [404, 'missing/reset-preview?to=latest'],
    [404, 'missing'],
    [404, 'missing/offsets', change('1')],
    [400, 'g/offsets', change('9223372036854775808')],
    [400, 'g/offsets', withUnknown],
  ] as const)
    assert.equal((await api.fetch(`/groups/${path}`, call)).status, status, path);
  await assert.rejects(resetGroupOffsets(client, 'g', [{ topic: 'a', partition: -1, offset: 0 }]), {
    code: errorCode.INVALID_REQUEST,
  });
  await assert.rejects(resetGroupOffsets(client, 'missing', []), { code: errorCode.GROUP_ID_NOT_FOUND });
  assert.deepEqual(await offsetsOf(client, 'g'), [4, 6, 9]);
});

test('a group with members is reset only with fenceMembers, and is not deleted', async () => {
  const member = new GroupMembership(client, 'live', 'm');
  await member.heartbeat(['a']);
  assert.equal((await api.fetch('/groups/live/offsets', change('3'))).status, 409);
  assert.equal((await api.fetch('/groups/live', { method: 'DELETE' })).status, 409);
  assert.deepEqual(await api.json('/groups/live/offsets', change('99', { fenceMembers: true })), {
    offsets: [{ topic: 'a', partition: 0, offset: '10' }],
    fencedMembers: 1,
  });
  await member.commit([{ topic: 'a', partition: 0, offset: 1 }]);
  assert.deepEqual(await offsetsOf(client, 'live'), [10]);
});

test('the access rules of the caller decide what it sees and resets', async (context) => {
  const secured = await startSecuredBroker();
  const running = await startConsole(secured.broker, { args: secured.args });
  const signIn = (name: string) =>
    saslClient(secured.broker.bootstrap, passwordLogin('SCRAM-SHA-512', name, `${name}-secret`));
  const admin = await signIn('admin');
  const ann = await signIn('ann');
  context.after(async () => {
    for (const one of [admin, ann]) one.close();
    await running.stop().finally(() => secured.remove());
  });
  const allow = (operation: 'Read' | 'Describe', resourceType: 'Topic' | 'Group', resourceName: string) =>
    createAcls(admin, [
      {
        operation,
        resourceType,
        resourceName,
        patternType: 'literal',
        principal: 'User:ann',
        host: '*',
        permission: 'allow',
      },
    ]);
  await createTopic(admin, 'a');
  for (const groupId of ['hidden', 'seen', 'read']) await commit(admin, groupId, 'a', [5]);
  await allow('Describe', 'Group', 'seen');
  await allow('Read', 'Group', 'read');
  await allow('Describe', 'Topic', 'a');
  const headers = basic('ann', 'ann-secret');
  const reset = async (id: string) =>
    (await running.fetch(`/groups/${id}/offsets`, { ...change('0', { fenceMembers: true }), headers }))
      .status;

  const { groups } = await sampled(
    () => running.json<GroupList>('/groups', { headers }),
    ({ gaps }) => gaps.length === 0,
  );
  assert.deepEqual(
    groups.map(({ groupId }) => groupId),
    ['read', 'seen'],
  );
  const { disks, moves, health, groupCount } = await sampled(
    () => running.json<ClusterOverview>('/overview', { headers }),
    ({ gaps }) => gaps.length === 0,
  );
  assert.deepEqual([disks, moves, health.state, groupCount], [[], undefined, 'healthy', 2]);
  assert.equal((await running.fetch('/groups/hidden', { headers })).status, 403);
  await assert.rejects(groupStatus(ann, 'hidden'), { code: errorCode.GROUP_AUTHORIZATION_FAILED });
  assert.equal(
    (await running.json<GroupDetail>('/groups/seen', { headers })).partitions[0]!.committedOffset,
    '5',
  );
  assert.equal(await reset('read'), 403);
  await allow('Read', 'Topic', 'a');
  assert.deepEqual([await reset('seen'), await reset('read')], [403, 200]);
  assert.deepEqual([await offsetsOf(admin, 'seen'), await offsetsOf(admin, 'read')], [[5], [0]]);
});
