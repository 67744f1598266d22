/**
 * Runs several test files in one process. So they load their common modules only once, which takes most of the time of a short test.
 * The runner passes the files as arguments. Only files without global state may run together.
 */
import { before, suite, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { cpuSeconds } from '../../test/support/cpu-time.ts';

let countedSeconds = 0;

// Node runs the `after` hooks as soon as no test is left. Without this wait, that can be before the next file has added its tests.
const loaded = Promise.withResolvers<void>();
before(() => loaded.promise);
for (const file of process.argv.slice(2)) {
  // An error that ended this loop would leave the hook above waiting until the time limit.
  await import(pathToFileURL(file).href).catch(
    (error: unknown) => void test('the file loads', () => Promise.reject(error as Error)),
  );
  // Tests run in the order of their declaration, so this empty suite runs after the tests of the file. test-results.ts reads its name.
  void suite(`end of ${file}`, () => before(() => printCost(file)));
}
// The files share the cost of loading, because most modules serve all of them.
countedSeconds = cpuSeconds();
const loadSeconds = countedSeconds / process.argv.slice(2).length;
loaded.resolve();

function printCost(file: string): void {
  const seconds = cpuSeconds() - countedSeconds;
  countedSeconds += seconds;
  console.error(`test file ${file} used ${(loadSeconds + seconds).toFixed(2)} s of CPU time`);
}
