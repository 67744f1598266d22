/** The stored result of each file of the extended suite. It is committed, and a check that was interrupted continues from it. */
import { readFileSync, writeFileSync } from 'node:fs';
import manifest from '../../package.json' with { type: 'json' };
import type { TestRun } from '../tests/test-run.ts';
import { subjectOf } from './extended-files.ts';

export interface FileResult {
  readonly release: string;
  /** Those of its subject, at the time of the run. */
  readonly programs: string;
  readonly passed: number;
  readonly failed: number;
  /** The reasons of the skipped tests. */
  readonly skips: readonly string[];
  readonly minutes: number;
}

export type Results = Readonly<Record<string, FileResult>>;

const resultsFile = 'scripts/release/results.json';

export const release: string = manifest.version;

export const readResults = (file: string = resultsFile): Results =>
  JSON.parse(readFileSync(file, 'utf8')) as Results;

/** A skipped test has not run, so it needs another attempt too. */
export const isComplete = (result: FileResult | undefined): boolean =>
  result?.release === release && result.failed === 0 && result.skips.length === 0 && result.passed > 0;

export function storeResult(
  path: string,
  run: Pick<TestRun, 'passed' | 'failures' | 'skipped' | 'seconds'>,
  file: string = resultsFile,
): void {
  const result: FileResult = {
    release,
    programs: subjectOf(path)?.programs ?? '',
    passed: run.passed,
    failed: run.failures.length,
    skips: run.skipped,
    minutes: Math.ceil(run.seconds / 60),
  };
  writeResults(Object.entries({ ...readResults(file), [path]: result }), file);
}

export function forgetResults(paths: readonly string[], file: string = resultsFile): void {
  const others = Object.entries(readResults(file)).filter(([path]) => !paths.includes(path));
  writeResults(others, file);
}

/** Each file has one line, so that git can merge the results of two machines. */
function writeResults(results: readonly (readonly [string, FileResult])[], file: string): void {
  const lines = results.map(([path, result]) => `${JSON.stringify(path)}: ${JSON.stringify(result)}`);
  writeFileSync(file, `{\n${lines.sort().join(',\n')}\n}\n`);
}
