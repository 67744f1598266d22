/** Property tests with a fixed seed: a run checks the same inputs each time, so a counterexample cannot vanish. */
import fc from 'fast-check';
import { propertySeed } from './seed.ts';

/** Checks `property` with `runs` inputs. A failure has the smallest counterexample as its cause. */
export function assertProperty<T>(property: fc.IProperty<T>, runs = 100): void {
  const seed = propertySeed();
  try {
    fc.assert(property, { seed, numRuns: runs });
  } catch (cause) {
    throw new Error(`the property does not hold; replay it with CAUDAL_SEED=${seed}`, { cause });
  }
}

/** Like `assertProperty`, for a property that waits. */
export async function assertAsyncProperty<T>(property: fc.IAsyncProperty<T>, runs = 100): Promise<void> {
  const seed = propertySeed();
  try {
    await fc.assert(property, { seed, numRuns: runs });
  } catch (cause) {
    throw new Error(`the property does not hold; replay it with CAUDAL_SEED=${seed}`, { cause });
  }
}
