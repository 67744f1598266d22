/** Features of the cluster (KIP-584): their finalized levels, and the levels that a broker supports. */
import { version as softwareVersion } from '../../common/base/version.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  apiVersionsApi,
  apiVersionsRequest,
  type ApiVersionsResponse,
} from '../../common/protocol/generated/api-versions.ts';
import {
  updateFeaturesApi,
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '../../common/protocol/generated/update-features.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';

export interface FeatureDescription {
  readonly name: string;
  /** 0 if the feature is disabled. */
  readonly level: number;
  readonly minSupported: number;
  readonly maxSupported: number;
}

/** A cluster, or one of its brokers. */
type FeatureSource = Pick<Cluster, 'any' | 'askAdmin'>;

const upgrade = 1;
const safeDowngrade = 2;

/** Any broker knows the levels. */
async function askForFeatures(cluster: FeatureSource): Promise<ApiVersionsResponse> {
  const connection = await cluster.any();
  const request = apiVersionsRequest({
    clientSoftwareName: 'caudal',
    clientSoftwareVersion: softwareVersion,
  });
  const response = await connection.request(apiVersionsApi, request);
  if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, 'the cluster');
  return response;
}

/** It also knows Caudal's own features, which brokers do not list as supported. */
export const isFinalized = async (cluster: FeatureSource, feature: string): Promise<boolean> =>
  (await askForFeatures(cluster)).finalizedFeatures.some(({ name }) => name === feature);

/** The levels of the supported features, and of Caudal's own ones that are above 0. */
export async function featureLevelsOf(cluster: FeatureSource): Promise<Record<string, number>> {
  const { supportedFeatures, finalizedFeatures } = await askForFeatures(cluster);
  const levels = new Map(supportedFeatures.map(({ name }) => [name, 0]));
  for (const { name, maxVersionLevel } of finalizedFeatures) levels.set(name, maxVersionLevel);
  return Object.fromEntries([...levels].sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** Sorted by name. */
export async function describeFeatures(cluster: FeatureSource): Promise<FeatureDescription[]> {
  const response = await askForFeatures(cluster);
  const levels = new Map(
    response.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]),
  );
  return response.supportedFeatures
    .map(({ name, minVersion: minSupported, maxVersion: maxSupported }) => ({
      name,
      level: levels.get(name) ?? 0,
      minSupported,
      maxSupported,
    }))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
}

/** Rejects with ApiError if a node of the cluster does not support the level. */
export async function setFeatureLevel(
  cluster: FeatureSource,
  {
    name,
    level,
    validateOnly,
  }: { readonly name: string; readonly level: number; readonly validateOnly: boolean },
): Promise<void> {
  // Brokers list Caudal's own features only as finalized ones.
  const { finalizedFeatures } = await askForFeatures(cluster);
  const before = finalizedFeatures.find((feature) => feature.name === name)?.maxVersionLevel ?? 0;
  const update = updateFeaturesRequestFeatureUpdate({
    feature: name,
    maxVersionLevel: level,
    upgradeType: level < before ? safeDowngrade : upgrade,
  });
  const request = updateFeaturesRequest({ featureUpdates: [update], validateOnly });
  const response = await cluster.askAdmin(updateFeaturesApi, request);
  if (response.errorCode !== errorCode.NONE)
    throw new ApiError(response.errorCode, name, response.errorMessage);
}
