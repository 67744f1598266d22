/** The offers of a JSON Schema or of a JSON value: one for each field, at any depth. */
import type { NamedOffer } from './offer.ts';

export interface Schema {
  readonly [keyword: string]: unknown;
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly required?: readonly string[];
  readonly 'x-kubernetes-validations'?: readonly { readonly rule: string }[];
}

const keepsUnknown = 'x-kubernetes-preserve-unknown-fields';
/** Keywords that restrict nothing, or that have their own place in an offer. Any other keyword counts as a rule. */
const noRule = new Set([
  ...'$id $schema $defs definitions title description examples default'.split(' '),
  ...'type properties additionalProperties items anyOf enum required'.split(' '),
  'x-kubernetes-validations',
  'x-kubernetes-int-or-string',
  keepsUnknown,
]);
const isBound = (keyword: string): boolean => /^(min|max)(imum|Length|Items|Properties)$/.test(keyword);

/** Follows `$ref`, which points into `document`. */
function resolved(schema: Schema, document: object): Schema {
  if (schema.$ref === undefined) return schema;
  const steps = schema.$ref.split('/').slice(1);
  return resolved(
    steps.reduce((within, step) => within[step] as Schema, document as Schema),
    document,
  );
}

/** The alternatives of `anyOf`, or the schema itself. */
function branchesOf(given: Schema, document: object): readonly Schema[] {
  const { anyOf, ...schema } = resolved(given, document);
  return anyOf?.flatMap((branch) => branchesOf({ ...schema, ...branch }, document)) ?? [schema];
}

function typesOf(branches: readonly Schema[]): readonly string[] | undefined {
  if (branches.some(({ type }) => type === undefined)) return undefined;
  const types = branches.flatMap(({ type }) => type!);
  // Each integer is a number too.
  return [...new Set(types.includes('number') ? [...types, 'integer'] : types)];
}

function childrenOf(branches: readonly Schema[]): readonly (readonly [string, Schema])[] {
  const steps = branches.flatMap(({ properties = {}, items, additionalProperties: others }) => [
    ...Object.entries(properties).map(([field, schema]) => [`.${field}`, schema] as const),
    ...(items === undefined ? [] : [['[]', items] as const]),
    ...(typeof others === 'object' ? [['.*', others] as const] : []),
  ]);
  return [...Map.groupBy(steps, ([step]) => step)].map(([step, all]) => [
    step,
    { anyOf: all.map(([, one]) => one) },
  ]);
}

/** This form of a CEL rule means the same as the keyword `pattern`, but can have a message. */
function asPattern(rule: string): string | undefined {
  const pattern = /^type\(self\) == int \|\| self\.matches\(r'([^']*)'\)$/.exec(rule)?.[1];
  return pattern === undefined ? undefined : `pattern ${JSON.stringify(pattern)}`;
}

function rulesOf(schema: Schema): readonly string[] {
  return [
    ...(schema.required ?? []).map((field) => `required ${field}`),
    ...(schema['x-kubernetes-validations'] ?? []).map(({ rule }) => asPattern(rule) ?? rule),
    ...(schema.additionalProperties === false ? ['no other fields'] : []),
    ...Object.entries(schema)
      .filter(([keyword]) => !noRule.has(keyword) && !isBound(keyword))
      .map(([keyword, value]) => `${keyword} ${JSON.stringify(value)}`),
  ];
}

/** For something that users write. */
export function inputOffers(name: string, schema: Schema, document: object = schema): readonly NamedOffer[] {
  const branches = branchesOf(schema, document);
  const all = Object.assign({}, ...branches) as Schema;
  const types = typesOf(branches);
  const hasChoices = branches.every((branch) => branch.enum !== undefined);
  const offer = {
    has: all[keepsUnknown] === true ? ['unknown fields'] : [],
    rules: [...new Set(branches.flatMap(rulesOf))],
    bounds: Object.fromEntries(Object.entries(all).filter(([keyword]) => isBound(keyword))) as Record<
      string,
      number
    >,
    ...(types && { types }),
    ...(hasChoices && { choices: branches.flatMap((branch) => branch.enum!.map(String)) }),
    ...('default' in all && { default: JSON.stringify(all['default']) }),
  };
  const below = childrenOf(branches).flatMap(([step, child]) => inputOffers(name + step, child, document));
  return [[name, offer], ...below];
}

/** For something that users read. */
export function outputOffers(name: string, schema: Schema, document: object = schema): readonly NamedOffer[] {
  const branches = branchesOf(schema, document);
  const always = branches[0]!.required?.filter((field) =>
    branches.every((one) => one.required?.includes(field)),
  );
  const offer = { returns: typesOf(branches) ?? [], has: always?.map((field) => `always ${field}`) ?? [] };
  const below = childrenOf(branches).flatMap(([step, child]) => outputOffers(name + step, child, document));
  return [[name, offer], ...below];
}

/** Returns the schema that a sample shows. A null does not show its type. */
export function schemaOfSample(value: unknown): Schema {
  if (value === null) return { type: [] };
  if (Array.isArray(value))
    return { type: 'array', ...(value.length > 0 && { items: { anyOf: value.map(schemaOfSample) } }) };
  if (typeof value !== 'object') return { type: typeof value };
  const fields = Object.entries(value).map(([field, below]) => [field, schemaOfSample(below)] as const);
  return { type: 'object', properties: Object.fromEntries(fields) };
}
