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

/**
 * Runs `jobs` like `sideBySide`, and one of `fillers` at a time beside them. Fillers only compute, and `work` must give them a low
 * priority: they use the time in which the other jobs all wait. After the last of `jobs`, a filler runs on each processor.
 */
export async function withFillers<J>(
  { jobs, fillers }: { readonly jobs: readonly J[]; readonly fillers: readonly J[] },
  machine: Machine,
  work: (job: J) => Promise<void>,
): Promise<void> {
  const left = fillers.values();
  const fill = async (): Promise<void> => {
    for (const job of left) await work(job);
  };
  const others = async (): Promise<unknown> => {
    await sideBySide(jobs, machine, work);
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
