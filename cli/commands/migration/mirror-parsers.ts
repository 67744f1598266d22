/** Parsers for the options of `caudal mirror`. */
import { InvalidArgumentError } from 'commander';

import { regexOfWildcards, withoutWildcards } from '../../../common/base/text/name-pattern.ts';
import { bytesPerSecondOf } from '../../../common/base/text/typed-amounts.ts';
import { shellWord } from '../../terminal/shell-word.ts';
import { collect } from '../parsers.ts';

/** The value of `caudal.rate.bytes` without a limit. */
const noLimit = -1;

/** Converts a rate such as 50MB, 50MB/s or 1.5GiB to bytes in a second. `Mb` is refused, because it can mean bits. */
export function parseRateBytes(text: string): number {
  if (text === 'none') return noLimit;
  const bytes = Math.round(bytesPerSecondOf(text) ?? NaN);
  if (bytes >= 1 && Number.isSafeInteger(bytes)) return bytes;
  throw new InvalidArgumentError('It must be a size such as 500kB, 50MB or 1GiB, or none.');
}

/**
 * Converts wildcards, because brokers take only names and regular expressions. As a regular expression, `orders*` is valid but does not
 * select `orders-eu`, so topics would be left behind without an error. For the same reason, a mix of both forms is refused.
 */
export function collectPatterns(text: string, before: readonly string[] | undefined): readonly string[] {
  // An empty variable of a script must not select all topics.
  if (text.trim() === '') throw new InvalidArgumentError('It must not be empty.');
  const converted = regexOfWildcards(text);
  if (converted !== undefined) return collect(converted, before);
  const meant = withoutWildcards(text);
  if (meant !== text)
    throw new InvalidArgumentError(
      `It is a regular expression, in which .* stands for any text: write ${shellWord(meant)}.`,
    );
  return collect(text, before);
}
