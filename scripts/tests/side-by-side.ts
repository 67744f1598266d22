/** Runs jobs concurrently: as many as keep the processors busy, because most tests wait most of the time. */
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** A processor that is idle for this share of the time has room for another job. */
const idleShare = 0.5;
const measureMs = 1_000;

export interface Machine {
  /** At least this number of jobs runs concurrently. */
  readonly least: number;
  /** At most this number, because jobs that wait now may all need a processor later. */
  readonly most: number;
  /** Measures for a moment whether the processors have room for another job. */
  readonly hasRoom: () => Promise<boolean>;
}

export function thisMachine(): Machine {
  const cores = cpus().length;
  return { least: cores, most: 2 * cores + 1, hasRoom };
}

/** Starts the jobs in order. Resolves when all of them have ended. */
export async function sideBySide<J>(
  jobs: readonly J[],
  machine: Machine,
  work: (job: J) => Promise<void>,
): Promise<void> {
  const { least, most } = machine;
  const running = new Set<Promise<void>>();
  for (const job of jobs) {
    while (running.size >= least) {
      const hasRoomNow = await Promise.race([machine.hasRoom(), ...running]);
      if (hasRoomNow === true && running.size < most) break;
    }
    const run = work(job).finally(() => running.delete(run));
    running.add(run);
  }
  await Promise.all(running);
}

async function hasRoom(): Promise<boolean> {
  const before = idleMs();
  const began = performance.now();
  await sleep(measureMs);
  return idleMs() - before > idleShare * (performance.now() - began);
}

/** The time for which the processors were idle, summed over all of them. Programs of low priority give way, so their time counts too. */
function idleMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.idle + times.nice, 0);
}
