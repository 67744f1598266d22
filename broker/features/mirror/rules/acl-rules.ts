// The rules of `acls.include` and `acls.exclude`, in the form of KIP-1279: `resourceType;resourceName;operation;permissionType;principal`.
// A field that is `*` or missing matches all. The resource name and the principal are names or patterns.

import {
  type CodedAcl,
  operationCode,
  permissionCode,
  resourceTypeCode,
} from '../../../../common/protocol/acl-codes.ts';
import { listItems, NameList } from './name-selection.ts';
import { invalid, type Parsed, valid } from './parsed.ts';

/** Undefined matches each value. */
export interface AclRule {
  readonly resourceType: number | undefined;
  readonly resourceName: NameList | undefined;
  readonly operation: number | undefined;
  readonly permissionType: number | undefined;
  readonly principal: NameList | undefined;
}

const rulesMax = 50;

/** Accepts Kafka's `TRANSACTIONAL_ID` and our `TransactionalId`. */
function codeOf(codes: Readonly<Record<string, number>>, text = '*'): Parsed<number | undefined> {
  if (text === '*' || text === '') return valid(undefined);
  const wanted = text.replaceAll('_', '').toLowerCase();
  const names = Object.keys(codes);
  const name = names.find((known) => known.toLowerCase() === wanted);
  return name === undefined ? invalid(`${text} is not one of ${names.join(', ')}`) : valid(codes[name]);
}

const namesOf = (text = '*'): Parsed<NameList | undefined> =>
  text === '*' || text === '' ? valid(undefined) : NameList.parse([text]);

function parseRule(text: string): Parsed<AclRule> {
  const fields = text.split(';').map((field) => field.trim());
  if (fields.length > 5)
    return invalid('a rule has the form resourceType;resourceName;operation;permissionType;principal');
  const resourceType = codeOf(resourceTypeCode, fields[0]);
  if (resourceType.kind === 'invalid') return resourceType;
  const resourceName = namesOf(fields[1]);
  if (resourceName.kind === 'invalid') return resourceName;
  const operation = codeOf(operationCode, fields[2]);
  if (operation.kind === 'invalid') return operation;
  const permissionType = codeOf(permissionCode, fields[3]);
  if (permissionType.kind === 'invalid') return permissionType;
  const principal = namesOf(fields[4]);
  if (principal.kind === 'invalid') return principal;
  return valid({
    resourceType: resourceType.value,
    resourceName: resourceName.value,
    operation: operation.value,
    permissionType: permissionType.value,
    principal: principal.value,
  });
}

export function parseAclRules(text: string): Parsed<AclRule[]> {
  const items = listItems(text);
  if (items.length > rulesMax) return invalid(`at most ${rulesMax} rules are allowed`);
  const rules: AclRule[] = [];
  for (const item of items) {
    const rule = parseRule(item);
    if (rule.kind === 'invalid') return rule;
    rules.push(rule.value);
  }
  return valid(rules);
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
