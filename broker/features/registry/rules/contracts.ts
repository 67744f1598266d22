// The metadata and the rules of a schema, which Confluent calls its data contract. Both are checked and brought into one form, with
// sorted keys and without empty parts. So two of them are equal if their JSON texts are equal.

import type {
  RuleSetJson,
  SchemaMetadataJson,
  SchemaRuleJson,
} from '../../../../common/admin-api/schema-registry.ts';
import { quoted, RegistryRefusal } from './refusal.ts';

export type JsonFields = Readonly<Record<string, unknown>>;

export const isJsonFields = (value: unknown): value is JsonFields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Clients send null for a field that they do not set. */
export const isAbsent = (value: unknown): value is null | undefined => value === undefined || value === null;

export const invalidField = (field: string, expected: string): RegistryRefusal =>
  new RegistryRefusal('invalidBody', `The field ${field} must be ${expected}.`);

function fieldsOf(value: unknown, field: string): JsonFields {
  if (isAbsent(value)) return {};
  if (!isJsonFields(value)) throw invalidField(field, 'an object');
  return value;
}

function listOf(value: unknown, field: string): readonly unknown[] {
  if (isAbsent(value)) return [];
  if (!Array.isArray(value)) throw invalidField(field, 'an array');
  return value;
}

function textOf(value: unknown, field: string): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  throw invalidField(field, 'a string');
}

const sortedTexts = (value: unknown, field: string): string[] =>
  [...new Set(listOf(value, field).map((one) => textOf(one, `${field}[]`)))].sort();

function sortedFields<Value>(
  value: unknown,
  field: string,
  convert: (value: unknown, field: string) => Value,
): Record<string, Value> {
  const fields = fieldsOf(value, field);
  const keys = Object.keys(fields).filter((key) => !isAbsent(fields[key]));
  return Object.fromEntries(
    keys.sort().map((key) => [key, convert(fields[key], `${field}[${quoted(key)}]`)]),
  );
}

const withoutEmptyParts = <Parts extends Record<string, object>>(parts: Parts): Partial<Parts> =>
  Object.fromEntries(
    Object.entries(parts).filter(([, part]) => Object.keys(part).length > 0),
  ) as Partial<Parts>;

export function checkedMetadata(value: unknown, field: string): SchemaMetadataJson | undefined {
  if (isAbsent(value)) return undefined;
  const { tags, properties, sensitive } = fieldsOf(value, field);
  return withoutEmptyParts({
    tags: sortedFields(tags, `${field}.tags`, sortedTexts),
    properties: sortedFields(properties, `${field}.properties`, textOf),
    sensitive: sortedTexts(sensitive, `${field}.sensitive`),
  });
}

function ruleOf(value: unknown, field: string): SchemaRuleJson {
  const { tags, params, disabled, ...texts } = fieldsOf(value, field);
  return {
    name: '',
    ...sortedFields(texts, field, textOf),
    ...withoutEmptyParts({
      tags: sortedTexts(tags, `${field}.tags`),
      params: sortedFields(params, `${field}.params`, textOf),
    }),
    disabled: disabled === true || disabled === 'true',
  };
}

export const rulePhases = ['migrationRules', 'domainRules', 'encodingRules'] as const;
const ruleEnvironments = ['ALL', 'CLIENT', 'GATEWAY', 'SERVER', 'NONE'];

/** Confluent's server and its Java client add these values to a rule that lacks them. */
export const ruleDefaults = { kind: 'TRANSFORM', mode: 'WRITEREAD' } as const;

/** Checks only the types of the fields, which is enough for stored rules. */
export function wellFormedRuleSet(value: unknown, field: string): RuleSetJson | undefined {
  if (isAbsent(value)) return undefined;
  const fields = fieldsOf(value, field);
  const rulesOf = (phase: string): SchemaRuleJson[] =>
    listOf(fields[phase], `${field}.${phase}`).map((rule, index) =>
      ruleOf(rule, `${field}.${phase}[${index}]`),
    );
  const { enableAt } = fields;
  return {
    ...withoutEmptyParts(Object.fromEntries(rulePhases.map((phase) => [phase, rulesOf(phase)]))),
    ...(!isAbsent(enableAt) && { enableAt: textOf(enableAt, `${field}.enableAt`) }),
  };
}

function problemOfRule({ name, kind, mode }: SchemaRuleJson, isMigration: boolean): string | undefined {
  const modes = isMigration ? ['UPGRADE', 'DOWNGRADE', 'UPDOWN'] : ['WRITE', 'READ', 'WRITEREAD'];
  if (name === '') return 'needs a name';
  if (kind !== undefined && kind !== 'TRANSFORM' && kind !== 'CONDITION')
    return 'needs the kind TRANSFORM or CONDITION';
  if (mode !== undefined && !modes.includes(mode as string))
    return `needs one of the modes ${modes.join(', ')}`;
  return undefined;
}

export function checkedRuleSet(value: unknown, field: string): RuleSetJson | undefined {
  const ruleSet = wellFormedRuleSet(value, field);
  if (ruleSet?.enableAt !== undefined && !ruleEnvironments.includes(ruleSet.enableAt))
    throw new RegistryRefusal(
      'invalidRuleSet',
      `The field ${field}.enableAt must be one of ${ruleEnvironments.join(', ')}.`,
    );
  for (const phase of rulePhases) {
    const names = new Set<string>();
    for (const [index, rule] of (ruleSet?.[phase] ?? []).entries()) {
      const problem = names.has(rule.name)
        ? 'needs a name that no other rule has'
        : problemOfRule(rule, phase === 'migrationRules');
      if (problem !== undefined)
        throw new RegistryRefusal('invalidRuleSet', `The rule ${field}.${phase}[${index}] ${problem}.`);
      names.add(rule.name);
    }
  }
  return ruleSet;
}

/** A later layer overrides the tags and properties of an earlier one. */
export function mergedMetadata(
  ...layers: readonly (SchemaMetadataJson | undefined)[]
): SchemaMetadataJson | undefined {
  if (layers.every(isAbsent)) return undefined;
  const merged = {
    tags: Object.fromEntries(layers.flatMap((layer) => Object.entries(layer?.tags ?? {}))),
    properties: Object.fromEntries(layers.flatMap((layer) => Object.entries(layer?.properties ?? {}))),
    sensitive: layers.flatMap((layer) => layer?.sensitive ?? []),
  };
  return unlessEmpty(checkedMetadata(merged, 'metadata'));
}

/** A rule of a later layer replaces an earlier rule of the same name, and runs in the place of the later one. */
export function mergedRuleSet(...layers: readonly (RuleSetJson | undefined)[]): RuleSetJson | undefined {
  if (layers.every(isAbsent)) return undefined;
  const phases = rulePhases.map((phase) => {
    const rules = new Map<string, SchemaRuleJson>();
    for (const rule of layers.flatMap((layer) => layer?.[phase] ?? [])) {
      rules.delete(rule.name);
      rules.set(rule.name, rule);
    }
    return [phase, [...rules.values()]] as const;
  });
  const enableAt = layers.findLast((layer) => layer?.enableAt !== undefined)?.enableAt;
  return unlessEmpty({
    ...withoutEmptyParts(Object.fromEntries(phases)),
    ...(enableAt !== undefined && { enableAt }),
  });
}

/** Returns a value whose JSON is the same for two rule sets that differ only in spelled-out defaults. */
export const meaningOfRules = (ruleSet: RuleSetJson | undefined): unknown =>
  ruleSet && [
    ruleSet.enableAt,
    ...rulePhases.map((phase) => ruleSet[phase]?.map((rule) => ({ ...ruleDefaults, ...rule }))),
  ];

export const unlessEmpty = <Value extends object>(value: Value | undefined): Value | undefined =>
  value === undefined || Object.keys(value).length === 0 ? undefined : value;

export function propertyOf(metadata: SchemaMetadataJson | undefined, name: string): string | undefined {
  const properties = metadata?.properties;
  return properties !== undefined && Object.hasOwn(properties, name) ? properties[name] : undefined;
}
