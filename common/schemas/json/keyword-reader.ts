/** Reads the keywords of one part of a JSON Schema. A value of the wrong type gives an error that names its place. */
import { SchemaError } from '../codec.ts';
import { isJsonObject, JsonNumber, type JsonObject } from '../exact-json.ts';
import { fromJavaPattern } from '../java-pattern.ts';
import type { Bounds } from './shape.ts';

export class KeywordReader {
  readonly json: JsonObject;
  /** A JSON pointer, such as `#/properties/name`. */
  readonly place: string;

  constructor(json: JsonObject, place: string) {
    this.json = json;
    this.place = place;
  }

  has(keyword: string): boolean {
    return Object.hasOwn(this.json, keyword);
  }

  error(keyword: string, problem: string): SchemaError {
    return new SchemaError(`${this.place}/${keyword} ${problem}`);
  }

  #read<Value>(keyword: string, wanted: string, is: (value: unknown) => value is Value): Value | undefined {
    if (!this.has(keyword)) return undefined;
    const value = this.json[keyword];
    if (is(value)) return value;
    throw this.error(keyword, `must be ${wanted}`);
  }

  text(keyword: string): string | undefined {
    return this.#read(keyword, 'a string', (value) => typeof value === 'string');
  }

  flag(keyword: string): boolean {
    return this.#read(keyword, 'true or false', (value) => typeof value === 'boolean') ?? false;
  }

  number(keyword: string): JsonNumber | undefined {
    return this.#read(keyword, 'a number', (value) => value instanceof JsonNumber);
  }

  list(keyword: string): readonly unknown[] {
    return this.#read(keyword, 'a list', (value) => Array.isArray(value)) ?? [];
  }

  names(keyword: string): readonly string[] {
    return this.#read(keyword, 'a list of strings', isNames) ?? [];
  }

  entries(keyword: string): readonly (readonly [string, unknown])[] {
    return Object.entries(this.#read(keyword, 'an object', isJsonObject) ?? {});
  }

  bounds(keywords: readonly string[]): Bounds {
    const bounds = new Map<string, number>();
    for (const keyword of keywords) {
      const value = this.number(keyword);
      if (value !== undefined) bounds.set(keyword, Number(value.text));
    }
    return bounds;
  }

  /** Compiles a pattern as the validator of records does. */
  pattern(keyword: string, text: string): RegExp {
    try {
      return new RegExp(fromJavaPattern(text), 'u');
    } catch (error) {
      throw this.error(keyword, `has a pattern that cannot be used: ${(error as Error).message}`);
    }
  }
}

export const isNames = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((name) => typeof name === 'string');
