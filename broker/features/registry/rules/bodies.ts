// Checks the bodies of requests, and the versions and ids in their paths. Fields that Confluent 8.3 does not know are ignored.

import {
  compatibilityLevels,
  registryModes,
  type RegistryConfigJson,
  type RegistryMode,
  type SchemaReferenceJson,
} from '../../../../common/admin-api/schema-registry.ts';
import {
  checkedMetadata,
  checkedRuleSet,
  invalidField,
  isAbsent,
  isJsonFields,
  type JsonFields,
} from './contracts.ts';
import { quoted, RegistryRefusal } from './refusal.ts';
import { registryLimits } from './registry-limits.ts';
import { noReferences, schemaTypes, type SchemaContent } from './schema-content.ts';

export const latestVersion = -1;

/** The body of a registration, a lookup or a check. Its text is empty if the request only changes metadata or rules. */
export interface SchemaProposal extends SchemaContent {
  readonly id: number | undefined;
  /**
   * The version that a registration asks for. Undefined if the body has none, or 0: any version with this schema then matches. With
   * `latestVersion`, only the latest version matches, and otherwise the schema gets the next one.
   */
  readonly version: number | undefined;
}

export const isRegistryNumber = (value: unknown): value is number =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= registryLimits.number;

export function checkedVersion(text: string): number {
  const trimmed = text.trim().toLowerCase();
  if (trimmed === 'latest' || trimmed === '-1') return latestVersion;
  const version = /^\d+$/.test(trimmed) ? Number(trimmed) : 0;
  if (version > 0 && isRegistryNumber(version)) return version;
  throw new RegistryRefusal(
    'invalidVersion',
    `The version ${quoted(text)} is invalid. Use a number from 1 to ${registryLimits.number}, or "latest".`,
  );
}

function fieldsOfBody(body: unknown): JsonFields {
  if (isJsonFields(body)) return body;
  throw new RegistryRefusal('invalidBody', 'The body must be a JSON object.');
}

/** Confluent's server also accepts a number in quotes. */
function numberOf(value: unknown, field: string): number | undefined {
  if (isAbsent(value)) return undefined;
  const number = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value;
  if (number === -1 || isRegistryNumber(number)) return number;
  throw invalidField(field, `a whole number from -1 to ${registryLimits.number}`);
}

export function checkedReferences(value: unknown): readonly SchemaReferenceJson[] {
  if (isAbsent(value)) return noReferences;
  if (!Array.isArray(value)) throw invalidField('references', 'an array');
  if (value.length === 0) return noReferences;
  return value.map((reference: unknown, index) => {
    const { name, subject, version: given } = isJsonFields(reference) ? reference : ({} as JsonFields);
    const version = numberOf(given, `references[${index}].version`);
    if (typeof name === 'string' && typeof subject === 'string' && version !== undefined)
      return { name, subject, version };
    throw new RegistryRefusal(
      'invalidSchema',
      `Invalid schema: references[${index}] needs the fields name, subject and version.`,
    );
  });
}

const oneOf = <Name extends string>(names: readonly Name[], value: unknown): Name | undefined =>
  typeof value === 'string' ? names.find((name) => name === value.toUpperCase()) : undefined;

/**
 * Removes `version` from a body that is a response of `GET /schemas/ids/ID`. Programs send that whole response back, under any
 * subject. Its `version` only tells where the schema was found, and must not count as a request for that version.
 * That response has `guid` and `subject`, but never `id`. It has `"deleted": false` only together with `foundById`. Any other body keeps
 * its version, for example a response of `GET /subjects/SUBJECT/versions/VERSION`, also without its `id`.
 */
export function withoutFetchedVersion(body: unknown): unknown {
  if (!isJsonFields(body)) return body;
  const { guid, subject, version, id, deleted, foundById } = body;
  const isFetched =
    !isAbsent(guid) && !isAbsent(subject) && isAbsent(id) && (deleted !== false || foundById === true);
  return isFetched && isRegistryNumber(version) ? { ...body, version: undefined } : body;
}

export function checkedProposal(body: unknown): SchemaProposal {
  const { schema, schemaType, references, metadata, ruleSet, ...numbers } = fieldsOfBody(body);
  const type =
    isAbsent(schemaType) || schemaType === '' ? 'AVRO' : schemaTypes.find((one) => one === schemaType);
  if (type === undefined)
    throw new RegistryRefusal(
      'invalidSchema',
      `Invalid schema: schemaType must be one of ${schemaTypes.join(', ')}.`,
    );
  if (!isAbsent(schema) && typeof schema !== 'string')
    throw new RegistryRefusal(
      'invalidSchema',
      'Invalid schema: the field schema must be a string. Encode the schema as a JSON string, for example with `jq -Rs`.',
    );
  const id = numberOf(numbers['id'], 'id');
  const version = numberOf(numbers['version'], 'version');
  return {
    type,
    text: schema ?? '',
    references: checkedReferences(references),
    metadata: checkedMetadata(metadata, 'metadata'),
    ruleSet: checkedRuleSet(ruleSet, 'ruleSet'),
    id: id === -1 ? undefined : id,
    version: version === 0 ? undefined : version,
  };
}

/** Null removes the mode. */
export function checkedMode(body: unknown): RegistryMode | null {
  const { mode: given } = fieldsOfBody(body);
  const mode = given === null ? null : oneOf(registryModes, given);
  if (mode !== undefined) return mode;
  throw new RegistryRefusal('invalidMode', `Invalid mode. Use one of ${registryModes.join(', ')}.`);
}

function levelOf(value: unknown): unknown {
  const level = oneOf(compatibilityLevels, value);
  if (level !== undefined) return level;
  throw new RegistryRefusal(
    'invalidCompatibilityLevel',
    `Invalid compatibility level. Use one of ${compatibilityLevels.join(', ')}.`,
  );
}

function policyOf(value: unknown): unknown {
  const policy = oneOf(['STRICT', 'LENIENT'], value);
  if (policy !== undefined) return policy;
  throw new RegistryRefusal(
    'invalidCompatibilityLevel',
    'Invalid compatibilityPolicy. Use STRICT or LENIENT.',
  );
}

function flagOf(value: unknown, field: string): unknown {
  if (typeof value === 'boolean') return value;
  if (value === 'true' || value === 'false') return value === 'true';
  throw invalidField(field, 'true or false');
}

function nameOf(value: unknown, field: string): unknown {
  if (typeof value === 'string') return value;
  throw invalidField(field, 'a string');
}

/** Each check returns the value to store. */
export const configChecks: Readonly<
  Record<keyof RegistryConfigJson, (value: unknown, field: string) => unknown>
> = {
  alias: nameOf,
  aliasForDeks: nameOf,
  normalize: flagOf,
  validateFields: flagOf,
  validateRules: flagOf,
  validateNewSchemas: flagOf,
  compatibilityLevel: levelOf,
  compatibilityPolicy: policyOf,
  compatibilityGroup: nameOf,
  defaultMetadata: checkedMetadata,
  overrideMetadata: checkedMetadata,
  defaultRuleSet: checkedRuleSet,
  overrideRuleSet: checkedRuleSet,
};

/** Null removes a field. A missing field keeps its value. */
export type ConfigUpdate = { readonly [Field in keyof RegistryConfigJson]: RegistryConfigJson[Field] | null };

export function checkedConfigUpdate(body: unknown): ConfigUpdate {
  const fields = fieldsOfBody(body);
  const update: Record<string, unknown> = {};
  for (const [field, check] of Object.entries(configChecks)) {
    const value = fields[field === 'compatibilityLevel' ? 'compatibility' : field];
    if (value !== undefined) update[field] = value === null ? null : check(value, field);
  }
  return update;
}
