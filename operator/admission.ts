/**
 * Checks our custom resources as an API server does, as far as their schemas define it: it rejects unknown fields, fills in defaults,
 * checks types and bounds, and evaluates CEL rules. Transition rules also get the old object. `caudal convert` checks its output with
 * it, and tests check many objects quickly.
 */
import { isObject } from '../common/base/text/parsed-json.ts';
import { Environment } from '@marcbachmann/cel-js';

import { objectSchema } from './api/custom-resource-definition.ts';
import type { Kind } from './api/kind.ts';
import type { CelRule, JsonSchema } from './api/schema.ts';

type Values = Record<string, unknown>;

export interface Admitted {
  /** The object with its defaults. */
  readonly object: Values;
  /** One line per reason for the rejection, with the path. Empty when the object is admitted. */
  readonly errors: readonly string[];
}

/** The schema of the fields that users write: everything except the status. */
export function writtenSchema(kind: Kind): JsonSchema {
  const { status: _, ...properties } = objectSchema(kind).properties!;
  return { ...objectSchema(kind), properties };
}

/** Like `kubectl apply` of `object`. With `old`, it is an update of that object. */
export function admit(kind: Kind, object: object, old?: object): Admitted {
  const whole = writtenSchema(kind);
  const value = withDefaults(whole, structuredClone(object)) as Values;
  const errors: string[] = [];
  check(whole, { value, old, path: '' }, errors);
  return { object: value, errors };
}

/** Returns the reasons why a value does not fit a part of a schema. It adds no defaults. */
export function schemaErrors(schema: JsonSchema, value: unknown, path: string): readonly string[] {
  const errors: string[] = [];
  check(schema, { value, old: undefined, path }, errors);
  return errors;
}

/** Fills in the defaults of the schema. It changes `given`. */
export function withDefaults(schema: JsonSchema, given: unknown): unknown {
  const value = given === undefined ? structuredClone(schema.default) : given;
  if (isObject(value)) {
    for (const [name, property] of Object.entries(schema.properties ?? {})) {
      const filled = withDefaults(property, value[name]);
      if (filled !== undefined) value[name] = filled;
    }
    return value;
  }
  return Array.isArray(value) && schema.items !== undefined
    ? value.map((item) => withDefaults(schema.items!, item))
    : value;
}

interface Place {
  readonly value: unknown;
  readonly old: unknown;
  readonly path: string;
}

function check(schema: JsonSchema, place: Place, errors: string[]): void {
  const { value, path } = place;
  const wrong = shapeError(schema, value);
  if (wrong !== undefined) {
    errors.push(`${path}: ${wrong}`);
    return;
  }
  for (const rule of (schema['x-kubernetes-validations'] ?? []) as readonly CelRule[]) {
    const refused = ruleError(rule, place);
    if (refused !== undefined) errors.push(`${path}: ${refused}`);
  }
  if (Array.isArray(value)) {
    checkKeys(schema, value, path, errors);
    value.forEach((item, index) =>
      check(
        schema.items!,
        { value: item, old: oldItem(schema, item, place.old), path: `${path}[${index}]` },
        errors,
      ),
    );
  } else if (isObject(value)) checkFields(schema, { ...place, value }, errors);
}

function checkFields(
  schema: JsonSchema,
  { value, old, path }: Place & { value: Values },
  errors: string[],
): void {
  for (const name of schema.required ?? [])
    if (value[name] === undefined) errors.push(`${path}.${name}: is required`);
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) return;
  if (schema.properties === undefined && schema.additionalProperties === undefined) return;
  for (const [name, item] of Object.entries(value)) {
    const property = schema.properties?.[name] ?? schema.additionalProperties;
    if (property === undefined) errors.push(`${path}.${name}: is an unknown field`);
    else
      check(
        property,
        { value: item, old: isObject(old) ? old[name] : undefined, path: `${path}.${name}` },
        errors,
      );
  }
}

const keysOf = (schema: JsonSchema): readonly string[] =>
  (schema['x-kubernetes-list-map-keys'] ?? []) as readonly string[];

function keyOf(schema: JsonSchema, item: unknown): string {
  const keys = keysOf(schema);
  return JSON.stringify(keys.length === 0 ? item : keys.map((key) => (item as Values)[key]));
}

function checkKeys(schema: JsonSchema, items: readonly unknown[], path: string, errors: string[]): void {
  if (schema['x-kubernetes-list-type'] === 'atomic') return;
  const seen = new Set<string>();
  for (const key of items.map((item) => keyOf(schema, item))) {
    if (seen.has(key)) errors.push(`${path}: ${key} is a duplicate`);
    seen.add(key);
  }
}

/** The old value of a list item, found by its keys. Items of a list without keys have none. */
const oldItem = (schema: JsonSchema, item: unknown, old: unknown): unknown =>
  keysOf(schema).length > 0 && Array.isArray(old)
    ? old.find((former) => keyOf(schema, former) === keyOf(schema, item))
    : undefined;

function shapeError(schema: JsonSchema, value: unknown): string | undefined {
  const { type, enum: words } = schema;
  if (schema['x-kubernetes-int-or-string'] === true) {
    if (typeof value !== 'string' && !Number.isInteger(value)) return 'must be a string or an integer';
  } else if (type === 'object' ? !isObject(value) : type === 'array' ? !Array.isArray(value) : false)
    return `must be of type ${type}`;
  else if (type === 'integer' && !Number.isInteger(value)) return 'must be an integer';
  else if ((type === 'string' || type === 'boolean') && typeof value !== type)
    return `must be of type ${type}`;
  if (words !== undefined && !(words as unknown[]).includes(value))
    return `must be one of ${(words as string[]).join(', ')}`;
  return boundError(schema, value);
}

function boundError(schema: JsonSchema, value: unknown): string | undefined {
  const bound = (name: string, none: number): number => (schema[name] as number | undefined) ?? none;
  const within = (size: number, of: string): boolean =>
    size >= bound(`min${of}`, 0) && size <= bound(`max${of}`, Infinity);
  if (
    typeof value === 'number' &&
    (value < bound('minimum', -Infinity) || value > bound('maximum', Infinity))
  )
    return 'is out of range';
  if (typeof value === 'number' && Math.abs(value) >= 2 ** (schema['format'] === 'int32' ? 31 : 63))
    return 'does not fit into its format';
  if (typeof value === 'string') {
    if (!within(value.length, 'Length')) return 'is too short or too long';
    const pattern = schema['pattern'] as string | undefined;
    if (pattern !== undefined && !new RegExp(pattern).test(value)) return `does not match ${pattern}`;
    if (schema['format'] === 'date-time' && Number.isNaN(Date.parse(value))) return 'is not a date-time';
  }
  if (Array.isArray(value) && !within(value.length, 'Items')) return 'has too few or too many items';
  if (isObject(value) && !within(Object.keys(value).length, 'Properties')) return 'has too many entries';
  return undefined;
}

const cel = new Environment({ unlistedVariablesAreDyn: true });

/** A transition rule (one that uses `oldSelf`) is skipped when there is no old value. */
function ruleError({ rule, message }: CelRule, { value, old }: Place): string | undefined {
  if (old === undefined && /\boldSelf\b/.test(rule)) return undefined;
  try {
    const context = { self: celValue(value), oldSelf: celValue(old) };
    return cel.evaluate(rule, context) === true ? undefined : message;
  } catch (error) {
    return `${message} (${error instanceof Error ? error.message : String(error)})`;
  }
}

/** Numbers in our schemas are integers, and the CEL library represents `int` as BigInt. */
function celValue(value: unknown): unknown {
  if (typeof value === 'number') return BigInt(value);
  if (Array.isArray(value)) return value.map(celValue);
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, celValue(item)]));
}
