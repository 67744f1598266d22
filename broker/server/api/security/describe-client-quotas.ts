// DescribeClientQuotas (key 48, KIP-546), versions 0-1. Lists the entities that match all components of the filter, with their quotas.
// With `strict`, an entity must not have further parts.
//
// Changes by version: v1 flexible

import {
  entityText,
  nameIn,
  orderedEntity,
  type QuotaEntity,
  quotaEntityTypes,
  quotaKey,
  quotasIn,
} from '../../../core/metadata/client-quotas.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeClientQuotasApi,
  type DescribeClientQuotasRequest,
  describeClientQuotasResponse,
  type DescribeClientQuotasResponseEntry,
} from '../../../../common/protocol/generated/describe-client-quotas.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

const matchType = { name: 0, default: 1, any: 2 } as const;
/** Test suites of clients expect the order that Kafka's hash map gives these keys. */
const keyOrder: readonly string[] = [quotaKey.fetch, quotaKey.mutation, quotaKey.request, quotaKey.produce];

export function describeClientQuotasRoute({ metadata }: Pick<AdminDependencies, 'metadata'>): AnyRoute {
  return route(describeClientQuotasApi, {
    guard: (guards) => guards.onCluster('DescribeConfigs'),
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: () => 'quotas' },
    handle(request) {
      const error = filterError(request);
      if (error !== undefined) return describeClientQuotasResponse({ ...error, entries: null });
      const entries = new Map<string, DescribeClientQuotasResponseEntry>();
      for (const { entity, key, value } of quotasIn(metadata.image())) {
        if (!matches(request, entity)) continue;
        const text = entityText(entity);
        const values = [...(entries.get(text)?.values ?? []), { key, value }];
        values.sort((a, b) => keyOrder.indexOf(a.key) - keyOrder.indexOf(b.key));
        entries.set(text, { entity: orderedEntity(entity), values });
      }
      return describeClientQuotasResponse({ entries: [...entries.values()] });
    },
    failure: (_request, code) => describeClientQuotasResponse({ errorCode: code, entries: null }),
  });
}

interface FilterError {
  readonly errorCode: number;
  readonly errorMessage: string;
}

function filterError({ components }: DescribeClientQuotasRequest): FilterError | undefined {
  const invalid = (errorMessage: string): FilterError => ({
    errorCode: errorCode.INVALID_REQUEST,
    errorMessage,
  });
  const types = new Set<string>();
  for (const { entityType, matchType: type, match } of components) {
    if (entityType === '') return invalid('Invalid empty entity type.');
    if (types.has(entityType)) return invalid(`Entity type ${entityType} is twice in the filter.`);
    if (!quotaEntityTypes.includes(entityType))
      return {
        errorCode: errorCode.UNSUPPORTED_VERSION,
        errorMessage: `Unsupported entity type ${entityType}`,
      };
    if (type < matchType.name || type > matchType.any) return invalid(`Unknown match type ${type}`);
    if ((type === matchType.name) === (match === null))
      return invalid('A component has a name if, and only if, its match type is 0.');
    types.add(entityType);
  }
  return types.has('ip') && types.size > 1
    ? invalid('A filter cannot combine ip with user or client-id.')
    : undefined;
}

const matches = ({ components, strict }: DescribeClientQuotasRequest, entity: QuotaEntity): boolean =>
  (!strict || entity.length === components.length) &&
  components.every(({ entityType, matchType: type, match }) => {
    const name = nameIn(entity, entityType);
    return type === matchType.any ? name !== undefined : name === match;
  });
