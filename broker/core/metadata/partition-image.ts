// Metadata of one partition. Epochs follow Kafka: each change raises `partitionEpoch`; each election, even of the same leader,
// raises `leaderEpoch`.

import {
  leaderEpoch,
  type BrokerId,
  type LeaderEpoch,
  type PartitionId,
  type TopicId,
  type Uuid,
} from '../../../common/base/brand.ts';
import type { PartitionChangeRecord } from '../../../common/protocol/generated/record/partition-change-record.ts';
import type { PartitionRecord } from '../../../common/protocol/generated/record/partition-record.ts';
import {
  lossesFields,
  lossesIn,
  type PossibleLoss,
} from '../../../common/protocol/history/possible-losses.ts';
import { numberIn, numberTag } from '../../../common/protocol/number-tag.ts';
import type { UnknownTag } from '../../../common/protocol/reader.ts';
import { gapsIn, gapsTagOf, type OffsetGaps } from '../../../common/protocol/history/offset-gaps.ts';

/** The partition has no leader. */
export const noLeader: BrokerId = -1 as BrokerId;
/** In a PartitionChangeRecord: no election. */
export const leaderUnchanged = -2;
const recoveryStateUnchanged = -1;
/** Follows the tags of `losses`. Apache Kafka and older releases skip the field. */
const assignedAtTag = 10_002;

export interface PartitionImage {
  readonly replicas: readonly BrokerId[];
  /** Log directory of each replica, in the order of `replicas`. */
  readonly directories: readonly Uuid[];
  readonly isr: readonly BrokerId[];
  readonly addingReplicas: readonly BrokerId[];
  readonly removingReplicas: readonly BrokerId[];
  readonly eligibleLeaderReplicas: readonly BrokerId[];
  readonly lastKnownElr: readonly BrokerId[];
  /** `noLeader` if the partition has none. */
  readonly leader: BrokerId;
  readonly leaderEpoch: LeaderEpoch;
  readonly partitionEpoch: number;
  /** 0: recovered, 1: recovering from an unclean election. */
  readonly leaderRecoveryState: number;
  /** Missing if the partition has never lost committed records. */
  readonly losses?: readonly PossibleLoss[];
  /** The controller's wall time at which a client last chose the replicas. Missing if only the cluster has chosen them. */
  readonly assignedAtMs?: number;
  /** Missing if the log has never had to skip offsets. */
  readonly gaps?: OffsetGaps;
}

/** The tagged fields of a PartitionRecord or PartitionChangeRecord that Kafka does not have, in the order of their tags. */
export function ownPartitionFields(
  losses: PartitionImage['losses'],
  assignedAtMs: number | undefined,
  gaps: OffsetGaps | undefined,
): { unknownTags?: UnknownTag[] } {
  const unknownTags = lossesFields(losses).unknownTags ?? [];
  if (assignedAtMs !== undefined) unknownTags.push(numberTag(assignedAtTag, assignedAtMs));
  if (gaps !== undefined) unknownTags.push(gapsTagOf(gaps));
  return unknownTags.length === 0 ? {} : { unknownTags };
}

export const assignedByClient = (partitions: readonly PartitionImage[], now: number): PartitionImage[] =>
  partitions.map((partition) => ({ ...partition, assignedAtMs: Math.floor(now) }));

/** The first leader epoch after the last possible loss of committed records. -1 without one. */
export const lastLossEpoch = (partition: Pick<PartitionImage, 'losses'> | undefined): number =>
  partition?.losses?.at(-1)?.leaderEpoch ?? -1;

const brokers = (ids: readonly number[]): readonly BrokerId[] => ids as readonly BrokerId[];
const none: readonly BrokerId[] = [];
const brokersOrNone = (ids: readonly number[] | null): readonly BrokerId[] =>
  ids === null || ids.length === 0 ? none : brokers(ids);

export function partitionFromRecord(record: PartitionRecord): PartitionImage {
  const losses = lossesIn(record.unknownTags);
  const assignedAtMs = numberIn(record.unknownTags, assignedAtTag);
  const gaps = gapsIn(record.unknownTags);
  return {
    replicas: brokers(record.replicas),
    directories: record.directories,
    isr: sameItems(record.isr, record.replicas) ? brokers(record.replicas) : brokers(record.isr),
    addingReplicas: brokersOrNone(record.addingReplicas),
    removingReplicas: brokersOrNone(record.removingReplicas),
    eligibleLeaderReplicas: brokersOrNone(record.eligibleLeaderReplicas),
    lastKnownElr: brokersOrNone(record.lastKnownElr),
    leader: record.leader as BrokerId,
    leaderEpoch: leaderEpoch(record.leaderEpoch),
    partitionEpoch: record.partitionEpoch,
    leaderRecoveryState: record.leaderRecoveryState,
    ...(losses && { losses }),
    ...(assignedAtMs !== undefined && { assignedAtMs }),
    ...(gaps && { gaps }),
  };
}

export function partitionChanged(before: PartitionImage, record: PartitionChangeRecord): PartitionImage {
  const isElection = record.leader !== leaderUnchanged;
  const losses = lossesIn(record.unknownTags) ?? before.losses;
  const assignedAtMs = numberIn(record.unknownTags, assignedAtTag) ?? before.assignedAtMs;
  const gaps = gapsIn(record.unknownTags) ?? before.gaps;
  return {
    replicas: record.replicas === null ? before.replicas : brokers(record.replicas),
    directories: record.directories ?? before.directories,
    isr: record.isr === null ? before.isr : brokers(record.isr),
    addingReplicas:
      record.addingReplicas === null ? before.addingReplicas : brokersOrNone(record.addingReplicas),
    removingReplicas:
      record.removingReplicas === null ? before.removingReplicas : brokersOrNone(record.removingReplicas),
    eligibleLeaderReplicas:
      record.eligibleLeaderReplicas === null
        ? before.eligibleLeaderReplicas
        : brokersOrNone(record.eligibleLeaderReplicas),
    lastKnownElr: record.lastKnownElr === null ? before.lastKnownElr : brokersOrNone(record.lastKnownElr),
    leader: isElection ? (record.leader as BrokerId) : before.leader,
    leaderEpoch: isElection ? leaderEpoch(before.leaderEpoch + 1) : before.leaderEpoch,
    partitionEpoch: before.partitionEpoch + 1,
    leaderRecoveryState:
      record.leaderRecoveryState === recoveryStateUnchanged
        ? before.leaderRecoveryState
        : record.leaderRecoveryState,
    ...(losses && { losses }),
    ...(assignedAtMs !== undefined && { assignedAtMs }),
    ...(gaps && { gaps }),
  };
}

/** Replicas before the current reassignment. */
export const originalReplicas = ({ replicas, addingReplicas }: PartitionImage): readonly BrokerId[] =>
  addingReplicas.length === 0 ? replicas : replicas.filter((id) => !addingReplicas.includes(id));

/** The number of replicas that each of these partitions has, without those that a reassignment adds. */
export const fewestReplicas = (partitions: readonly PartitionImage[]): number =>
  partitions.reduce((fewest, one) => Math.min(fewest, originalReplicas(one).length), Infinity);

/** Replicas after the current reassignment. */
export const targetReplicas = ({ replicas, removingReplicas }: PartitionImage): readonly BrokerId[] =>
  removingReplicas.length === 0 ? replicas : replicas.filter((id) => !removingReplicas.includes(id));

export const isReassigning = ({ addingReplicas, removingReplicas }: PartitionImage): boolean =>
  addingReplicas.length + removingReplicas.length > 0;

/** In place of a value of `min.insync.replicas`: nobody has set one, and the default follows the number of replicas. */
export const followsReplicas = 0;

export const replicatedMinInsync = 2;

/** Returns the `min.insync.replicas` of a partition. The default always leaves one replica that may be down. */
export function minInsyncOf(replicas: number, configured: number): number {
  if (configured !== followsReplicas) return configured;
  return replicas > replicatedMinInsync ? replicatedMinInsync : 1;
}

/**
 * Size of the ISR from which on the high watermark advances. A partition with fewer replicas than `min.insync.replicas` needs all of
 * them, without those that a reassignment adds.
 */
export function minIsrOf(partition: PartitionImage, minInsyncReplicas: number): number {
  const replicas = originalReplicas(partition).length;
  return Math.min(minInsyncOf(replicas, minInsyncReplicas), replicas);
}

/** Records and images never change, so they can have the same lists. */
const shared = <T>(items: readonly T[]): T[] => items as T[];

/** Returns a record that creates this partition unchanged. */
export function recordOfPartition(
  topicId: TopicId,
  partition: PartitionId,
  image: PartitionImage,
): PartitionRecord {
  return {
    partitionId: partition,
    topicId,
    replicas: shared(image.replicas),
    directories: shared(image.directories),
    isr: shared(image.isr),
    addingReplicas: shared(image.addingReplicas),
    removingReplicas: shared(image.removingReplicas),
    eligibleLeaderReplicas:
      image.eligibleLeaderReplicas.length === 0 ? null : shared(image.eligibleLeaderReplicas),
    lastKnownElr: image.lastKnownElr.length === 0 ? null : shared(image.lastKnownElr),
    leader: image.leader,
    leaderEpoch: image.leaderEpoch,
    partitionEpoch: image.partitionEpoch,
    leaderRecoveryState: image.leaderRecoveryState,
    ...ownPartitionFields(image.losses, image.assignedAtMs, image.gaps),
  };
}

export function sameItems<T>(a: readonly T[], b: readonly T[]): boolean {
  return a === b || (a.length === b.length && a.every((id, index) => id === b[index]));
}
