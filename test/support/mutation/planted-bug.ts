/**
 * Plants a bug, to prove that the tests find it. One piece of code in one product file is replaced when the file is loaded, so the
 * product needs no switches. White space, comments and trailing commas are ignored in the search. The piece must occur exactly
 * once. Otherwise the run fails, because a bug that was not planted proves nothing.
 */
import { registerHooks } from 'node:module';

import { blanked } from '../source-text.ts';

export interface Mutant {
  readonly name: string;
  /** Matches the message of the check that must find the bug. No other failure counts. */
  readonly expects: RegExp;
  /** A seed that finds the bug (default 1). If it no longer does, the mutation test tries others. */
  readonly seed?: number;
  /** Arguments for `run` of the simulation, such as the name of a story. */
  readonly words?: readonly string[];
}

export interface CodeChange {
  readonly name: string;
  /** Path from the root of the repository. */
  readonly file: string;
  /** The shortest piece of code that occurs once in the file. */
  readonly find: string;
  readonly replace: string;
}

export type PlantedBug = Mutant & CodeChange;

const escaped = (token: string): string => token.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');

/** Matches the code of `find`, however it is laid out. */
function patternOf(find: string): RegExp {
  const tokens = find.match(/[\w$]+|[^\s\w$]/g) ?? [];
  const parts = tokens.map((token) => (/^[)\]}]$/.test(token) ? `,?\\s*${escaped(token)}` : escaped(token)));
  const start = /^[\w$]/.test(find.trimStart()) ? '(?<![\\w$])' : '';
  const end = /[\w$]$/.test(find.trimEnd()) ? '(?![\\w$])' : '';
  return new RegExp(start + parts.join('\\s*') + end, 'g');
}

/** Returns `source` with the bug. */
export function withBug(source: string, { name, file, find, replace }: CodeChange): string {
  // Blanked comments do not move the code.
  const found = [...blanked(source, 'comments').matchAll(patternOf(find))];
  if (found.length !== 1)
    throw new Error(`the code of mutant "${name}" occurs ${found.length} times in ${file}`);
  const [{ index, 0: text }] = found as [RegExpExecArray];
  return source.slice(0, index) + replace + source.slice(index + text.length);
}

/** Plants `bug`. Its file must not be loaded yet. */
export function plantBug(bug: CodeChange): void {
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      if (!url.endsWith(`/${bug.file}`)) return loaded;
      return { ...loaded, source: withBug(Buffer.from(loaded.source as Uint8Array).toString('utf8'), bug) };
    },
  });
}
