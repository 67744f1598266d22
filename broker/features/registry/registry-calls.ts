// Answers CallRegistry: an operation of the registry that another node has sent as JSON.
//
// With a `principal`, a broker forwards the write of its client, and only the leader takes it. Without one, the sender asks with its own
// rights, as the operator does.

import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  type CallRegistryRequest,
  type CallRegistryResponse,
  callRegistryResponse,
} from '../../../common/protocol/generated/call-registry.ts';
import type { RegistryCaller, RegistryRequest } from './rules/api.ts';
import { registryRoutes } from './rules/routes.ts';
import { jsonBytes } from './leader-calls.ts';
import type { RegistryHost } from './registry-host.ts';
import type { RegistryService } from './service/registry-service.ts';

/** The bytes of the request are read before the promise is returned. */
export type RegistryCalls = (
  request: CallRegistryRequest,
  sender: RegistryCaller,
) => Promise<CallRegistryResponse>;

/** True if the fields are those that some route of the API gives this operation. */
function isOperation(fields: Readonly<Record<string, unknown>>): boolean {
  const { operation, query, body: _, ...operands } = fields;
  if (query !== undefined && (typeof query !== 'object' || query === null)) return false;
  if (Object.values(operands).some((value) => typeof value !== 'string')) return false;
  return registryRoutes.some(
    (route) =>
      route.operation === operation &&
      route.path.split('/').every((part) => !part.startsWith(':') || part.slice(1) in operands),
  );
}

function operationIn(bytes: Uint8Array): RegistryRequest | undefined {
  try {
    const parsed: unknown = JSON.parse(new TextDecoder().decode(bytes));
    const isValid = typeof parsed === 'object' && parsed !== null && isOperation({ ...parsed });
    return isValid ? (parsed as RegistryRequest) : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

export function registryCalls(host: Pick<RegistryHost, 'leads'>, service: RegistryService): RegistryCalls {
  return async ({ request, principal, groups, host: address }, sender) => {
    const operation = operationIn(request);
    if (operation === undefined) {
      const errorMessage = 'The request is no operation that the schema registry of this release knows.';
      return callRegistryResponse({ errorCode: errorCode.INVALID_REQUEST, errorMessage });
    }
    if (principal !== null && !host.leads)
      return callRegistryResponse({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER });
    const response =
      principal === null
        ? await service.handle(operation, sender)
        : await service.handleForwarded(operation, { principal, groups: new Set(groups), host: address });
    return callRegistryResponse({ response: jsonBytes(response) });
  };
}
