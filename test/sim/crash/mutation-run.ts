// Looks for a planted bug with power cuts of the log store. A seed is one cut, so that a control run is short: seeds 1 to 60 cut the
// workload 1, seeds 61 to 120 the workload 2, and so on. A word names a story that runs in place of a workload.

import type { Simulation } from '../../support/mutation/simulation-process.ts';
import { type CutRun, cutRunsOf } from './cut-runs.ts';
import './omitted-call.ts';
import { stories } from './stories.ts';

const cutsPerWorkload = 60;
const runsByWorkload = new Map<number, readonly CutRun[]>();

export const run: Simulation = async (seed, words) => {
  const story = Object.values(stories).find(({ name }) => name === words[0]);
  if (story !== undefined) return story(seed);
  const workload = Math.ceil(seed / cutsPerWorkload);
  const runs = runsByWorkload.get(workload) ?? (await cutRunsOf(workload, cutsPerWorkload));
  runsByWorkload.set(workload, runs);
  // A short workload has fewer cuts.
  await runs[(seed - 1) % cutsPerWorkload]?.({ cuts: 0, recoveries: 0, bypassedBytes: 0 });
};
