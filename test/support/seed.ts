/** Seeds of randomised tests. `CAUDAL_SEED=n` repeats a run. */

/** CAUDAL_SEED, or a random number. The runner draws it for all files, so that a repeated file has the seed of its first run. */
export const freshSeed = (): number =>
  seedOfRun(countOfRun('TEST_FRESH_SEED', Math.floor(Math.random() * 2 ** 32)));

/** The seed of the property tests (property.ts): CAUDAL_SEED, or always the same number. */
export const propertySeed = (): number => seedOfRun(1);

/** CAUDAL_SEED, or `fallback`. */
export const seedOfRun = (fallback: number): number => countOfRun('CAUDAL_SEED', fallback);

/** The number in the environment variable `name`, or `fallback`. */
export const countOfRun = (name: string, fallback: number): number => Number(process.env[name] ?? fallback);
