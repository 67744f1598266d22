/**
 * Runs test suites, and prints the counts in the last line.
 *
 *   node scripts/run-tests.ts quick      what `make test` runs; `rest`: all other tests
 *   node scripts/run-tests.ts NAME...    whole suites by name (scripts/tests/suites.ts)
 *
 * A broken guarantee of the product (test/env/violation.ts) ends the run at once. A file with any other failure runs once more,
 * alone and with the same seed, at the end. If it passes then, its tests are reported as unstable and the run passes.
 *
 * NO_SKIPS=1 makes a skipped test a failure, for machines on which everything is installed. TEST_TOTALS names a file in which
 * consecutive runs add up their counts.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { freshSeed } from '../test/env/seed.ts';
import { thisMachine, withFillers } from './tests/side-by-side.ts';
import { jobsOf, suites, type TestJob } from './tests/suites.ts';
import { type Failure, runTests, type TestRun } from './tests/test-run.ts';

/** Time limit of the run. Tests that have not ended by then fail, so that the counts are still printed. */
const runLimitMs = 60 * 60_000;

const asked = process.argv.slice(2);
const names = ['quick', 'rest', ...suites.map(({ name }) => name)];
const unknown = asked.filter((name) => !names.includes(name));
if (asked.length === 0 || unknown.length > 0) {
  console.error(`no such suite: ${unknown.join(', ')}; there are ${names.join(', ')}`);
  process.exit(2);
}

// A fault of one seed must also fail the second try.
process.env['TEST_FRESH_SEED'] = String(freshSeed());

const began = performance.now();
const counts = { passed: 0, skipped: 0 };
const secondsOf = new Map<string, number>();
const toRepeat = new Map<string, readonly Failure[]>();
const unstable: Failure[] = [];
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
  say(`${verdict} ${run.seconds.toFixed(1).padStart(6)} s  ${suite}: ${what} (${tests})`);
  for (const skip of run.skipped) say(`       skipped: ${skip}`);
  if (run.report !== '') say(run.report);
  secondsOf.set(suite, (secondsOf.get(suite) ?? 0) + run.seconds);
}

async function runJob(job: TestJob): Promise<void> {
  if (signal.aborted) {
    failures.push(...job.files.map((file) => ({ file, test: 'not run' })));
    return;
  }
  const run = await runTests(job, signal);
  printResult(job.suite, job.files, run);
  counts.passed += run.passed;
  counts.skipped += run.skipped.length;
  if (run.hasViolation) {
    failures.push(...run.failures);
    say('A guarantee of the product is broken: the run ends here.');
    ended.abort();
    return;
  }
  const own = run.failures.filter(({ file }) => job.files.includes(file));
  // The process failed, but none of its tests. Each of its files may be the cause.
  if (own.length < run.failures.length)
    for (const file of job.files) toRepeat.set(file, [{ file, test: 'its process' }]);
  for (const file of new Set(own.map((failure) => failure.file)))
    toRepeat.set(
      file,
      own.filter((failure) => failure.file === file),
    );
}

/** Runs a file for the second time, alone. */
async function retryAlone(file: string, before: readonly Failure[]): Promise<void> {
  if (signal.aborted) {
    failures.push(...before);
    return;
  }
  const run = await runTests({ files: [file], isSimulated: false, isFiller: false }, signal);
  printResult('second try', [file], run);
  failures.push(...run.failures);
  const passedNow = before.filter(({ test }) => !run.failures.some((failure) => failure.test === test));
  counts.passed += passedNow.length;
  if (run.failures.length === 0) unstable.push(...passedNow);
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

const { jobs = [], fillers = [] } = Object.groupBy(jobsOf(asked), (job) =>
  job.isFiller ? 'fillers' : 'jobs',
);
await withFillers({ jobs, fillers }, thisMachine(), runJob);
for (const [file, before] of toRepeat) await retryAlone(file, before);

say('');
for (const [suite, seconds] of secondsOf) say(`${seconds.toFixed(0).padStart(5)} s  ${suite}`);
say(
  `${((performance.now() - began) / 1000).toFixed(0).padStart(5)} s  in total; the suites ran concurrently`,
);
for (const failure of unstable) say(`unstable: ${titled(failure)}`);
for (const failure of failures) say(`failed: ${titled(failure)}`);
const { passed, failed, skipped } = total();
say(`${passed} passed, ${failed} failed, ${skipped} skipped`);
const hasSkips = process.env['NO_SKIPS'] === '1' && counts.skipped > 0;
process.exit(failures.length > 0 || hasSkips || counts.passed === 0 ? 1 : 0);
