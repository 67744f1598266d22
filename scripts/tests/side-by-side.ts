/** Runs jobs concurrently: as many as keep the processors busy, because most tests wait most of the time. */
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** A processor that is idle for this share of the time has room for another job. */
const idleShare = 0.6;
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
    const run: Promise<void> = work(job).finally(() => running.delete(run));
    running.add(run);
  }
  await Promise.all(running);
}

export interface Job {
  /** The job only computes, and must get a low priority. It then uses the time in which the other jobs all wait. */
  readonly isFiller: boolean;
  /** Only a filler may run beside it. */
  readonly isAlone: boolean;
}

/**
 * Runs the jobs that must be alone, and then those that share the machine, like `sideBySide`. One filler at a time runs beside both
 * groups. When both have ended, a filler runs on each processor.
 */
export async function withFillers<J extends Job>(
  all: readonly J[],
  machine: Machine,
  work: (job: J) => Promise<void>,
): Promise<void> {
  const { fillers = [], alone = [], shared = [] } = Object.groupBy(all, groupOf);
  const left = fillers.values();
  const fill = async (): Promise<void> => {
    for (const job of left) await work(job);
  };
  const others = async (): Promise<unknown> => {
    for (const job of alone) await work(job);
    await sideBySide(shared, machine, work);
    return Promise.all(Array.from({ length: machine.least - 1 }, fill));
  };
  await Promise.all([fill(), others()]);
}

function groupOf({ isFiller, isAlone }: Job): 'fillers' | 'alone' | 'shared' {
  if (isFiller) return 'fillers';
  return isAlone ? 'alone' : 'shared';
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
