// Features of the cluster (KIP-584): the levels that this release supports, and the finalized levels, by feature name. Level 0 is the
// same as no entry.

import {
  featureLevelRecord,
  type FeatureLevelRecord,
} from '../../../common/protocol/generated/record/feature-level-record.ts';
import type { MetadataRecord } from './metadata-record.ts';

export interface SupportedFeature {
  readonly name: string;
  readonly minSupportedVersion: number;
  readonly maxSupportedVersion: number;
}

/** The format of the metadata. Without a level, the metadata is from a release of Caudal that did not have it yet. */
export const metadataVersion = 'metadata.version';
/** Level 1 is the consumer protocol (KIP-848). */
const groupVersion = 'group.version';
/** Level 1 has flexible fields in `__transaction_state`, level 2 a new producer epoch for each transaction (KIP-890). */
export const transactionVersion = 'transaction.version';
/** Level 1 has share groups (KIP-932), level 2 their dead letters (KIP-1191). */
export const shareVersion = 'share.version';
/** Level 1 keeps replicas that may lead although they are not in sync (KIP-966). */
const elrVersion = 'eligible.leader.replicas.version';
/** Its level is in the control records of the quorum. */
export const quorumVersion = 'kraft.version';

/** Version of the quorum's protocol: 1 has voters with directory ids, which can change. */
export const kRaftVersion = 1;

const range = (name: string, min: number, max: number): SupportedFeature => ({
  name,
  minSupportedVersion: min,
  maxSupportedVersion: max,
});

/** What a broker of this release can work with: the metadata of Kafka 3.3 to 4.4. */
export const supportedFeatures: readonly SupportedFeature[] = [
  range(metadataVersion, 7, 33),
  range(groupVersion, 0, 1),
  range(transactionVersion, 0, 2),
  range(shareVersion, 0, 2),
  range(elrVersion, 0, 1),
  range(quorumVersion, 0, kRaftVersion),
];

/**
 * Level 1 serves Caudal's own APIs between brokers, level 2 also DescribeCompaction, level 3 also FillPartitions. Level 4 has detours,
 * and level 5 ReadReplica and VerifyReplica. It is never finalized, so nodes without it can always join.
 */
export const ownApisVersion = 'caudal.api.version';

/** Level 1 allows folds, which reduce the partitions of a topic (`fold.ts`). The first fold of a cluster finalizes it. */
export const foldVersion = 'caudal.fold.version';

/** Level 1 keeps deleted topics (`deleted-topics.ts`). The first deletion with `caudal.topic.undelete.ms` finalizes it. */
export const undeleteVersion = 'caudal.undelete.version';

/** Level 1 allows objects in a bucket. A leader finalizes it before the first upload of a cluster. */
export const remoteVersion = 'caudal.remote.version';

/** Level 1 allows mirrors (`mirrors.ts`). The first mirror of a cluster finalizes it. */
export const mirrorVersion = 'caudal.mirror.version';

/** Has no effect here. Releases 0.3.0 and 0.4.0 let large runs bypass the write-ahead log only at level 1, so clusters may have it. */
export const walVersion = 'caudal.wal.version';

/** A controller that writes heartbeats and terms to the bucket has this feature in its registration. It is never finalized. */
export const termFeature: SupportedFeature = range('caudal.remote.terms', 0, 1);

/** A node with `caudal.mirror.source.dir` has this feature in its registration. It is never finalized. */
export const sourceFilesFeature: SupportedFeature = range('caudal.mirror.files', 0, 1);

/**
 * In the registration of a broker, the level tells its start setting `min.insync.replicas`: 1 without one, or else the value plus 1.
 * It is never finalized.
 */
export const minInsyncFeature = 'caudal.min.insync';

/** The features in the registration of a broker. */
export const registeredFeatures: readonly SupportedFeature[] = [
  ...supportedFeatures,
  range(ownApisVersion, 0, 5),
  range(foldVersion, 0, 1),
  range(undeleteVersion, 0, 1),
  range(remoteVersion, 0, 1),
  range(mirrorVersion, 0, 1),
  range(walVersion, 0, 1),
];

/** What an active controller of this release can work with. It writes records in their newest form, and always has an ELR. */
export const controllerFeatures: readonly SupportedFeature[] = [
  ...supportedFeatures,
  range(foldVersion, 0, 1),
  range(undeleteVersion, 0, 1),
  range(remoteVersion, 0, 1),
  range(mirrorVersion, 0, 1),
  range(walVersion, 0, 1),
].map((feature) => {
  const isFixed = [metadataVersion, elrVersion, quorumVersion].includes(feature.name);
  return isFixed ? { ...feature, minSupportedVersion: feature.maxSupportedVersion } : feature;
});

/** By name, without features of level 0. */
export type FeaturesImage = ReadonlyMap<string, number>;

export const emptyFeatures: FeaturesImage = new Map();

/** The level of `transaction.version` that producers and coordinators must use. */
export const transactionLevel = (features: FeaturesImage): number => features.get(transactionVersion) ?? 0;

export const hasConsumerProtocol = (features: FeaturesImage): boolean =>
  (features.get(groupVersion) ?? 0) >= 1;

export const hasShareGroups = (features: FeaturesImage): boolean => (features.get(shareVersion) ?? 0) >= 1;

export const hasDeadLetters = (features: FeaturesImage): boolean => (features.get(shareVersion) ?? 0) >= 2;

const rangeOf = (ranges: readonly SupportedFeature[], name: string): SupportedFeature =>
  ranges.find((feature) => feature.name === name) ?? range(name, 0, 0);

const isWithin = (
  level: number,
  { minSupportedVersion: min, maxSupportedVersion: max }: SupportedFeature,
): boolean => min <= level && level <= max;

/** Returns the highest level that a node with these ranges supports; 0 if it does not know the feature. */
export const maxLevelOf = (ranges: readonly SupportedFeature[], name: string): number =>
  rangeOf(ranges, name).maxSupportedVersion;

/** Returns the reason why a node with these ranges cannot work with a level; undefined if it can. */
export function levelProblem(
  ranges: readonly SupportedFeature[],
  name: string,
  level: number,
): string | undefined {
  const supported = rangeOf(ranges, name);
  const { minSupportedVersion: min, maxSupportedVersion: max } = supported;
  if (isWithin(level, supported)) return undefined;
  if (max === 0) return 'does not support this feature.';
  return `only supports versions ${min === max ? min : `${min}-${max}`}`;
}

/** Returns the reason why a broker with these ranges cannot register; undefined if it can. */
export function registrationProblem(
  features: FeaturesImage,
  ranges: readonly SupportedFeature[],
): string | undefined {
  for (const [name, level] of features) {
    const supported = rangeOf(ranges, name);
    const { minSupportedVersion: min, maxSupportedVersion: max } = supported;
    if (isWithin(level, supported)) continue;
    return (
      `Unable to register because the broker does not support finalized version ${level} of ${name}. ` +
      `The broker wants a version between ${min} and ${max}, inclusive.`
    );
  }
  return undefined;
}

export class FeaturesDelta {
  readonly #before: FeaturesImage;
  readonly changed: Map<string, number> = new Map();

  constructor(before: FeaturesImage) {
    this.#before = before;
  }

  apply(record: FeatureLevelRecord): void {
    this.changed.set(record.name, record.featureLevel);
  }

  toImage(): FeaturesImage {
    if (this.changed.size === 0) return this.#before;
    const features = new Map(this.#before);
    for (const [name, level] of this.changed) {
      if (level === 0) features.delete(name);
      else features.set(name, level);
    }
    return features;
  }
}

export const levelRecord = (name: string, level: number): MetadataRecord => ({
  type: 'FeatureLevelRecord',
  value: featureLevelRecord({ name, featureLevel: level }),
});

export function* featureRecords(features: FeaturesImage): Generator<MetadataRecord> {
  for (const name of [...features.keys()].sort()) yield levelRecord(name, features.get(name) ?? 0);
}
