/**
 * Builders for the schemas of the resources. Each TypeScript interface has a value that holds its structural OpenAPI schema. The
 * compiler compares the two: a field that is missing, unknown, of another type or wrongly optional does not compile. Every string,
 * list and map has a bound, because the API server estimates the cost of CEL rules from it.
 */

/** A validation rule in the Common Expression Language (CEL). If it is false, the API server rejects the object with `message`. */
export interface CelRule {
  readonly rule: string;
  readonly message: string;
  /** A CEL expression that builds the message, for messages that contain values. */
  readonly messageExpression?: string;
}

/** The part of a structural schema (apiextensions.k8s.io/v1) that is used here. */
export interface JsonSchema {
  readonly type?: string;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchema;
  readonly additionalProperties?: JsonSchema;
  readonly default?: unknown;
  /** The error message for a value that does not match `pattern`. The API server would print the regular expression. */
  readonly patternMessage?: string;
  readonly [keyword: string]: unknown;
}

/** The schema of a required field of type `T`. */
export interface Field<T> {
  readonly schema: JsonSchema;
  readonly optional: false;
  /** Never set. It only carries the type for the compiler. */
  readonly value?: T;
}

/** The schema of an optional field of type `T`. */
export interface OptionalField<T> {
  readonly schema: JsonSchema;
  readonly optional: true;
  readonly value?: T;
}

export interface FieldOptions {
  readonly description: string;
  readonly default?: unknown;
  readonly rules?: readonly CelRule[];
}

const field = <T>(kind: JsonSchema, { rules, ...options }: FieldOptions): Field<T> => ({
  schema: { ...kind, ...options, ...(rules === undefined ? {} : { 'x-kubernetes-validations': rules }) },
  optional: false,
});

export const optional = <T>({ schema }: Field<T>): OptionalField<T> => ({ schema, optional: true });

export interface TextOptions extends FieldOptions {
  readonly maxLength?: number;
  readonly minLength?: number;
  readonly pattern?: string;
  readonly patternMessage?: string;
}

const textMax = 253;

export const text = (options: TextOptions): Field<string> =>
  field({ type: 'string', maxLength: textMax }, options);

/** A timestamp in RFC 3339 format. */
export const time = (options: FieldOptions): Field<string> =>
  field({ type: 'string', format: 'date-time' }, options);

/** An enum of strings. */
export const word = <W extends string>(words: readonly W[], options: FieldOptions): Field<W> =>
  field({ type: 'string', enum: [...words] }, options);

export interface NumberOptions extends FieldOptions {
  readonly minimum?: number;
  readonly maximum?: number;
}

export const int32 = (options: NumberOptions): Field<number> =>
  field({ type: 'integer', format: 'int32' }, options);

/** An integer below 2^53: offsets, bytes, epochs. */
export const int64 = (options: NumberOptions): Field<number> =>
  field({ type: 'integer', format: 'int64' }, options);

export const flag = (options: FieldOptions): Field<boolean> => field({ type: 'boolean' }, options);

export interface ListOptions extends FieldOptions {
  readonly maxItems: number;
  readonly minItems?: number;
}

/** An atomic list: server-side apply replaces it as a whole. */
export const list = <T>(items: Field<T>, options: ListOptions): Field<readonly T[]> =>
  field({ type: 'array', items: items.schema, 'x-kubernetes-list-type': 'atomic' }, options);

/** A set of unique strings. */
export const set = <T extends string | number>(items: Field<T>, options: ListOptions): Field<readonly T[]> =>
  field({ type: 'array', items: items.schema, 'x-kubernetes-list-type': 'set' }, options);

export interface KeyedListOptions<T> extends ListOptions {
  /** The fields that identify an item, for server-side apply. */
  readonly keys: readonly (keyof T & string)[];
}

export const keyedList = <T>(
  items: Field<T>,
  { keys, ...options }: KeyedListOptions<T>,
): Field<readonly T[]> =>
  field(
    {
      type: 'array',
      items: items.schema,
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': keys,
    },
    options,
  );

export interface MapOptions extends FieldOptions {
  readonly maxProperties?: number;
}

const mapMax = 64;
const valueMax = 4096;

export type StringMap = Readonly<Record<string, string>>;

export const stringMap = (options: MapOptions): Field<StringMap> =>
  field(
    {
      type: 'object',
      additionalProperties: { type: 'string', maxLength: valueMax },
      maxProperties: mapMax,
    },
    options,
  );

export type IntegerMap = Readonly<Record<string, number>>;

/** Integers from 0 to `maximum`, by name. */
export const integerMap = (maximum: number, options: MapOptions): Field<IntegerMap> =>
  field(
    { type: 'object', additionalProperties: { type: 'integer', minimum: 0, maximum }, maxProperties: mapMax },
    options,
  );

const intOrString: JsonSchema = {
  anyOf: [{ type: 'integer' }, { type: 'string' }],
  'x-kubernetes-int-or-string': true,
};

export type Settings = Readonly<Record<string, string | number>>;

/** Strings or integers by name, such as `retention.ms: 3600000`. Fractions, true and false need quotes. */
export const settings = (options: MapOptions): Field<Settings> =>
  field(
    {
      type: 'object',
      additionalProperties: { ...intOrString, maxLength: valueMax },
      maxProperties: mapMax,
    },
    options,
  );

const unit = '([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?';

/** A Kubernetes quantity that is not negative. */
const quantityForm: JsonSchema = {
  ...intOrString,
  maxLength: 32,
  minimum: 0,
  pattern: `^([0-9]+(\\.[0-9]*)?|\\.[0-9]+)${unit}$`,
  patternMessage:
    'must be a number with an optional unit, such as 500m for CPU or 2Gi for memory; write Gi or G, not GB',
};

/** A Kubernetes quantity above 0, such as `10Gi`. */
export const quantity = (options: FieldOptions): Field<string | number> =>
  field(
    {
      ...quantityForm,
      minimum: 1,
      pattern: `^([0-9]*[1-9][0-9]*(\\.[0-9]*)?|[0-9]*\\.[0-9]*[1-9][0-9]*)${unit}$`,
      patternMessage: 'must be a size above 0, such as 20Gi or 20G; write Gi or G, not GB',
    },
    options,
  );

/** An integer, or one of the words. */
export const integerOrWord = <W extends string>(
  words: readonly W[],
  options: NumberOptions,
): Field<number | W> => field({ ...intOrString, maxLength: 32, pattern: `^(${words.join('|')})$` }, options);

/** Kubernetes quantities by name, such as `memory: 2Gi`. */
export type Quantities = Readonly<Record<string, string | number>>;

export const quantities = (options: FieldOptions): Field<Quantities> =>
  field({ type: 'object', additionalProperties: quantityForm, maxProperties: 16 }, options);

export type JsonObject = Readonly<Record<string, unknown>>;

/** A part that Kubernetes validates: the operator passes it on unchanged. */
export const jsonObject = (options: FieldOptions): Field<JsonObject> =>
  field({ type: 'object', 'x-kubernetes-preserve-unknown-fields': true }, options);

/** A schema for each field of `T`. */
export type FieldsOf<T> = {
  readonly [K in keyof T]-?: Record<never, never> extends Pick<T, K>
    ? OptionalField<Exclude<T[K], undefined>>
    : Field<T[K]>;
};

export interface ObjectOptions extends FieldOptions {
  /** True: server-side apply replaces the object as a whole, as it does with references. */
  readonly atomic?: boolean;
}

/** The schema of an object. A field with a default is not required in what users write, but it is always present when read. */
export function fields<T extends object>(
  properties: FieldsOf<T>,
  { atomic = false, ...options }: ObjectOptions,
): Field<T> {
  const described = Object.entries<Field<unknown> | OptionalField<unknown>>(properties);
  const required = described
    .filter(([, { schema, optional: mayBeLeftOut }]) => !mayBeLeftOut && schema.default === undefined)
    .map(([name]) => name);
  return field(
    {
      type: 'object',
      properties: Object.fromEntries(described.map(([name, { schema }]) => [name, schema])),
      ...(required.length === 0 ? {} : { required }),
      ...(atomic ? { 'x-kubernetes-map-type': 'atomic' } : {}),
    },
    options,
  );
}
