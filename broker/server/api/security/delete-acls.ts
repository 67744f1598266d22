// DeleteAcls (key 31, KIP-140), versions 0-3. Deletes the ACLs that match the filters, and returns them. Without an authorizer, each
// filter gets SECURITY_DISABLED.
//
// Changes by version: v1 pattern types; version 0 knows only literal patterns · v2 flexible · v3 resources of type User

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  deleteAclsApi,
  type DeleteAclsRequest,
  deleteAclsResponse,
  type DeleteAclsResponse,
  deleteAclsResponseFilterResult,
} from '../../../../common/protocol/generated/delete-acls.ts';
import { type AdminDependencies, orRefusal } from '../admin-dependencies.ts';
import { type AnyRoute, route } from '../../route.ts';

export function deleteAclsRoute({ controller }: Pick<AdminDependencies, 'controller'>): AnyRoute {
  return route(deleteAclsApi, {
    guard: (guards) => guards.deleteAcls,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle(request, { access }) {
      if (access === undefined)
        return refused(request, errorCode.SECURITY_DISABLED, 'No Authorizer is configured.');
      const work = controller.propose('deleteAcls', request.filters).then((results) =>
        deleteAclsResponse({
          filterResults: results.map(({ deleted, ...error }) => ({
            ...error,
            matchingAcls: deleted.map((acl) => ({ ...acl, errorCode: errorCode.NONE, errorMessage: null })),
          })),
        }),
      );
      return orRefusal(work, (code, message) => refused(request, code, message));
    },
    failure: (request, code) => refused(request, code, null),
  });
}

function refused(
  { filters }: DeleteAclsRequest,
  code: number,
  errorMessage: string | null,
): DeleteAclsResponse {
  const filterResults = filters.map(() => deleteAclsResponseFilterResult({ errorCode: code, errorMessage }));
  return deleteAclsResponse({ filterResults });
}
