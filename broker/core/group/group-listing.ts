// DescribeGroups (key 15), ListGroups (key 16), and DeleteGroups (key 42), which accepts only groups without members.
// DescribeGroups returns the state Dead for an unknown group, and for other types, which have their own APIs: without an error up
// to v5, with GROUP_ID_NOT_FOUND from v6 on.

import type { WallMs } from '../../../common/base/brand.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import {
  describeGroupsResponseGroup,
  type DescribeGroupsResponseGroup,
} from '../../../common/protocol/generated/describe-groups.ts';
import type { ListGroupsResponseGroup } from '../../../common/protocol/generated/list-groups.ts';
import type { ClassicGroup } from './classic/classic-group.ts';
import { offsetTombstone } from './offsets/committed-offsets.ts';
import { consumerGroupState } from './consumer/consumer-group.ts';
import { groupTombstones } from './consumer/group-record-list.ts';
import { answered, type GroupDecision } from './group-decision.ts';
import type { GroupRecord } from './group-records.ts';
import { consumerProtocolType } from './classic/group-subscription.ts';
import { whyNotFound } from './group-view.ts';
import { metadataOf, noBytes, type Member } from './classic/member.ts';
import { groupOverview } from './group-overview.ts';
import { shareGroupState } from './share-outline.ts';
import { type FullGroupView, featureKind } from './feature-rules.ts';

export interface DescribeCommand {
  readonly apiVersion: number;
  readonly groupIds: readonly string[];
}

/** First version that returns GROUP_ID_NOT_FOUND. */
const groupNotFoundVersion = 6;

export function decideDescribe(
  view: FullGroupView,
  { apiVersion, groupIds }: DescribeCommand,
): GroupDecision<readonly DescribeGroupsResponseGroup[]> {
  return answered(
    groupIds.map((groupId) => {
      const group = view.groups.get(groupId);
      if (group !== undefined) return described(group);
      const dead = describeGroupsResponseGroup({ groupId, groupState: 'Dead' });
      if (apiVersion < groupNotFoundVersion) return dead;
      return {
        ...dead,
        errorCode: errorCode.GROUP_ID_NOT_FOUND,
        errorMessage: whyNotFound(view, groupId, 'classic'),
      };
    }),
  );
}

function described(group: ClassicGroup): DescribeGroupsResponseGroup {
  // Protocol and member metadata are returned only in this state, because only then have all members agreed on a protocol.
  const isStable = group.state === 'Stable';
  const member = (one: Member): DescribeGroupsResponseGroup['members'][number] => ({
    memberId: one.memberId,
    groupInstanceId: one.groupInstanceId,
    clientId: one.clientId,
    clientHost: one.clientHost,
    memberMetadata: isStable ? metadataOf(one, group.protocolName) : noBytes,
    memberAssignment: one.assignment,
  });
  return describeGroupsResponseGroup({
    groupId: group.groupId,
    groupState: group.state,
    protocolType: group.protocolType ?? '',
    protocolData: isStable ? (group.protocolName ?? '') : '',
    members: [...group.members.values()].map(member),
  });
}

export interface ListCommand {
  /** Empty: all groups. Case is ignored. */
  readonly statesFilter: readonly string[];
  readonly typesFilter: readonly string[];
}

const classicType = 'classic';
const consumerType = 'consumer';
const shareType = 'share';

export function decideList(
  view: FullGroupView,
  { statesFilter, typesFilter }: ListCommand,
): GroupDecision<readonly ListGroupsResponseGroup[]> {
  const passes = (filter: readonly string[], text: string): boolean =>
    filter.length === 0 || filter.some((one) => one.toLowerCase() === text.toLowerCase());
  const listed: ListGroupsResponseGroup[] = [];
  for (const { groupId, state, protocolType } of view.groups.values()) {
    if (!passes(statesFilter, state) || !passes(typesFilter, classicType)) continue;
    listed.push({ groupId, protocolType: protocolType ?? '', groupState: state, groupType: classicType });
  }
  for (const group of view.consumers.values()) {
    const { groupId } = group;
    const groupState = consumerGroupState(group);
    if (!passes(statesFilter, groupState) || !passes(typesFilter, consumerType)) continue;
    listed.push({ groupId, protocolType: consumerProtocolType, groupState, groupType: consumerType });
  }
  for (const group of view.shares.values()) {
    const groupState = shareGroupState(group);
    if (!passes(statesFilter, groupState) || !passes(typesFilter, shareType)) continue;
    listed.push({ groupId: group.groupId, protocolType: shareType, groupState, groupType: shareType });
  }
  return answered(listed);
}

export interface DeleteGroupsCommand {
  readonly groupIds: readonly string[];
}

/** A share group gets COORDINATOR_LOAD_IN_PROGRESS until its state is deleted. The caller waits for that, and asks again. */
export function decideDeleteGroups(
  view: FullGroupView,
  { groupIds }: DeleteGroupsCommand,
  now: WallMs,
): GroupDecision<readonly ErrorCode[]> {
  const records: GroupRecord[] = [];
  const deleted = new Set<string>();
  const codes = groupIds.map((groupId) => {
    const consumers = view.consumers.get(groupId);
    const shares = view.shares.get(groupId);
    // A stored log can have a share group and another group with one id. The deletion affects both, so both must be empty.
    const groups = [shares, consumers ?? view.groups.get(groupId)].filter((group) => group !== undefined);
    if (groups.length === 0 || deleted.has(groupId)) return errorCode.GROUP_ID_NOT_FOUND;
    if (groups.some((group) => groupOverview(group).state !== 'Empty')) return errorCode.NON_EMPTY_GROUP;
    if (shares !== undefined) {
      const deletion = featureKind.delete(view, shares, now);
      records.push(...deletion.records);
      if (!deletion.isDone) return errorCode.COORDINATOR_LOAD_IN_PROGRESS;
    }
    for (const [name, offsets] of view.offsets.topics(groupId)) {
      for (const partition of offsets.keys()) records.push(offsetTombstone(groupId, name, partition));
    }
    for (const { key } of view.pending.records())
      if (key.group === groupId) records.push(offsetTombstone(groupId, key.topic, key.partition));
    if (consumers !== undefined) records.push(...groupTombstones(consumers));
    else if (shares === undefined)
      records.push({ type: 'GroupMetadata', key: { group: groupId }, value: null });
    deleted.add(groupId);
    return errorCode.NONE;
  });
  return answered(codes, records);
}
