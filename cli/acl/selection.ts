/** Turns the options of `caudal acl` into resource patterns and filters, and prints rules. */
import { type Acl, type AclFilter, aclText } from '../../common/protocol/acl.ts';
import { type AclOperation, clusterResourceName, wildcard } from '../../common/protocol/acl-codes.ts';
import { describeAcls } from '../../client/admin/acls.ts';
import type { Cluster } from '../../client/cluster.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';

export interface AclSelection {
  readonly topic?: readonly string[];
  readonly group?: readonly string[];
  readonly transactionalId?: readonly string[];
  readonly cluster: boolean;
  readonly operation?: readonly AclOperation[];
  readonly host?: string;
  readonly output: OutputForm;
}

export type NamedPattern = Pick<Acl, 'resourceType' | 'patternType' | 'resourceName'>;

export const principalOf = (text: string): string => (text.includes(':') ? text : `User:${text}`);

export function patternsOf({ topic, group, transactionalId, cluster }: AclSelection): NamedPattern[] {
  const ofType = (resourceType: Acl['resourceType'], names: readonly string[] = []): NamedPattern[] =>
    names.map((name) =>
      name.endsWith(wildcard) && name !== wildcard
        ? { resourceType, patternType: 'prefixed', resourceName: name.slice(0, -1) }
        : { resourceType, patternType: 'literal', resourceName: name },
    );
  return [
    ...ofType('Topic', topic),
    ...ofType('Group', group),
    ...ofType('TransactionalId', transactionalId),
    ...ofType('Cluster', cluster ? [clusterResourceName] : []),
  ];
}

/** Returns the rules with any of the `patterns`, or with all patterns if there are none. They are sorted by principal. */
export async function selectedAcls(
  cluster: Cluster,
  patterns: readonly AclFilter[],
  { principal, host, operation }: AclSelection & { readonly principal: string | undefined },
): Promise<Acl[]> {
  const common = {
    ...(principal !== undefined && { principal: principalOf(principal) }),
    ...(host !== undefined && { host }),
  };
  const lists = await Promise.all(
    (patterns.length === 0 ? [{}] : patterns).map((one) => describeAcls(cluster, { ...one, ...common })),
  );
  const found = lists.flat().filter((acl) => operation?.includes(acl.operation) ?? true);
  return [...new Map(found.map((acl) => [aclText(acl), acl])).values()].sort((one, other) =>
    one.principal.localeCompare(other.principal),
  );
}

export async function printAcls(form: OutputForm, acls: readonly Acl[], title = ''): Promise<void> {
  const header = ['PRINCIPAL', 'PERMISSION', 'OPERATION', 'TYPE', 'NAME', 'HOST'];
  const rows = acls.map((acl) => {
    const name = acl.patternType === 'prefixed' ? acl.resourceName + wildcard : acl.resourceName;
    return [acl.principal, acl.permission, acl.operation, acl.resourceType, name, acl.host];
  });
  const text = (): string => title + table(header, rows);
  process.stdout.write(await render(form, { value: acls, names: () => acls.map(aclText), text }));
}
