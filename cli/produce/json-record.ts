/**
 * Reads a record from a line of `caudal consume --format json`, or of an export. Key, value, headers and timestamp are kept, and with
 * `--keep-partition` the partition too. Other fields, such as the offset, are ignored.
 */
import type { NewRecord } from '../../client/batch-encoder.ts';
import type { HomePartition } from '../../client/home-partition.ts';
import { isObject } from '../../common/base/text/parsed-json.ts';
import type { RecordHeader } from '../../common/protocol/record.ts';
import { CommandError } from '../terminal/failure.ts';
import type { RecordEncoder } from './record-encoder.ts';

/** A line is no record. */
export class JsonLineError extends CommandError {}

type Fields = Readonly<Record<string, unknown>>;

const utf8 = new TextDecoder('utf-8', { fatal: true });

function bytesIn(fields: Fields, name: 'key' | 'value'): Uint8Array | null {
  const text = fields[name] ?? null;
  const base64 = fields[`${name}Base64`];
  if (base64 === undefined) {
    if (text !== null && typeof text !== 'string')
      throw new SyntaxError(`"${name}" must be a string or null`);
    return text === null ? null : Buffer.from(text);
  }
  if (text !== null) throw new SyntaxError(`it has both "${name}" and "${name}Base64"`);
  // Node skips invalid characters, so the bytes are encoded again for a comparison.
  const bytes = Buffer.from(typeof base64 === 'string' ? base64 : '', 'base64');
  if (bytes.toString('base64') !== base64)
    throw new SyntaxError(`"${name}Base64" must be base64 with padding`);
  return bytes;
}

function headerOf(header: unknown): RecordHeader {
  if (!isObject(header) || typeof header['key'] !== 'string')
    throw new SyntaxError('each header must be an object with a string in "key"');
  return { key: header['key'], value: bytesIn(header, 'value') };
}

/** Throws SyntaxError. */
function recordIn(fields: unknown, defaults: NewRecord): NewRecord {
  // Without this check, lines of any other JSON would become tombstones.
  if (!isObject(fields) || !('value' in fields || 'valueBase64' in fields))
    throw new SyntaxError('it must be an object with "value" or "valueBase64"');
  const { headers = [], timestamp = defaults.timestamp } = fields;
  if (!Array.isArray(headers)) throw new SyntaxError('"headers" must be an array');
  if (typeof timestamp !== 'number' || !Number.isSafeInteger(timestamp) || timestamp < -1)
    throw new SyntaxError('"timestamp" must be a number of milliseconds');
  return {
    key: bytesIn(fields, 'key'),
    value: bytesIn(fields, 'value'),
    headers: [...headers.map(headerOf), ...defaults.headers],
    timestamp,
  };
}

function textOf(line: Uint8Array): string {
  try {
    return utf8.decode(line);
  } catch {
    throw new SyntaxError('it is not UTF-8');
  }
}

function partitionIn({ partition }: Fields, homeOf: HomePartition, lineNumber: number): number {
  if (typeof partition !== 'number' || !Number.isSafeInteger(partition) || partition < 0)
    throw new SyntaxError('--keep-partition needs a number in "partition"');
  const home = homeOf(partition);
  if (home === undefined)
    throw new JsonLineError(
      `stopped at line ${lineNumber}, because the topic has no partition ${partition}; add partitions with \`caudal topic alter\`, and go on at that line`,
    );
  return home;
}

/**
 * The encoder skips blank lines, and throws JsonLineError. The headers of the options follow those of each line. With `homeOf`, each record
 * has its partition.
 */
export function jsonRecordReader(homeOf?: HomePartition): RecordEncoder {
  let lineNumber = 0;
  return (defaults, line) => {
    lineNumber++;
    try {
      const text = textOf(line);
      if (text.trim() === '') return undefined;
      const fields: unknown = JSON.parse(text);
      const record = recordIn(fields, defaults);
      return homeOf ? { ...record, partition: partitionIn(fields as Fields, homeOf, lineNumber) } : record;
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      throw new JsonLineError(`stopped at line ${lineNumber}, which is no record in JSON: ${error.message}`);
    }
  };
}
