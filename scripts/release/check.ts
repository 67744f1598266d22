/**
 * `make release-check`: runs the files of the extended suite that have not passed for this release, and stores each result.
 *
 *   node scripts/release/check.ts             all parts, one after the other
 *   node scripts/release/check.ts PART...     these parts
 *   node scripts/release/check.ts FOLDER...   these folders or files, also if they have passed: after a fix that can affect them
 */
import { spawnSync } from 'node:child_process';
import { overrides } from '../../test/support/length.ts';
import { filesOf } from '../tests/suites.ts';
import { extendedFiles, subjectOf } from './extended-files.ts';
import { forgetResults, isComplete, readResults, release } from './results.ts';
import { parts } from './subjects.ts';

const extended = extendedFiles();
const isPart = (name: string): boolean => parts.some((part) => part === name);

function filesToRun(name: string): string[] {
  if (!isPart(name)) return filesOf(name, true).filter((path) => extended.includes(path));
  const results = readResults();
  return extended.filter((path) => subjectOf(path)?.part === name && !isComplete(results[path]));
}

if (overrides.length > 0) {
  console.error(`unset ${overrides.join(' and ')}: the check must run this product, with the usual cases`);
  process.exit(2);
}

const names = process.argv.length > 2 ? process.argv.slice(2) : parts;
const unknown = names.filter((name) => !isPart(name) && filesToRun(name).length === 0);
if (unknown.length > 0) {
  console.error(`no part, and no extended tests: ${unknown.join(', ')}. The parts are ${parts.join(', ')}.`);
  process.exit(2);
}

// Otherwise an interrupted run would leave passes from before the fix.
forgetResults(names.filter((name) => !isPart(name)).flatMap(filesToRun));

for (const name of names) {
  const files = filesToRun(name);
  console.log(`${name}: ${files.length} files to run for release ${release}`);
  if (files.length === 0) continue;
  const { status, signal } = spawnSync(process.execPath, ['scripts/run-tests.ts', ...files], {
    stdio: 'inherit',
    env: { ...process.env, TEST_SCALE: '1', TEST_STORES_RESULTS: '1' },
  });
  if (status !== 0) process.exitCode = 1;
  if (signal !== null) break;
}
