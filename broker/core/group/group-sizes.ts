// Estimates the memory of groups, members and offsets. `test/rules/age/group-memory.test.ts` compares it with the heap.

import { SortedMap } from '../../../common/base/sorted-map.ts';
import type { JoinGroupRequestProtocol } from '../../../common/protocol/generated/join-group.ts';
import type { GroupMetadataValue } from '../../../common/protocol/generated/record/group-metadata-value.ts';
import type { OffsetCommitValue } from '../../../common/protocol/generated/record/offset-commit-value.ts';
import type { TopicPartitions } from './assignors/assignment.ts';
import type { ClassicGroup } from './classic/classic-group.ts';
import type { Member } from './classic/member.ts';
import type { ConsumerGroup } from './consumer/consumer-group.ts';
import type { ConsumerMember } from './consumer/consumer-member.ts';
import type { ShareGroupOutline, ShareMemberOutline } from './share-outline.ts';

/** Without texts. Each includes its entries in maps, its deadline, and the account of its client. */
export const itemBytes = {
  group: 340,
  storedGroup: 200,
  /** The deadlines and indexes of a group that has members. */
  activeGroup: 500,
  member: 800,
  pendingMember: 250,
  /** A byte array with the object that holds it. */
  bytes: 250,
  name: 40,
  /** A map or a set with few entries. */
  map: 210,
  offset: 130,
  pendingOffset: 800,
  partition: 40,
  ownedPartition: 180,
  /** Its state is on any broker. This weight stops a leak of share groups here, where the client is known. */
  sharePartition: 1_000,
  shareLosses: 1_500,
} as const;

export const offsetBytes = (value: OffsetCommitValue | null | undefined): number =>
  value ? itemBytes.offset + value.metadata.length + (value.unknownTags?.length ?? 0) * itemBytes.bytes : 0;

export const protocolsBytes = (protocols: readonly JoinGroupRequestProtocol[]): number =>
  protocols.reduce((sum, { name, metadata }) => sum + itemBytes.bytes + name.length + metadata.length, 0);

export const namesBytes = (names: readonly string[]): number =>
  names.reduce((sum, name) => sum + itemBytes.name + name.length, 0);

function partitionsBytes(
  topics: ReadonlyMap<string, { readonly size: number }>,
  bytesOfOne: number = itemBytes.partition,
): number {
  let bytes = itemBytes.map;
  for (const { size } of topics.values()) bytes += itemBytes.map + size * bytesOfOne;
  return bytes;
}

const baseBytes = (groupId: string, memberCount: number): number =>
  itemBytes.group + groupId.length + (memberCount > 0 ? itemBytes.activeGroup : 0);

const memberBytes = (memberId: string, clientId: string): number =>
  itemBytes.member + memberId.length + clientId.length;

const classicMembersBytes = SortedMap.summing<Member>(
  ({ memberId, clientId, protocols, assignment }) =>
    memberBytes(memberId, clientId) + protocolsBytes(protocols) + assignment.length,
);
const pendingMembersBytes = SortedMap.summing<true>(
  (_, memberId) => itemBytes.pendingMember + memberId.length,
);

export const classicGroupBytes = ({ groupId, members, pendingMembers }: ClassicGroup): number =>
  baseBytes(groupId, members.size + pendingMembers.size) +
  classicMembersBytes(members) +
  pendingMembersBytes(pendingMembers);

/** The members of the record share their data with those of the group. */
export const storedGroupBytes = ({ protocolType }: GroupMetadataValue): number =>
  itemBytes.storedGroup + protocolType.length;

const consumerMembersBytes = SortedMap.summing<ConsumerMember>(
  ({ memberId, metadata, current }) =>
    memberBytes(memberId, metadata.clientId) +
    namesBytes(metadata.subscribedTopicNames) +
    protocolsBytes(metadata.classicMemberMetadata?.supportedProtocols ?? []) +
    current.assigned.size * itemBytes.map,
);
const patternsBytes = SortedMap.summing<{ readonly topics: readonly string[] }>(
  ({ topics }, pattern) => pattern.length + namesBytes(topics),
);
const targetsBytes = SortedMap.summing<TopicPartitions>((target) => partitionsBytes(target));

export const consumerGroupBytes = (group: ConsumerGroup): number =>
  baseBytes(group.groupId, group.members.size) +
  itemBytes.storedGroup +
  consumerMembersBytes(group.members) +
  targetsBytes(group.targets) +
  patternsBytes(group.patterns) +
  group.owners.size * itemBytes.ownedPartition;

/** A member has a target too, which is like its assignment. */
const shareMembersBytes = SortedMap.summing<ShareMemberOutline>(
  ({ memberId, metadata, current }) =>
    memberBytes(memberId, metadata.clientId) +
    namesBytes(metadata.subscribedTopicNames) +
    2 * partitionsBytes(current.assigned),
);

export const shareGroupBytes = ({ groupId, members, topics }: ShareGroupOutline): number =>
  baseBytes(groupId, members.size) +
  itemBytes.storedGroup +
  2 * itemBytes.map +
  partitionsBytes(topics.losses, itemBytes.shareLosses) +
  shareMembersBytes(members) +
  partitionsBytes(topics.initializing, itemBytes.sharePartition) +
  partitionsBytes(topics.initialized, itemBytes.sharePartition);
