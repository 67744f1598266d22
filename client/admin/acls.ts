/** Lists, creates and deletes access rules. Each function rejects with ApiError: SECURITY_DISABLED if the cluster has no authorizer. */
import {
  type Acl,
  type AclFilter,
  aclText,
  codedAcl,
  codedAclFilter,
  namedAcl,
} from '../../common/protocol/acl.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { createAclsApi } from '../../common/protocol/generated/create-acls.ts';
import { deleteAclsApi } from '../../common/protocol/generated/delete-acls.ts';
import { describeAclsApi } from '../../common/protocol/generated/describe-acls.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';

/** The broker that has answered a change knows it. So reads go to the same broker. */
type AclSource = Pick<Cluster, 'askAdmin'>;

const allRules = 'the access rules';

interface Result {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

function assertSuccess(result: Result | undefined, resource: string): asserts result is Result {
  if (result?.errorCode !== errorCode.NONE)
    throw new ApiError(result?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR, resource, result?.errorMessage);
}

export async function describeAcls(cluster: AclSource, filter: AclFilter = {}): Promise<Acl[]> {
  const response = await cluster.askAdmin(describeAclsApi, codedAclFilter(filter));
  assertSuccess(response, allRules);
  return response.resources.flatMap(({ acls, ...pattern }) =>
    acls.map((entry) => namedAcl({ ...pattern, ...entry })),
  );
}

/** A rule that exists already is no error. After an error, some of the other rules may have been created. */
export async function createAcls(cluster: AclSource, acls: readonly Acl[]): Promise<void> {
  const creations = acls.map((acl) => {
    const { patternType, ...others } = codedAcl(acl);
    return { ...others, resourcePatternType: patternType };
  });
  const { results } = await cluster.askAdmin(createAclsApi, { creations });
  for (const [at, acl] of acls.entries()) assertSuccess(results[at], aclText(acl));
}

/** Deletes the rules that match any of the filters, and returns them. */
export async function deleteAcls(cluster: AclSource, filters: readonly AclFilter[]): Promise<Acl[]> {
  const { filterResults } = await cluster.askAdmin(deleteAclsApi, { filters: filters.map(codedAclFilter) });
  const deleted = filters.flatMap((_, at) => {
    const result = filterResults[at];
    assertSuccess(result, allRules);
    for (const acl of result.matchingAcls) assertSuccess(acl, allRules);
    return result.matchingAcls.map(namedAcl);
  });
  return [...new Map(deleted.map((acl) => [aclText(acl), acl])).values()];
}
