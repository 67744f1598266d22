// Decides what one principal may do from one address, by the rules of Kafka's StandardAuthorizer:
//
//   1. A super user may do everything.
//   2. A rule that denies wins over all rules that allow.
//   3. A rule that allows Read, Write, Delete or Alter also allows Describe. AlterConfigs includes DescribeConfigs. A denial includes
//      nothing else.
//   4. Everything else is denied. But with `allow.everyone.if.no.acl.found`, a resource is open while no rule of anybody applies to it.

import { addressRange, isInRange } from '../../../common/base/address-range.ts';
import { type AclsImage, patternKey } from '../../core/metadata/acls.ts';
import {
  type CodedAcl,
  operationCode,
  patternTypeCode,
  permissionCode,
  resourceTypeCode,
  wildcard,
} from '../../../common/protocol/acl-codes.ts';
import { operationBits } from '../api/authorized-operations.ts';

export const allOperations = -1;

const everybody = 'User:*';
const impliesDescribe = operationBits('Read', 'Write', 'Delete', 'Alter');

export interface RightsHolder {
  readonly principal: string;
  /** 4 or 16 bytes. Undefined if the address is unknown. */
  readonly address: Uint8Array | undefined;
  readonly isOpenWithoutRule: boolean;
}

function concerns({ principal, host, permissionType }: CodedAcl, holder: RightsHolder): boolean {
  if (principal !== holder.principal && principal !== everybody) return false;
  if (host === wildcard) return true;
  const range = addressRange(host);
  if (range === undefined) return false;
  // An unknown address could be in the range.
  if (holder.address === undefined) return permissionType === permissionCode.deny;
  return isInRange(holder.address, range);
}

/** Yields the rules of all patterns that apply to a resource. Other patterns cost nothing. */
function* rulesFor(
  { byPattern }: AclsImage,
  resourceType: number,
  resourceName: string,
): Generator<CodedAcl> {
  const { literal, prefixed } = patternTypeCode;
  for (const name of [resourceName, wildcard])
    yield* byPattern.get(patternKey({ resourceType, patternType: literal, resourceName: name })) ?? [];
  const key = patternKey({ resourceType, patternType: prefixed, resourceName });
  // The first pattern from a prefix on tells the length of the next prefix that can have rules.
  for (let length = key.length - resourceName.length; length <= key.length; length++) {
    const prefix = key.slice(0, length);
    const [next] = byPattern.entries(prefix);
    if (next === undefined || !next[0].startsWith(prefix)) return;
    const [found, acls] = next;
    while (length < key.length && found[length] === key[length]) length++;
    if (length === found.length) yield* acls;
  }
}

/** Returns the allowed operations as a bit set. */
export function allowedOperations(
  acls: AclsImage,
  holder: RightsHolder,
  resourceType: number,
  name: string,
): number {
  let [allowed, denied, hasRule] = [0, 0, false];
  for (const acl of rulesFor(acls, resourceType, name)) {
    hasRule = true;
    if (!concerns(acl, holder)) continue;
    const bits = acl.operation === operationCode.All ? allOperations : 1 << acl.operation;
    if (acl.permissionType === permissionCode.allow) allowed |= bits;
    else denied |= bits;
  }
  if (!hasRule) return holder.isOpenWithoutRule ? allOperations : 0;
  if (allowed & impliesDescribe) allowed |= operationBits('Describe');
  if (allowed & operationBits('AlterConfigs')) allowed |= operationBits('DescribeConfigs');
  return allowed & ~denied;
}

/** No rule names this character, so a name with it stands for any other name with the same prefix. */
const anyEnd = '\0';

/** True if the principal may write to some topic, which need not exist (KIP-679). */
export function mayWriteSomeTopic(acls: AclsImage, holder: RightsHolder): boolean {
  const { Topic } = resourceTypeCode;
  const mayWrite = (name: string): boolean =>
    (allowedOperations(acls, holder, Topic, name) & operationBits('Write')) !== 0;
  if (mayWrite(anyEnd)) return true;
  for (const rules of acls.byPattern.values()) {
    const { resourceType, patternType, resourceName } = rules[0]!;
    if (resourceType !== Topic || !rules.some((acl) => concerns(acl, holder))) continue;
    if (mayWrite(patternType === patternTypeCode.literal ? resourceName : resourceName + anyEnd)) return true;
  }
  return false;
}
