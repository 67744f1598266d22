/** Runs jobs concurrently: as many as keep the processors busy, because most tests wait most of the time. */
import { availableParallelism, cpus } from 'node:os';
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
  const cores = availableParallelism();
  return { least: cores, most: 2 * cores + 1, hasRoom };
}

/**
 * - `filler`: the job only computes, and has no deadline in real time. It gets a low priority, and uses the time in which others wait.
 * - `light`: the job may run beside any other that is not alone.
 * - `heavy`: the job runs many programs under load. It never runs beside another heavy job.
 * - `alone`: the job keeps all processors busy, and has deadlines in real time. Only a filler runs beside it.
 */
export type Weight = 'filler' | 'light' | 'heavy' | 'alone';

export interface Job {
  readonly weight: Weight;
}

/** Runs the heavy jobs one after the other, and the light jobs beside them. Resolves when all of them have ended. */
export async function sideBySide<J extends Job>(
  jobs: readonly J[],
  machine: Machine,
  work: (job: J) => Promise<void>,
): Promise<void> {
  const { heavy = [], light = [] } = Object.groupBy(jobs, ({ weight }) => weight);
  const runHeavy = async (): Promise<void> => {
    for (const job of heavy) await work(job);
  };
  const running = new Set<Promise<void>>();
  const start = (started: Promise<void>): void => {
    const run: Promise<void> = started.finally(() => running.delete(run));
    running.add(run);
  };
  start(runHeavy());
  for (const job of light) {
    while (running.size >= machine.least) {
      const hasRoomNow = await Promise.race([machine.hasRoom(), ...running]);
      if (hasRoomNow === true && running.size < machine.most) break;
    }
    start(work(job));
  }
  await Promise.all(running);
}

/**
 * Runs the jobs that must be alone, and then the heavy and the light ones, like `sideBySide`. One filler at a time runs beside both
 * groups. When both have ended, a filler runs on each processor.
 */
export async function withFillers<J extends Job>(
  all: readonly J[],
  machine: Machine,
  work: (job: J) => Promise<void>,
): Promise<void> {
  const { filler = [], alone = [] } = Object.groupBy(all, ({ weight }) => weight);
  const left = filler.values();
  const fill = async (): Promise<void> => {
    for (const job of left) await work(job);
  };
  const others = async (): Promise<unknown> => {
    for (const job of alone) await work(job);
    await sideBySide(all, machine, work);
    return Promise.all(Array.from({ length: machine.least - 1 }, fill));
  };
  await Promise.all([fill(), others()]);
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
