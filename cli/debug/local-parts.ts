/** The parts of a debug bundle that need no running broker: logs and settings files of this machine. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { text } from 'node:stream/consumers';
import { parse } from 'yaml';

import { parseJavaProperties } from '../../common/base/text/java-properties.ts';
import { readTextFile } from '../../common/os/text-file.ts';
import { pathStep } from './archive.ts';
import { logBytesMax, logLinesMax, partBytesMax, type PartCollector } from './collector.ts';
import { programOutput } from './program-output.ts';

export interface LocalPartOptions {
  readonly log?: readonly string[];
  readonly unit?: readonly string[];
  readonly config?: readonly string[];
}

async function checkedSize(file: string): Promise<number> {
  const found = await stat(file);
  // The read of a pipe could not be cancelled.
  if (!found.isFile()) throw new Error(`${file} is not a regular file`);
  // The names of segments end in .log too.
  if ((await text(createReadStream(file, { end: 63 }))).includes('\0'))
    throw new Error(`${file} is not text, and may have records`);
  return found.size;
}

async function logEnd(file: string, signal: AbortSignal): Promise<string> {
  const end = await checkedSize(file);
  const start = Math.max(0, end - logBytesMax);
  const lines = await text(createReadStream(file, { start, end, signal }));
  // A partial line could have a secret without its name.
  return start === 0 ? lines : lines.replace(/^[^\n]*\n?/, '');
}

/** Nested keys are joined, because only the whole name shows that a setting is secret. */
const flattened = (value: unknown, path: readonly string[]): [string, unknown][] =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.entries(value).flatMap(([key, inner]) => flattened(inner, [...path, key]))
    : [[path.join('.'), value]];

/** Returns the settings of a file, without its comments. */
export function settingsOfFile(name: string, content: string): object {
  let parsed: unknown;
  try {
    parsed = /\.(?:ya?ml|json)$/.test(name)
      ? parse(content, { logLevel: 'error' })
      : parseJavaProperties(content);
  } catch {
    // The message of a parser quotes the file.
    throw new Error(`${name} has a syntax error`);
  }
  // A stray line of a secret is parsed as a name.
  const isSetting = ([key, value]: [string, unknown]): boolean =>
    /^[a-z]+(?:\.[\w-]+)*$/.test(key) && value !== '';
  return Object.fromEntries(flattened(parsed, []).filter(isSetting));
}

async function readSettingsFile(file: string): Promise<object> {
  if ((await checkedSize(file)) > partBytesMax) throw new Error(`${file} is too large`);
  return settingsOfFile(file, readTextFile(file));
}

export async function collectLocal(
  parts: PartCollector,
  { log = [], unit = [], config = [] }: LocalPartOptions,
): Promise<void> {
  const nameOf = (file: string, at: number): string => `${at + 1}-${pathStep(basename(file, '.log'))}`;
  const journal = async (name: string, signal: AbortSignal): Promise<string> => {
    const args = [`--unit=${name}`, `--lines=${logLinesMax}`, '--output=cat', '--quiet'];
    const lines = await programOutput('journalctl', args, signal);
    if (lines === '') throw new Error('the journal has no lines of this unit that you may read');
    return lines;
  };
  await Promise.all([
    ...log.map((file, at) => parts.add(`logs/${nameOf(file, at)}.log`, (signal) => logEnd(file, signal))),
    ...unit.map((name) => parts.add(`journal/${pathStep(name)}.log`, (signal) => journal(name, signal))),
    ...config.map((file, at) => parts.add(`settings/${nameOf(file, at)}.json`, () => readSettingsFile(file))),
  ]);
}
