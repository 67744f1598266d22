// Owners of groups expire without reports.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { groupOwnerLeaseMs } from '../../../common/admin-api/group-control.ts';
import { GroupOwners } from './group-owners.ts';

test('an owner is forgotten unless its report is repeated in time', () => {
  let nowMs = 0;
  const owners = new GroupOwners({ monotonic: () => nowMs });
  owners.report(['kept', 'gone'].map((groupId) => ({ groupId, owner: 'first' })));
  nowMs = groupOwnerLeaseMs - 1;
  owners.report([{ groupId: 'kept', owner: 'second' }]);
  assert.equal(owners.of('gone'), 'first');
  nowMs++;
  assert.deepEqual([owners.of('kept'), owners.of('gone')], ['second', undefined]);
});
