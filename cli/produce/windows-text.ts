/**
 * Gives text from Windows the same records as text from Linux: UTF-16 becomes UTF-8, and byte order marks and the carriage returns at
 * the ends of lines are removed. Binary input can have the same bytes by chance. It stays unchanged, and so does text in ISO 8859-1.
 */
import { isUtf8 } from 'node:buffer';

import { CommandError } from '../terminal/failure.ts';

/** Bytes at the start of the input that decide whether it is text. */
const sampleBytes = 4096;
const tab = 9;
const carriageReturn = 13;
const escape = 27;
const space = 32;

/** Logs have tabs, form feeds and colours. */
const isControl = (code: number): boolean =>
  code < space && code !== escape && (code < tab || code > carriageReturn);

/** Text in an older encoding is mostly ASCII. */
const looksLikeText = (line: Uint8Array): boolean =>
  !line.some(isControl) && (isUtf8(line) || line.filter((byte) => byte > 127).length <= line.length / 4);

export class LineCleaner {
  #kind: 'unknown' | 'windows' | 'binary' = 'unknown';
  #sampled = 0;

  /** Returns `line` or a view of it. Call it for all lines, in their order. */
  clean(line: Uint8Array): Uint8Array {
    if (this.#kind === 'binary') return line;
    const start = line[0] === 0xef && line[1] === 0xbb && line[2] === 0xbf ? 3 : 0;
    const end = line[line.length - 1] === carriageReturn ? line.length - 1 : line.length;
    const isMarked = end - start < line.length;
    if (this.#kind === 'unknown' && (isMarked || this.#sampled < sampleBytes)) {
      this.#sampled += line.length + 1;
      if (!looksLikeText(line)) this.#kind = 'binary';
      else if (isMarked) this.#kind = 'windows';
    }
    return isMarked && this.#kind === 'windows' && !line.some(isControl) ? line.subarray(start, end) : line;
  }
}

/** Returns `more` if the start of the input is too short to decide. */
function encodingOf(start: Buffer, isWhole: boolean): 'utf-16le' | 'utf-16be' | 'other' | 'more' {
  const mark = start.toString('hex', 0, 2);
  if (!isWhole && (mark === '' || mark === 'ff' || mark === 'fe')) return 'more';
  if (mark !== 'fffe' && mark !== 'feff') return 'other';
  const encoding = mark === 'fffe' ? 'utf-16le' : 'utf-16be';
  const text = new TextDecoder(encoding).decode(start.subarray(0, sampleBytes), {
    stream: !isWhole || start.length > sampleBytes,
  });
  const [firstLine = ''] = /^[^\n]*\n?/.exec(text) ?? [];
  const codes = Array.from(firstLine, (character) => character.charCodeAt(0));
  if (firstLine.includes('\ufffd') || codes.some(isControl)) return 'other';
  if (!isWhole && !firstLine.endsWith('\n') && start.length < sampleBytes) return 'more';
  return codes.length === 0 || codes.some((code) => code < 128) ? encoding : 'other';
}

/** Converts input that starts with the byte order mark and a first line of UTF-16. Rejects with CommandError if the rest is invalid. */
export async function* withoutUtf16(
  chunks: AsyncIterable<Uint8Array>,
  signal?: AbortSignal,
): AsyncGenerator<Uint8Array> {
  let start = Buffer.alloc(0);
  let convert: Converter | undefined;
  for await (const chunk of chunks) {
    if (convert !== undefined) {
      yield convert(chunk, false);
      continue;
    }
    start = Buffer.concat([start, chunk]);
    convert = converterFor(start, false);
    if (convert !== undefined) yield convert(start, false);
  }
  // After Ctrl-C, the input may end inside a character.
  const isLast = signal?.aborted !== true;
  yield convert === undefined
    ? converterFor(start, true)!(start, isLast)
    : convert(new Uint8Array(0), isLast);
}

type Converter = (chunk: Uint8Array, isLast: boolean) => Uint8Array;

function converterFor(start: Buffer, isWhole: boolean): Converter | undefined {
  const encoding = encodingOf(start, isWhole);
  if (encoding === 'more') return undefined;
  if (encoding === 'other') return (chunk) => chunk;
  const decoder = new TextDecoder(encoding, { fatal: true });
  return (chunk, isLast) => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: !isLast }));
    } catch {
      throw new CommandError(
        'the input starts as UTF-16, but has other bytes later; --raw writes bytes unchanged',
      );
    }
  };
}
