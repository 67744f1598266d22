// AlterClientQuotas (key 49, KIP-546), versions 0-1. Sets and removes quotas of users, client ids and addresses. Each entity succeeds or
// fails by itself. Unlike Kafka, it takes no host name for an address.
//
// Changes by version: v1 flexible

import { orderedEntity } from '../../../core/metadata/client-quotas.ts';
import {
  alterClientQuotasApi,
  type AlterClientQuotasRequest,
  alterClientQuotasResponse,
  type AlterClientQuotasResponse,
} from '../../../../common/protocol/generated/alter-client-quotas.ts';
import { orRefusal, type AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function alterClientQuotasRoute({ controller }: Pick<AdminDependencies, 'controller'>): AnyRoute {
  return route(alterClientQuotasApi, {
    guard: (guards) => guards.alterClientQuotas,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle(request) {
      const work = controller.propose('alterClientQuotas', request).then((results) =>
        alterClientQuotasResponse({
          entries: request.entries.map(({ entity }, at) => ({
            entity: orderedEntity(entity),
            ...results[at]!,
          })),
        }),
      );
      return orRefusal(work, (code, message) => refused(request, code, message));
    },
    failure: (request, code) => refused(request, code, null),
  });
}

const refused = (
  { entries }: AlterClientQuotasRequest,
  errorCode: number,
  errorMessage: string | null,
): AlterClientQuotasResponse =>
  alterClientQuotasResponse({ entries: entries.map(({ entity }) => ({ entity, errorCode, errorMessage })) });
