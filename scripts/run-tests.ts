/**
 * Runs test suites, and prints the counts in the last line.
 *
 *   node scripts/run-tests.ts quick      what `make test` runs; `rest`: the other tests that are due (scripts/tests/rotation.ts)
 *   node scripts/run-tests.ts NAME...    whole suites by name (scripts/tests/suites.ts)
 *   node scripts/run-tests.ts FILE...    single test files
 *
 * A failed test fails the run, and a broken guarantee of the product (test/support/violation.ts) ends it at once. A file runs a second time
 * only if each of its failures is a named fault of the machine (test/support/machine-fault.ts). It then runs alone and with the same seed,
 * at the end, and the summary names the fault.
 *
 * TEST_ROTATION=off makes all files due. NO_SKIPS=1 makes a skipped test a failure, for machines on which everything is installed.
 * TEST_TOTALS names a file in which consecutive runs add up their counts.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { loadPerProcessor, overloadPerProcessor } from '../test/support/machine-fault.ts';
import { freshSeed, propertySeed } from '../test/support/seed.ts';
import { isDue, recentlyChanged } from './tests/rotation.ts';
import { thisMachine, withFillers } from './tests/side-by-side.ts';
import { jobsOf, suites, type TestJob } from './tests/suites.ts';
import { type Failure, mayRepeat } from './tests/test-results.ts';
import { runTests, type TestRun } from './tests/test-run.ts';

/** Time limit of the run. Tests that have not ended by then fail, so that the counts are still printed. */
const runLimitMs = 72 * 60_000;

const asked = process.argv.slice(2);
const names = ['quick', 'rest', ...suites.map(({ name }) => name)];
const askedFiles = asked.filter((name) => /\.test\.\w+$/.test(name) && existsSync(name));
const unknown = asked.filter((name) => !names.includes(name) && !askedFiles.includes(name));
if (asked.length === 0 || unknown.length > 0) {
  console.error(`no such suite or file: ${unknown.join(', ')}; the suites are ${names.join(', ')}`);
  process.exit(2);
}

// A fault of one seed must also fail the repeat.
process.env['TEST_FRESH_SEED'] = String(freshSeed());

const began = performance.now();
const counts = { passed: 0, skipped: 0 };
const secondsOf = new Map<string, number>();
const toRepeat = new Map<TestJob, TestRun>();
const repeats: string[] = [];
const failures: Failure[] = [];
const ended = new AbortController();
const signal = AbortSignal.any([ended.signal, AbortSignal.timeout(runLimitMs)]);

const say = (text: string): void => void process.stdout.write(`${text}\n`);
const titled = ({ file, test, reason }: Failure): string =>
  `${file}: ${test}${reason === undefined ? '' : `\n  ${reason}`}`;

function printResult(suite: string, files: readonly string[], run: TestRun): void {
  const verdict = run.failures.length === 0 ? 'ok    ' : 'FAILED';
  const what = files.length === 1 ? files[0] : `${files.length} files`;
  const tests = `${run.passed} passed${run.skipped.length > 0 ? `, ${run.skipped.length} skipped` : ''}`;
  say(`${verdict} ${run.seconds.toFixed(1).padStart(6)} s, CPU ${run.cpuSeconds.toFixed(1).padStart(5)} s  ${suite}: ${what} (${tests})`);
  for (const skip of run.skipped) say(`       skipped: ${skip}`);
  if (run.report !== '') say(run.report);
  secondsOf.set(suite, (secondsOf.get(suite) ?? 0) + run.seconds);
}

/** Counts the final result of a job. */
function count(run: TestRun): void {
  counts.passed += run.passed;
  counts.skipped += run.skipped.length;
  failures.push(...run.failures);
  if (!run.hasViolation) return;
  say('A guarantee of the product is broken: the run ends here.');
  ended.abort();
}

async function runJob(job: TestJob): Promise<void> {
  if (signal.aborted) {
    failures.push(...job.files.map((file) => ({ file, test: 'not run' })));
    return;
  }
  const run = await runTests(job, signal);
  printResult(job.suite, job.files, run);
  if (mayRepeat(run)) toRepeat.set(job, run);
  else count(run);
}

/** Runs a job for the second and last time, alone. */
async function repeat(job: TestJob, first: TestRun): Promise<void> {
  if (signal.aborted) return count(first);
  repeats.push(...first.failures.map((failure) => `repeated after ${failure.fault}: ${titled(failure)}`));
  const run = await runTests({ ...job, isFiller: false }, signal);
  printResult('repeat', job.files, run);
  count(run);
}

type Totals = typeof counts & { readonly failed: number };

/** Returns the sum of the counts of this run and of earlier runs with the same file in TEST_TOTALS. */
function total(): Totals {
  const own = { ...counts, failed: failures.length };
  const file = process.env['TEST_TOTALS'];
  if (file === undefined) return own;
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  const before = text === '' ? { passed: 0, failed: 0, skipped: 0 } : (JSON.parse(text) as Totals);
  const sum = {
    passed: before.passed + own.passed,
    failed: before.failed + own.failed,
    skipped: before.skipped + own.skipped,
  };
  writeFileSync(file, JSON.stringify(sum));
  return sum;
}

const loads = [loadPerProcessor()];
setInterval(() => loads.push(loadPerProcessor()), 5_000).unref();

const jobOfFile = (file: string): TestJob => ({
  suite: 'files',
  files: [file],
  isSimulated: false,
  isFiller: false,
  isAlone: false,
});
const day = 0;
const changed = recentlyChanged('.');
const everyJob = jobsOf(asked, () => true);
const dueJobs =
  process.env['TEST_ROTATION'] === 'off' ? everyJob : jobsOf(asked, (path) => isDue(path, day, changed));
await withFillers([...dueJobs, ...askedFiles.map(jobOfFile)], thisMachine(), runJob);
for (const [job, first] of toRepeat) await repeat(job, first);

say('');
for (const [suite, seconds] of secondsOf) say(`${seconds.toFixed(0).padStart(5)} s  ${suite}`);
say(
  `${((performance.now() - began) / 1000).toFixed(0).padStart(5)} s  in total; the suites ran concurrently`,
);
const overloaded = (100 * loads.filter((load) => load >= overloadPerProcessor).length) / loads.length;
say(
  `the load was at most ${Math.max(...loads).toFixed(1)} per processor; overloaded for ${overloaded.toFixed(0)} % of the time`,
);
say(
  `the seed of the property tests was ${propertySeed()}, that of the other randomised tests ${freshSeed()}`,
);
if (dueJobs.length < everyJob.length)
  say(
    `${everyJob.length - dueJobs.length} files of rotating suites were not due on day ${day}; TEST_ROTATION=off runs them too`,
  );
for (const line of repeats) say(line);
for (const failure of failures) say(`failed: ${titled(failure)}`);
const { passed, failed, skipped } = total();
say(`${passed} passed, ${failed} failed, ${skipped} skipped`);
const hasSkips = process.env['NO_SKIPS'] === '1' && counts.skipped > 0;
process.exit(failures.length > 0 || hasSkips || counts.passed === 0 ? 1 : 0);
