/** kcat, the command-line client over librdkafka. Tests that use it need `skipWithout('kcat')`. */
import { type Output, run, type RunOptions } from '../process.ts';

export const kcat = (args: readonly string[], options: RunOptions = {}): Promise<Output> =>
  run('kcat', args, options);
