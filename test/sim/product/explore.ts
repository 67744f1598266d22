/**
 * Runs new seeds for some minutes, and goes on after a failure: `node test/sim/product/explore.ts FIRST_SEED MINUTES [WORD…]`. It prints a
 * line for each seed, and the timeline of each failure.
 */
import { run } from './run.ts';

const [first = '1', minutes = '0', ...words] = process.argv.slice(2);
const endMs = performance.now() + Number(minutes) * 60_000;
let seed = Number(first);
let failures = 0;
do {
  try {
    const { simulatedMs, acknowledgements } = await run(seed, words);
    console.log(`seed ${seed} passes: ${Math.round(simulatedMs / 1_000)} s, ${acknowledgements} records`);
  } catch (error) {
    failures++;
    const { message, cause } = error as Error;
    console.log(`seed ${seed} FAILS: ${message}\n${cause instanceof Error ? cause.stack : ''}`);
  }
  seed++;
} while (performance.now() < endMs);
console.log(`${seed - Number(first)} seeds, ${failures} failures`);
process.exitCode = failures > 0 ? 1 : 0;
