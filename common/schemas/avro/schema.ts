/** An Avro schema is a graph of types. A recursive type is a cycle in the graph. */
import type { LogicalType } from './logical-types.ts';
import type { AvroJson } from './schema-json.ts';

export const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const;

/** The keys of a type or a field that Avro does not reserve, such as `logicalType`, in the order of the text. */
export type AvroProperties = ReadonlyMap<string, AvroJson>;

export interface AvroField {
  readonly type: AvroType;
  /** The default value of the field, or undefined if it has none. */
  readonly fallback: AvroJson | undefined;
  readonly doc: string | undefined;
  readonly order: string;
  readonly aliases: readonly string[];
  readonly properties: AvroProperties;
}

interface AvroDefinition {
  readonly doc: string | undefined;
  /** Full names. If the type has a namespace, an alias without one begins with a dot. */
  readonly aliases: readonly string[];
}

type AvroShape =
  | { readonly kind: (typeof primitives)[number] }
  | { readonly kind: 'array' | 'map'; readonly items: AvroType }
  | { readonly kind: 'union'; readonly branches: readonly AvroType[]; readonly isOptional: boolean }
  | (AvroDefinition & { readonly kind: 'fixed'; readonly size: number })
  | (AvroDefinition & {
      readonly kind: 'enum';
      readonly symbols: readonly string[];
      /** A reader takes this symbol for one that it does not know. */
      readonly fallback: string | undefined;
    })
  | (AvroDefinition & {
      readonly kind: 'record';
      readonly fields: ReadonlyMap<string, AvroField>;
      readonly isError: boolean;
    });

export type AvroType = AvroShape & {
  /** The full name of a named type, and otherwise the kind. It selects the branch of a union. */
  readonly name: string;
  readonly logical?: LogicalType | undefined;
  readonly properties: AvroProperties;
};

export type AvroOf<Kind> = AvroType & { readonly kind: Kind };
export type NamedAvroType = AvroOf<'record' | 'enum' | 'fixed'>;

export const isNamed = (type: AvroType): type is NamedAvroType =>
  type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed';

export const namespaceOf = (fullName: string): string =>
  fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')));

export const shortNameOf = (fullName: string): string => fullName.slice(fullName.lastIndexOf('.') + 1);

/** Names a type in a message: `long`, `record shop.Order`, `union of null, string`. */
export function typeLabel(type: AvroType): string {
  if (type.kind !== 'union') return isNamed(type) ? `${type.kind} ${type.name}` : type.kind;
  return type.branches.length === 0
    ? 'empty union'
    : `union of ${shortList(type.branches, ({ name }) => name)}`;
}

const listedMax = 10;

export function shortList<Item>(items: readonly Item[], textOf: (item: Item) => string): string {
  const first = items.slice(0, listedMax).map(textOf).join(', ');
  return items.length > listedMax ? `${first} and ${items.length - listedMax} more` : first;
}
