/**
 * Calls a function in a worker thread. An uncaught error then names its input. And `node --test` tracks only the promises of the main
 * thread, which costs a long simulation a third of its time.
 */
import { inspect } from 'node:util';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { Violation } from './violation.ts';

interface Job {
  readonly module: string;
  readonly calls: readonly { readonly name: string; readonly input: unknown }[];
}

/** Calls `work` for one input after the other. `module` is the URL of the file that exports it. Results and errors are copied. */
export function mapInOwnThread<Input, Result>(
  module: string,
  work: (input: Input) => Promise<Result>,
  inputs: readonly Input[],
): Promise<Result[]> {
  return callInOwnThread(
    module,
    inputs.map((input) => [work, input] as const),
  );
}

/** The same for several functions of one module. They share a thread, because each new one loads and optimizes the code again. */
export function callInOwnThread<Input, Result>(
  module: string,
  calls: readonly (readonly [work: (input: Input) => Promise<Result>, input: Input])[],
): Promise<Result[]> {
  const job: Job = { module, calls: calls.map(([{ name }, input]) => ({ name, input })) };
  return new Promise((resolve, reject) => {
    new Worker(import.meta.filename, { workerData: job })
      .on('message', resolve)
      .on('error', reject)
      .on('exit', (code) => reject(new Error(`the thread ended with code ${code} and without results`)));
  });
}

if (import.meta.main) {
  const { module, calls } = workerData as Job;
  const exported = (await import(module)) as Record<string, (input: unknown) => unknown>;
  const results: unknown[] = [];
  // An error in a timer or in a promise that nobody awaits bypasses `work`, so it would not name the seed.
  const onCrash = (cause: unknown): never => {
    const { name, input } = calls[results.length]!;
    throw new Violation(`${name}(${inspect(input)}) has crashed`, { cause });
  };
  process.on('uncaughtException', onCrash);
  try {
    for (const { name, input } of calls) results.push(await exported[name]!(input));
  } finally {
    process.off('uncaughtException', onCrash);
  }
  parentPort!.postMessage(results);
}
