/** The readable forms of Avro's logical types. As the specification says, an unknown or invalid logical type is ignored. */
import { largeVarlongBytes } from '../../base/long.ts';
import { SchemaError } from '../codec.ts';
import {
  decimalOf,
  decimalText,
  integerOf,
  isJsonObject,
  JsonNumber,
  type JsonObject,
  twosComplement,
} from '../exact-json.ts';
import { digitsMax } from '../limits.ts';
import { VarintReader } from '../varint.ts';
import { uuidText } from '../wire-format.ts';
import { isIntegerLiteral, type AvroJson } from './schema-json.ts';

/** `text` returns JSON. `parse` takes a value of `parseExact`. */
export type LogicalType =
  | { readonly base: 'integer'; text(value: bigint): string; parse(json: unknown): bigint }
  | { readonly base: 'bytes'; text(value: Buffer): string; parse(json: unknown): Buffer };

const dayNanos = 86_400_000_000_000n;
const secondNanos = 1_000_000_000n;
const dateAndTime = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?$/;

/** A form of time is a part of a timestamp of RFC 3339. `before` and `after` are the parts that it omits. */
interface TimeForm {
  readonly unitNanos: bigint;
  readonly before?: string;
  readonly after?: string;
  readonly zone?: 'Z';
}

function timeType({ unitNanos, before = '', after = '', zone }: TimeForm): LogicalType {
  const places = Math.max(0, 10 - `${unitNanos}`.length);
  const text = (value: bigint): string => {
    const nanos = value * unitNanos;
    const fraction = ((nanos % secondNanos) + secondNanos) % secondNanos;
    const date = new Date(Number((nanos - fraction) / secondNanos) * 1000);
    const year = date.getUTCFullYear();
    // A value that the form cannot express stays a number.
    if (!(year >= 0 && year <= 9999) || !date.toISOString().startsWith(before)) return `${value}`;
    const whole = date.toISOString().slice(before.length, 19 - after.length);
    const digits = `${fraction}`.padStart(9, '0').slice(0, places);
    return `"${whole}${places === 0 ? '' : '.'}${digits}${zone ?? ''}"`;
  };
  const parse = (json: unknown): bigint => {
    if (typeof json !== 'string') return integerOf(json);
    const [, whole = '', fraction = '', offset] = dateAndTime.exec(before + json + after) ?? [];
    const ms = Date.parse(whole + (offset ?? 'Z'));
    // Date.parse takes 30 February as a day of March.
    const exists = !Number.isNaN(ms) && new Date(`${whole}Z`).toISOString().startsWith(whole);
    if (!exists || (offset === undefined) !== (zone === undefined))
      throw new SchemaError(`it must be a number, or have the form ${text(0n)}`);
    const nanos = BigInt(ms) * 1_000_000n + BigInt(fraction.padEnd(9, '0'));
    if (nanos % unitNanos !== 0n) throw new SchemaError(`it may have ${places} decimal places`);
    return nanos / unitNanos;
  };
  return { base: 'integer', text, parse };
}

const timeForms: Readonly<Record<string, TimeForm>> = {
  'int date': { unitNanos: dayNanos, after: 'T00:00:00' },
  'int time-millis': { unitNanos: 1_000_000n, before: '1970-01-01T' },
  'long time-micros': { unitNanos: 1000n, before: '1970-01-01T' },
  'long timestamp-millis': { unitNanos: 1_000_000n, zone: 'Z' },
  'long timestamp-micros': { unitNanos: 1000n, zone: 'Z' },
  'long timestamp-nanos': { unitNanos: 1n, zone: 'Z' },
  'long local-timestamp-millis': { unitNanos: 1_000_000n },
  'long local-timestamp-micros': { unitNanos: 1000n },
  'long local-timestamp-nanos': { unitNanos: 1n },
};

function decimalType(json: JsonObject, size: number | undefined): LogicalType | undefined {
  const numberOf = (value: unknown): number => Number(value instanceof JsonNumber ? value.text : value);
  const precision = numberOf(json['precision']);
  const scale = numberOf(json['scale'] ?? 0);
  if (!(Number.isInteger(scale) && scale >= 0 && scale <= precision && precision <= digitsMax))
    return undefined;
  return {
    base: 'bytes',
    text: (bytes) => decimalText(bytes, scale),
    parse(value) {
      const unscaled = integerOf(value, scale);
      if (`${unscaled}`.replace('-', '').length > precision)
        throw new SchemaError(`it may have ${precision} digits`);
      return twosComplement(unscaled, size);
    },
  };
}

const bigDecimal: LogicalType = {
  base: 'bytes',
  text(bytes) {
    const reader = new VarintReader(bytes);
    return decimalText(reader.sized(), reader.int());
  },
  parse(json) {
    const { unscaled, scale } = decimalOf(json);
    const bytes = twosComplement(unscaled);
    return Buffer.concat([largeVarlongBytes(bytes.length), bytes, largeVarlongBytes(scale)]);
  },
};

const uuid: LogicalType = {
  base: 'bytes',
  text: (bytes) => `"${uuidText(bytes)}"`,
  parse(json) {
    if (typeof json !== 'string' || !/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(json))
      throw new SchemaError('it must be a UUID');
    return Buffer.from(json.replaceAll('-', ''), 'hex');
  },
};

const durationParts = ['months', 'days', 'milliseconds'];
const duration: LogicalType = {
  base: 'bytes',
  text: (bytes) => `{${durationParts.map((part, at) => `"${part}":${bytes.readUInt32LE(at * 4)}`).join()}}`,
  parse(json) {
    if (!isJsonObject(json)) throw new SchemaError(`it must be an object with ${durationParts.join(', ')}`);
    const bytes = Buffer.alloc(12);
    for (const [at, part] of durationParts.entries())
      bytes.writeUInt32LE(Number(integerOf(json[part])), at * 4);
    return bytes;
  },
};

/** `size` is that of a fixed type. */
export function logicalTypeOf(json: JsonObject, size?: number): LogicalType | undefined {
  const { type, logicalType } = json;
  if (typeof type !== 'string' || typeof logicalType !== 'string') return undefined;
  const name = `${type} ${logicalType}`;
  if (name === 'bytes decimal' || name === 'fixed decimal') return decimalType(json, size);
  if (name === 'bytes big-decimal') return bigDecimal;
  if (name === 'fixed uuid' && size === 16) return uuid;
  if (name === 'fixed duration' && size === 12) return duration;
  const form = timeForms[name];
  return form === undefined ? undefined : timeType(form);
}

function isDecimalInJava(properties: ReadonlyMap<string, AvroJson>, size: number | undefined): boolean {
  const precision = properties.get('precision');
  const scale = properties.has('scale') ? properties.get('scale') : new JsonNumber('0');
  if (!isIntegerLiteral(precision) || !isIntegerLiteral(scale)) return false;
  const precisionMax = size === undefined ? 2 ** 31 - 1 : Math.floor(Math.log10(2) * (8 * size - 1));
  const digits = Number(precision.text);
  const places = Number(scale.text);
  return digits > 0 && digits <= precisionMax && places >= 0 && places <= digits;
}

/** Returns the keys of a logical type that Java knows. A normalized text has them before the other properties. */
export function leadingKeysOf(
  kind: string,
  properties: ReadonlyMap<string, AvroJson>,
  size: number | undefined,
): readonly string[] {
  const logicalType = properties.get('logicalType');
  if (logicalType === 'decimal') {
    if ((kind !== 'bytes' && kind !== 'fixed') || !isDecimalInJava(properties, size)) return [];
    const scale = properties.get('scale');
    const hasScale = scale instanceof JsonNumber && Number(scale.text) !== 0;
    return hasScale ? ['logicalType', 'precision', 'scale'] : ['logicalType', 'precision'];
  }
  const isKnown =
    (kind === 'string' && logicalType === 'uuid') ||
    logicalTypeOf({ type: kind, logicalType }, size) !== undefined;
  return isKnown ? ['logicalType'] : [];
}
