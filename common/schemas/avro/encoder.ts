/** Converts JSON text to Avro's binary encoding. It takes the output of the decoder, and each union with or without its type name. */
import { largeVarlongBytes, type Long } from '../../base/long.ts';
import { SchemaError } from '../codec.ts';
import { integerOf, isJsonObject, JsonNumber, parseExact } from '../exact-json.ts';
import { timeCheck, ValueBudget } from '../limits.ts';
import type { AvroOf, AvroType } from './schema.ts';
import { plainJson } from './schema-json.ts';

function must(condition: boolean, expected: string): asserts condition {
  if (!condition) throw new SchemaError(`it must be ${expected}`);
}

const sized = (bytes: Uint8Array): Uint8Array => Buffer.concat([largeVarlongBytes(bytes.length), bytes]);

function stringBytes(json: unknown): Uint8Array {
  must(typeof json === 'string' && json.isWellFormed(), 'a string');
  return sized(Buffer.from(json));
}

function floatBytes(kind: 'float' | 'double', json: unknown): Uint8Array {
  const isNumber = json instanceof JsonNumber;
  must(isNumber || json === 'NaN' || json === 'Infinity' || json === '-Infinity', 'a number');
  const value = Number(isNumber ? json.text : json);
  must(
    !isNumber || Number.isFinite(kind === 'float' ? Math.fround(value) : value),
    `in the range of a ${kind}`,
  );
  const bytes = Buffer.alloc(8);
  return bytes.subarray(0, kind === 'float' ? bytes.writeFloatLE(value) : bytes.writeDoubleLE(value));
}

/** A default in a schema has no logical form, and has one character for each byte. */
function bytesOf({ logical }: AvroType, json: unknown, isDefault: boolean): Buffer {
  if (logical?.base === 'bytes' && !isDefault) return logical.parse(json);
  must(typeof json === 'string', 'a string');
  const bytes = Buffer.from(json, isDefault ? 'latin1' : 'base64');
  must(isDefault || bytes.toString('base64') === json, 'base64');
  return bytes;
}

function scalarBytes(type: AvroType, json: unknown, isDefault: boolean): Uint8Array {
  switch (type.kind) {
    case 'null':
      must(json === null, 'null');
      return new Uint8Array(0);
    case 'boolean':
      must(typeof json === 'boolean', 'true or false');
      return Uint8Array.of(Number(json));
    case 'int':
    case 'long': {
      const value = type.logical?.base === 'integer' ? type.logical.parse(json) : integerOf(json);
      const bits = type.kind === 'int' ? 32 : 64;
      must(BigInt.asIntN(bits, value) === value, `an integer of ${bits} bits`);
      return largeVarlongBytes(value);
    }
    case 'float':
    case 'double':
      return floatBytes(type.kind, json);
    case 'bytes':
      return sized(bytesOf(type, json, isDefault));
    case 'fixed': {
      const bytes = bytesOf(type, json, isDefault);
      must(bytes.length === type.size, `${type.size} bytes`);
      return bytes;
    }
    case 'enum': {
      const index = type.symbols.indexOf(json as string);
      if (index < 0) throw new SchemaError(`it must be one of ${type.symbols.join(', ')}`);
      return largeVarlongBytes(index);
    }
    case 'string':
      return stringBytes(json);
    case 'array':
    case 'map':
    case 'record':
    case 'union':
      throw new SchemaError('a union must not contain a union');
  }
}

/** Looks only at the top level of the value. Trying each branch in full would take exponential time for nested unions. */
function fits(type: AvroType, json: unknown, isDefault: boolean): boolean {
  if (type.kind === 'array') return Array.isArray(json);
  if (type.kind === 'map') return isJsonObject(json);
  if (type.kind === 'record')
    return (
      isJsonObject(json) &&
      Object.keys(json).every((name) => type.fields.has(name)) &&
      type.fields
        .entries()
        .every(([name, field]) => Object.hasOwn(json, name) || field.fallback !== undefined)
    );
  try {
    scalarBytes(type, json, isDefault);
    return true;
  } catch {
    return false;
  }
}

/** A float would round a long, and a long would take the string "7". So the branches with a lower rank come first. */
function rankOf({ kind }: AvroType, json: unknown): number {
  if (typeof json === 'string') return kind === 'string' || kind === 'enum' ? 0 : 1;
  return ['double', 'float'].indexOf(kind);
}

function branchOf(
  union: AvroOf<'union'>,
  json: unknown,
  isDefault: boolean,
  checkTime: () => void,
): readonly [AvroType, unknown] {
  const { branches, isOptional } = union;
  const plain = branches
    .toSorted((one, other) => rankOf(one, json) - rankOf(other, json))
    .find((branch) => {
      checkTime();
      return fits(branch, json, isDefault);
    });
  if (plain !== undefined && (isOptional || isDefault)) return [plain, json];
  const [entry, second] = isJsonObject(json) ? Object.entries(json) : [];
  const named = second === undefined ? branches.find(({ name }) => name === entry?.[0]) : undefined;
  if (named !== undefined) return [named, entry![1]];
  // The only type of an optional value gives the more exact error.
  const branch = plain ?? (isOptional ? branches.find(({ kind }) => kind !== 'null') : undefined);
  if (branch === undefined)
    throw new SchemaError(`it must be one of ${branches.map(({ name }) => name).join(', ')}`);
  return [branch, json];
}

class AvroEncoder {
  readonly chunks: Uint8Array[] = [];
  /** The names and indexes that lead to the current value. After an error, they lead to its cause. */
  readonly path: (string | number)[] = [];
  readonly #budget = new ValueBudget();
  /** Each value may be compared with each branch of a union, or with each symbol of an enum. */
  readonly #checkTime = timeCheck();
  #depth = 0;

  value(type: AvroType, json: unknown, isDefault: boolean): void {
    this.#budget.spend(this.#depth++);
    this.#checkTime();
    if (type.kind === 'record') this.#record(type, json, isDefault);
    else if (type.kind === 'union') {
      const [branch, inner] = branchOf(type, json, isDefault, this.#checkTime);
      this.#long(type.branches.indexOf(branch));
      this.value(branch, inner, isDefault);
    } else if (type.kind === 'array' || type.kind === 'map') {
      must(fits(type, json, isDefault), type.kind === 'map' ? 'an object' : 'an array');
      const entries = Object.entries(json as object);
      if (entries.length > 0) this.#long(entries.length);
      for (const [key, item] of entries) {
        if (type.kind === 'map') this.#add(stringBytes(key));
        this.path.push(key);
        this.value(type.items, item, isDefault);
        this.path.pop();
      }
      this.#long(0);
    } else this.#add(scalarBytes(type, json, isDefault));
    this.#depth--;
  }

  #record({ name, fields }: AvroOf<'record'>, json: unknown, isDefault: boolean): void {
    must(isJsonObject(json), 'an object');
    const unknown = Object.keys(json).find((key) => !fields.has(key));
    if (unknown !== undefined) throw new SchemaError(`${name} has no field ${unknown}`);
    for (const [key, { type, fallback }] of fields) {
      this.path.push(key);
      if (Object.hasOwn(json, key)) this.value(type, json[key], isDefault);
      else if (fallback === undefined) throw new SchemaError('it is missing, and has no default');
      else this.value(type, plainJson(fallback), true);
      this.path.pop();
    }
  }

  #long(value: Long): void {
    this.#add(largeVarlongBytes(value));
  }

  #add(bytes: Uint8Array): void {
    this.#budget.spend(0, bytes.length);
    this.chunks.push(bytes);
  }
}

export function encodeAvro(type: AvroType, text: string): Uint8Array {
  const json = parseExact(text);
  const encoder = new AvroEncoder();
  try {
    encoder.value(type, json, false);
  } catch (error) {
    const place = encoder.path.slice(-10).join('.');
    throw place === '' ? error : new SchemaError(`${place}: ${(error as Error).message}`);
  }
  return Buffer.concat(encoder.chunks);
}
