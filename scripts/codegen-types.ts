// Shared code of codegen-read.ts and codegen-write.ts: the TypeScript type, name and default of a schema field, and the conditions
// on `version` under which the field exists, is compact or is nullable.

import { type Field, type Message, primitives, type VersionRange } from './protocol-grammar.ts';

export const camel = (name: string): string => name.charAt(0).toLowerCase() + name.slice(1);

export interface Context {
  readonly prefix: string;
  readonly message: Message;
  readonly out: string[];
}

/** Methods of Reader for each primitive type: in old versions, and in flexible versions (KIP-482). */
export const readers: Record<string, [legacy: string, compact: string]> = {
  bool: ['bool', 'bool'],
  int8: ['int8', 'int8'],
  int16: ['int16', 'int16'],
  uint16: ['uint16', 'uint16'],
  int32: ['int32', 'int32'],
  uint32: ['uint32', 'uint32'],
  int64: ['int64', 'int64'],
  long: ['long', 'long'],
  float64: ['float64', 'float64'],
  uuid: ['uuid', 'uuid'],
  string: ['string', 'compactString'],
  bytes: ['blob', 'compactBlob'],
  records: ['blob', 'compactBlob'],
};
export const writers: Record<string, [legacy: string, compact: string]> = {
  ...readers,
  records: ['records', 'compactRecords'],
};
/** Types that start with their length, so that -1 or 0 can mean null. */
export const sized: ReadonlySet<string> = new Set(['string', 'bytes', 'records']);

export function isStructure(field: Field): boolean {
  return !primitives.has(field.type);
}

export function structureName(context: Context, field: Field): string {
  return context.prefix + field.type;
}

export function elementType(context: Context, field: Field): string {
  if (isStructure(field)) return structureName(context, field);
  switch (field.type) {
    case 'bool':
      return 'boolean';
    case 'string':
      return 'string';
    case 'uuid':
      return 'Uuid';
    case 'bytes':
      return 'Uint8Array';
    case 'records':
      return 'RecordBytes';
    case 'long':
      return 'Long';
    default:
      return 'number';
  }
}

export function typeOf(context: Context, field: Field): string {
  const element = elementType(context, field);
  return `${element}${field.array ? '[]' : ''}${field.nullable === undefined ? '' : ' | null'}`;
}

export function defaultOf(context: Context, field: Field): string {
  if (field.defaultText !== undefined && !(field.array && field.defaultText !== 'null'))
    return field.defaultText;
  if (field.array) return '[]';
  if (isStructure(field)) return `${camel(structureName(context, field))}()`;
  switch (field.type) {
    case 'bool':
      return 'false';
    case 'string':
      return "''";
    case 'uuid':
      return 'zeroUuid';
    case 'bytes':
    case 'records':
      return 'new Uint8Array(0)';
    default:
      return '0';
  }
}

/** Returns a condition on `version` that is true in `range`, if `version` is in `within`. Empty if it is always true. */
export function condition(range: VersionRange, within: VersionRange): string {
  const parts: string[] = [];
  if (range.from > within.from) parts.push(`version >= ${range.from}`);
  if (range.to < within.to) parts.push(`version <= ${range.to}`);
  return parts.join(' && ');
}

export function intersect(a: VersionRange, b: VersionRange): VersionRange {
  return { from: Math.max(a.from, b.from), to: Math.min(a.to, b.to) };
}

/**
 * Returns 'yes' if all of these versions have compact fields, and 'no' if none has. Otherwise 'flexible', the name of a constant in
 * the generated function.
 */
export function flexibility(message: Message, versions: VersionRange): 'yes' | 'no' | 'flexible' {
  if (message.flexible === undefined || versions.to < message.flexible.from) return 'no';
  return versions.from >= message.flexible.from ? 'yes' : 'flexible';
}

/** Returns `legacy`, `compact`, or an expression that selects one of them at run time. */
export function pick(context: Context, field: Field, legacy: string, compact: string): string {
  const flexible = flexibility(context.message, intersect(field.versions, context.message.versions));
  if (legacy === compact || flexible === 'no') return legacy;
  return flexible === 'yes' ? compact : `(flexible ? ${compact} : ${legacy})`;
}

export function nullability(context: Context, field: Field): { always: boolean; test: string } {
  if (field.nullable === undefined) return { always: false, test: 'false' };
  const test = condition(field.nullable, intersect(field.versions, context.message.versions));
  return { always: test === '', test };
}

/** The parameter list of a function. A parameter that `body` does not use gets an underscore. */
export function parameters(
  body: readonly string[],
  names: ReadonlyArray<[name: string, type: string]>,
): string {
  const text = body.join('\n');
  return names
    .map(
      ([name, type]) => `${new RegExp(`(?<![.\\w])${name}(?![\\w:])`).test(text) ? '' : '_'}${name}: ${type}`,
    )
    .join(', ');
}

export function emitFlexible({ message, out }: Context): void {
  if (message.flexible !== undefined && message.flexible.from > message.versions.from)
    out.push(`  const flexible = version >= ${message.flexible.from};`);
}
