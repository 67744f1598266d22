// ApiVersions (key 18), versions 0-5. Returns the APIs and versions that this broker supports, and its features. The list has
// exactly the routes that are served, except that Produce starts at version 0, also if old versions are turned off. Otherwise librdkafka
// before 2.8 would disable some of its features (KAFKA-18659).
//
// Changes by version:
//   v1  throttle time
//   v3  flexible, client software, features (KIP-511, KIP-584)
//   v4  supported features with minimum version 0; they are left out before, because older clients cannot read them
//   v5  cluster id and node id of the expected broker; any other broker returns REBOOTSTRAP_REQUIRED (KIP-1242)

import { quorumVersion, type SupportedFeature, supportedFeatures } from '../../../core/metadata/features.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { apiKey } from '../../../../common/protocol/api-keys.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  apiVersionsApi,
  apiVersionsResponse,
  apiVersionsResponseApiKey,
  apiVersionsResponseFinalizedFeature,
  apiVersionsResponseSupportedFeature,
  type ApiVersionsRequest,
  type ApiVersionsResponse,
  type ApiVersionsResponseApiKey,
} from '../../../../common/protocol/generated/api-versions.ts';
import type { RequestContext } from '../../request-context.ts';
import { route, type AnyRoute } from '../../route.ts';

export interface FinalizedFeature {
  readonly name: string;
  readonly versionLevel: number;
}

/** Current feature levels, read for each response. */
export interface FeatureSource {
  supportedFeatures(): readonly SupportedFeature[];
  finalizedFeatures(): readonly FinalizedFeature[];
  /** Metadata offset of the last change; -1 when unknown. */
  finalizedFeaturesEpoch(): number;
}

/**
 * The feature levels in the metadata. `quorumLevel` is the version of the quorum's protocol; undefined without a quorum. A leader that runs
 * Apache Kafka accepts only voters that support it.
 */
export const featuresOf = (image: () => MetadataImage, quorumLevel?: () => number): FeatureSource => ({
  supportedFeatures: () =>
    supportedFeatures.filter(({ name }) => quorumLevel !== undefined || name !== quorumVersion),
  finalizedFeatures: () =>
    [...image().features, [quorumVersion, quorumLevel?.() ?? 0] as const]
      .filter(([, versionLevel]) => versionLevel > 0)
      .map(([name, versionLevel]) => ({ name, versionLevel })),
  finalizedFeaturesEpoch: () => image().lastContainedOffset,
});

export interface BrokerIdentity {
  readonly clusterId: string;
  readonly nodeId: number;
}

export interface ApiVersionsOptions {
  /** All other routes. The ApiVersions route adds itself. */
  readonly routes: readonly AnyRoute[];
  readonly features: FeatureSource;
  readonly identity: BrokerIdentity;
}

/** Only our own client is told about the APIs that Kafka does not have. Others may fail at an unknown key. */
const firstOwnKey = 1000;

const software = /^[a-zA-Z0-9](?:[a-zA-Z0-9.-]{0,254}[a-zA-Z0-9])?$/;

function versionRange({ api, minVersion, maxVersion }: AnyRoute): ApiVersionsResponseApiKey {
  const listedMin = api.key === apiKey.Produce ? 0 : minVersion;
  return apiVersionsResponseApiKey({ apiKey: api.key, minVersion: listedMin, maxVersion });
}

export function apiVersionsRoute(options: ApiVersionsOptions): AnyRoute {
  const ranges: ApiVersionsResponseApiKey[] = [];
  const self: AnyRoute = route(apiVersionsApi, {
    guard: 'open',
    quota: { kind: 'exempt' },
    cost: { kind: 'urgent' },
    handle: (request, context) => answer(request, context, { ...options, ranges }),
    // Also the response to an unsupported version, encoded in version 0. The client then chooses a version of this range.
    failure: (_request, code) => apiVersionsResponse({ errorCode: code, apiKeys: [versionRange(self)] }),
  });
  ranges.push(...[...options.routes, self].map(versionRange).sort((a, b) => a.apiKey - b.apiKey));
  return self;
}

interface Served {
  readonly routes: readonly AnyRoute[];
  readonly ranges: ApiVersionsResponseApiKey[];
  readonly features: FeatureSource;
  readonly identity: BrokerIdentity;
}

function answer(request: ApiVersionsRequest, context: RequestContext, served: Served): ApiVersionsResponse {
  const version = context.apiVersion;
  if (version >= 3) {
    const { clientSoftwareName: name, clientSoftwareVersion } = request;
    if (!software.test(name) || !software.test(clientSoftwareVersion))
      return apiVersionsResponse({ errorCode: errorCode.INVALID_REQUEST });
    context.connection.setClientSoftware(`${name} ${clientSoftwareVersion}`);
  }
  if (!isForThisBroker(request, served.identity))
    return apiVersionsResponse({ errorCode: errorCode.REBOOTSTRAP_REQUIRED });
  const supported = served.features
    .supportedFeatures()
    .filter((feature) => version >= 4 || feature.minSupportedVersion > 0);
  return apiVersionsResponse({
    apiKeys: listedRanges(request, served),
    supportedFeatures: supported.map(({ name, minSupportedVersion, maxSupportedVersion }) =>
      apiVersionsResponseSupportedFeature({
        name,
        minVersion: minSupportedVersion,
        maxVersion: maxSupportedVersion,
      }),
    ),
    finalizedFeatures: served.features.finalizedFeatures().map(({ name, versionLevel }) =>
      apiVersionsResponseFinalizedFeature({
        name,
        maxVersionLevel: versionLevel,
        minVersionLevel: versionLevel,
      }),
    ),
    finalizedFeaturesEpoch: served.features.finalizedFeaturesEpoch(),
  });
}

function listedRanges(
  { clientSoftwareName: name, clientSoftwareVersion: version }: ApiVersionsRequest,
  { ranges, routes }: Served,
): ApiVersionsResponseApiKey[] {
  if (name === 'caudal') return ranges;
  const hidden = routes.filter((one) => one.isListed?.(name, version) === false).map(({ api }) => api.key);
  return ranges.filter((range) => range.apiKey < firstOwnKey && !hidden.includes(range.apiKey));
}

/** Returns true if the request is meant for this broker. A bootstrapping client sets neither cluster id nor node id. */
function isForThisBroker(request: ApiVersionsRequest, identity: BrokerIdentity): boolean {
  if (request.clusterId !== null && request.clusterId !== identity.clusterId) return false;
  return request.nodeId === -1 || request.nodeId === identity.nodeId;
}
