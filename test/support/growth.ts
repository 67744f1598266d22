/**
 * Asserts that the time of some work grows linearly with the size of its input, not quadratically. One large input is compared with
 * many small ones of the same total size, in the same run. Both take about the same time, so other programs delay both in the same way.
 */
import assert from 'node:assert/strict';

const factor = 16;
/** Work of n log n takes up to 4 times as long on the large input, because of garbage to collect; work of n² takes 16 times as long. */
const ratioMax = 7;
const roundsMin = 3;
const roundsMax = 12;

/** Prepares an input of `count` elements and returns the work on it. Only the work is measured. */
export type Prepare = (count: number) => (() => unknown) | Promise<() => unknown>;

/** Returns the time of the work on `inputs` inputs of `count` elements each. */
async function timeOf(prepare: Prepare, count: number, inputs: number): Promise<number> {
  const works: (() => unknown)[] = [];
  for (let one = 0; one < inputs; one++) works.push(await prepare(count));
  const began = performance.now();
  for (const work of works) await work();
  return performance.now() - began;
}

/** Fails if the work on `count` elements takes far longer than that on the same number of elements in small inputs. */
export async function assertGrowsLinearly(count: number, prepare: Prepare): Promise<void> {
  const smallCount = Math.floor(count / factor);
  // The first run compiles the code.
  await timeOf(prepare, smallCount, 1);
  let small = Infinity;
  let large = Infinity;
  for (let round = 1; round <= roundsMax; round++) {
    // The shortest times count: a busy machine only makes them longer.
    small = Math.min(small, await timeOf(prepare, smallCount, factor));
    large = Math.min(large, await timeOf(prepare, count, 1));
    if (round >= roundsMin && large <= small * ratioMax) return;
  }
  const smallInputs = `${factor} times ${smallCount}`;
  assert.fail(`${count} elements take ${large.toFixed(1)} ms, ${smallInputs} take ${small.toFixed(1)} ms`);
}
