/** Parsers for the values of options. An invalid value is a usage error whose message describes the valid ones. */
import { InvalidArgumentError } from 'commander';

import { durationMsOf, plainSettingValue } from '../../common/base/text/typed-amounts.ts';
import type { Endpoint } from '../../common/port/network.ts';
import { UsageError } from '../terminal/failure.ts';
import { parseDateMs } from './time.ts';

const defaultPort = 9092;

export function parseInteger(range: {
  readonly min: number;
  readonly max?: number;
}): (text: string) => number {
  const { min, max = Number.MAX_SAFE_INTEGER } = range;
  return (text) => {
    const value = /^-?\d+$/.test(text) ? Number(text) : NaN;
    if (value >= min && value <= max) return value;
    const what = max === Number.MAX_SAFE_INTEGER ? `${min} or more` : `${min} to ${max}`;
    throw new InvalidArgumentError(`It must be a whole number, ${what}.`);
  };
}

/** Converts a duration such as 500ms, 30s, 5m, 2h or 7d to milliseconds. */
export function parseDurationMs(text: string): number {
  const ms = durationMsOf(text);
  if (ms === undefined)
    throw new InvalidArgumentError('It must be a duration such as 500ms, 30s, 5m, 2h or 7d.');
  return ms;
}

/** Converts a time such as 2030-01-31 or 2030-01-31T12:00:00Z to milliseconds since the epoch. */
export function parseTime(text: string): number {
  const ms = /^\d{4}-\d\d-\d\d(T|$)/.test(text) ? parseDateMs(text) : NaN;
  if (!(ms >= 0)) throw new InvalidArgumentError('It must be a time such as 2030-01-31T12:00:00Z.');
  return ms;
}

/** Collects repeated key=value options in a map. The last value of a key is used. */
export function collectPairs(
  text: string,
  before: ReadonlyMap<string, string> | undefined,
): ReadonlyMap<string, string> {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('It must be KEY=VALUE.');
  return new Map([...(before ?? []), [text.slice(0, at).trim(), text.slice(at + 1)]]);
}

/** Like `collectPairs`, for settings. A duration or a size may have a unit, as in retention.ms=3d. */
export const collectSettings = (
  text: string,
  before: ReadonlyMap<string, string> | undefined,
): ReadonlyMap<string, string> =>
  new Map(Array.from(collectPairs(text, before), ([name, value]) => [name, plainSettingValue(name, value)]));

export const collect = (text: string, before: readonly string[] | undefined): readonly string[] => [
  ...(before ?? []),
  text,
];

/** Parses a comma-separated list of `choices`, case-insensitive. The option is repeatable. */
export const collectChoices =
  (choices: readonly string[]) =>
  (text: string, before: readonly string[] | undefined): readonly string[] => {
    const words = text.split(',').map((word) => {
      const choice = choices.find((one) => one.toLowerCase() === word.trim().toLowerCase());
      if (choice === undefined) throw new InvalidArgumentError(`It must be one of ${choices.join(', ')}.`);
      return choice;
    });
    return [...(before ?? []), ...words];
  };

/** Parses HOST:PORT. An IPv6 address is in brackets. The default port is 9092. */
export function parseEndpoint(text: string): Endpoint {
  const [, bracketed, plain, digits] =
    /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = digits === undefined ? defaultPort : Number(digits);
  if (host === undefined || port < 1 || port > 65_535) {
    throw new InvalidArgumentError(`"${text}" is not HOST:PORT.`);
  }
  return { host, port };
}

/** Validates HOST:PORT for a listener, where port 0 is allowed. */
export function listenAddress(flag: string, text: string): string {
  const [, port] = /^(?:\[[0-9a-fA-F:.]+\]|[^:[\]\s]*):(\d{1,5})$/.exec(text) ?? [];
  if (port === undefined || Number(port) > 65_535) {
    throw new UsageError(`${flag} ${text}: it must be HOST:PORT, such as 127.0.0.1:9092`);
  }
  return text;
}

/** Validates a comma-separated list of HOST:PORT. The ports have no default. */
export function peerAddresses(text: string): readonly string[] {
  const peers = text.split(',').map((part) => part.trim());
  for (const peer of peers) {
    const [, port] = /^(?:\[[0-9a-fA-F:.]+\]|[^:[\]\s]+):(\d{1,5})$/.exec(peer) ?? [];
    if (port === undefined || Number(port) < 1 || Number(port) > 65_535)
      throw new InvalidArgumentError(`"${peer}" is not HOST:PORT.`);
  }
  return peers;
}

/** Parses a comma-separated list of HOST:PORT. Like Kafka's clients, it ignores the name of a listener, as in PLAINTEXT://HOST:PORT. */
export function parseEndpoints(text: string): readonly Endpoint[] {
  const parts = text
    .split(',')
    .map((part) => part.trim().replace(/^[\w-]+:\/\/(?=.)/, ''))
    .filter((part) => part !== '');
  if (parts.length === 0) throw new InvalidArgumentError('It must be HOST:PORT.');
  return parts.map(parseEndpoint);
}
