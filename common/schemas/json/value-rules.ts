/** The rules of compatibility for strings, numbers and enums, and for the bounds that arrays and objects have too. */
import type { Incompatibility } from '../../port/schema-checks.ts';
import { decimalOf, type JsonNumber } from '../exact-json.ts';
import type { Findings, Pair, Remedies } from './pair.ts';
import type { Bounds, EnumShape, NumberShape, StringShape } from './shape.ts';

/** The remedy is always the old value of the keyword. */
export function keywordFinding(
  { path, judge }: Pair<unknown>,
  rule: string,
  { keyword, read, written }: { keyword: string; read: unknown; written: unknown },
): Incompatibility {
  const stated = (value: unknown): string =>
    value === undefined
      ? `no ${keyword}`
      : `${keyword} ${typeof value === 'number' ? value : JSON.stringify(value)}`;
  const restore = (old: unknown): string =>
    old === undefined ? `Remove ${keyword}.` : `Keep ${stated(old)}.`;
  const remedies: Remedies = { backward: restore(written), forward: restore(read) };
  return judge.finding(
    rule,
    path,
    `${judge.reader} has ${stated(read)}, but ${judge.writer} has ${stated(written)}`,
    remedies,
  );
}

export function compareBounds(pair: Pair<{ readonly bounds: Bounds }>): Findings {
  return [...pair.reader.bounds].flatMap(([keyword, read]) => {
    const written = pair.writer.bounds.get(keyword);
    const isUpper = /max/i.test(keyword);
    if (written !== undefined && (isUpper ? read >= written : read <= written)) return [];
    const narrowed = isUpper ? 'DECREASED' : 'INCREASED';
    const name = keyword.replaceAll(/[A-Z]/g, '_$&').toUpperCase();
    return keywordFinding(pair, `${name}_${written === undefined ? 'ADDED' : narrowed}`, {
      keyword,
      read,
      written,
    });
  });
}

export function compareStrings(pair: Pair<StringShape>): Findings {
  const read = pair.reader.pattern;
  const written = pair.writer.pattern;
  if (read === undefined || read === written) return compareBounds(pair);
  const rule = written === undefined ? 'PATTERN_ADDED' : 'PATTERN_CHANGED';
  return [...compareBounds(pair), keywordFinding(pair, rule, { keyword: 'pattern', read, written })];
}

/** Computes with decimal digits, because 0.3 % 0.1 is not 0 in floating point. */
function divides(divisor: JsonNumber, multiple: JsonNumber): boolean {
  const small = decimalOf(divisor);
  const large = decimalOf(multiple);
  const scale = Math.max(small.scale, large.scale);
  const scaled = ({ unscaled, scale: own }: typeof small): bigint => unscaled * 10n ** BigInt(scale - own);
  return scaled(large) % scaled(small) === 0n;
}

function compareMultiples(pair: Pair<NumberShape>): Findings {
  const read = pair.reader.multipleOf;
  const written = pair.writer.multipleOf;
  if (read === undefined || (written !== undefined && divides(read, written))) return [];
  const change = written === undefined ? 'ADDED' : divides(written, read) ? 'EXPANDED' : 'CHANGED';
  const values = { keyword: 'multipleOf', read: Number(read.text), written: written && Number(written.text) };
  return [keywordFinding(pair, `MULTIPLE_OF_${change}`, values)];
}

export function compareNumbers(pair: Pair<NumberShape>): Findings {
  const findings = [...compareBounds(pair), ...compareMultiples(pair)];
  if (pair.reader.isInteger && !pair.writer.isInteger)
    findings.push(
      keywordFinding(pair, 'TYPE_NARROWED', { keyword: 'type', read: 'integer', written: 'number' }),
    );
  return findings;
}

const namedValuesMax = 5;

export function compareEnums({ reader, writer, path, judge }: Pair<EnumShape>): Findings {
  const missing = [...writer.values.difference(reader.values)];
  if (missing.length === 0) return [];
  const rule = reader.values.isSubsetOf(writer.values) ? 'ENUM_ARRAY_NARROWED' : 'ENUM_ARRAY_CHANGED';
  const others = missing.length > namedValuesMax ? ` and ${missing.length - namedValuesMax} more` : '';
  const values = missing.slice(0, namedValuesMax).join(', ') + others;
  return [
    judge.finding(rule, path, `${judge.writer} allows ${values}, but ${judge.reader} does not`, {
      backward: 'Keep all values of the old schema.',
      forward: 'Add no value, because readers with the old schema would refuse it.',
    }),
  ];
}
