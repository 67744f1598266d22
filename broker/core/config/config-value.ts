// Parses configuration values from text, with the same checks and error messages as Kafka, because clients print these messages.
//
// Clients choose the texts, so each pattern must take linear time.
//
// A parsed value keeps its canonical text, which DescribeConfigs returns. The text is exact for every Java long. The number is
// rounded above 2^53, which is harmless: such values only mean "unlimited".

import { assertNever } from '../../../common/base/assert.ts';
import type { ConfigDefinition, ConfigType, ValidRange } from './config-definition.ts';
import { parseOffsetReset } from './offset-reset.ts';

export type ConfigValue = boolean | number | string | readonly string[] | null;

export interface ParsedConfig {
  readonly value: ConfigValue;
  /** Canonical text; null if no value is set. */
  readonly text: string | null;
}

/** The text is not a valid value; `problem` is the error message. */
export interface ConfigProblem {
  readonly problem: string;
}

const numberBounds = {
  int: [-(2n ** 31n), 2n ** 31n - 1n],
  short: [-(2n ** 15n), 2n ** 15n - 1n],
  long: [-(2n ** 63n), 2n ** 63n - 1n],
} as const;

const utf8 = new TextEncoder();

const invalid = (name: string, shown: string, why: string): ConfigProblem => ({
  problem: `Invalid value ${shown} for configuration ${name}: ${why}`,
});

function parseInteger(
  name: string,
  type: 'int' | 'short' | 'long',
  text: string,
): ParsedConfig | ConfigProblem {
  const trimmed = text.trim();
  const [min, max] = numberBounds[type];
  const notNumber = invalid(name, text, `Not a number of type ${type.toUpperCase()}`);
  // Limits the input of BigInt. Every valid value has at most 19 digits; the rest allows leading zeros.
  if (!/^[+-]?\d{1,40}$/.test(trimmed)) return notNumber;
  const exact = BigInt(trimmed.startsWith('+') ? trimmed.slice(1) : trimmed);
  if (exact < min || exact > max) return notNumber;
  return { value: Number(exact), text: String(exact) };
}

/** Formats a double like Java, for the range that configurations use. */
function doubleText(value: number): string {
  if (Number.isInteger(value) && Math.abs(value) < 1e7) return `${value}.0`;
  return String(value).replace('e+', 'E').replace('e', 'E');
}

function parseDouble(name: string, text: string): ParsedConfig | ConfigProblem {
  const trimmed = text.trim();
  if (!/^[+-]?(\d+(\.\d*)?|\.\d+)([eE][+-]?\d+)?[dDfF]?$/.test(trimmed)) {
    return invalid(name, text, 'Not a number of type DOUBLE');
  }
  const value = Number(trimmed.replace(/[dDfF]$/, ''));
  return { value, text: doubleText(value) };
}

function parseList(name: string, text: string): ParsedConfig | ConfigProblem {
  const trimmed = text.trim();
  if (trimmed === '') return { value: [], text: '' };
  const items = trimmed.split(',').map((item) => item.trim());
  if (items.includes('')) return { problem: `Configuration '${name}' values must not be empty.` };
  const value = [...new Set(items)];
  return { value, text: value.join(',') };
}

/** Returns the matching choice if the configuration ignores upper and lower case; otherwise `text`. */
function choiceOf({ valid }: ConfigDefinition, text: string): string {
  if (valid === undefined || !('oneOf' in valid) || valid.anyCase !== true) return text;
  return valid.oneOf.find((choice) => choice.toLowerCase() === text.toLowerCase()) ?? text;
}

function namedNumber(
  { name, valid }: ConfigDefinition,
  text: string,
): ParsedConfig | ConfigProblem | undefined {
  if (valid === undefined || !('names' in valid) || !/^[a-z]/i.test(text)) return undefined;
  if (Object.hasOwn(valid.names, text)) return { value: valid.names[text]!, text };
  return invalid(name, text, `Expected a number or one of: ${Object.keys(valid.names).join(', ')}`);
}

function parseText(definition: ConfigDefinition, text: string): ParsedConfig | ConfigProblem {
  const { name, type } = definition;
  switch (type) {
    case 'boolean': {
      const lower = text.trim().toLowerCase();
      if (lower === 'true' || lower === 'false') return { value: lower === 'true', text: lower };
      return invalid(name, text, 'Expected value to be either true or false');
    }
    case 'int':
    case 'short':
    case 'long':
      return namedNumber(definition, text.trim()) ?? parseInteger(name, type, text);
    case 'double':
      return parseDouble(name, text);
    case 'list':
      return parseList(name, text);
    case 'string':
    case 'class':
      return { value: choiceOf(definition, text.trim()), text: text.trim() };
    case 'password':
      return { value: text, text };
    default:
      return assertNever(type);
  }
}

function rangeProblem(definition: ConfigDefinition, value: number): string | undefined {
  const { valid } = definition;
  if (valid === undefined || 'oneOf' in valid || 'format' in valid || 'bytesMax' in valid) return undefined;
  const { min, max, or } = valid;
  if (value === or) return undefined;
  const below = min !== undefined && value < min;
  const above = max !== undefined && value > max;
  if (!below && !above) return undefined;
  if (or !== undefined) return `Value must be between ${min} and ${max} or equal to ${or}`;
  return below ? `Value must be at least ${min}` : `Value must be no more than ${max}`;
}

function choiceProblem(choices: readonly string[], value: string | readonly string[]): string | undefined {
  const values = typeof value === 'string' ? [value] : value;
  return values.every((one) => choices.includes(one))
    ? undefined
    : `String must be one of: ${choices.filter((choice) => choice !== '').join(', ')}`;
}

function throttledReplicasProblem(name: string, items: readonly string[]): string | undefined {
  if (items.length === 1 && items[0] === '*') return undefined;
  if (items.every((item) => /^\d+:\d+$/.test(item))) return undefined;
  const form = '[partitionId]:[brokerId],[partitionId]:[brokerId],...';
  return `${name} must be the literal '*' or a list of replicas in the following format: ${form}`;
}

/** Checks the value against the bounds of its configuration. */
function boundProblem(definition: ConfigDefinition, parsed: ParsedConfig): ConfigProblem | undefined {
  const { name, valid } = definition;
  const { value, text } = parsed;
  let why: string | undefined;
  let shown = text ?? '';
  if (typeof value === 'number') {
    why = rangeProblem(definition, value);
  } else if (valid !== undefined && 'oneOf' in valid) {
    if (typeof value === 'string') why = choiceProblem(valid.oneOf, value);
    else if (Array.isArray(value)) {
      const items: readonly string[] = value;
      why = choiceProblem(valid.oneOf, items);
      shown = items.find((item) => !valid.oneOf.includes(item)) ?? shown;
    }
  } else if (valid !== undefined && 'format' in valid && Array.isArray(value)) {
    why = throttledReplicasProblem(name, value);
    shown = `[${value.join(', ')}]`;
  } else if (valid !== undefined && 'format' in valid && typeof value === 'string') {
    if (parseOffsetReset(value) === undefined)
      why = "The value must be either 'earliest', 'latest' or of the format 'by_duration:<PnDTnHnMn.nS.>'.";
  } else if (valid !== undefined && 'bytesMax' in valid && typeof value === 'string') {
    const bytes = utf8.encode(value).length;
    if (bytes > valid.bytesMax) {
      why = `Value must be no more than ${valid.bytesMax} bytes long`;
      shown = `of ${bytes} bytes`;
    }
  }
  return why === undefined ? undefined : invalid(name, shown, why);
}

/** Parses and validates `text`. Null is valid only if the default is null. */
export function parseConfigValue(
  definition: ConfigDefinition,
  text: string | null,
): ParsedConfig | ConfigProblem {
  const { name } = definition;
  if (text === null) {
    return definition.default === null
      ? { value: null, text: null }
      : invalid(name, 'null', 'entry value must not be null');
  }
  const parsed = parseText(definition, text);
  if ('problem' in parsed) return parsed;
  const problem = boundProblem(definition, parsed);
  if (problem !== undefined) return problem;
  if (definition.unsupported !== undefined && parsed.text !== defaultText(definition) && parsed.text !== '') {
    const shown = isSensitive(definition.type) ? '[hidden]' : (parsed.text ?? '');
    return invalid(name, shown, `Not supported by Caudal: ${definition.unsupported}`);
  }
  return parsed;
}

/** A value that is stored. `value` is undefined if it has no effect. */
export interface StoredConfig {
  readonly value: ConfigValue | undefined;
  readonly text: string | null;
}

/** Keeps the text of a value that another release has accepted. A number out of range has the effect of the nearest valid one. */
export function parseStoredValue(definition: ConfigDefinition, text: string): StoredConfig {
  const valid = parseConfigValue(definition, text);
  if (!('problem' in valid)) return valid;
  const parsed = parseText(definition, text);
  if ('problem' in parsed || typeof parsed.value !== 'number' || definition.unsupported !== undefined)
    return { value: undefined, text };
  const { min = -Infinity, max = Infinity } = definition.valid as ValidRange;
  return { value: Math.min(Math.max(parsed.value, min), max), text: parsed.text };
}

/** Returns the default in canonical form. */
export function defaultText(definition: ConfigDefinition): string | null {
  if (definition.default === null) return null;
  const parsed = parseText(definition, definition.default);
  return 'problem' in parsed ? definition.default : parsed.text;
}

/** DescribeConfigs and logs must not show values of these types. */
export const isSensitive = (type: ConfigType): boolean => type === 'password';
