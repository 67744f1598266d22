/** Converts the lines of `kafka-console-producer` to records. A line has headers, a key and a value; only the value is required. */
import type { RecordHeader } from '../../common/protocol/record.ts';
import type { NewRecord } from '../../client/batch-encoder.ts';
import { CommandError, UsageError } from '../terminal/failure.ts';
import { isTrue, type ToolSettings } from './connection.ts';

export class LineParser {
  readonly #properties: ToolSettings;
  readonly #nullMarker: Buffer | undefined;
  readonly #headersSeparator: RegExp;
  #lineNumber = 0;

  constructor(properties: ToolSettings) {
    this.#properties = properties;
    const marker = properties.get('null.marker');
    this.#nullMarker = marker === undefined ? undefined : Buffer.from(marker);
    try {
      this.#headersSeparator = new RegExp(properties.get('headers.separator') ?? ',');
    } catch {
      throw new UsageError('headers.separator must be a regular expression');
    }
  }

  /** Throws CommandError. */
  recordOf(bytes: Uint8Array, timestamp: number): NewRecord {
    this.#lineNumber++;
    const line = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const [headers, rest] = isTrue(this.#properties, 'parse.headers')
      ? this.#cut(line, 'headers.delimiter', '\t')
      : [null, line];
    const [key, value] = isTrue(this.#properties, 'parse.key')
      ? this.#cut(rest, 'key.separator', '\t')
      : [null, rest];
    return {
      key: this.#orNull(key),
      value: this.#orNull(value),
      headers:
        this.#orNull(headers)
          ?.toString()
          .split(this.#headersSeparator)
          .map((pair) => this.#headerOf(pair)) ?? [],
      timestamp,
    };
  }

  #headerOf(pair: string): RecordHeader {
    const [key, value] = this.#cut(Buffer.from(pair), 'headers.key.separator', ':');
    return key === null ? { key: pair, value: null } : { key: key.toString(), value: this.#orNull(value) };
  }

  /** Returns the bytes before and after the separator that the property `name` defines. */
  #cut(bytes: Buffer, name: string, fallback: string): [Buffer | null, Buffer] {
    const separator = this.#properties.get(name) ?? fallback;
    const at = bytes.indexOf(separator);
    if (at >= 0) return [bytes.subarray(0, at), bytes.subarray(at + Buffer.byteLength(separator))];
    if (isTrue(this.#properties, 'ignore.error')) return [null, bytes];
    const text = bytes.toString('utf8', 0, 1_000);
    throw new CommandError(
      `No ${name.replaceAll('.', ' ')} found on line number ${this.#lineNumber}: '${text}'`,
    );
  }

  #orNull(bytes: Buffer | null): Buffer | null {
    return bytes === null || this.#nullMarker?.equals(bytes) === true ? null : bytes;
  }
}
