// Permissions to commit and fetch offsets of a consumer group. A member must send its current epoch. Consumers that are not members
// (no member id, epoch -1) may commit only while the group has no members. As in Kafka, a commit with the current epoch is accepted for
// any partition, even for one that the member has revoked.
//
// A commit may have an older epoch if the member has had the partition since that epoch (KIP-1251), because it may commit just
// before it learns its new epoch. A fetch must have the current epoch, since the member starts to read from the result.

import type { TopicId } from '../../../../common/base/brand.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { classicTerms } from './consumer-member.ts';

export interface OffsetIdentity {
  readonly apiVersion: number;
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly isTransactional: boolean;
  /** The request has no member id, epoch or instance id. */
  readonly isAnonymous: boolean;
  /** A reset has just fenced the members of the group. */
  readonly isGuarded: boolean;
}

/** First version of OffsetCommit with member epochs. */
const memberEpochVersion = 9;

type CodeOfPartition = (topicId: TopicId, partition: number) => ErrorCode;

const mayCommit: CodeOfPartition = () => errorCode.NONE;
const all =
  (code: ErrorCode): CodeOfPartition =>
  () =>
    code;

/** Returns a function that gives the error code of a commit for each partition. */
export function commitCodes(group: ConsumerGroup, identity: OffsetIdentity): CodeOfPartition {
  const { memberId, memberEpoch, isTransactional } = identity;
  if (memberEpoch < 0 && group.members.size === 0)
    return identity.isGuarded ? all(errorCode.UNKNOWN_MEMBER_ID) : mayCommit;
  // Old producers do not name the member.
  if (isTransactional && identity.isAnonymous) return mayCommit;
  const member = group.members.get(memberId);
  if (member === undefined) return all(errorCode.UNKNOWN_MEMBER_ID);
  const { current } = member;
  const isClassic = classicTerms(member) !== undefined;
  if (!isTransactional && !isClassic && identity.apiVersion < memberEpochVersion)
    return all(errorCode.UNSUPPORTED_VERSION);
  if (memberEpoch === current.memberEpoch) return mayCommit;
  const stale = isClassic ? errorCode.ILLEGAL_GENERATION : errorCode.STALE_MEMBER_EPOCH;
  if (memberEpoch > current.memberEpoch) return all(stale);
  return (topicId, partition) => {
    const since =
      current.assigned.get(topicId)?.get(partition) ?? current.pendingRevocation.get(topicId)?.get(partition);
    return since !== undefined && since <= memberEpoch ? errorCode.NONE : stale;
  };
}

/** Returns the error code for an OffsetFetch. Requests without a member id are always allowed. */
export function fetchCode(group: ConsumerGroup, memberId: string | null, memberEpoch: number): ErrorCode {
  if (memberId === null && memberEpoch < 0) return errorCode.NONE;
  const member = group.members.get(memberId ?? '');
  if (member === undefined) return errorCode.UNKNOWN_MEMBER_ID;
  if (member.current.memberEpoch === memberEpoch) return errorCode.NONE;
  return classicTerms(member) === undefined ? errorCode.STALE_MEMBER_EPOCH : errorCode.ILLEGAL_GENERATION;
}
