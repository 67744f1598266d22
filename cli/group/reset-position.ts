/** The new position of a reset group: those of `consume --from`, and two that are relative to the committed offset. */
import { InvalidArgumentError } from 'commander';

import { parseDurationMs } from '../commands/parsers.ts';
import { parseStartPosition, positionAt, type StartPosition } from '../consume/start-position.ts';

export type ResetPosition =
  | StartPosition
  | { readonly kind: 'current' }
  /** The committed offset plus `by`, which can be negative. */
  | { readonly kind: 'shift'; readonly by: number };

const expected =
  'It must be earliest, latest, current, offset:N, shift:N, timestamp:T, duration:D or newest:N.';

export function parseResetPlace(text: string, nowMs: number = Date.now()): ResetPosition {
  if (text === 'current') return { kind: 'current' };
  const [, word, value = ''] = /^(shift|duration):(.+)$/.exec(text) ?? [];
  if (word === 'duration') return positionAt(nowMs - parseDurationMs(value));
  if (word === 'shift') {
    const by = /^[+-]?\d+$/.test(value) ? Number(value) : NaN;
    if (!Number.isSafeInteger(by))
      throw new InvalidArgumentError('shift takes a whole number, such as shift:-10.');
    return { kind: 'shift', by };
  }
  if (/^(start|beginning|earliest|end|latest)$|^(offset|timestamp|newest):/.test(text)) {
    return parseStartPosition(text, nowMs, expected);
  }
  throw new InvalidArgumentError(expected);
}
