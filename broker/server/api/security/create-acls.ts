// CreateAcls (key 30, KIP-140), versions 0-3. `core/controller/acl-change.ts` has the rules. Without an authorizer nothing would enforce
// ACLs, so each one is rejected with SECURITY_DISABLED.
//
// Changes by version: v1 pattern types; version 0 knows only literal patterns · v2 flexible · v3 resources of type User

import type { CodedAcl } from '../../../../common/protocol/acl-codes.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  createAclsApi,
  type CreateAclsRequest,
  type CreateAclsRequestCreation,
  createAclsResponse,
  type CreateAclsResponse,
} from '../../../../common/protocol/generated/create-acls.ts';
import { accessControlEntryRecord } from '../../../../common/protocol/generated/record/access-control-entry-record.ts';
import { type AdminDependencies, orRefusal } from '../admin-dependencies.ts';
import { type AnyRoute, route } from '../../route.ts';

export function createAclsRoute({
  controller,
  random,
}: Pick<AdminDependencies, 'controller' | 'random'>): AnyRoute {
  return route(createAclsApi, {
    guard: (guards) => guards.createAcls(aclOf),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle(request, { access }) {
      if (access === undefined)
        return refused(request, errorCode.SECURITY_DISABLED, 'No Authorizer is configured.');
      const acls = request.creations.map((one) =>
        accessControlEntryRecord({ ...aclOf(one), id: random.uuid() }),
      );
      return orRefusal(
        controller
          .propose('createAcls', acls)
          .then((results) => createAclsResponse({ results: [...results] })),
        (code, message) => refused(request, code, message),
      );
    },
    failure: (request, code) => refused(request, code, null),
  });
}

const aclOf = ({ resourcePatternType, ...others }: CreateAclsRequestCreation): CodedAcl => ({
  ...others,
  patternType: resourcePatternType,
});

const refused = (
  { creations }: CreateAclsRequest,
  code: number,
  errorMessage: string | null,
): CreateAclsResponse =>
  createAclsResponse({ results: creations.map(() => ({ errorCode: code, errorMessage })) });
