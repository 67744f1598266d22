/**
 * Runs test suites, and prints the counts in the last line.
 *
 *   node scripts/run-tests.ts quick      what `make test` runs; `rest`: all other tests
 *   node scripts/run-tests.ts NAME...    the tests of folders, files or globs
 *
 * No failure stops the run. The last lines list each failure with the command that repeats it. A file runs a second time only if each of
 * its failures is a named fault of the machine (test/support/machine-fault.ts). It then runs alone, at the end, and the summary names the fault.
 *
 * TEST_SCALE selects the long form. NO_SKIPS=1 makes a skipped test a failure, for machines on which everything is installed.
 * TEST_TOTALS names a file in which consecutive runs add up their results. TEST_END_SECONDS is the Unix time at which they must end.
 * TEST_MAKE replaces `make` in the printed commands. TEST_STORES_RESULTS=1 stores the result of each file for the release check.
 */
import { isAbsolute } from 'node:path';
import { isAsInCi, isLongForm } from '../test/support/length.ts';
import { loadPerProcessor, overloadPerProcessor } from '../test/support/machine-fault.ts';
import { caseVariables } from '../test/support/seed.ts';
import { storeResult } from './release/results.ts';
import { storeCosts } from './tests/costs.ts';
import { thisMachine, withFillers } from './tests/side-by-side.ts';
import { filesOf, jobsOf, type TestJob } from './tests/suites.ts';
import { type Failure, mayRepeat } from './tests/test-results.ts';
import { runTests, type TestRun } from './tests/test-run.ts';
import { addToTotals, busySeconds, minutesTable, type Times, timesOf, verdictOf } from './tests/totals.ts';

/** Time limit of a run that is no long form. Tests that have not ended by then fail, so that the counts are still printed. */
const endSeconds = process.env['TEST_END_SECONDS'];
const runLimitMs =
  endSeconds === undefined ? 120 * 60_000 : Math.max(0, 1000 * Number(endSeconds) - Date.now());

// The tests of the runner start it too, and their files are no results of a release.
const storesResults = process.env['TEST_STORES_RESULTS'] === '1';
delete process.env['TEST_STORES_RESULTS'];

const asked = process.argv.slice(2);
const found = asked.map((name) => filesOf(name, isLongForm));
const files = [...new Set(found.flat())];
const unknown = asked.filter((_, at) => found[at]!.length === 0);
if (asked.length === 0 || unknown.length > 0) {
  if (unknown.length > 0) console.error(`no tests in: ${unknown.join(', ')}`);
  console.error(
    'Name folders or files, such as SUITES="broker/log test/sim/crash". Only `make long` runs a .long.test.ts.',
  );
  process.exit(2);
}

const began = performance.now();
const busyBefore = busySeconds();
const counts = { passed: 0, skipped: 0 };
const costs: Record<string, number> = {};
const times: Times[] = [];
const toRepeat = new Map<TestJob, TestRun>();
const repeats: string[] = [];
const failures: Failure[] = [];
const signal = isLongForm ? new AbortController().signal : AbortSignal.timeout(runLimitMs);

const say = (text: string): void => void process.stdout.write(`${text}\n`);
const nameOf = (files: readonly string[]): string =>
  files.length === 1 ? files[0]! : `${files.length} files, ${files[0]} to ${files.at(-1)}`;
const titled = ({ files, test, reason }: Failure): string =>
  `${nameOf(files)}: ${test}${reason === undefined ? '' : `\n  ${reason}`}`;

/** Runs the files again, with the variables that choose their cases. make passes such an argument on as a variable. */
function commandOf({ files, test }: Failure): string {
  const variables = caseVariables
    .filter((name) => name in process.env)
    .map((name) => `${name}=${process.env[name]}`);
  if (test.startsWith('skipped: ')) variables.push('NO_SKIPS=1');
  const target = 'TEST_DELAY_MS' in process.env ? 'shifted' : 'suite';
  return [process.env['TEST_MAKE'] ?? 'make', target, `SUITES="${files.join(' ')}"`, ...variables].join(' ');
}

function printResult({ files }: TestJob, run: TestRun): void {
  const verdict = run.failures.length === 0 ? 'ok    ' : 'FAILED';
  const cpuSeconds = Object.values(run.costs).reduce((sum, seconds) => sum + seconds, 0);
  const times = `${run.seconds.toFixed(1).padStart(6)} s, CPU ${cpuSeconds.toFixed(1).padStart(5)} s`;
  const tests = `${run.passed} passed${run.skipped.length > 0 ? `, ${run.skipped.length} skipped` : ''}`;
  say(`${verdict} ${times}  ${nameOf(files)} (${tests})`);
  for (const skip of run.skipped) say(`       skipped: ${skip}`);
  if (isLongForm) for (const note of run.notes) say(`       ${note}`);
  if (run.report !== '') say(run.report);
}

async function runOnce(job: TestJob): Promise<TestRun> {
  const run = await runTests(job, signal);
  printResult(job, run);
  times.push(...timesOf(job.files, run));
  return run;
}

/** Counts the final result of a job. */
function count({ files }: TestJob, run: TestRun): void {
  if (storesResults) storeResult(files[0]!, run);
  Object.assign(costs, run.costs);
  counts.passed += run.passed;
  counts.skipped += run.skipped.length;
  failures.push(...run.failures);
  if (process.env['NO_SKIPS'] === '1')
    failures.push(...run.skipped.map((skip) => ({ files, test: `skipped: ${skip}` })));
}

async function runJob(job: TestJob): Promise<void> {
  if (signal.aborted) {
    failures.push({ files: job.files, test: 'not run before the time limit' });
    return;
  }
  const run = await runOnce(job);
  if (mayRepeat(run)) toRepeat.set(job, run);
  else count(job, run);
  for (const file of run.unfinished) await runJob({ ...job, files: [file] });
}

/** Runs a job for the second and last time, alone. */
async function repeat(job: TestJob, first: TestRun): Promise<void> {
  if (signal.aborted) return count(job, first);
  repeats.push(...first.failures.map((failure) => `repeated after ${failure.fault}: ${titled(failure)}`));
  const second = await runOnce({ ...job, weight: 'alone' });
  count(job, second);
  for (const file of second.unfinished) await runJob({ ...job, files: [file] });
}

const loads = [loadPerProcessor()];
setInterval(() => loads.push(loadPerProcessor()), 5_000).unref();

say(`Running ${files.length} files. Short ones share a process, and are reported together when it ends.`);
await withFillers(jobsOf(files, isLongForm), thisMachine(), runJob);
for (const [job, first] of toRepeat) await repeat(job, first);

say('');
// A file outside of the project has no cost.
if (isAsInCi && !files.some((file) => isAbsolute(file))) storeCosts(costs);
const totals = addToTotals(process.env['TEST_TOTALS'], {
  ...counts,
  failures: failures.map((failure) => ({ text: titled(failure), command: commandOf(failure) })),
  times,
  wallSeconds: (performance.now() - began) / 1000,
  busySeconds: busySeconds() - busyBefore,
});
say(minutesTable(totals));
say('Suites run side by side. "CI share" is the CPU time that a suite should need in CI, and fails no run.');
say('`make test-costs` lists the most expensive files');
const overloaded = (100 * loads.filter((load) => load >= overloadPerProcessor).length) / loads.length;
say(
  `the load was at most ${Math.max(...loads).toFixed(1)} per processor; overloaded for ${overloaded.toFixed(0)} % of the time`,
);
for (const line of repeats) say(line);
say(verdictOf(totals));
// An exit could cut off a long list of failures that is still on its way into a pipe.
process.stdout.write('', () => process.exit(totals.failures.length > 0 || counts.passed === 0 ? 1 : 0));
