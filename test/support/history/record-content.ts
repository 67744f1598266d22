/**
 * The content of record n of a writer. The programs in writers/ create the same bytes in their languages. So a reader can check the
 * whole record when it knows the key.
 *
 *   key        NAME/N
 *   value      `NAME/N ` repeated, cut at 16 + N * 37 mod 1200 bytes; null if N mod 97 is 96
 *   headers    n = N in decimal, and an empty header `empty` if N mod 5 is 0
 *   timestamp  start of the run plus N milliseconds
 */
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import type { Value } from './history.ts';

const keyForm = /^([a-z][a-z0-9-]*)\/(\d+)$/;

export function parseKey(key: string): Value | undefined {
  const match = keyForm.exec(key);
  return match === null ? undefined : { writer: match[1] ?? '', sequence: Number(match[2]) };
}

export function valueOf(writer: string, sequence: number): Buffer | null {
  if (sequence % 97 === 96) return null;
  const unit = `${writer}/${sequence} `;
  const bytes = 16 + ((sequence * 37) % 1200);
  return Buffer.from(unit.repeat(Math.ceil(bytes / unit.length)).slice(0, bytes));
}

export function headersOf(sequence: number): [name: string, value: string][] {
  const headers: [string, string][] = [['n', String(sequence)]];
  if (sequence % 5 === 0) headers.push(['empty', '']);
  return headers;
}

/** True if all bytes of a record are as they were sent. The key is not checked. */
export function isIntact(record: KafkaRecord, { writer, sequence }: Value, baseTimestamp: number): boolean {
  const value = valueOf(writer, sequence);
  const sameValue =
    value === null ? record.value === null : record.value !== null && value.equals(record.value);
  const headers = record.headers.map((header) => [header.key, text(header.value)]);
  const sameHeaders = JSON.stringify(headers) === JSON.stringify(headersOf(sequence));
  return sameValue && sameHeaders && record.timestamp === baseTimestamp + sequence;
}

function text(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : Buffer.from(bytes).toString('latin1');
}
