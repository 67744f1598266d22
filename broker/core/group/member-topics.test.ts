// The principal of a member decides if its subscription counts. It stays with the member in all changes of its group.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GroupFixture } from '../../../test/support/groups/group-fixture.ts';
import type { TopicId } from '../../../common/base/brand.ts';

function isReader(group: GroupFixture): boolean {
  const before = group.do('topicReaders', 't').length;
  group.reload();
  assert.equal(group.do('topicReaders', 't').length, before, 'a reload changes nothing');
  return before > 0;
}

function withTopic(): GroupFixture {
  const group = new GroupFixture();
  group.topics.set('t', 'AAAAAAAAAAAAAAAAAAAAAg' as TopicId, 2);
  return group;
}

for (const [principal, counts] of [
  ['User:reader', true],
  ['User:other', false],
  [undefined, true],
] as const)
  test(`a classic member with ${principal ?? 'no principal'} ${counts ? 'is' : 'is not'} a reader, through both conversions of its group`, () => {
    const group = withTopic();
    const spec = principal === undefined ? {} : { principal };
    const joining = group.join({ ...spec, version: 3 });
    group.pass(0);
    const { memberId, generationId } = joining.answer!;
    group.sync({ memberId, generationId });
    assert.deepEqual([group.state(), isReader(group)], ['Stable', counts]);
    assert.equal(group.beat({ memberId: 'new', principal: 'User:other' }).error, 'NONE');
    assert.deepEqual([group.state(), isReader(group)], ['none', counts]);
    assert.equal(group.join({ ...spec, memberId }).answer?.errorCode, 0);
    assert.equal(isReader(group), counts);
    group.beat({ memberId: 'new', epoch: -1 });
    assert.deepEqual([group.state(), isReader(group)], ['PreparingRebalance', counts]);
  });

test('a member that returns with another principal has the rights of this one', () => {
  const classic = withTopic();
  classic.stable({ instance: 'a', principal: 'User:reader' });
  classic.join({ instance: 'a', principal: 'User:other' });
  assert.equal(isReader(classic), false);
  const consumers = withTopic();
  const { epoch } = consumers.beat({ memberId: 'a', principal: 'User:other' });
  consumers.beat({ memberId: 'a', epoch, principal: 'User:reader' });
  assert.equal(isReader(consumers), true);
});
