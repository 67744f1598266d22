// Converts a classic group to a consumer group when a member of the consumer protocol joins it. The classic members stay, with
// their generation as member epoch and with their assigned partitions, and keep using the classic protocol (`classic-members.ts`).
// Pending join and sync requests get REBALANCE_IN_PROGRESS. An empty classic group is simply replaced.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import { SortedMap } from '../../../../common/base/sorted-map.ts';
import { joinGroupResponse } from '../../../../common/protocol/generated/join-group.ts';
import { syncGroupResponse } from '../../../../common/protocol/generated/sync-group.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { ConsumerProtocolSubscription } from '../../../../common/protocol/generated/record/consumer-protocol-subscription.ts';
import type { TopicPartitions } from '../assignors/assignment.ts';
import type { ClassicGroup } from '../classic/classic-group.ts';
import type { Released } from '../group-decision.ts';
import type { StoredRecord } from '../group-records.ts';
import { consumerProtocolType } from '../classic/group-subscription.ts';
import type { GroupView } from '../group-view.ts';
import { metadataOf, type Member } from '../classic/member.ts';
import { chosenProtocol } from '../classic/protocol-choice.ts';
import { ConsumerDraft } from './consumer-draft.ts';
import { emptyConsumerGroup, partitionKey, type ConsumerGroup } from './consumer-group.ts';
import type { ConsumerMember } from './consumer-member.ts';
import { assignmentIn, byId, classicMetadata, subscriptionIn } from './classic-consumer-data.ts';
import type { CurrentAssignment } from './current-assignment.ts';
import { recordsOf } from './group-record-list.ts';
import { assignedSince, each, nothingAssigned, partitionsOf } from './partitions.ts';
import { GroupRefusal } from './group-refusal.ts';

export function convertToConsumerGroup(
  view: GroupView,
  classic: ClassicGroup,
  now: WallMs,
): ConsumerDraft | GroupRefusal {
  const { groupId } = classic;
  const records: StoredRecord[] = [{ type: 'GroupMetadata', key: { group: groupId }, value: null }];
  if (classic.state === 'Empty') {
    return new ConsumerDraft(view, emptyConsumerGroup(groupId), now, { records, released: [] });
  }
  const obstacle = obstacleOf(classic, view);
  const converted = obstacle === undefined ? consumerGroupOf(classic, view) : undefined;
  if (converted === undefined) {
    const reason = obstacle ?? 'the metadata of its members is invalid';
    return new GroupRefusal(
      'GROUP_ID_NOT_FOUND',
      `Group ${groupId} cannot become a consumer group: ${reason}.`,
    );
  }
  const draft = new ConsumerDraft(view, emptyConsumerGroup(groupId), now, {
    records,
    released: [...classic.members.values()].flatMap(toldToJoinAgain),
  });
  draft.put(...recordsOf(converted));
  for (const { memberId, sessionTimeoutMs } of classic.members.values()) {
    draft.expect('session', memberId, sessionTimeoutMs);
  }
  return draft;
}

/** Returns the reason why a group with classic members cannot be converted, or undefined if it can. */
function obstacleOf({ protocolType, members }: ClassicGroup, { config }: GroupView): string | undefined {
  const policy = config.groupConsumerMigrationPolicy;
  if (policy !== 'upgrade' && policy !== 'bidirectional')
    return `group.consumer.migration.policy is ${policy}`;
  if (protocolType !== consumerProtocolType)
    return `its protocol type is ${protocolType}, not ${consumerProtocolType}`;
  return members.size > config.groupConsumerMaxSize
    ? `it has more than ${config.groupConsumerMaxSize} members`
    : undefined;
}

function toldToJoinAgain({ memberId, joinToken, syncToken }: Member): Released[] {
  const code = errorCode.REBALANCE_IN_PROGRESS;
  const released: Released[] = [];
  if (joinToken !== undefined) {
    released.push({
      token: joinToken,
      api: 'join',
      response: joinGroupResponse({ errorCode: code, memberId }),
    });
  }
  if (syncToken !== undefined) {
    released.push({ token: syncToken, api: 'sync', response: syncGroupResponse({ errorCode: code }) });
  }
  return released;
}

interface ParsedMember {
  readonly member: Member;
  readonly subscription: ConsumerProtocolSubscription;
  /** Partitions that were assigned to the member. */
  readonly assignment: TopicPartitions;
}

/** Returns undefined if the metadata of a member is invalid. */
function consumerGroupOf(classic: ClassicGroup, view: GroupView): ConsumerGroup | undefined {
  const { groupId, generation } = classic;
  const protocolName = classic.protocolName ?? chosenProtocol(classic);
  const parsedMembers: ParsedMember[] = [];
  for (const member of classic.members.values()) {
    const subscription = subscriptionIn(metadataOf(member, protocolName));
    const assignment = assignmentIn(member.assignment, view.catalog);
    if (subscription === undefined || assignment === undefined) return undefined;
    parsedMembers.push({ member, subscription, assignment });
  }
  let members = SortedMap.empty<ConsumerMember>();
  let targets: ConsumerGroup['targets'] = SortedMap.empty();
  const owned = ownedPartitionsOf(parsedMembers, view);
  for (const [at, { member, subscription }] of parsedMembers.entries()) {
    const { memberId } = member;
    const metadata = classicMetadata(member, subscription);
    const current: CurrentAssignment = {
      state: 'stable',
      memberEpoch: generation,
      previousMemberEpoch: generation,
      assigned: assignedSince(owned[at]!, generation),
      pendingRevocation: nothingAssigned,
    };
    members = members.with(memberId, { memberId, metadata, current });
    targets = targets.with(memberId, owned[at]!);
  }
  return { ...emptyConsumerGroup(groupId), epoch: generation, targetEpoch: generation, members, targets };
}

/**
 * Returns the current partitions of each member: those that were assigned to it, and those that it reported when it joined, if they
 * are not assigned to another member. During a cooperative rebalance (KIP-429), members continue to read the latter. If two members
 * claim a partition, the first one gets it.
 */
function ownedPartitionsOf(parsedMembers: readonly ParsedMember[], view: GroupView): TopicPartitions[] {
  const taken = new Set<string>();
  const owned = parsedMembers.map((): { topicId: TopicId; partitions: number[] }[] => []);
  const claim = (at: number, partitions: TopicPartitions): void => {
    for (const [topicId, partition] of each(partitions)) {
      const key = partitionKey(topicId, partition);
      if (taken.has(key)) continue;
      taken.add(key);
      owned[at]!.push({ topicId, partitions: [partition] });
    }
  };
  for (const [at, { assignment }] of parsedMembers.entries()) claim(at, assignment);
  for (const [at, { subscription }] of parsedMembers.entries()) {
    claim(at, byId(subscription.ownedPartitions, view.catalog));
  }
  return owned.map(partitionsOf);
}
