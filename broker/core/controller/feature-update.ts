// UpdateFeatures (KIP-584, KIP-778): an administrator changes the finalized levels of features. Either all changes succeed or none.
//
// Every registered broker and controller must support the new level, also one that is fenced: it may return at any time.

import type { Decision } from '../../../common/base/machine.ts';
import type {
  UpdateFeaturesRequest,
  UpdateFeaturesRequestFeatureUpdate,
} from '../../../common/protocol/generated/update-features.ts';
import {
  controllerFeatures,
  foldVersion,
  kRaftVersion,
  levelProblem,
  levelRecord,
  metadataVersion,
  mirrorVersion,
  quorumVersion,
  remoteVersion,
  undeleteVersion,
  type FeaturesImage,
} from '../metadata/features.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { controllersIn } from '../metadata/keyed-records.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { mirrorsIn } from '../metadata/feature-records/mirrors.ts';
import { apiError, noError, type ApiError } from './api-error.ts';
import type { ControllerView } from './controller-view.ts';
import { storedTopics } from '../metadata/topics.ts';

export interface FeatureUpdateCommand extends UpdateFeaturesRequest {
  /** Ids of the nodes that may become the active controller. */
  readonly voterIds: readonly number[];
}

export const upgradeType = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const;

export function decideFeatureUpdate(
  view: ControllerView,
  { featureUpdates, validateOnly, voterIds }: FeatureUpdateCommand,
): Decision<MetadataRecord, ApiError> {
  const { features } = view.image;
  for (const update of featureUpdates) {
    const problem = metadataDowngrade(features, update) ?? invalidUpdate(view.image, update, voterIds);
    if (problem !== undefined) return { records: [], response: apiError('INVALID_UPDATE_VERSION', problem) };
  }
  const changed = featureUpdates.filter(
    ({ feature, maxVersionLevel: level }) => levelOf(features, feature) !== level,
  );
  const records = changed.map(({ feature, maxVersionLevel: level }) => levelRecord(feature, level));
  return { records: validateOnly ? [] : records, response: noError };
}

const levelOf = (features: FeaturesImage, name: string): number =>
  name === quorumVersion ? kRaftVersion : (features.get(name) ?? 0);

/** The newest format has records that no older one can contain. */
function metadataDowngrade(
  features: FeaturesImage,
  { feature, maxVersionLevel: level, upgradeType: type }: UpdateFeaturesRequestFeatureUpdate,
): string | undefined {
  const current = levelOf(features, feature);
  const isDowngrade = type === upgradeType.safeDowngrade || type === upgradeType.unsafeDowngrade;
  if (feature !== metadataVersion || level >= current || !isDowngrade) return undefined;
  const reason =
    type === upgradeType.unsafeDowngrade
      ? 'Unsafe metadata downgrade is not supported in this version.'
      : 'Refusing to perform the requested downgrade because it might delete metadata information.';
  return `Unsupported metadata.version downgrade from ${current} to ${level}. ${reason}`;
}

function invalidUpdate(
  image: MetadataImage,
  update: UpdateFeaturesRequestFeatureUpdate,
  voterIds: readonly number[],
): string | undefined {
  const problem =
    typeProblem(image.features, update) ??
    foldProblem(image, update) ??
    mirrorProblem(image, update) ??
    undeleteProblem(image.features, update) ??
    remoteProblem(image.features, update) ??
    supportProblem(image, update, voterIds);
  if (problem === undefined) return undefined;
  return `Invalid update version ${update.maxVersionLevel} for feature ${update.feature}. ${problem}`;
}

/** A node without the feature cannot read the record of a topic that has folded. */
function foldProblem(
  { topics }: MetadataImage,
  { feature, maxVersionLevel: level }: UpdateFeaturesRequestFeatureUpdate,
): string | undefined {
  if (feature !== foldVersion || level > 0) return undefined;
  const folded = storedTopics(topics).find(({ fold }) => fold !== undefined);
  return folded && `The topic ${folded.name} has folded.`;
}

/** A node without the feature would let clients write to mirrored topics. The deletion of a mirror removes the state of its topics. */
function mirrorProblem(
  image: MetadataImage,
  { feature, maxVersionLevel: level }: UpdateFeaturesRequestFeatureUpdate,
): string | undefined {
  if (feature !== mirrorVersion || level > 0) return undefined;
  const [mirror] = mirrorsIn(image);
  return mirror && `The mirror ${mirror.name} exists. Delete it first.`;
}

/** A node without the feature would misread the renames in the log, and the folders and offsets with hidden names. */
const undeleteProblem = (
  features: FeaturesImage,
  { feature, maxVersionLevel: level }: UpdateFeaturesRequestFeatureUpdate,
): string | undefined =>
  feature === undeleteVersion && level < levelOf(features, feature)
    ? 'The metadata may have records of deleted topics.'
    : undefined;

/** The controller does not know which replicas depend on the bucket. */
const remoteProblem = (
  features: FeaturesImage,
  { feature, maxVersionLevel: level, upgradeType: type }: UpdateFeaturesRequestFeatureUpdate,
): string | undefined =>
  feature === remoteVersion && level < levelOf(features, feature) && type !== upgradeType.unsafeDowngrade
    ? 'Some records may be only in the bucket. If all replicas have their whole logs, use an unsafe downgrade.'
    : undefined;

function typeProblem(
  features: FeaturesImage,
  { feature, maxVersionLevel: level, upgradeType: type, allowDowngrade }: UpdateFeaturesRequestFeatureUpdate,
): string | undefined {
  const current = levelOf(features, feature);
  const isDowngrade =
    allowDowngrade || type === upgradeType.safeDowngrade || type === upgradeType.unsafeDowngrade;
  if (!isDowngrade && type !== upgradeType.upgrade)
    return 'The controller does not support the given upgrade type.';
  if (level < 0) return 'A feature version cannot be less than 0.';
  if (level < current && !isDowngrade)
    return "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.";
  return level > current && isDowngrade ? "Can't downgrade to a newer version." : undefined;
}

/** Returns the reason why a node cannot work with a level; undefined if all can. */
export function supportProblem(
  { features, brokers, keyed }: MetadataImage,
  {
    feature,
    maxVersionLevel: level,
  }: Pick<UpdateFeaturesRequestFeatureUpdate, 'feature' | 'maxVersionLevel'>,
  voterIds: readonly number[],
): string | undefined {
  if (level === levelOf(features, feature)) return undefined;
  const controllers = [...controllersIn(keyed)];
  const nodes = [
    { name: 'The active controller', ranges: controllerFeatures },
    ...Array.from(brokers.values(), ({ id, features: ranges }) => ({ name: `Broker ${id}`, ranges })),
    ...controllers.map(({ controllerId, features: ranges }) => ({
      name: `Controller ${controllerId}`,
      ranges,
    })),
  ];
  for (const { name, ranges } of nodes) {
    const problem = levelProblem(ranges, feature, level);
    if (problem !== undefined) return `${name} ${problem}`;
  }
  const unknown = voterIds.find((id) => !controllers.some(({ controllerId }) => controllerId === id));
  if (unknown === undefined) return undefined;
  return `controller ${unknown} has not registered, and may not support this feature`;
}
