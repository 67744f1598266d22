/** The positions of `consume`, in the options `--from` and `--until`. */
import { InvalidArgumentError } from 'commander';

import { parseDurationMs } from '../commands/parsers.ts';
import { parseDateMs, parseEpochMs } from '../commands/time.ts';

export type StartPosition =
  | { readonly kind: 'start' }
  | { readonly kind: 'end' }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'timestamp'; readonly timestampMs: number }
  | { readonly kind: 'newest'; readonly count: number };

/** Positions with a value. On the command line, the value may also be the next argument. */
export const placesWithValue = ['offset', 'timestamp', 'newest'] as const;

const expected = 'It must be start, end, offset:N, timestamp:T or newest:N.';

/** Converts a time to milliseconds since the epoch. It can be a number, ISO 8601, or a duration before now such as -15m. */
export function parseTime(text: string, nowMs: number): number {
  if (/^\d+$/.test(text)) return parseEpochMs(text);
  if (text.startsWith('-')) return nowMs - parseDurationMs(text.slice(1));
  const timeMs = parseDateMs(text);
  if (Number.isNaN(timeMs)) {
    throw new InvalidArgumentError(
      'A time is 2026-11-29T10:00:00Z, milliseconds since 1970, or a duration before now such as -15m.',
    );
  }
  return timeMs;
}

/** In ListOffsets, a negative time has another meaning: -1 is the end of the log. */
export const positionAt = (timeMs: number): StartPosition => ({
  kind: 'timestamp',
  timestampMs: Math.max(0, Math.floor(timeMs)),
});

/** `message` is the error message for an invalid position. It lists the valid ones. */
export function parseStartPosition(
  text: string,
  nowMs: number = Date.now(),
  message: string = expected,
): StartPosition {
  if (text === 'start' || text === 'beginning' || text === 'earliest') return { kind: 'start' };
  if (text === 'end' || text === 'latest') return { kind: 'end' };
  const [, word, value = ''] = /^(offset|timestamp|newest)[:= ](.+)$/.exec(text) ?? [];
  if (word === 'timestamp') return positionAt(parseTime(value, nowMs));
  const number = /^\d+$/.test(value) ? Number(value) : NaN;
  if (!Number.isSafeInteger(number)) throw new InvalidArgumentError(message);
  return word === 'offset' ? { kind: 'offset', offset: number } : { kind: 'newest', count: number };
}

/** Joins `--from offset 5` to `--from offset:5`, and likewise `--until`. Otherwise, commander would parse `5` as the topic. */
export function joinStartPosition(argv: readonly string[]): string[] {
  const joined: string[] = [];
  for (let at = 0; at < argv.length; at++) {
    const argument = argv[at] ?? '';
    const [, option, attached] = /^(--from|--until)(?:=(.+))?$/.exec(argument) ?? [];
    const word = attached ?? argv[at + 1];
    const valueAt = attached === undefined ? at + 2 : at + 1;
    const value = argv[valueAt];
    if (option !== undefined && value !== undefined && placesWithValue.some((place) => place === word)) {
      joined.push(option, `${word}:${value}`);
      at = valueAt;
    } else {
      joined.push(argument);
    }
  }
  return joined;
}
