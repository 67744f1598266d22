// Lets a feature hold back the members of a group. A member that is held back gets COORDINATOR_LOAD_IN_PROGRESS, which all clients retry.

import type { JoinGroupRequest } from '../../../common/protocol/generated/join-group.ts';
import type { TopicVisibility } from '../../core/group/topic-catalog.ts';
import type { JoinVerdict } from '../../core/group/join-verdict.ts';

export type MemberWait = Promise<JoinVerdict>;

/** The subscription in a heartbeat. Null fields are unchanged. */
export interface HeartbeatSubscription {
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly subscribedTopicNames: readonly string[] | null;
  readonly subscribedTopicRegex?: string | null;
}

export interface MemberGate {
  /** Returns undefined, and no promise, if the member may pass at once. */
  onJoin(request: JoinGroupRequest): MemberWait | undefined;
  /** Like `onJoin`, for the members of consumer groups and share groups. A pattern matches only `visible` topics. */
  onHeartbeat(request: HeartbeatSubscription, visible?: TopicVisibility): MemberWait | undefined;
  /** Undefined unless a member of the group has been held back lately. */
  waitReason(groupId: string): string | undefined;
}
