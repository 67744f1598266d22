// The rules of `acls.include` and `acls.exclude`, in the form of KIP-1279: `resourceType;resourceName;operation;permissionType;principal`.
// A field that is `*` or missing matches all. The resource name and the principal are names or patterns.

import {
  type CodedAcl,
  operationCode,
  permissionCode,
  resourceTypeCode,
} from '../../../../common/protocol/acl-codes.ts';
import { listItems, NameList } from './name-selection.ts';

/** Undefined matches each value. */
export interface AclRule {
  readonly resourceType: number | undefined;
  readonly resourceName: NameList | undefined;
  readonly operation: number | undefined;
  readonly permissionType: number | undefined;
  readonly principal: NameList | undefined;
}

const rulesMax = 50;

/** Accepts Kafka's `TRANSACTIONAL_ID` and our `TransactionalId`. Returns the error message for another text. */
function codeOf(codes: Readonly<Record<string, number>>, text = '*'): number | undefined | string {
  if (text === '*' || text === '') return undefined;
  const wanted = text.replaceAll('_', '').toLowerCase();
  const names = Object.keys(codes);
  const name = names.find((known) => known.toLowerCase() === wanted);
  return name === undefined ? `${text} is not one of ${names.join(', ')}` : codes[name];
}

const namesOf = (text = '*'): NameList | undefined | string =>
  text === '*' || text === '' ? undefined : NameList.parse([text]);

function parseRule(text: string): AclRule | string {
  const fields = text.split(';').map((field) => field.trim());
  if (fields.length > 5)
    return 'a rule has the form resourceType;resourceName;operation;permissionType;principal';
  const rule = {
    resourceType: codeOf(resourceTypeCode, fields[0]),
    resourceName: namesOf(fields[1]),
    operation: codeOf(operationCode, fields[2]),
    permissionType: codeOf(permissionCode, fields[3]),
    principal: namesOf(fields[4]),
  };
  return Object.values(rule).find((field) => typeof field === 'string') ?? (rule as AclRule);
}

/** Returns the error message if a rule is invalid. */
export function parseAclRules(text: string): AclRule[] | string {
  const items = listItems(text);
  if (items.length > rulesMax) return `at most ${rulesMax} rules are allowed`;
  const rules: AclRule[] = [];
  for (const item of items) {
    const rule = parseRule(item);
    if (typeof rule === 'string') return rule;
    rules.push(rule);
  }
  return rules;
}

/** Returns undefined if a pattern needs too many steps for this ACL. */
export function matchesAclRules(rules: readonly AclRule[], acl: CodedAcl): boolean | undefined {
  for (const { resourceType, resourceName, operation, permissionType, principal } of rules) {
    if ((resourceType ?? acl.resourceType) !== acl.resourceType) continue;
    if ((operation ?? acl.operation) !== acl.operation) continue;
    if ((permissionType ?? acl.permissionType) !== acl.permissionType) continue;
    const hasName = resourceName === undefined || resourceName.has(acl.resourceName);
    const matches = hasName && (principal === undefined || principal.has(acl.principal));
    if (matches !== false) return matches;
  }
  return false;
}
