// The lines about access in the plan of a failback: the ACLs that it deletes, and the ACLs and users that only this cluster keeps.

import type { CodedAcl } from '../../../../../common/protocol/acl-codes.ts';
import { aclText, namedAcl } from '../../../../../common/protocol/acl.ts';

export interface AccessPlan {
  readonly notes: string[];
  /** True if the notes name the revoked ACLs. Only then may the failback delete ACLs that the source cluster lacks now. */
  readonly listsRevokedAcls: boolean;
}

/** The ACLs of this cluster that the source cluster lacks. */
interface AclDifference {
  /** The source cluster had copied these, so somebody has deleted them there. */
  readonly revoked: readonly CodedAcl[];
  readonly local: readonly CodedAcl[];
  /** True if the source cluster shows the mirror with which it has copied this cluster. */
  readonly hasReverseMirror: boolean;
  readonly mayDeleteAcls: boolean;
}

const linesMax = 100;

function linesOf<Item>(items: readonly Item[], line: (item: Item) => string, what: string): string[] {
  const more = items.length - linesMax;
  return [...items.slice(0, linesMax).map(line), ...(more > 0 ? [`And ${more} more ${what}.`] : [])];
}

export function aclPlanOf({ revoked, local, hasReverseMirror, mayDeleteAcls }: AclDifference): AccessPlan {
  const cannotTell =
    'The source cluster shows no mirror of this one, so a revoked ACL cannot be told from a local one. The user of the mirror needs DescribeConfigs on that cluster.';
  const needsAlter = 'A failback deletes revoked ACLs only for a person with Alter on the cluster.';
  const kept = mayDeleteAcls ? local : [...revoked, ...local];
  const notes = [
    ...linesOf(
      mayDeleteAcls ? revoked : [],
      (acl) => `Deletes the ACL "${aclText(namedAcl(acl))}", which the source cluster lacks.`,
      'ACL(s) to delete',
    ),
    ...linesOf(
      kept,
      (acl) =>
        `Keeps the ACL "${aclText(namedAcl(acl))}", which the source cluster lacks. If it was revoked there, delete it here.`,
      'ACL(s) that stay',
    ),
    ...(local.length > 0 && !hasReverseMirror ? [cannotTell] : []),
    ...(kept.length > local.length ? [needsAlter] : []),
  ];
  return { notes, listsRevokedAcls: mayDeleteAcls && hasReverseMirror };
}

export function keptUserNotes(users: readonly string[]): string[] {
  return [
    ...linesOf(
      users,
      (user) =>
        `Keeps the user ${user}, which the source cluster lacks. If it was deleted there, delete it here.`,
      'user(s) that stay',
    ),
    'Keeps the passwords and quotas of this cluster. `caudal mirror import-users --replace` takes those of the source cluster.',
  ];
}
