/**
 * Collects the parts of a debug bundle.
 *
 * Invariants:
 * - All content passes the redaction, also the reason of a failure.
 * - Each part has a limit of time and of size. A part that fails is noted, and the others go on.
 */
import { withLongs } from '../../common/base/long.ts';
import { printableLines } from '../../common/base/printable.ts';
import { Redaction, redactedText } from './redaction.ts';

export const partBytesMax: number = 8 << 20;
export const logBytesMax: number = 2 << 20;
export const logLinesMax = 5_000;
const totalBytesMax = 256 << 20;
const concurrentPartsMax = 6;
const reasonLengthMax = 1_000;

/** Returns text, or a value for JSON. Undefined means that there is nothing to collect. */
export type PartReader<T> = (signal: AbortSignal) => Promise<T>;

/** Keeps the end of a log, and the start of another text. Only whole lines stay. */
function limited(text: string, isLog: boolean): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= (isLog ? logBytesMax : partBytesMax)) return text;
  return isLog
    ? bytes.toString('utf8', bytes.length - logBytesMax).replace(/^[^\n]*\n?/, '')
    : bytes.toString('utf8', 0, bytes.lastIndexOf('\n', partBytesMax - 1) + 1);
}

export class PartCollector {
  readonly redaction: Redaction = new Redaction();
  readonly #texts = new Map<string, string>();
  readonly #problems = new Map<string, string>();
  readonly #waiting: (() => void)[] = [];
  readonly timeoutMs: number;
  #unfinished = 0;
  #bytes = 0;

  constructor(timeoutMs: number) {
    this.timeoutMs = timeoutMs;
  }

  get count(): number {
    return this.#texts.size;
  }

  /** Returns the result of `read`, or undefined if it has failed. Never rejects. */
  async add<T>(path: string, read: PartReader<T>): Promise<T | undefined> {
    if (++this.#unfinished > concurrentPartsMax)
      await new Promise<void>((start) => this.#waiting.push(start));
    const abort = new AbortController();
    const late = Promise.withResolvers<never>();
    const timer = setTimeout(() => {
      late.reject(new Error(`no answer within ${this.timeoutMs} ms`));
      abort.abort();
    }, this.timeoutMs);
    try {
      const content = await Promise.race([read(abort.signal), late.promise]);
      if (content !== undefined) this.#store(path, content);
      return content;
    } catch (error) {
      // A broken cluster can answer anything, so no kind of error may cost the other parts.
      this.#problems.set(path, redactedText(error instanceof Error ? error.message : String(error)));
      return undefined;
    } finally {
      clearTimeout(timer);
      this.#unfinished--;
      this.#waiting.shift()?.();
    }
  }

  #store(path: string, content: unknown): void {
    const whole =
      typeof content === 'string'
        ? this.redaction.lines(content)
        : `${JSON.stringify(this.redaction.value(JSON.parse(JSON.stringify(content, withLongs))), null, 1)}\n`;
    const text = limited(whole, path.endsWith('.log'));
    const bytes = Buffer.byteLength(text);
    if (this.#bytes + bytes > totalBytesMax) throw new Error('the archive has reached its size limit');
    if (text !== whole) this.#problems.set(path, 'truncated at its size limit');
    this.#bytes += bytes;
    this.#texts.set(path, text);
  }

  /** The parts that are missing or truncated. */
  problems(): { readonly part: string; readonly reason: string }[] {
    return [...this.#problems.keys()].sort().map((part) => ({
      part,
      reason: this.redaction.withoutKnown(this.#problems.get(part)!).slice(0, reasonLengthMax),
    }));
  }

  /** Yields each path with its text. The first file is the index, which begins with `facts`. */
  *files(facts: object): Generator<readonly [string, string]> {
    const parts = [...this.#texts.keys()].sort();
    yield ['index.json', `${JSON.stringify({ ...facts, problems: this.problems(), parts }, null, 1)}\n`];
    for (const path of parts)
      yield [path, printableLines(this.redaction.withoutKnown(this.#texts.get(path)!))];
  }
}
