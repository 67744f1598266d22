/**
 * Calls a function in a worker thread. The test runner tracks each promise of its own thread, which costs a long simulation a third of its
 * time.
 */
import { inspect } from 'node:util';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { Violation } from './violation.ts';

interface Call {
  readonly module: string;
  readonly name: string;
  readonly inputs: readonly unknown[];
}

/** Calls `work` for one input after the other. `module` is the URL of the file that exports it. Results and errors are copied. */
export function mapInOwnThread<Input, Result>(
  module: string,
  work: (input: Input) => Promise<Result>,
  inputs: readonly Input[],
): Promise<Result[]> {
  const call: Call = { module, name: work.name, inputs };
  return new Promise((resolve, reject) => {
    new Worker(import.meta.filename, { workerData: call })
      .on('message', resolve)
      .on('error', reject)
      .on('exit', (code) => reject(new Error(`the thread ended with code ${code} and without results`)));
  });
}

if (import.meta.main) {
  const { module, name, inputs } = workerData as Call;
  const exported = (await import(module)) as Record<string, (input: unknown) => unknown>;
  const results: unknown[] = [];
  // An error in a timer or in a promise that nobody awaits bypasses `work`, so it would not name the seed.
  const onCrash = (cause: unknown): never => {
    throw new Violation(`${name}(${inspect(inputs[results.length])}) has crashed`, { cause });
  };
  process.on('uncaughtException', onCrash);
  try {
    for (const input of inputs) results.push(await exported[name]!(input));
  } finally {
    process.off('uncaughtException', onCrash);
  }
  parentPort!.postMessage(results);
}
