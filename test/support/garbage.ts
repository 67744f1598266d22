/** Finds the objects that something still keeps in memory. */
import { setImmediate as turn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Returns the index of each reference whose target survives a full collection. */
export async function survivorsOf(references: readonly WeakRef<object>[]): Promise<number[]> {
  // A WeakRef keeps its target until the end of the turn.
  await turn();
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return references.flatMap((reference, at) => (reference.deref() === undefined ? [] : [at]));
}
