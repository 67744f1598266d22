/**
 * The process behind `SimulationProcess`. Its argument is the URL of a folder. It plants the bug that CAUDAL_MUTANT names, if any, from
 * `mutants.ts` of this folder. Then it calls `run` of `mutation-run.ts` for each message, and responds with the outcome.
 */
import assert from 'node:assert/strict';
import { type Mutant, type PlantedBug, plantBug } from './planted-bug.ts';
import { failureOf } from './failure.ts';
import type { Outcome, Simulation, Trial } from './simulation-process.ts';

const folder = process.argv[2]!;
const name = process.env['CAUDAL_MUTANT'];
const load = async <T>(file: string): Promise<T> => (await import(new URL(file, folder).href)) as T;

if (name !== undefined) {
  const { mutants } = await load<{ readonly mutants: readonly (PlantedBug | Mutant)[] }>('mutants.ts');
  const bug = mutants.find((one) => one.name === name);
  assert.ok(bug, `no mutant is called ${name}`);
  // `mutation-run.ts` plants a bug that has no `file`.
  if ('file' in bug) plantBug(bug);
}
// An error up to here ends the process, so a broken setup never looks like a failed check.
const { run } = await load<{ readonly run: Simulation }>('mutation-run.ts');

const respond = (outcome: Outcome): void => void process.send!(outcome);
const fail = (error: unknown): void => respond({ failure: failureOf(error) });

async function runTrial({ seed, words }: Trial): Promise<void> {
  await run(seed, words);
  // Node reports unhandled rejections at the end of a turn. They belong to this seed.
  setImmediate(() => respond({}));
}

// Checks in background work have no caller that awaits them.
process.on('uncaughtException', fail);
process.on('message', (trial: Trial) => void runTrial(trial).catch(fail));
process.on('disconnect', () => process.exit());
