/**
 * Converts the ACLs of a KafkaUser. A rule that allows may be left out, since the user then has fewer rights. If a rule that denies
 * cannot be converted, the whole user is left out.
 */
import { isIP } from 'node:net';

import { type ConversionResult, present } from '../result.ts';
import { type SourceField, UnconvertibleError, type Values } from '../source-field.ts';

const configOperations = ['DescribeConfigs', 'AlterConfigs'];
const operationsByType = {
  topic: ['All', 'Read', 'Write', 'Create', 'Delete', 'Alter', 'Describe', ...configOperations],
  group: ['All', 'Read', 'Delete', 'Describe', ...configOperations],
  transactionalId: ['All', 'Write', 'Describe'],
  cluster: ['Create', 'Alter', 'Describe', ...configOperations, 'IdempotentWrite'],
} satisfies Record<string, readonly string[]>;
type AclResourceKind = keyof typeof operationsByType;

const allOperations = [...operationsByType.topic, 'IdempotentWrite', 'ClusterAction'];
const implyingDescribe = ['Read', 'Write', 'Delete', 'Alter'];

function operationFields(acl: SourceField): SourceField[] {
  const single = acl.at('operation');
  const several = acl.at('operations').items();
  if (single.exists === several.length > 0)
    throw new UnconvertibleError(acl, 'must have either operations or operation');
  return single.exists ? [single] : several;
}

function convertOperation(
  result: ConversionResult,
  field: SourceField,
  { type, isDeny }: { readonly type: AclResourceKind; readonly isDeny: boolean },
): readonly string[] {
  const operation = field.choice(allOperations);
  if (operationsByType[type].includes(operation)) return [operation];
  if (type === 'cluster' && (operation === 'All' || operation === 'ClusterAction')) {
    if (!isDeny && operation === 'All')
      result.note(field, 'became all operations except ClusterAction, which only brokers get');
    else if (!isDeny) result.leaveOut(field, 'only brokers get ClusterAction');
    else if (operation !== 'All') result.drop(field, 'no User can have ClusterAction');
    return operation === 'All' ? operationsByType.cluster : [];
  }
  if (!isDeny && implyingDescribe.includes(operation)) {
    result.note(field, `became Describe, which is all that ${operation} allows on this type of resource`);
    return ['Describe'];
  }
  result.drop(field, `${operation} has no effect on this type of resource`);
  return [];
}

/** Returns the name in our notation, where `*` at the end stands for a prefix. */
function namePattern(resource: SourceField): string {
  const name = resource.at('name').requiredText();
  const isPrefix = resource.at('patternType').choice(['literal', 'prefix'], 'literal') === 'prefix';
  if (name.includes('*') && (isPrefix || name !== '*'))
    throw new UnconvertibleError(
      resource.at('name'),
      'Kafka takes this * as a plain character, and a User would take it as a wildcard. For a prefix, remove the * and set patternType: prefix',
    );
  return isPrefix ? `${name}*` : name;
}

/** Kafka up to 4.3 compares the text of the host with the client's address. A range matches nobody there, and would match here. */
function hostOf(field: SourceField, isDeny: boolean): string | undefined {
  const host = field.text() ?? '*';
  if (host === '*') return undefined;
  const address = isDeny ? host.replace(/\/\d{1,3}$/, '') : host;
  if (isIP(address) === 0) throw new UnconvertibleError(field, 'is no single IP address');
  return host;
}

function convertRule(result: ConversionResult, acl: SourceField, isDeny: boolean): Values | undefined {
  const resource = acl.at('resource');
  const type = resource.at('type').choice(['topic', 'group', 'transactionalId', 'cluster']);
  // There is one cluster, so Strimzi ignores these two fields for it.
  if (type === 'cluster') for (const name of ['name', 'patternType']) resource.at(name).take();
  const target = type === 'cluster' ? true : namePattern(resource);
  const host = hostOf(acl.at('host'), isDeny);
  const operations = operationFields(acl).flatMap((field) =>
    convertOperation(result, field, { type, isDeny }),
  );
  acl.requireAllRead();
  if (operations.length === 0) return undefined;
  return present({
    [type]: target,
    operations: [...new Set(operations)],
    effect: isDeny ? 'Deny' : undefined,
    host,
  });
}

export function convertAccess(result: ConversionResult, authorization: SourceField): Values[] {
  if (!authorization.exists) return [];
  authorization.at('type').choice(['simple']);
  const rules: Values[] = [];
  for (const acl of authorization.at('acls').items()) {
    const isDeny = acl.at('type').choice(['allow', 'deny'], 'allow') === 'deny';
    const rule = isDeny
      ? convertRule(result, acl, true)
      : result.attempt('this rule', () => convertRule(result, acl, false));
    // An unknown field of a rule that allows may have made it a rule that denies.
    if (rule === undefined && acl.unread().some(({ path }) => isUnknownField(path.at(-1))))
      throw new UnconvertibleError(acl, 'has an unknown field, which may be a protection');
    acl.take();
    if (rule === undefined) continue;
    result.moved(acl, 'spec', 'access', rules.length);
    rules.push(rule);
  }
  result.moved(authorization.at('acls'), 'spec', 'access');
  authorization.requireAllRead();
  return rules;
}

const knownFields = ['type', 'resource', 'name', 'patternType', 'host', 'operation', 'operations'];
const isUnknownField = (key: unknown): boolean => typeof key === 'string' && !knownFields.includes(key);
