// Invariants of every consumer group, checked after every decision.

import assert from 'node:assert/strict';
import { partitionKey, type ConsumerGroup } from '../../../broker/core/group/consumer/consumer-group.ts';
import { deadlineKey } from '../../../broker/core/group/consumer/consumer-deadlines.ts';
import { classicTerms } from '../../../broker/core/group/consumer/consumer-member.ts';
import { each } from '../../../broker/core/group/consumer/partitions.ts';
import type { GroupMachine } from '../../../broker/core/group/group-machine.ts';

export function checkConsumerGroup(machine: GroupMachine, group: ConsumerGroup): void {
  const members = [...group.members.values()];
  const owners = new Map<string, string>();
  for (const { memberId, current } of members) {
    for (const set of [current.assigned, current.pendingRevocation]) {
      for (const [topicId, partition] of each(set)) {
        const key = partitionKey(topicId, partition);
        assert(!owners.has(key), `${key} belongs to ${owners.get(key)} and to ${memberId}`);
        owners.set(key, memberId);
      }
    }
    assert(current.memberEpoch <= group.epoch, `the epoch of ${memberId} is higher than that of the group`);
    assert(group.targetEpoch <= group.epoch, 'the target epoch is higher than that of the group');
  }
  assert.deepEqual([...group.owners.entries()], sorted(owners), '`owners` matches the assignments');
  checkNames(group);
  checkTargets(group);
  for (const { memberId, current, metadata } of members) {
    const has = (kind: 'session' | 'rebalance'): boolean =>
      machine.deadline(group.groupId, deadlineKey(kind, memberId)) !== undefined;
    assert(has('session'), `${memberId} can never expire`);
    if (metadata.classicMemberMetadata !== null || current.state !== 'unrevoked') continue;
    assert(current.memberEpoch < 0 || has('rebalance'), `${memberId} has no deadline to revoke partitions`);
  }
}

const sorted = <Value>(map: ReadonlyMap<string, Value>): [string, Value][] =>
  [...map].sort(([one], [other]) => (one < other ? -1 : 1));

function checkNames(group: ConsumerGroup): void {
  const instances = new Map<string, string>();
  const topics = new Map<string, number>();
  const patterns = new Map<string, number>();
  let classic = 0;
  for (const member of group.members.values()) {
    const { memberId, metadata } = member;
    if (metadata.instanceId !== null) instances.set(metadata.instanceId, memberId);
    for (const name of metadata.subscribedTopicNames) topics.set(name, (topics.get(name) ?? 0) + 1);
    const pattern = metadata.subscribedTopicRegex ?? '';
    if (pattern !== '') patterns.set(pattern, (patterns.get(pattern) ?? 0) + 1);
    if (classicTerms(member) !== undefined) classic++;
  }
  assert.deepEqual(
    [...group.staticMembers.entries()],
    sorted(instances),
    'staticMembers has exactly the instance ids of the members',
  );
  assert.deepEqual([...group.subscribers.entries()], sorted(topics));
  assert.deepEqual([...group.patternUsers.entries()], sorted(patterns));
  assert.equal(group.classicMembers, classic);
}

function checkTargets(group: ConsumerGroup): void {
  const targeted = new Set<string>();
  for (const [memberId, target] of group.targets.entries()) {
    assert(group.members.has(memberId), `${memberId} has a target but is not a member`);
    for (const [topicId, partition] of each(target)) {
      const key = partitionKey(topicId, partition);
      assert(!targeted.has(key), `${key} is in the targets of two members`);
      targeted.add(key);
    }
  }
}

/** The target of each static member, by group, instance id and target epoch. */
export function staticTargets(machine: GroupMachine): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const groupId of machine.groupIds()) {
    const group = machine.consumerGroup(groupId);
    if (group === undefined) continue;
    for (const [instanceId, memberId] of group.staticMembers.entries())
      found.set(
        `instance ${instanceId} of ${groupId} in target epoch ${group.targetEpoch}`,
        [...each(group.targets.get(memberId) ?? new Map())].join(' '),
      );
  }
  return found;
}

/** A static member keeps its target until new targets are computed. */
export function checkStaticTargets(machine: GroupMachine, before: ReadonlyMap<string, string>): void {
  for (const [name, target] of staticTargets(machine))
    if (before.has(name)) assert.equal(target, before.get(name), `the target of ${name} has changed`);
}
