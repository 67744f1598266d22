/** Parses Avro schemas into a graph of types. A recursive type is a cycle in the graph. */
import type { SchemaSource } from '../../port/schema-checks.ts';
import { SchemaError } from '../codec.ts';
import { integerOf, isJsonObject, type JsonObject, parseExact } from '../exact-json.ts';
import { checkNameLength, depthMax, payloadBytesMax } from '../limits.ts';
import { type LogicalType, logicalTypeOf } from './logical-types.ts';

const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const;

export interface AvroField {
  readonly type: AvroType;
  /** The default value of the field, or undefined if it has none. */
  readonly fallback: unknown;
}

/** `name` is the full name of a named type, and otherwise the kind. It selects the branch of a union. */
export type AvroType = { readonly name: string; readonly logical?: LogicalType | undefined } & (
  | { readonly kind: (typeof primitives)[number] }
  | { readonly kind: 'fixed'; readonly size: number }
  | { readonly kind: 'enum'; readonly symbols: readonly string[] }
  | { readonly kind: 'array' | 'map'; readonly items: AvroType }
  | { readonly kind: 'union'; readonly branches: readonly AvroType[]; readonly isOptional: boolean }
  | { readonly kind: 'record'; readonly fields: ReadonlyMap<string, AvroField> }
);

interface NameScope {
  readonly named: Map<string, AvroType>;
  readonly namespace: string;
  readonly depth: number;
}

function stringOf(value: unknown, what: string): string {
  if (typeof value !== 'string') throw new SchemaError(`${what} must be a string`);
  return value;
}

function listOf(value: unknown, what: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new SchemaError(`${what} must be an array`);
  return value;
}

const fullName = (name: string, namespace: string): string =>
  name.includes('.') || namespace === '' ? name.replace(/^\./, '') : `${namespace}.${name}`;

function namedType(json: JsonObject, scope: NameScope): AvroType {
  const namespace = stringOf(json['namespace'] ?? scope.namespace, 'a namespace');
  const name = fullName(stringOf(json['name'], 'the name of a type'), namespace);
  checkNameLength(name);
  const define = (type: AvroType): AvroType => {
    scope.named.set(name, type);
    return type;
  };
  if (json['type'] === 'enum') {
    const symbols = listOf(json['symbols'], 'symbols').map((symbol) => stringOf(symbol, 'a symbol'));
    return define({ kind: 'enum', name, symbols });
  }
  if (json['type'] === 'fixed') {
    const size = Number(integerOf(json['size']));
    if (size < 0 || size > payloadBytesMax) throw new SchemaError(`${name} has the size ${size}`);
    return define({ kind: 'fixed', name, size, logical: logicalTypeOf(json, size) });
  }
  const fields = new Map<string, AvroField>();
  const record = define({ kind: 'record', name, fields });
  const inner = { ...scope, namespace: name.slice(0, Math.max(0, name.lastIndexOf('.'))) };
  for (const field of listOf(json['fields'], 'fields')) {
    if (!isJsonObject(field)) throw new SchemaError('a field must be an object');
    const fieldName = stringOf(field['name'], 'the name of a field');
    if (fields.has(fieldName)) throw new SchemaError(`${name} has two fields ${fieldName}`);
    fields.set(fieldName, { type: typeOf(field['type'], inner), fallback: field['default'] });
  }
  return record;
}

function typeOf(json: unknown, outer: NameScope): AvroType {
  const scope = { ...outer, depth: outer.depth + 1 };
  if (scope.depth > depthMax) throw new SchemaError(`it is nested deeper than ${depthMax} levels`);
  if (Array.isArray(json)) {
    const branches = json.map((branch) => typeOf(branch, scope));
    const isOptional = branches.filter(({ kind }) => kind !== 'null').length <= 1;
    return { kind: 'union', name: 'union', branches, isOptional };
  }
  const object = isJsonObject(json) ? json : { type: stringOf(json, 'a type') };
  const kind = object['type'];
  if (typeof kind !== 'string') return typeOf(kind, scope);
  const primitive = primitives.find((one) => one === kind);
  if (primitive !== undefined) return { kind: primitive, name: kind, logical: logicalTypeOf(object) };
  if (object === json) {
    if (kind === 'array' || kind === 'map')
      return { kind, name: kind, items: typeOf(object[kind === 'map' ? 'values' : 'items'], scope) };
    if (['record', 'error', 'enum', 'fixed'].includes(kind)) return namedType(object, scope);
  }
  const type = scope.named.get(fullName(kind, scope.namespace)) ?? scope.named.get(kind);
  if (type === undefined) throw new SchemaError(`the type ${kind} is not defined`);
  return type;
}

export function parseAvro(text: string, references: readonly SchemaSource[]): AvroType {
  const scope: NameScope = { named: new Map(), namespace: '', depth: 0 };
  for (const reference of references) typeOf(parseExact(reference.text), scope);
  return typeOf(parseExact(text), scope);
}
