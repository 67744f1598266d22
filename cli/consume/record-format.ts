/**
 * Formats records for stdout: the value and a line feed, one JSON object per line, or a format string with the letters of kcat:
 *
 *   %t topic  %p partition  %o offset  %k key  %s value  %T timestamp in ms  %h headers  %K %S lengths of key and value
 *   %% a percent sign;  \n \r \t \\ \0 and \xHH as in C
 *
 * Keys and values are printed unchanged, byte for byte, except to a terminal.
 *
 * A part that a schema has decoded is printed as its JSON text. The JSON format keeps the bytes, and has more fields for that text.
 */
import { recordJson, type RecordWithPlace } from '../../client/record-json.ts';
import { printableJson, printableLines } from '../../common/base/printable.ts';
import { exactTimestamp, type KafkaRecord } from '../../common/protocol/record.ts';
import type { DecodedPart } from '../../common/schemas/registry.ts';

export interface PlacedRecord extends RecordWithPlace {
  /** Escapes the control characters of the record, which a terminal would obey. */
  readonly escapes?: boolean;
  readonly decoded?: Readonly<Record<'key' | 'value', DecodedPart>>;
}

/** Returns the output for a record, as parts that are printed in order. */
export type RecordFormat = (placed: PlacedRecord) => readonly (string | Uint8Array)[];

/** The format string is invalid. */
export class FormatError extends Error {
  override readonly name = 'FormatError';
}

const none = new Uint8Array(0);
const lineEnd: Uint8Array = Uint8Array.of(10);

const shown = ({ escapes }: PlacedRecord, bytes: Uint8Array | null): string | Uint8Array =>
  escapes === true ? printableLines(Buffer.from(bytes ?? none).toString()) : (bytes ?? none);

function shownPart(placed: PlacedRecord, part: 'key' | 'value'): string | Uint8Array {
  const decoded = placed.decoded?.[part];
  if (decoded?.kind !== 'decoded') return shown(placed, placed.record[part]);
  return placed.escapes === true ? printableJson(decoded.json) : decoded.json;
}

export const valueFormat: RecordFormat = (placed) => [shownPart(placed, 'value'), lineEnd];

const toBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

/** Returns text, because the decoded JSON must not be parsed: that would round its numbers. */
function schemaFields(name: string, part: DecodedPart | undefined): string {
  if (part === undefined || part.kind === 'plain') return '';
  if (part.kind === 'failed') return `,"${name}Error":${JSON.stringify(part.reason)}`;
  return `,"${name}Schema":${JSON.stringify(part.schema)},"${name}Decoded":${part.json}`;
}

export const jsonFormat: RecordFormat = (placed) => {
  const { escapes, decoded } = placed;
  const plain = recordJson(placed, toBase64);
  const json = `${plain.slice(0, -1)}${schemaFields('key', decoded?.key)}${schemaFields('value', decoded?.value)}}\n`;
  return [escapes === true ? printableJson(json) : json];
};

type Part = (placed: PlacedRecord) => string | Uint8Array;

const fields: Readonly<Record<string, Part>> = {
  t: ({ topic }) => topic,
  p: ({ partition }) => String(partition),
  o: ({ record }) => String(record.offset),
  k: (placed) => shownPart(placed, 'key'),
  s: (placed) => shownPart(placed, 'value'),
  T: ({ record }) => String(exactTimestamp(record)),
  K: ({ record }) => String(record.key?.length ?? -1),
  S: ({ record }) => String(record.value?.length ?? -1),
  h: (placed) => shown(placed, headersText(placed.record)),
};

function headersText(record: KafkaRecord): Uint8Array {
  const parts = record.headers.map(({ key, value }) =>
    Buffer.concat([Buffer.from(`${key}=`), value ?? Buffer.from('NULL')]),
  );
  return Buffer.concat(parts.flatMap((part, index) => (index === 0 ? [part] : [Buffer.from(','), part])));
}

const escapedBytes: Readonly<Record<string, number>> = { n: 10, r: 13, t: 9, '\\': 92, '0': 0 };

/** Throws FormatError. */
export function parseFormat(text: string): RecordFormat {
  const parts: Part[] = [];
  let literal: Buffer[] = [];
  const closeLiteral = (): void => {
    if (literal.length === 0) return;
    const bytes = Buffer.concat(literal);
    literal = [];
    parts.push(() => bytes);
  };
  for (const [token] of text.matchAll(/%.?|\\x[0-9a-fA-F]{2}|\\.?|[^%\\]+/gsu)) {
    if (token === '%%') literal.push(Buffer.from('%'));
    else if (token.startsWith('%')) {
      const field = fields[token.slice(1)];
      if (field === undefined) {
        throw new FormatError(`${token} is unknown; use %t %p %o %k %s %T %h %K %S or %%`);
      }
      closeLiteral();
      parts.push(field);
    } else if (token.startsWith('\\x') && token.length === 4) {
      literal.push(Buffer.from(token.slice(2), 'hex'));
    } else if (token.startsWith('\\')) {
      const code = escapedBytes[token.slice(1)];
      if (code === undefined) throw new FormatError(`${token} is unknown; use \\n \\r \\t \\\\ \\0 or \\xHH`);
      literal.push(Buffer.of(code));
    } else literal.push(Buffer.from(token));
  }
  closeLiteral();
  return (placed) => parts.map((part) => part(placed));
}
