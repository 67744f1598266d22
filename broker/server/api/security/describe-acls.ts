// DescribeAcls (key 29, KIP-140), versions 0-3. Returns the ACLs that match a filter, by resource pattern. Without an authorizer, it
// returns the same error as Apache Kafka, so that tools print the reason.
//
// Changes by version: v1 pattern types; version 0 knows only literal patterns · v2 flexible · v3 resources of type User

import { isValidFilter, matchingAcls } from '../../../core/metadata/acls.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeAclsApi,
  describeAclsResponse,
} from '../../../../common/protocol/generated/describe-acls.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { type AnyRoute, route } from '../../route.ts';

/** Message of Apache Kafka, which tools print. */
const noAuthorizer = 'No Authorizer is configured on the broker';

export function describeAclsRoute({ metadata }: Pick<AdminDependencies, 'metadata'>): AnyRoute {
  return route(describeAclsApi, {
    guard: (guards) => guards.onCluster('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: () => 'rules' },
    handle(filter, { access }) {
      if (access === undefined)
        return describeAclsResponse({ errorCode: errorCode.SECURITY_DISABLED, errorMessage: noAuthorizer });
      if (!isValidFilter(filter))
        return describeAclsResponse({
          errorCode: errorCode.INVALID_REQUEST,
          errorMessage: 'The filter has an unknown code.',
        });
      const resources = matchingAcls(metadata.image().acls, filter).map((acls) => ({ ...acls[0]!, acls }));
      return describeAclsResponse({ errorMessage: null, resources });
    },
    failure: (_request, code) => describeAclsResponse({ errorCode: code }),
  });
}
