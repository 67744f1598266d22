/**
 * JSON Schema. The payload is JSON text, which is passed on as text, so no number changes. Only encoding validates: a reader wants
 * to see a record also if it violates its schema. The validator builds no code and fetches nothing.
 */
import { dereference, type Schema, type SchemaDraft, validate } from '@cfworker/json-schema';

import type { SchemaSource } from '../port/schema-checks.ts';
import { type Codec, type SchemaCompiler, SchemaError } from './codec.ts';
import { isJsonObject, strictText } from './exact-json.ts';
import { fromJavaPattern } from './java-pattern.ts';
import { inTime, ValueBudget } from './limits.ts';

function draftOf({ $schema }: Schema): SchemaDraft {
  const uri = String($schema);
  if (uri.includes('draft-04')) return '4';
  return (['2019-09', '2020-12'] as const).find((draft) => uri.includes(draft)) ?? '7';
}

/** The validator stores the URI of each part of a schema, so long names would be copied very often. */
function parsedSchema(text: string, budget: ValueBudget): Schema {
  const count = (json: unknown, depth: number, uriLength: number): void => {
    if (typeof json !== 'object' || json === null) return budget.spend(depth, uriLength);
    const { $id, id } = json as Schema;
    const ownLength = uriLength + [$id, id].filter((uri) => typeof uri === 'string').join('').length;
    budget.spend(depth, ownLength);
    for (const [key, value] of Object.entries(json)) count(value, depth + 1, ownLength + key.length);
  };
  const schema = JSON.parse(text) as Schema;
  count(schema, 0, 0);
  return schema;
}

function convertPatterns(part: Schema): void {
  if (typeof part.pattern === 'string') part.pattern = fromJavaPattern(part.pattern);
  if (!isJsonObject(part.patternProperties)) return;
  const converted = new Map<string, Schema | boolean>();
  for (const [pattern, schema] of Object.entries(part.patternProperties)) {
    let key = fromJavaPattern(pattern);
    // Two spellings of one pattern must both keep their schema.
    while (converted.has(key)) key += '(?:)';
    converted.set(key, schema);
  }
  part.patternProperties = Object.fromEntries(converted);
}

type JsonValidator = (value: unknown) => ReturnType<typeof validate>;

function newValidator(text: string, references: readonly SchemaSource[]): JsonValidator {
  const budget = new ValueBudget();
  const schema = parsedSchema(text, budget);
  const parts = dereference(schema);
  for (const { name, text: referenced } of references) {
    // The name of a reference is the text of its `$ref`, which is relative to the `$id` of the schema.
    const $id = URL.parse(name, schema.$id)?.href ?? name;
    dereference({ ...parsedSchema(referenced, budget), $id }, parts);
  }
  for (const part of Object.values(parts)) if (typeof part === 'object') convertPatterns(part);
  const draft = draftOf(schema);
  return (value) => validate(value, schema, draft, parts);
}

export const compileJsonSchema: SchemaCompiler = (text, references) => {
  const schema = JSON.parse(text) as Schema;
  let validator: JsonValidator | undefined;
  const codec: Codec = {
    name: typeof schema['title'] === 'string' ? schema['title'] : undefined,
    decode(payload) {
      const json = strictText(payload);
      JSON.parse(json);
      // A string of JSON cannot contain a raw line end.
      return json.replaceAll(/[\r\n]\s*/g, '');
    },
    encode(json, { skipsValidation }) {
      const value: unknown = JSON.parse(json);
      if (skipsValidation) return Buffer.from(json);
      const { errors } = inTime(() => (validator ??= newValidator(text, references))(value));
      // The errors lead from the root to the cause.
      const cause = errors.findLast(({ keyword }) => keyword !== 'false') ?? errors[0];
      if (cause !== undefined) throw new SchemaError(`${cause.instanceLocation}: ${cause.error}`);
      return Buffer.from(json);
    },
  };
  return { messages: new Map(), codec: () => codec };
};
