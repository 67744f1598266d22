// Runs of a workload that end in a power cut or a kill, and checks of the next start. A first run counts the durable
// effects of one workload. Further runs repeat it and cut the power before, during or after each of them. Sometimes the
// recovery is interrupted too. After each check, the recovered store continues to work and is checked again.

import { Prng } from '../../../common/base/prng.ts';
import { type DurableEffect, type EffectVerdict, SimDisk } from '../world/sim-disk.ts';
import { boot, checkLife, isPowerCut, type Life, newTopics, settle, type Topics } from './store-fixture.ts';
import { Workload } from './store-workload.ts';
import { recoveryJournalName } from '../../../broker/log/files/checkpoint-journal.ts';

export interface CutStatistics {
  cuts: number;
  recoveries: number;
  bypassedBytes: number;
}

const firstLifeSteps = 40;

/** Resolves when `work` ends or the disk dies, whichever is first. */
export async function untilDead(
  disk: SimDisk,
  dead: Promise<void>,
  work: () => Promise<void>,
): Promise<void> {
  const done = work().catch((error: unknown) => {
    if (!isPowerCut(error) && !disk.isDead) throw error;
  });
  await Promise.race([done, dead]);
}

export function cutAt(disk: SimDisk, number: number, verdict: EffectVerdict): Promise<void> {
  return new Promise((resolve) => {
    disk.onDurableEffect((effect: DurableEffect) => {
      if (effect.number !== number) return 'go-on';
      setImmediate(resolve);
      return verdict;
    });
  });
}

interface Ended {
  readonly disk: SimDisk;
  readonly topics: Topics;
  readonly effects: number;
  readonly bypassedBytes: number;
}

/** Runs one workload on an empty disk. Without `cut`, it ends with a clean shutdown. */
async function runWorkload(
  seed: number,
  cut: { number: number; verdict: EffectVerdict } | undefined,
  bypassBytes: number,
): Promise<Ended> {
  const prng = new Prng(seed);
  const disk = new SimDisk({ prng: prng.fork() });
  disk.faults.writeBack = 0.1;
  const topics = newTopics(prng);
  topics.bypassBytes = bypassBytes;
  const dead = cut === undefined ? new Promise<void>(() => {}) : cutAt(disk, cut.number, cut.verdict);
  let workload: Workload | undefined;
  let life: Life | undefined;
  await untilDead(disk, dead, async () => {
    life = await boot(disk, topics, prng.fork());
    workload = new Workload(life, prng.fork());
    await workload.run(firstLifeSteps);
    if (!disk.isDead) await workload.stopCleanly();
  });
  await settle(2);
  workload?.noteAcks();
  return {
    disk,
    topics,
    effects: disk.effectCount,
    bypassedBytes: life?.opened.store.bypass.syncedBytes ?? 0,
  };
}

const verdicts = ['cut-before', 'cut-during', 'cut-after'] as const;

/** Returns the disk for the next start: mostly after a power cut, sometimes after a kill, which keeps unsynced data. */
function nextBoot(disk: SimDisk, prng: Prng): SimDisk {
  return prng.chance(0.3) ? disk.afterKill(prng) : disk.survivor(prng);
}

/** Starts a store on `disk`. Sometimes the recovery is interrupted first; the next one must find the same data. */
async function bootAfterCuts(disk: SimDisk, topics: Topics, prng: Prng): Promise<Life> {
  let current = disk;
  // Release 0.3.0 does not read the journal, so the older points must be enough.
  const journal = `/data/${recoveryJournalName}`;
  if (disk.exists(journal) && prng.chance(0.5)) disk.remove(journal);
  while (prng.chance(0.3)) {
    const dead = cutAt(current, prng.below(12), prng.pick(verdicts));
    await untilDead(current, dead, async () => void (await boot(current, topics, prng.fork())));
    current = nextBoot(current, prng);
  }
  current.onDurableEffect(undefined);
  return boot(current, topics, prng.fork());
}

/**
 * Starts the store after a cut and checks it. Then it continues the workload until a cut or a clean shutdown, and checks the store
 * again. This repeats a few times.
 */
async function recover(ended: Ended, prng: Prng, where: string, statistics: CutStatistics): Promise<void> {
  let { disk } = ended;
  const { topics } = ended;
  for (let lives = prng.between(2, 5), number = 1; number <= lives; number++) {
    const life = await bootAfterCuts(nextBoot(disk, prng), topics, prng);
    disk = life.disk;
    await checkLife(life, number === 1 ? where : `${where}, life ${number}`);
    statistics.recoveries++;
    const workload = new Workload(life, prng.fork());
    const dead = cutAt(disk, disk.effectCount + prng.between(1, 30), prng.pick(verdicts));
    const steps = prng.pick([2, 12, 30]);
    await untilDead(disk, dead, async () => {
      await workload.run(steps);
      if (!disk.isDead && prng.chance(0.5)) await workload.stopCleanly();
    });
    await settle(2);
    workload.noteAcks();
  }
}

/** Repeats a workload with one cut. Rejects at the first violated guarantee. */
export type CutRun = (statistics: CutStatistics) => Promise<void>;

/** Checks the workload of `seed` without a cut. Returns a run for each durable effect, at most `cutsMax`. They do not depend on each other. */
export async function cutRunsOf(
  seed: number,
  cutsMax: number,
  bypassBytes: number = Infinity,
): Promise<readonly CutRun[]> {
  ignorePowerCutErrors();
  const whole = await runWorkload(seed, undefined, bypassBytes);
  const clean = await boot(whole.disk.survivor(new Prng(seed)), whole.topics, new Prng(seed + 1));
  await checkLife(clean, `seed ${seed} after a clean stop`);
  const prng = new Prng(seed ^ 0x5eed);
  const numbers = Array.from({ length: whole.effects }, (_, number) => number);
  while (numbers.length > cutsMax) numbers.splice(prng.below(numbers.length), 1);
  return numbers.map((number) => {
    const verdict = prng.pick(['cut-before', 'cut-during', 'cut-during', 'cut-after'] as const);
    const recoveryPrng = prng.fork();
    return async (statistics) => {
      const ended = await runWorkload(seed, { number, verdict }, bypassBytes);
      statistics.bypassedBytes += ended.bypassedBytes;
      statistics.cuts++;
      await recover(ended, recoveryPrng, `seed ${seed} ${verdict} effect ${number}`, statistics);
    };
  });
}

/** Cuts the workload of one seed after the other, up to this number of cuts. */
export async function cutWorkloads({
  firstSeed,
  cuts,
  bypassBytes,
}: {
  firstSeed: number;
  cuts: number;
  bypassBytes?: number;
}): Promise<CutStatistics> {
  const statistics: CutStatistics = { cuts: 0, recoveries: 0, bypassedBytes: 0 };
  for (let seed = firstSeed; statistics.cuts < cuts; seed++)
    for (const run of await cutRunsOf(seed, cuts - statistics.cuts, bypassBytes)) await run(statistics);
  return statistics;
}

let isIgnoring = false;

/**
 * Code that continues after a power cut fails, as expected. So its unhandled rejections are hidden from Node and its test runner.
 */
export function ignorePowerCutErrors(): void {
  if (isIgnoring) return;
  isIgnoring = true;
  const others = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection');
  process.on('unhandledRejection', (error, promise) => {
    if (isPowerCut(error)) return;
    if (others.length === 0) throw error;
    for (const other of others) other(error, promise);
  });
}
