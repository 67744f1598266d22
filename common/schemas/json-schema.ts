/**
 * JSON Schema. The payload is JSON text, which is passed on as text, so no number changes. Only encoding validates: a reader wants
 * to see a record also if it violates its schema. The validator builds no code and fetches nothing.
 */
import { type Schema, type SchemaDraft, Validator } from '@cfworker/json-schema';

import { type Codec, type SchemaCompiler, SchemaError } from './codec.ts';
import { strictText } from './exact-json.ts';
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

export const compileJsonSchema: SchemaCompiler = (text, references) => {
  const schema = JSON.parse(text) as Schema;
  const newValidator = (): Validator => {
    const budget = new ValueBudget();
    const validator = new Validator(parsedSchema(text, budget), draftOf(schema));
    for (const { name, text: referenced } of references) {
      // The name of a reference is the text of its `$ref`, which is relative to the `$id` of the schema.
      const uri = URL.parse(name, schema.$id)?.href ?? name;
      validator.addSchema(parsedSchema(referenced, budget), uri);
    }
    return validator;
  };
  let validator: Validator | undefined;
  const codec: Codec = {
    name: typeof schema['title'] === 'string' ? schema['title'] : undefined,
    decode(payload) {
      const json = strictText(payload);
      JSON.parse(json);
      // A string of JSON cannot contain a raw line end.
      return json.replaceAll(/[\r\n]\s*/g, '');
    },
    encode(json) {
      const value: unknown = JSON.parse(json);
      const { errors } = inTime(() => (validator ??= newValidator()).validate(value));
      // The errors lead from the root to the cause.
      const cause = errors.findLast(({ keyword }) => keyword !== 'false') ?? errors[0];
      if (cause !== undefined) throw new SchemaError(`${cause.instanceLocation}: ${cause.error}`);
      return Buffer.from(json);
    },
  };
  return { messages: new Map(), codec: () => codec };
};
