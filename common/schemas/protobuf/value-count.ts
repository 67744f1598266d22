/** Counts the values of a Protobuf payload before it is decoded. Two bytes are enough for a message with a thousand empty lists. */
import protobuf, { type Field, type Message, type Reader, type Type } from 'protobufjs';
import protojson from 'protobufjs/ext/protojson.js';

import { SchemaError } from '../codec.ts';
import { depthMax, ValueBudget } from '../limits.ts';

const wireType = { sized: 2, groupStart: 3, groupEnd: 4 } as const;

/** Returns the message that the URL of a `google.protobuf.Any` names. `lookupType` would search, and cache each name of a record. */
export function typeOfUrl({ root }: Type, url: string): Type {
  const name = url.slice(url.lastIndexOf('/') + 1);
  let found: unknown = root;
  for (const part of name.split('.', depthMax))
    found = found instanceof protobuf.Namespace ? found.get(part) : undefined;
  if (found instanceof protobuf.Type) return found;
  throw new SchemaError(`the schema has no message ${name}, which an Any contains`);
}

const longestNames = new WeakMap<object, number>();

/** The longest text that the schema adds to one value of the field. */
function charactersOf({ resolvedType }: Field): number {
  if (!(resolvedType instanceof protobuf.Enum)) return 0;
  let longest = longestNames.get(resolvedType);
  if (longest === undefined) {
    const { values, valuesOptions } = resolvedType;
    // An option may give a value another name in JSON.
    const lengths = Object.keys(values).map(
      (name) => name.length + JSON.stringify(valuesOptions?.[name] ?? '').length,
    );
    longest = lengths.reduce((most, length) => Math.max(most, length), 0);
    longestNames.set(resolvedType, longest);
  }
  return longest;
}

class ValueCounter {
  readonly #budget = new ValueBudget();

  payload(type: Type, bytes: Uint8Array, depth: number): void {
    this.#message(type, protobuf.Reader.create(bytes), depth);
  }

  #message(type: Type, reader: Reader, depth: number): void {
    this.#budget.spend(depth, 4 * type.fieldsArray.length);
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      const wire = tag & 7;
      if (wire === wireType.groupEnd) return;
      const field = type.fieldsById[tag >>> 3];
      this.#budget.spend(depth, field === undefined ? 0 : field.jsonName.length + charactersOf(field));
      if (field !== undefined && wire === wireType.sized) this.#sized(field, reader.bytes(), depth);
      else if (field?.resolvedType instanceof protobuf.Type && wire === wireType.groupStart)
        this.#message(field.resolvedType, reader, depth + 1);
      else reader.skipType(wire);
    }
  }

  #sized(field: Field, bytes: Uint8Array, depth: number): void {
    const { resolvedType, type } = field;
    if (resolvedType instanceof protobuf.Type) {
      if (!field.map) this.payload(resolvedType, bytes, depth + 1);
      else this.#entry(resolvedType, protobuf.Reader.create(bytes), depth + 1);
    } else if (field.repeated && type !== 'string' && type !== 'bytes') {
      const width = /double|fixed64/.test(type) ? 8 : /float|fixed32/.test(type) ? 4 : 1;
      const characters = charactersOf(field);
      for (let at = 0; at < bytes.length; at += width)
        if (width > 1 || bytes[at]! < 128) this.#budget.spend(depth, characters);
    }
  }

  #entry(valueType: Type, reader: Reader, depth: number): void {
    this.#budget.spend(depth, 4 * valueType.fieldsArray.length);
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      if (tag === ((2 << 3) | wireType.sized)) this.payload(valueType, reader.bytes(), depth);
      else if (tag >>> 3 === 2) throw new SchemaError('the value of a map is not a message');
      else reader.skipType(tag & 7);
    }
  }
}

/** Throws if the payload cannot be decoded, has too many values, or is nested too deeply. The content of an Any stays closed. */
export function checkPayload(type: Type, payload: Uint8Array): void {
  new ValueCounter().payload(type, payload, 0);
  type.decode(payload);
}

/** Converts a payload to Protobuf's standard JSON. Throws if it has too many values, or is nested too deeply. */
export function countedJson(type: Type, payload: Uint8Array): unknown {
  const counter = new ValueCounter();
  const decode = (inner: Type, bytes: Uint8Array): Message => {
    counter.payload(inner, bytes, 0);
    return inner.decode(bytes);
  };
  const { root } = type;
  // The conversion decodes the content of an Any with the type that it looks up. So that content is counted too.
  root.lookupType = (name) => {
    const inner = typeOfUrl(type, String(name));
    return Object.create(inner, { decode: { value: (bytes: Uint8Array) => decode(inner, bytes) } }) as Type;
  };
  try {
    return protojson.toJson(type, decode(type, payload));
  } finally {
    Reflect.deleteProperty(root, 'lookupType');
  }
}
