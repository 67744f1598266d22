// Looks for a planted bug in a cluster with a tiered topic. The words may name the kinds of random faults.

export { run } from './run.ts';
