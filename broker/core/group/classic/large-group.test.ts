// Half of a thousand members disappear at once. The group is stable again within the session timeout plus 5 s, and each partition
// has one owner.

import assert from 'node:assert/strict';
import test from 'node:test';
import { assignmentText, GroupFixture, type Pending } from '../../../../test/support/groups/group-fixture.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import type { JoinGroupResponse } from '../../../../common/protocol/generated/join-group.ts';
import type { SyncGroupResponse } from '../../../../common/protocol/generated/sync-group.ts';

const sessionTimeoutMs = 10_000;

interface Client {
  join: Pending<JoinGroupResponse>;
  sync: Pending<SyncGroupResponse> | undefined;
}

/** Runs the clients for one second: they sync after a join, send heartbeats after a sync, and join again when they must. */
function tick(group: GroupFixture, clients: readonly Client[]): void {
  for (const client of clients) {
    const joined = client.join.answer;
    if (joined === undefined) continue;
    assert.equal(errorName(joined.errorCode), 'NONE');
    if (client.sync === undefined) {
      const everybody = joined.members.map(({ memberId }, at) => [memberId, String(at)] as const);
      client.sync = group.sync(joined, Object.fromEntries(everybody));
    }
    if (client.sync.answer === undefined) continue;
    const mustJoin =
      client.sync.answer.errorCode !== 0 || group.heartbeat(joined.memberId, joined.generationId) !== 'NONE';
    if (!mustJoin) continue;
    client.join = group.join({ memberId: joined.memberId, sessionTimeoutMs });
    client.sync = undefined;
  }
  group.pass(1_000);
}

function checkOwners(clients: readonly Client[]): void {
  const owned = clients
    .map(({ sync }) => assignmentText(sync!))
    .sort((one, other) => Number(one) - Number(other));
  assert.deepEqual(
    owned,
    clients.map((_, at) => String(at)),
  );
}

test('a group is stable again within the session timeout plus 5 s after half of 1,000 members disappear', () => {
  const group = new GroupFixture({ groupInitialRebalanceDelayMs: 500, groupMaxSize: 1_000 });
  const clients: Client[] = Array.from({ length: 1_000 }, () => ({
    join: group.join({ version: 3, sessionTimeoutMs }),
    sync: undefined,
  }));
  for (let second = 0; second < 4; second++) tick(group, clients);
  assert.equal(group.state(), 'Stable');
  checkOwners(clients);

  const left = clients.filter((_, at) => at % 2 === 0);
  for (let ms = 0; ms < sessionTimeoutMs + 5_000; ms += 1_000) tick(group, left);
  assert.equal(group.state(), 'Stable');
  assert.equal(group.machine.group('g')!.members.size, 500);
  checkOwners(left);
});
