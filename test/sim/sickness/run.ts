/** One run: a healthy cluster, its trouble, the cure and the return. The checks follow at the end, so that a run shows all its problems. */
import { SimWorld } from '../world/sim-world.ts';
import { flapping, longestMs, lostRecords, medianMs, seconds, slowWrites } from './checks.ts';
import { harmless } from './harmless.ts';
import { planOf, type SicknessPlan } from './plan.ts';
import { SickCluster } from './sick-cluster.ts';
import { sicknesses } from './sicknesses.ts';
import { TimedWriter } from './timed-writer.ts';

export interface SicknessResult {
  readonly summary: string;
  readonly problems: readonly string[];
  readonly timeline: readonly string[];
}

const returnMsMax = 300_000;

async function play(cluster: SickCluster, plan: SicknessPlan): Promise<Omit<SicknessResult, 'timeline'>> {
  const { world, ids } = cluster;
  const { trouble, severity, durationMs } = plan;
  await cluster.begin();
  const writers = ids.map((_, partition) => new TimedWriter(cluster, partition, plan.pauseMs));
  await world.sleep(world.prng.between(3_000, 5_000));
  const startMs = cluster.nowMs;
  const healthyMs = medianMs(writers, { fromMs: 0, toMs: startMs });
  const id = world.prng.pick(ids.filter((one) => (one === cluster.controller) === plan.isOnController));
  const peers = world.prng.shuffle(ids.filter((one) => one !== id)).map((one) => cluster.server(one));
  const sickness = sicknesses[trouble];
  cluster.note(`${trouble} of broker ${id} begins`);
  const cure = sickness?.begin({ world, server: cluster.server(id), peers, severity });
  await (harmless[trouble]?.({ cluster, writers, id, severity, endMs: startMs + durationMs }) ??
    world.sleep(durationMs));
  cure?.();
  cluster.note('cure');
  const curedMs = cluster.nowMs;
  const problems = flapping(cluster.lostRoles, (loss) =>
    sickness !== undefined || trouble === 'catch-up'
      ? 1
      : trouble === 'short-pauses' && loss.role !== 'leader'
        ? Infinity
        : 0,
  );
  for (const writer of writers) writer.pauseMs = 2_000;
  if (!(await cluster.within(returnMsMax, () => cluster.isWhole)))
    problems.push('the cluster does not become whole after the cure');
  const returnMs = cluster.nowMs - curedMs;
  for (const writer of writers) writer.isFinishing = true;
  await cluster.within(Infinity, () => !writers.some(({ isWaiting }) => isWaiting));
  const period = { fromMs: startMs + (sickness?.normalAfterMs ?? Infinity), toMs: curedMs };
  problems.push(
    ...slowWrites(writers, period, healthyMs).slice(0, 1),
    ...(await lostRecords(cluster, writers)),
  );
  return {
    problems,
    summary: `${trouble} of ${id} at ${seconds(startMs)}, longest write ${seconds(longestMs(writers))}, return ${seconds(returnMs)}`,
  };
}

export async function runSickness(seed: number, words: readonly string[] = []): Promise<SicknessResult> {
  const plan = planOf(seed, words);
  const cluster = new SickCluster(new SimWorld(seed), plan);
  const { timeline } = cluster;
  try {
    return {
      ...(await cluster.world.run(() => play(cluster, plan), plan.durationMs + 2 * returnMsMax)),
      timeline,
    };
  } catch (error) {
    cluster.note((error as Error).stack ?? '');
    return { summary: plan.trouble, problems: [String(error)], timeline };
  }
}
