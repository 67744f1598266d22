/** The length of a test. CI runs the short form of each test. `make long SCALE=n` sets TEST_SCALE, and so runs the long form. */

const given = process.env['TEST_SCALE'];
const scale = Number(given ?? 1);
if (!(scale > 0 && scale < Infinity)) throw new Error(`the scale must be a number above 0, not "${given}"`);

/** True under `make long`. Tests then also run the variants that repeat a proof with another client, version or mode. */
export const isLongForm: boolean = given !== undefined;

/** `few` in CI, and `all` in the long form: a count, or a list of variants. */
export const inCi = <T>(few: T, all: T): T => (isLongForm ? all : few);

/** The number of rounds, kills or inputs of a test that has `count` of them in CI. */
export const scaled = (count: number): number => Math.ceil(count * scale);

/** The number of seeds of a test that has `count` of them in CI. CAUDAL_SEED without a scale replays one seed. */
export const seedCount = (count: number): number =>
  process.env['CAUDAL_SEED'] !== undefined && !isLongForm ? 1 : scaled(count);

/** The variables that are set, and give the tests another seed or another program. */
export const overrides: readonly string[] = ['CAUDAL_SEED', 'CAUDAL_PEER', 'CAUDAL_COMMAND'].filter(
  (name) => name in process.env,
);

/** False if a scale or a seed changes the length of the tests, or if another program replaces the product. */
export const isAsInCi: boolean = !isLongForm && overrides.length === 0;
