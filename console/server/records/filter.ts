/**
 * Compiles the filter of a search. A filter is data, never code: texts, paths in JSON, and regular expressions that run in linear
 * time. A record must meet all given conditions.
 */
import { RE2JS } from 're2js';

import { JsonNumber, parseExact } from '../../../common/schemas/exact-json.ts';
import type { SchemaRegistry } from '../../../common/schemas/registry.ts';
import type { RecordFilter } from '../../api/records.ts';
import { HttpError } from '../http/errors.ts';
import { regexLengthMax, regexProgramMax, regexRepeatsMax } from '../limits.ts';
import { bufferOf, type ByteSieve, type FoundRecord } from './batches.ts';

export interface CompiledFilter {
  /** Rules out records by their bytes, before they are decoded. */
  readonly sieve: ByteSieve | undefined;
  matches(record: FoundRecord): Promise<boolean>;
  /** Counts the keys and values that name a schema, but could only be searched as bytes. */
  undecoded(): number;
}

type TextTest = (text: string) => boolean;

/**
 * RE2 copies a repeated part for each repetition, and its compilation cannot be interrupted. So the counts of repetitions are
 * checked first. The counts of groups multiply, because groups may be nested.
 */
function compileRegex(pattern: string): TextTest {
  const refuse = (why: string): HttpError => new HttpError(400, `The regular expression ${why}.`);
  if (pattern.length > regexLengthMax) throw refuse(`has more than ${regexLengthMax} characters`);
  let single = 1;
  let groups = 1;
  const plain = pattern.replace(/\\x\{\w+\}|\\./gs, 'x');
  for (const [, group, least, most] of plain.matchAll(/(\)?)\{(\d+)(?:,(\d*))?\}/g)) {
    const count = Math.max(1, Number(least), Number(most ?? 0));
    if (group) groups *= count;
    else single = Math.max(single, count);
  }
  if (single * groups > regexRepeatsMax) throw refuse(`repeats more than ${regexRepeatsMax} times`);
  let compiled: RE2JS;
  try {
    compiled = RE2JS.compile(pattern);
  } catch (error) {
    throw refuse(`is not valid (${(error as Error).message})`);
  }
  if (compiled.programSize() > regexProgramMax) throw refuse('is too complex');
  return (text) => compiled.test(text);
}

/**
 * Yields the values at a path such as `order.items.0`. The name of a field can contain dots, so each prefix of the path is tried as
 * a name.
 */
function* valuesAt(value: unknown, path: string): Generator<unknown> {
  if (typeof value !== 'object' || value === null || value instanceof JsonNumber) return;
  for (const [key, member] of Object.entries(value)) {
    const name = path === '*' || path.startsWith('*.') ? '*' : key;
    if (path === name) yield member;
    else if (path.startsWith(`${name}.`)) yield* valuesAt(member, path.slice(name.length + 1));
  }
}

function hasField(json: string, path: string, test: TextTest | undefined): boolean {
  let root: unknown;
  try {
    root = /^\s*[[{]/.test(json) ? parseExact(json) : undefined;
  } catch {
    return false;
  }
  return valuesAt(root, path).some((value) => {
    if (test === undefined) return true;
    if (value instanceof JsonNumber) return test(value.text);
    return (typeof value !== 'object' || value === null) && test(`${value as string | boolean | null}`);
  });
}

/**
 * Rules out the records whose bytes do not contain `text`. A record with a schema must pass, because only decoding shows its text.
 * Such a record starts with the byte 0, or names its schema in a header.
 */
function sieveFor(text: string, hasRegistry: boolean): ByteSieve {
  const needle = Buffer.from(text);
  return (payload) => {
    if (hasRegistry && payload.includes('_schema_id')) return () => true;
    let hit = payload.indexOf(needle);
    if (hit < 0 && !hasRegistry) return undefined;
    return ({ start, end, keyStart, valueStart }) => {
      if (hit >= 0 && hit < start) hit = payload.indexOf(needle, start);
      return (
        (hit >= 0 && hit < end) || (hasRegistry && (payload[keyStart] === 0 || payload[valueStart] === 0))
      );
    };
  };
}

const textOf = (bytes: Uint8Array | null): string | undefined =>
  bytes ? bufferOf(bytes).toString() : undefined;

/** Returns undefined if the filter has no condition. Throws HttpError for an invalid filter. */
export function compileFilter(
  filter: RecordFilter,
  registry: SchemaRegistry | undefined,
): CompiledFilter | undefined {
  const { header, field, regex = false } = filter;
  if (filter.headerValue !== undefined && header === undefined)
    throw new HttpError(400, 'headerValue needs header.');
  if (filter.fieldValue !== undefined && field === undefined)
    throw new HttpError(400, 'fieldValue needs field.');
  if ((filter.text ?? filter.key ?? header ?? field) === undefined) return undefined;
  const testFor = (wanted: string | undefined, isPart = false): TextTest | undefined => {
    if (wanted === undefined) return undefined;
    if (regex) return compileRegex(wanted);
    return isPart ? (found) => found.includes(wanted) : (found) => found === wanted;
  };
  const text = testFor(filter.text, true);
  const key = testFor(filter.key);
  const headerValue = testFor(filter.headerValue);
  const fieldValue = testFor(filter.fieldValue);
  const holds = (test: TextTest, found: string | undefined): boolean => found !== undefined && test(found);
  let undecoded = 0;
  const shown = async (record: FoundRecord, part: 'key' | 'value'): Promise<string | undefined> => {
    const decoded = await registry?.decode(record[part], {
      topic: record.topic,
      part,
      headers: record.headers,
    });
    if (decoded?.kind === 'failed') undecoded++;
    return decoded?.kind === 'decoded' ? decoded.json : textOf(record[part]);
  };
  const needle = regex ? header : (filter.text ?? filter.key ?? filter.headerValue ?? header);
  return {
    sieve: needle === undefined ? undefined : sieveFor(needle, registry !== undefined),
    undecoded: () => undecoded,
    matches: async (record) => {
      const { headers } = record;
      const named = headers.filter((one) => one.key === header);
      if (header !== undefined && !named.some((one) => !headerValue || holds(headerValue, textOf(one.value))))
        return false;
      const keyText = key || text ? await shown(record, 'key') : undefined;
      if (key && !holds(key, keyText)) return false;
      const value = text || field ? await shown(record, 'value') : undefined;
      if (field !== undefined && !hasField(value ?? '', field, fieldValue)) return false;
      if (!text || holds(text, keyText) || holds(text, value)) return true;
      return headers.some((one) => text(one.key) || holds(text, textOf(one.value)));
    },
  };
}
