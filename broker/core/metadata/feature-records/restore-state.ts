// What the metadata knows about restore points: which one has begun, which one is the newest, and from which one this cluster was restored.
//
// KRaft has no record for this. So the values are configurations of a resource type that no request can name.

import { type BrokerId, partitionId, type TopicId, type Uuid } from '../../../../common/base/brand.ts';
import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { producerIdsRecord } from '../../../../common/protocol/generated/record/producer-ids-record.ts';
import { withLoss } from '../../../../common/protocol/history/possible-losses.ts';
import { configValuesOf } from '../configs.ts';
import type { MetadataImage } from '../image.ts';
import type { MetadataRecord } from '../metadata-record.ts';
import { ownPartitionFields, type PartitionImage, recordOfPartition } from '../partition-image.ts';
import { storedTopics } from '../topics.ts';

export const restoreResourceType = 100;

/**
 * The log directory of a replica that is still in the bucket. Its broker downloads it before it registers, and the registration names the
 * real directory. Kafka reserves this id, and does not use it.
 */
export const bucketDirectoryId: Uuid = 'AAAAAAAAAAAAAAAAAAAAQA' as Uuid;

export interface RestoreState {
  /** Changes with each restore. Empty in a cluster that was never restored. */
  readonly owner: string;
  /** The wall-clock time at which the cluster got this owner. 0 if release 0.2.0 has restored it. */
  readonly ownerSinceMs: number;
  /** The key of the point that a restore has written, until all brokers have downloaded their replicas. */
  readonly plan: string;
  /** The number of the last point that has begun. It is committed before the point is written. */
  readonly begun: number;
  /** An administrator waits for a point with at least this number. 0 after a failure, which `problem` describes. */
  readonly asked: number;
  readonly problem: string;
  /** The value of `asked` if that request may take the bucket back from another owner. */
  readonly adopts: number;
  /** These three describe the newest point. The number is 0 without one, and after the cluster has adopted another bucket. */
  readonly number: number;
  readonly timeMs: number;
  readonly failedPartitions: number;
  /** The time back to which the points reach. It holds only if `oldestOf` equals `number`, because release 0.4.0 notes neither. */
  readonly oldestMs: number;
  readonly oldestOf: number;
  /** The number of the last point whose review of invalid records has ended. Only a cluster with a recovery window notes it. */
  readonly reviewed: number;
  /** These three describe the point from which the cluster was last restored. The number is 0 if none is known. */
  readonly sourceNumber: number;
  readonly sourceTimeMs: number;
  readonly sourceFailedPartitions: number;
  /** The number of partitions that lack offsets of that point, because their objects were gone. Release 0.4.0 does not note it. */
  readonly sourceIncompletePartitions: number;
  /** That point is one cut. Release 0.5.0 does not note it. */
  readonly sourceIsCut: boolean;
  /** The name of the cluster that wrote that point. Empty if release 0.2.0 has restored it. */
  readonly sourceWriter: string;
  /** The id of that cluster, if this one is a clone of it. Otherwise empty. */
  readonly cloneOf: string;
  /** The number of the last term that this cluster has held (`broker/features/bucket/rules/term.ts`). */
  readonly term: number;
  /** The ids of the terms that it has begun since, separated by spaces. */
  readonly openTerms: string;
  /** The processes that were registered when it got that term, separated by spaces. */
  readonly termMembers: string;
  /** The key of a later term that a copy or the original of this cluster holds. Otherwise empty. */
  readonly rival: string;
  /** The value of `term` when a controller last found that its folder is a copy. 0 if none has. */
  readonly copiedInTerm: number;
  /** The term and the folder of each of the last controllers that have skipped leader epochs without proof, separated by commas. */
  readonly skippedFor: string;
  /** How often the metadata has skipped `copyEpochJump` leader epochs that it may have forgotten (`skippedEpochRecords`). */
  readonly skips: number;
  /** How often a recovery of the quorum has skipped leader epochs. */
  readonly recoveries: number;
}

export function restoreStateOf({ configs }: Pick<MetadataImage, 'configs'>): RestoreState {
  const values = configValuesOf(configs, restoreResourceType, '');
  const text = (name: keyof RestoreState): string => values.get(name) ?? '';
  return {
    owner: text('owner'),
    ownerSinceMs: Number(text('ownerSinceMs')),
    plan: text('plan'),
    begun: Number(text('begun')),
    asked: Number(text('asked')),
    problem: text('problem'),
    adopts: Number(text('adopts')),
    number: Number(text('number')),
    timeMs: Number(text('timeMs')),
    failedPartitions: Number(text('failedPartitions')),
    oldestMs: Number(text('oldestMs')),
    oldestOf: Number(text('oldestOf')),
    reviewed: Number(text('reviewed')),
    sourceNumber: Number(text('sourceNumber')),
    sourceTimeMs: Number(text('sourceTimeMs')),
    sourceFailedPartitions: Number(text('sourceFailedPartitions')),
    sourceIncompletePartitions: Number(text('sourceIncompletePartitions')),
    sourceIsCut: text('sourceIsCut') === 'true',
    sourceWriter: text('sourceWriter'),
    cloneOf: text('cloneOf'),
    term: Number(text('term')),
    openTerms: text('openTerms'),
    termMembers: text('termMembers'),
    rival: text('rival'),
    copiedInTerm: Number(text('copiedInTerm')),
    skippedFor: text('skippedFor'),
    skips: Number(text('skips')),
    recoveries: Number(text('recoveries')),
  };
}

/** The time back to which restores reach, or undefined if that is unknown. */
export const oldestPointMs = ({ number, oldestOf, oldestMs }: RestoreState): number | undefined =>
  number > 0 && oldestOf === number ? oldestMs : undefined;

/** The old cluster may have gone on after its last point. Each restore skips more leader epochs than a partition can have used since. */
export const leaderEpochJump = 100_000;

/**
 * The same for a copy of the data folders. It lacks only the elections up to the next restore point or restart. The jump is small, because a
 * reboot of all nodes makes it too.
 */
export const copyEpochJump = 100;

/** A recovered quorum may have forgotten reboots, each with its jump. So it makes this many jumps of a copy. */
export const recoverySkips = 20;

/** The lost cluster may have assigned more producer ids after its last point. So each restore skips this many ids. */
export const producerIdJump = 100_000_000;

/** The same for each of the `recoverySkips`. */
export const copyProducerIdJump = 1_000_000;

/** About a million ids at first. It is a share of the free ids below 2^34, where the lanes begin. */
export function producerIdSkipAfter(nextId: number): number {
  const free = Math.max(0, 2 ** 34 - nextId);
  // The share shrinks in the last quarter, so that a long crash loop leaves room for restores.
  const share = Math.min(1, free / 2 ** 32) / 2 ** 14;
  return Math.max(1_000, Math.floor(free * share));
}

/** The number of restores that this cluster, or any other one from its points, has had before and with its own restore. */
export function generationOf(image: Pick<MetadataImage, 'configs'>): number {
  return Number(/^owner-(\d+)-/.exec(restoreStateOf(image).owner)?.[1] ?? 0);
}

/** The leader epoch with which a partition of this cluster goes on when it takes its bucket back as the owner of `generation`. */
export const epochAfterTakeover = (
  image: Pick<MetadataImage, 'configs'>,
  epoch: number,
  generation: number,
): number =>
  Math.max(epoch + (generation - generationOf(image)) * leaderEpochJump, generation * leaderEpochJump);

/** Gives each partition a higher leader epoch. It keeps its leader. `lossAtMs` notes a possible loss. */
export const raisedEpochRecords = (
  image: MetadataImage,
  nextOf: (epoch: number, topicId: TopicId, index: number) => number,
  lossAtMs?: number,
): MetadataRecord[] =>
  [...storedTopics(image.topics)].flatMap(({ id, partitions }) =>
    partitions.map((partition, index): MetadataRecord => {
      const leaderEpoch = nextOf(partition.leaderEpoch, id, index);
      const loss = lossAtMs === undefined ? undefined : { leaderEpoch, atMs: lossAtMs, offset: -1 };
      const value = {
        ...recordOfPartition(id, partitionId(index), partition),
        ...(loss &&
          ownPartitionFields(withLoss(partition.losses, loss), partition.assignedAtMs, partition.gaps)),
        leaderEpoch,
        partitionEpoch: partition.partitionEpoch + 1,
      };
      return { type: 'PartitionRecord', value };
    }),
  );

/** For a copy or a recovered quorum. Leaders that its metadata does not know may have uploaded objects. */
export const skippedEpochRecords = (image: MetadataImage, skips = 1, lossAtMs?: number): MetadataRecord[] => [
  ...restoreStateRecords({ skips: restoreStateOf(image).skips + skips }),
  ...raisedEpochRecords(image, (epoch) => epoch + skips * copyEpochJump, lossAtMs),
  // Those leaders may have added a partition again that a fold has removed. It has then continued after its last epoch.
  ...[...storedTopics(image.topics)].flatMap(({ id, partitions, fold }) =>
    (fold?.history ?? []).flatMap(({ leaderEpoch }, index) =>
      index >= partitions.length && leaderEpoch >= notedUnusedEpoch(image, id, index)
        ? unusedEpochRecord(id, index, leaderEpoch + 1)
        : [],
    ),
  ),
];

/** Producers may have ids that the metadata does not know. If a new one got such an id, a log could take its batch for a retry, and drop it. */
export const skippedProducerIdsRecord = (image: MetadataImage, count: number): MetadataRecord => ({
  type: 'ProducerIdsRecord',
  value: producerIdsRecord({ brokerId: -1, nextProducerId: image.nextProducerId + count }),
});

/**
 * Tells if the partition has had a leader epoch after `epoch`. A skip is none, because the metadata may have forgotten that epoch. That is
 * likely after a recovery of the quorum. After a reboot it is only possible, so the result is `perhaps`.
 */
export function hasLaterEpoch(
  image: Pick<MetadataImage, 'configs'>,
  { leaderEpoch }: PartitionImage,
  epoch: number,
): 'yes' | 'perhaps' | 'no' {
  const { skips, recoveries } = restoreStateOf(image);
  if (leaderEpoch <= epoch) return 'no';
  if (skips === 0 || leaderEpoch - epoch < copyEpochJump / 2) return 'yes';
  return recoveries > 0 ? 'no' : 'perhaps';
}

const unusedEpochsName = 'unused-epochs';

const notedUnusedEpoch = (
  { configs }: Pick<MetadataImage, 'configs'>,
  topicId: TopicId,
  index: number,
): number =>
  Number(configValuesOf(configs, restoreResourceType, unusedEpochsName).get(`${topicId}/${index}`) ?? 0);

/**
 * The leader epoch with which a partition is added. A former owner of the bucket or forgotten metadata may have had this index, and its
 * objects must have lower epochs. A mirror exceeds the usual jump, so a takeover notes such partitions.
 */
export function firstUnusedEpochs(
  image: Pick<MetadataImage, 'configs'>,
  topicId: TopicId,
): (index: number) => number {
  const ofGeneration = generationOf(image) * leaderEpochJump;
  const skipped = restoreStateOf(image).skips * copyEpochJump;
  if (configValuesOf(image.configs, restoreResourceType, unusedEpochsName).size === 0)
    return () => ofGeneration + skipped;
  return (index) => Math.max(ofGeneration, notedUnusedEpoch(image, topicId, index)) + skipped;
}

export const unusedEpochRecord = (topicId: TopicId, index: number, epoch: number): MetadataRecord => ({
  type: 'ConfigRecord',
  value: configRecord({
    resourceType: restoreResourceType,
    resourceName: unusedEpochsName,
    name: `${topicId}/${index}`,
    value: String(epoch),
  }),
});

export const restoreStateRecords = (changes: Partial<RestoreState>): MetadataRecord[] =>
  Object.entries(changes).map(([name, value]) => ({
    type: 'ConfigRecord',
    value: configRecord({ resourceType: restoreResourceType, resourceName: '', name, value: String(value) }),
  }));

export const awaitsDownload = ({ replicas, directories }: PartitionImage, id: BrokerId): boolean =>
  directories[replicas.indexOf(id)] === bucketDirectoryId;
