/** Finds the files of the extended suite: the long ones, and those that run more in their long form than in CI. */
import { readFileSync } from 'node:fs';
import { dirname, join, matchesGlob } from 'node:path';
import { isInside, isLong, testFiles } from '../tests/suites.ts';
import { type Subject, subjects } from './subjects.ts';

const lengthModule = 'test/support/length.ts';
const choosesByLength = /\b(?:inCi\(|isLongForm\b)/;

/** Follows the imports of test code. A count that only SCALE multiplies is the same as in CI. */
function hasLongForm(path: string, known: Map<string, boolean>): boolean {
  if (known.has(path)) return known.get(path)!;
  known.set(path, false);
  const text = readFileSync(path, 'utf8');
  const imports = Array.from(text.matchAll(/^(?:import|}) .*'(\.[^']+\.ts)';$/gm), ([, name]) =>
    join(dirname(path), name!),
  );
  const helpers = imports.filter((one) => isInside(one, 'test') && one !== lengthModule);
  const isOwn = imports.includes(lengthModule) && choosesByLength.test(text);
  known.set(path, isOwn || helpers.some((helper) => hasLongForm(helper, known)));
  return known.get(path)!;
}

export function extendedFiles(): string[] {
  const known = new Map<string, boolean>();
  return testFiles().filter((path) => isLong(path) || hasLongForm(path, known));
}

export const subjectOf = (path: string): Subject | undefined =>
  subjects.find(({ globs }) => globs.some((glob) => matchesGlob(path, glob)));
