// Looks for a planted bug of share groups. `run.ts` explains the words.

export { run } from './run.ts';
