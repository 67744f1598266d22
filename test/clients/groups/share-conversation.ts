// A conversation about share groups, for a comparison of two brokers. Its lines have nothing that differs between runs.

import { setTimeout as sleep } from 'node:timers/promises';
import { consumerGroupDescribeApi } from '../../../common/protocol/generated/consumer-group-describe.ts';
import {
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
} from '../../../common/protocol/generated/consumer-group-heartbeat.ts';
import { describeGroupsApi } from '../../../common/protocol/generated/describe-groups.ts';
import { heartbeatApi, heartbeatRequest } from '../../../common/protocol/generated/heartbeat.ts';
import { joinGroupApi, joinGroupRequest } from '../../../common/protocol/generated/join-group.ts';
import { leaveGroupApi, leaveGroupRequest } from '../../../common/protocol/generated/leave-group.ts';
import { listGroupsApi } from '../../../common/protocol/generated/list-groups.ts';
import {
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestPartition,
  offsetCommitRequestTopic,
} from '../../../common/protocol/generated/offset-commit.ts';
import { offsetDeleteApi } from '../../../common/protocol/generated/offset-delete.ts';
import { offsetFetchApi, offsetFetchRequest } from '../../../common/protocol/generated/offset-fetch.ts';
import { syncGroupApi, syncGroupRequest } from '../../../common/protocol/generated/sync-group.ts';
import { errorOf, type ShareLink, ShareSide } from '../../support/groups/share-side.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import type { WireClient } from '../../support/wire/client.ts';

export type ShareLine = readonly [step: string, result: unknown];
type Say = (step: string, result: Promise<unknown>) => Promise<void>;

/** The group whose records are compared. A reset raises the epoch only in Caudal, so another group has the resets. */
export const workers = 'workers';

export async function shareConversation(client: WireClient): Promise<ShareLine[]> {
  const names = new Map<string, string>();
  for (const [name, partitions] of Object.entries({ jobs: 1, mails: 2, brief: 1 }))
    names.set(await client.createTopic(name, { partitions }), name);
  const link: ShareLink = {
    ask: (api, version, request) => client.connection.request(api, version, request),
    nameOf: (topicId) => names.get(topicId)!,
    sleep,
  };
  const lines: ShareLine[] = [];
  const say: Say = async (step, result) => void lines.push([step, await result]);
  const group = new ShareSide(link, workers);
  await invalidRequests(group, say);
  await members(group, say);
  await otherApis(link, say);
  await changedTopics(group, client, say);
  await offsets(new ShareSide(link, 'resets'), client, say);
  await say('delete with members', group.delete());
  for (const memberId of ['a', 'b', 'b']) await say(`${memberId} leaves`, group.leave(memberId));
  await say('empty', group.describe());
  await say('delete', group.delete());
  await say('deleted', group.describe());
  await say('no offsets', group.offsets({ mails: [2] }));
  return lines;
}

async function invalidRequests(group: ShareSide, say: Say): Promise<void> {
  const subscribedTopicNames = ['jobs'];
  // Kafka sends no message with some of these errors.
  for (const memberId of ['', ' ', 'm'.repeat(37)])
    await say(
      `member id "${memberId}"`,
      group.join(memberId, ['jobs']).then(({ error }) => error.split(' ')[0]),
    );
  for (const fields of [
    { groupId: '' },
    { groupId: ' ' },
    { rackId: '' },
    { memberEpoch: -2 },
    { memberEpoch: -1 },
    { memberEpoch: 1 },
    { subscribedTopicNames: [] },
    { subscribedTopicNames: null },
  ])
    await say(JSON.stringify(fields), group.beat('a', { subscribedTopicNames, ...fields }));
  await say('unknown group', group.describe());
  await say('its offsets', group.offsets());
  await say('their deletion', group.deleteOffsets('jobs'));
}

async function members(group: ShareSide, say: Say): Promise<void> {
  await say('a joins', group.beat('a', { subscribedTopicNames: ['jobs', 'missing'], rackId: 'r1' }));
  await say('a gets its partition', group.untilAssigned('a', 1));
  await say('nothing new', group.beat('a'));
  await say('b shares the partition', group.join('b', ['jobs']));
  await say('a is behind', group.describe());
  await say('a catches up', group.beat('a'));
  for (const memberEpoch of [9, 1]) await say(`epoch ${memberEpoch}`, group.beat('a', { memberEpoch }));
  await say('previous epoch', group.beat('a', { memberEpoch: 3, subscribedTopicNames: ['jobs', 'missing'] }));
  await say('unknown member', group.beat('c', { memberEpoch: 4 }));
  await say('b joins again', group.join('b', ['jobs']));
  await say('c joins', group.join('c', ['missing']));
  await say('no room for d', group.join('d', ['jobs']));
  await say('c leaves', group.leave('c'));
  await say('b changes its topics', group.beat('b', { subscribedTopicNames: ['mails'] }));
  await say('b gets them', group.untilAssigned('b', 2));
  await say('stable', group.describe());
  await say('offsets', group.offsets());
  await say('reset with members', group.alter({ jobs: { 0: 0 } }));
  await say('deletion with members', group.deleteOffsets('jobs'));
}

/** A group id has one type. */
async function otherApis(link: ShareLink, say: Say): Promise<void> {
  const { ask } = link;
  const groupId = workers;
  const memberId = 'a';
  const protocols = [{ name: 'range', metadata: new Uint8Array() }];
  const join = joinGroupRequest({ groupId, sessionTimeoutMs: 30_000, protocolType: 'other', protocols });
  await say('JoinGroup', ask(joinGroupApi, 5, join).then(errorOf));
  await say('SyncGroup', ask(syncGroupApi, 3, syncGroupRequest({ groupId, memberId })).then(errorOf));
  await say('Heartbeat', ask(heartbeatApi, 3, heartbeatRequest({ groupId, memberId })).then(errorOf));
  await say('LeaveGroup', ask(leaveGroupApi, 2, leaveGroupRequest({ groupId, memberId })).then(errorOf));
  for (const memberEpoch of [0, 1, -1]) {
    const fields = { rebalanceTimeoutMs: 1_000, subscribedTopicNames: ['jobs'], topicPartitions: [] };
    const request = consumerGroupHeartbeatRequest({ groupId, memberId, memberEpoch, ...fields });
    await say(
      `ConsumerGroupHeartbeat ${memberEpoch}`,
      ask(consumerGroupHeartbeatApi, 1, request).then(errorOf),
    );
  }
  const includeAuthorizedOperations = false;
  await say(
    'ConsumerGroupDescribe',
    ask(consumerGroupDescribeApi, 1, { groupIds: [groupId], includeAuthorizedOperations }),
  );
  for (const version of [5, 6])
    await say(
      `DescribeGroups ${version}`,
      ask(describeGroupsApi, version, { groups: [groupId], includeAuthorizedOperations }),
    );
  const topics = [offsetCommitRequestTopic({ name: 'jobs', partitions: [offsetCommitRequestPartition()] })];
  for (const [version, id] of [
    [8, groupId],
    [9, groupId],
    [9, 'readers'],
  ] as const)
    await say(
      `OffsetCommit ${version} ${id}`,
      ask(offsetCommitApi, version, offsetCommitRequest({ groupId: id, topics })),
    );
  await say(
    'OffsetFetch',
    ask(
      offsetFetchApi,
      7,
      offsetFetchRequest({ groupId, topics: [{ name: 'jobs', partitionIndexes: [0] }] }),
    ),
  );
  await say(
    'OffsetDelete',
    ask(offsetDeleteApi, 0, { groupId, topics: [{ name: 'jobs', partitions: [{ partitionIndex: 0 }] }] }),
  );
  for (const state of ['stable', 'Empty'])
    await say(
      `ListGroups ${state}`,
      ask(listGroupsApi, 5, { statesFilter: [state], typesFilter: ['Share'] }),
    );
  const readers = new ShareSide(link, 'readers');
  await say('join a classic group', readers.join('a', ['jobs']));
  await say('leave it', readers.leave('a'));
  await say('describe it', readers.describe());
  await say('its share offsets', readers.offsets());
  await say('reset them', readers.alter({ jobs: { 0: 0 } }));
  await say('delete them', readers.deleteOffsets('jobs'));
}

async function changedTopics(group: ShareSide, client: WireClient, say: Say): Promise<void> {
  await client.createPartitions('mails', 3);
  await say('b gets the new partition', group.untilAssigned('b', 3));
  await say('it starts at 0', group.offsets({ mails: [1, 2] }));
  await say('a changes its topics', group.beat('a', { subscribedTopicNames: ['brief'] }));
  await say('a gets them', group.untilAssigned('a', 1));
  await client.deleteTopic('brief');
  await say('a loses the deleted topic', group.untilAssigned('a', 0));
  await say('its offsets are gone', group.offsets());
}

async function offsets(group: ShareSide, client: WireClient, say: Say): Promise<void> {
  await client.append('jobs', batchOf(['a', 'b', 'c'].map((value) => record(value))));
  await say('reset nothing', group.alter({ missing: { 0: 1 } }));
  await say('no group', group.describe());
  await say('reset a new group', group.alter({ jobs: { 0: 1, 1: 0 }, mails: { 0: 0 }, missing: { 0: 1 } }));
  for (const version of [0, 1])
    await say(
      `offsets in version ${version}`,
      group.offsets({ jobs: [0], mails: [0, 1], missing: [0] }, version),
    );
  await say('reset again', group.alter({ jobs: { 0: 3 } }));
  await say('new offsets', group.offsets({ jobs: [0] }));
  await say('delete offsets', group.deleteOffsets('jobs', 'missing'));
  await say('delete them again', group.deleteOffsets('jobs'));
  await say('no offsets left', group.offsets({ jobs: [0] }));
}
