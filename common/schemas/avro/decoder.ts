/**
 * Converts Avro's binary encoding to JSON text. Bytes are base64. A union of null and one type is its plain value. Other unions are
 * `{"type name": value}`, so that encoding selects the same branch again.
 *
 * `checkAvro` builds no text. It finds the same faults, and names their field. Its limit on the number of values does not count their text.
 */
import { reasonOf } from '../check-result.ts';
import { SchemaError } from '../codec.ts';
import { shortFloat, strictText } from '../exact-json.ts';
import { ValueBudget } from '../limits.ts';
import { VarintReader } from '../varint.ts';
import type { AvroField, AvroType } from './schema.ts';

function floatText(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  return Object.is(value, -0) ? '-0.0' : `${value}`;
}

/** Names the innermost field of a fault. */
class FieldError extends SchemaError {}

class AvroDecoder {
  readonly #reader: VarintReader;
  readonly #budget = new ValueBudget();

  constructor(reader: VarintReader) {
    this.#reader = reader;
  }

  value(type: AvroType, depth: number): string {
    const reader = this.#reader;
    const { logical } = type;
    this.#budget.spend(depth);
    switch (type.kind) {
      case 'null':
        return 'null';
      case 'boolean':
        return this.#chosen(['false', 'true'], reader.take(1)[0]!, type);
      case 'int':
      case 'long': {
        const value = type.kind === 'int' ? reader.int() : reader.long();
        return logical?.base === 'integer' ? this.#counted(logical.text(BigInt(value))) : `${value}`;
      }
      case 'float':
        return floatText(shortFloat(reader.take(4).readFloatLE()));
      case 'double':
        return floatText(reader.take(8).readDoubleLE());
      case 'string':
        return JSON.stringify(strictText(reader.sized()));
      case 'bytes':
      case 'fixed': {
        const bytes = type.kind === 'fixed' ? reader.take(type.size) : reader.sized();
        return logical?.base === 'bytes'
          ? this.#counted(logical.text(bytes))
          : `"${bytes.toString('base64')}"`;
      }
      case 'enum':
        return this.#quoted(this.#chosen(type.symbols, reader.int(), type));
      case 'array':
        return `[${this.#items(() => this.value(type.items, depth + 1))}]`;
      case 'map':
        return `{${this.#items(() => `${JSON.stringify(strictText(reader.sized()))}:${this.value(type.items, depth + 1)}`)}}`;
      case 'union': {
        const branch = this.#chosen(type.branches, reader.int(), type);
        const text = this.value(branch, depth + 1);
        return type.isOptional || branch.kind === 'null' ? text : `{${this.#quoted(branch.name)}:${text}}`;
      }
      case 'record': {
        const fields: string[] = [];
        for (const [name, field] of type.fields)
          fields.push(`${this.#quoted(name)}:${this.value(field.type, depth + 1)}`);
        return `{${fields.join()}}`;
      }
    }
  }

  /** Reads a value like `value`. Types whose text costs little, or can fail, are left to that method. */
  skip(type: AvroType, depth: number): void {
    const reader = this.#reader;
    if (type.kind === 'null' || type.kind === 'boolean' || type.logical?.base === 'bytes')
      return void this.value(type, depth);
    this.#budget.spend(depth);
    switch (type.kind) {
      case 'int':
        return void reader.int();
      case 'long':
        return void reader.long();
      case 'float':
        return void reader.take(4);
      case 'double':
        return void reader.take(8);
      case 'string':
        return void strictText(reader.sized());
      case 'bytes':
        return void reader.sized();
      case 'fixed':
        return void reader.take(type.size);
      case 'enum':
        return void this.#chosen(type.symbols, reader.int(), type);
      case 'array':
        return this.#blocks(() => this.skip(type.items, depth + 1));
      case 'map':
        return this.#blocks(() => {
          strictText(reader.sized());
          this.skip(type.items, depth + 1);
        });
      case 'union':
        return this.skip(this.#chosen(type.branches, reader.int(), type), depth + 1);
      case 'record':
        return this.#skipFields(type.fields, depth + 1);
    }
  }

  /** The name of a field is looked up only after a fault, because a loop over the entries is slower. */
  #skipFields(fields: ReadonlyMap<string, AvroField>, depth: number): void {
    let index = 0;
    try {
      for (const field of fields.values()) {
        this.skip(field.type, depth);
        index++;
      }
    } catch (error) {
      if (error instanceof FieldError) throw error;
      throw new FieldError(`${reasonOf(error)}, in the field ${[...fields.keys()][index]}`);
    }
  }

  #counted(text: string): string {
    this.#budget.spend(0, text.length);
    return text;
  }

  #quoted(name: string): string {
    return this.#counted(JSON.stringify(name));
  }

  #chosen<T>(choices: readonly T[], index: number, type: AvroType): T {
    const choice = choices[index];
    if (choice === undefined) throw new SchemaError(`${type.name} has no value with the index ${index}`);
    return choice;
  }

  #items(item: () => string): string {
    const items: string[] = [];
    this.#blocks(() => items.push(item()));
    return items.join();
  }

  #blocks(readItem: () => void): void {
    for (let count = this.#reader.int(); count !== 0; count = this.#reader.int()) {
      // The size of the block follows a negative count.
      if (count < 0) this.#reader.long();
      for (let left = Math.abs(count); left > 0; left--) readItem();
    }
  }
}

function readWhole<T>(payload: Uint8Array, read: (decoder: AvroDecoder) => T): T {
  const reader = new VarintReader(payload);
  const result = read(new AvroDecoder(reader));
  if (reader.left > 0) throw new SchemaError(`${reader.left} bytes follow its end`);
  return result;
}

export const decodeAvro = (type: AvroType, payload: Uint8Array): string =>
  readWhole(payload, (decoder) => decoder.value(type, 0));

export const checkAvro = (type: AvroType, payload: Uint8Array): void =>
  readWhole(payload, (decoder) => decoder.skip(type, 0));
