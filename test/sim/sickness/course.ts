/** Lets the troubles of a plan happen, and cures them. The result says what the user may expect of that time. */
import type { Period } from './checks.ts';
import { harmless } from './harmless.ts';
import type { SicknessPlan } from './plan.ts';
import { secondEvents } from './second-events.ts';
import type { LostRole, SickCluster } from './sick-cluster.ts';
import { type Cure, type Sickness, sicknesses } from './sicknesses.ts';
import type { TimedWriter } from './timed-writer.ts';

/** A true reason to name one of these brokers. */
export interface Culprit {
  readonly ids: readonly number[];
  readonly part: Sickness['part'] | 'person';
}

export interface Course extends Period {
  readonly text: string;
  /** The first is the sickness of the plan. */
  readonly culprits: readonly Culprit[];
  /** In these periods, writes are as fast as before, and the status names the first culprit. */
  readonly normal: readonly Period[];
  /** In these periods, writes may be slow, but they go on. */
  readonly working: readonly Period[];
  /** How often a broker may lose this role. */
  allowed(loss: LostRole): number;
}

/** Time for a restart or the end of a session, and for a new controller to judge. */
const secondEventMs = 20_000;

function infect(
  cluster: SickCluster,
  name: string,
  id: number,
  severity: number,
): Culprit & { readonly cure: Cure } {
  const { world, ids } = cluster;
  const sickness = sicknesses[name]!;
  const others = world.prng.shuffle(ids.filter((one) => one !== id));
  // A bad link to the active controller is the case in which that controller is sick.
  others.sort((a, b) => Number(a === cluster.controller) - Number(b === cluster.controller));
  const peers = others.map((one) => cluster.server(one));
  const sick = sickness.isOfPair ? [id, others[0]!] : [id];
  cluster.note(`${name} of ${sick.join('+')}`);
  return {
    ids: sick,
    part: sickness.part,
    cure: sickness.begin({ world, server: cluster.server(id), peers, severity }),
  };
}

async function withSickness(cluster: SickCluster, plan: SicknessPlan, id: number): Promise<Course> {
  const { world, nowMs: fromMs } = cluster;
  const { trouble, severity, second } = plan;
  const toMs = fromMs + plan.durationMs;
  const first = infect(cluster, trouble, id, severity);
  const normalMs = fromMs + (sicknesses[trouble]!.normalAfterMs ?? Infinity);
  const text = `${trouble} of ${first.ids.join('+')}`;
  if (second === undefined) {
    await world.sleep(plan.durationMs);
    first.cure();
    // A poor link works at times, so its broker gets further chances. A stale name begins with a stop.
    const allowed = (): number => (normalMs === Infinity ? 3 : trouble === 'stale-name' ? 2 : 1);
    return {
      fromMs,
      toMs,
      text,
      culprits: [first],
      normal: [{ fromMs: normalMs, toMs }],
      working: [{ fromMs, toMs }],
      allowed,
    };
  }
  await world.sleep(world.prng.below(15_000));
  const secondMs = cluster.nowMs;
  const event = secondEvents[second];
  const other = world.prng.pick(cluster.ids.filter((one) => event !== undefined || one !== id));
  if (event !== undefined) cluster.note(`${second} of ${other}`);
  // For its peers, a broker that has died is at first only silent.
  const next: Culprit & { readonly cure: () => void | Promise<unknown> } =
    event === undefined
      ? infect(cluster, second, other, severity)
      : {
          ids: [other],
          part: second === 'demotion' ? 'person' : 'network',
          cure: event(cluster, other),
        };
  await world.sleep(toMs - secondMs);
  first.cure();
  await next.cure();
  const later = [{ fromMs: secondMs + secondEventMs, toMs }];
  const hasOneFault = second === 'restart' || (second === 'death' && first.ids.includes(other));
  const canStandIn = trouble === 'slow-disk' || first.part === 'clock';
  return {
    fromMs,
    toMs,
    text: `${text} and ${second} of ${other}`,
    culprits: [first, next],
    normal: [{ fromMs: normalMs, toMs: secondMs }, ...(hasOneFault && normalMs < Infinity ? later : [])],
    working: canStandIn && event !== undefined ? later : [],
    allowed: () => 4,
  };
}

export async function takeCourse(
  cluster: SickCluster,
  plan: SicknessPlan,
  writers: readonly TimedWriter[],
): Promise<Course> {
  const { world, ids, nowMs: fromMs } = cluster;
  const { trouble, severity } = plan;
  const id = world.prng.pick(ids.filter((one) => (one === cluster.controller) === plan.isOnController));
  if (trouble in sicknesses) return withSickness(cluster, plan, id);
  const text = `${trouble} of ${id}`;
  cluster.note(text);
  await harmless[trouble]!({ cluster, writers, id, severity, endMs: fromMs + plan.durationMs });
  const allowed = (loss: LostRole): number => {
    // A paused follower holds up writes, so its leader may go on without it.
    if (trouble === 'short-pauses') return loss.role === 'leader' ? 0 : Infinity;
    const isOfRestart = loss.id === id || (loss.role === 'leader' && loss.partition === id - 1);
    return trouble === 'catch-up' && isOfRestart ? 1 : 0;
  };
  const period = { fromMs, toMs: cluster.nowMs };
  return { ...period, text, culprits: [], normal: [], working: [period], allowed };
}
