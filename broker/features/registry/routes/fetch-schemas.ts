// FetchSchemas (key 1080), version 0. A broker reads the committed records of `_schemas` from its leader, or asks for their end.

import type { RegistryHost } from '../registry-host.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  fetchSchemasApi,
  fetchSchemasResponse,
} from '../../../../common/protocol/generated/fetch-schemas.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

/** `host` is undefined while the registry of this broker is off. */
export const fetchSchemasRoute = (host: Pick<RegistryHost, 'serve'> | undefined): AnyRoute =>
  route(fetchSchemasApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) =>
      host?.serve(request) ?? fetchSchemasResponse({ errorCode: errorCode.UNSUPPORTED_VERSION }),
    failure: (_, code) => fetchSchemasResponse({ errorCode: code }),
  });
