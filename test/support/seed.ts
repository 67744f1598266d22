/** Seeds of randomised tests. `CAUDAL_SEED=n` repeats a run. */

/** CAUDAL_SEED, or a random number. The runner draws it for all files, so that a repeated file has the seed of its first run. */
export const freshSeed = (): number =>
  seedOfRun(seedIn('TEST_FRESH_SEED', Math.floor(Math.random() * 2 ** 32)));

/** The seed of the property tests (property.ts): CAUDAL_SEED, or always the same number. */
export const propertySeed = (): number => seedOfRun(1);

/** CAUDAL_SEED, or `fallback`. */
export const seedOfRun = (fallback: number): number => seedIn('CAUDAL_SEED', fallback);

/** A loop from a seed that is no number would run nothing, and pass. */
function seedIn(variable: string, fallback: number): number {
  const given = process.env[variable];
  if (given === undefined) return fallback;
  if (!/^\d+$/.test(given)) throw new Error(`the seed must be a whole number from 0 on, not "${given}"`);
  return Number(given);
}
