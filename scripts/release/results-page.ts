/** The table of the release check in "What is tested". */
import { type GeneratedPage, table } from '../generated-page.ts';
import { extendedFiles, subjectOf } from './extended-files.ts';
import { type FileResult, readResults, type Results } from './results.ts';
import { parts, type Subject, subjects } from './subjects.ts';

const distinct = (texts: readonly string[]): string => [...new Set(texts)].join('; ');

/** `results` has one element for each file of a subject. */
export function verdictOf(results: readonly (FileResult | undefined)[]): string {
  const stored = results.filter((result) => result !== undefined);
  const sum = (key: 'passed' | 'failed'): number => stored.reduce((total, one) => total + one[key], 0);
  const missing = results.length - stored.length;
  const gaps = distinct([
    ...(missing > 0 ? [`${missing} of ${results.length} files have no result yet`] : []),
    ...stored.flatMap(({ skips }) => skips),
  ]);
  if (sum('failed') + sum('passed') === 0) return `Not run: ${gaps}`;
  const counts = `${sum('failed') > 0 ? `**${sum('failed')} failed,** ` : ''}${sum('passed')} passed`;
  return gaps === '' ? counts : `${counts}. Not run: ${gaps}`;
}

function rowOf({ name, programs }: Subject, files: readonly string[], results: Results): string[] {
  const stored = files.flatMap((file) => results[file] ?? []);
  return [
    name,
    stored.length > 0 ? distinct(stored.map((one) => one.programs)) : programs,
    verdictOf(files.map((file) => results[file])),
    distinct(stored.map(({ release }) => release)),
  ];
}

export const releaseCheckPage: GeneratedPage = {
  file: 'concepts/what-is-tested.md',
  body() {
    const results = readResults();
    const files = Map.groupBy(extendedFiles(), subjectOf);
    const ordered = parts.flatMap((part) => subjects.filter((subject) => subject.part === part));
    const rows = ordered.map((subject) => rowOf(subject, files.get(subject) ?? [], results));
    return table(['Subject', 'Foreign programs', 'Tests', 'Release'], rows);
  },
};
