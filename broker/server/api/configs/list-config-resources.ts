// ListConfigResources (key 74, KIP-1142), versions 0-1. Lists the resources whose configurations can be described.
//
// All topics, brokers and their loggers are listed. Groups and client metrics subscriptions are listed only if they have a
// configuration. An unknown resource type is rejected with UNSUPPORTED_VERSION.
//
// Changes by version: v0 client metrics only · v1 any type; an empty list means all types

import { configResourceType } from '../../../core/metadata/configs.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  listConfigResourcesApi,
  listConfigResourcesResponse,
  listConfigResourcesResponseConfigResource,
  type ListConfigResourcesResponseConfigResource,
} from '../../../../common/protocol/generated/list-config-resources.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

const { topic, broker, brokerLogger, clientMetrics, group } = configResourceType;
const allTypes: readonly number[] = [topic, broker, brokerLogger, clientMetrics, group];

export function listConfigResourcesRoute({ metadata }: Pick<AdminDependencies, 'metadata'>): AnyRoute {
  return route(listConfigResourcesApi, {
    guard: (guards) => guards.onCluster('DescribeConfigs'),
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: () => 'resources' },
    handle({ resourceTypes }, { apiVersion }) {
      const wanted =
        apiVersion === 0 ? [clientMetrics] : resourceTypes.length === 0 ? allTypes : resourceTypes;
      if (wanted.some((type) => !allTypes.includes(type))) {
        return listConfigResourcesResponse({ errorCode: errorCode.UNSUPPORTED_VERSION });
      }
      const image = metadata.image();
      const configResources = [...new Set(wanted)].flatMap((type) => resourcesOf(image, type));
      return listConfigResourcesResponse({ configResources });
    },
    failure: (_request, code) => listConfigResourcesResponse({ errorCode: code }),
  });
}

function resourcesOf(image: MetadataImage, type: number): ListConfigResourcesResponseConfigResource[] {
  return namesOf(image, type).map((resourceName) =>
    listConfigResourcesResponseConfigResource({ resourceName, resourceType: type }),
  );
}

function namesOf(image: MetadataImage, type: number): string[] {
  if (type === topic) return [...image.topics.visibleByName.entries()].map(([name]) => name);
  if (type === broker || type === brokerLogger) return [...image.brokers.keys()].map(String);
  return [...image.configs.byResource.values()]
    .filter((entry) => entry.resource.type === type)
    .map((entry) => entry.resource.name);
}
