/**
 * Fits a status into the bounds of its schema. The API server rejects the whole status for one value out of bounds, and the status then
 * freezes. Many values come from brokers and their clients, such as the id of a client, so no controller can promise these bounds.
 */
import type { JsonSchema } from './schema.ts';
import { kinds } from './v1alpha1/kinds.ts';

/** Returns the status of another kind as it is. */
export function fittedStatus<T extends object>(kind: string, status: T): T {
  const schema = kinds.find((one) => one.kind === kind)?.status.schema;
  return schema === undefined ? status : (fittedObject(schema, status) as T);
}

const boundOf = (schema: JsonSchema, keyword: string): number | undefined =>
  schema[keyword] as number | undefined;

function fitted(schema: JsonSchema, value: unknown): unknown {
  // The API server would replace half a surrogate pair, and the status would then differ at each comparison.
  if (typeof value === 'string') return value.slice(0, boundOf(schema, 'maxLength')).toWellFormed();
  if (typeof value === 'number') return fittedInteger(schema, value);
  if (Array.isArray(value)) return fittedList(schema, value);
  return typeof value === 'object' && value !== null ? fittedObject(schema, value) : value;
}

function fittedInteger(schema: JsonSchema, value: number): number {
  const largest = schema['format'] === 'int32' ? 2 ** 31 - 1 : Number.MAX_SAFE_INTEGER;
  const minimum = boundOf(schema, 'minimum') ?? -largest;
  const maximum = boundOf(schema, 'maximum') ?? largest;
  return Math.min(Math.max(Math.round(value) || 0, minimum), maximum);
}

/** Of several items with the same key, the first one stays. Texts may have become equal when they were cut. */
function fittedList(schema: JsonSchema, given: readonly unknown[]): unknown[] {
  const items = given.slice(0, boundOf(schema, 'maxItems')).map((item) => fitted(schema.items ?? {}, item));
  if (schema['x-kubernetes-list-type'] === 'atomic') return items;
  const keys = schema['x-kubernetes-list-map-keys'] as readonly string[] | undefined;
  const keyOf = (item: unknown): string =>
    JSON.stringify(keys?.map((key) => (item as Record<string, unknown>)[key]) ?? item);
  return Array.from(Map.groupBy(items, keyOf).values(), ([first]) => first);
}

/** An optional number that is not finite counts as unknown, and is omitted. */
function fittedObject(schema: JsonSchema, value: object): object {
  const isUnknown = (name: string, field: unknown): boolean =>
    field === undefined ||
    (typeof field === 'number' && !Number.isFinite(field) && schema.required?.includes(name) !== true);
  const fields = Object.entries(value)
    .filter(([name, field]) => !isUnknown(name, field))
    .slice(0, boundOf(schema, 'maxProperties'))
    .map(([name, field]) => [
      name,
      fitted(schema.properties?.[name] ?? schema.additionalProperties ?? {}, field),
    ]);
  return Object.fromEntries(fields) as object;
}
