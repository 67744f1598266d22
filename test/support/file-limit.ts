/**
 * Loaded into the process of each test file (scripts/run-tests.ts). If the process still runs after `TEST_FILE_LIMIT_MS`, it exits
 * with an error that names its active resources. The timeouts of the tests do not cover this: all of them may have passed, while a
 * resource that one left open keeps the process alive.
 *
 * The process also prints its id, so that the runner can kill it if its event loop no longer runs (scripts/tests/test-run.ts).
 * It prints a line for each Violation, so that the runner does not repeat a file in which another error has hidden one.
 */
import { writeSync } from 'node:fs';
import { cpuSeconds } from './cpu-time.ts';
import { violations } from './violation.ts';

const limitMs = Number(process.env['TEST_FILE_LIMIT_MS']);

console.error(`test process ${process.pid}`);
violations.subscribe((violation) => console.error(`test process saw a ${String(violation).split('\n')[0]}`));
process.on('exit', () => writeSync(2, `test process used ${cpuSeconds().toFixed(1)} s of CPU time\n`));
setTimeout(() => {
  const kept = process.getActiveResourcesInfo().join(', ');
  console.error(`the process did not end in ${limitMs} ms; it waits for: ${kept}`);
  process.exit(1);
}, limitMs).unref();
