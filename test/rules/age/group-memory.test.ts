// The budget of groups works with estimates. This test compares them with the memory that groups really take.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { createBudgets } from '../../../broker/budget/budgets.ts';
import { clientKey } from '../../../broker/budget/client-key.ts';
import { LogMemory, StoredMemory } from '../../../broker/budget/stored-memory.ts';
import { GroupMachine } from '../../../broker/core/group/group-machine.ts';
import { type TopicId, wallMs } from '../../../common/base/brand.ts';
import { consumerGroupHeartbeatRequest } from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import { GroupFixture, minute } from '../../support/groups/group-fixture.ts';
import { answerToken } from '../../../common/base/machine.ts';
import { syncGroupRequest } from '../../../common/protocol/generated/sync-group.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function usedBytes(): number {
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const leaks: Record<string, (fixture: GroupFixture, groupId: string, index: number) => unknown> = {
  'one offset': (fixture, groupId) => fixture.commit({ groupId, offsets: [1] }),
  '12 offsets': (fixture, groupId) => fixture.commit({ groupId, offsets: Array<number>(12).fill(1) }),
  'a pending offset': (fixture, groupId, producerId) => fixture.commit({ groupId, offsets: [1], producerId }),
  'a pending member': (fixture, groupId) => fixture.join({ groupId, version: 5 }),
  'a classic member'(fixture, groupId) {
    const joined = fixture.join({ groupId, version: 3 });
    fixture.pass(0);
    const { memberId, generationId } = joined.answer!;
    // The fixture must not keep the data of the member.
    joined.answer = undefined;
    const assignments = [{ memberId, assignment: new Uint8Array(50) }];
    const command = {
      apiVersion: 3,
      request: syncGroupRequest({ groupId, memberId, generationId, assignments }),
      token: answerToken(1),
    };
    for (const record of fixture.machine.decide('sync', command, wallMs(fixture.nowMs)).records)
      fixture.machine.apply(record);
  },
  'a consumer': (fixture, groupId) =>
    fixture.do('consumerHeartbeat', {
      apiVersion: 1,
      request: consumerGroupHeartbeatRequest({
        groupId,
        memberId: 'm',
        rebalanceTimeoutMs: 1_000,
        subscribedTopicNames: ['t'],
        topicPartitions: [],
      }),
      clientId: 'c',
      clientHost: '/h',
      principal: undefined,
      userGroups: undefined,
      uniqueId: 'u',
      isFirstOnConnection: true,
      visible: undefined,
    }),
};

for (const [kind, leak] of Object.entries(leaks))
  test(`groups with ${kind} are charged about their memory, and their deletion releases all of it`, (context) => {
    const count = 3_000;
    const budgets = createBudgets();
    const memory = new LogMemory(new StoredMemory(budgets, 'groups'));
    const client = clientKey('10.0.0.1');
    const fixture = new GroupFixture();
    fixture.topics.set('t', 'AAAAAAAAAAAAAAAAAAAAAg' as TopicId, 12);
    fixture.machine = new GroupMachine(fixture.config, fixture.topics, undefined, memory.resize);
    memory.payer = () => client;
    for (let index = 0; index < count; index++) leak(fixture, `leak-${index}`, index);
    fixture.log.length = 0;
    const charged = budgets.groups.heldBy(client);
    const full = usedBytes();

    fixture.pass(10 * minute);
    const { machine } = fixture;
    for (let producerId = 0; producerId < count; producerId++)
      machine.apply({
        type: 'TransactionEnd',
        marker: { kind: 'commit', producerId, producerEpoch: 0, coordinatorEpoch: 0 },
      });
    for (const groupId of machine.groupIds())
      for (const record of machine.decide('deleteGroups', { groupIds: [groupId] }, wallMs(0)).records)
        machine.apply(record);
    fixture.log.length = 0;
    const real = full - usedBytes();
    const figures = `${Math.round(charged / count)} bytes are charged for ${Math.round(real / count)}`;
    context.diagnostic(figures);
    assert.deepEqual([machine.groupCount, budgets.groups.used, budgets.groups.heldBy(client)], [0, 0, 0]);
    assert.ok(charged > 0.75 * real && charged < 1.6 * real, figures);
  });
