// Turns the last verdict of the active controller into sentences, for the status and the readiness.

import { type BrokerProblem, refusesWrites } from '../../common/admin-api/broker-problem.ts';
import type { HealthCheck } from '../../common/admin-api/broker-view.ts';
import {
  type FindingOutcome,
  type HealthFinding,
  isCauseGone,
  isDemotion,
  isPartialDemotion,
} from '../core/health/health-verdict.ts';
import { brokerStateOf } from '../core/metadata/brokers.ts';
import type { MetadataView } from '../host/metadata/metadata-view.ts';
import type { NodeHealth } from '../host/node-health.ts';
import type { TrustedClock } from '../host/trusted-clock.ts';

export interface ProblemSources {
  readonly metadata: Pick<MetadataView, 'image'>;
  /** Undefined if this broker is a cluster of its own. */
  readonly health: Pick<NodeHealth, 'verdict'> | undefined;
  readonly clock?: Pick<TrustedClock, 'aheadMs' | 'contradictedForMs' | 'distrustLeftMs'>;
  /** Only for a single broker. */
  readonly diskFault?: 'full-disk' | 'failed-disk' | undefined;
}

const units = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
  ['s', 1_000],
] as const;

function spanText(ms: number): string {
  const [unit, unitMs] = units.find(([, size]) => ms >= 2 * size) ?? ['ms', 1];
  return `${Math.round(ms / unitMs)} ${unit}`;
}

function wordsOf({ cause, measuredMs, usualMs, peers }: HealthFinding): [problem: string, detail: string] {
  const span = spanText(Math.abs(measuredMs));
  const named = `${peers.length === 1 ? 'broker' : 'brokers'} ${peers.join(', ')}`;
  const others = peers.length === 0 ? 'other brokers' : named;
  const silence = `An answer is overdue by ${span}.`;
  switch (cause) {
    case 'slow-disk':
      return ['a slow disk', `A sync takes ${span}, and ${spanText(usualMs)} on the other brokers.`];
    case 'stalled-disk':
      return ['a stalled disk', `A write has waited for ${span}.`];
    case 'full-disk':
      return ['a full disk', ''];
    case 'failed-disk':
      return ['a failed disk', ''];
    case 'unreachable':
      return [`no working connections from ${others}`, silence];
    case 'cannot-reach':
      return [`no working connections to ${others}`, silence];
    case 'bad-link':
      return [`a bad link to ${others}`, silence];
    case 'wrong-clock':
      return ['a wrong clock', `The clock is ${span} ${measuredMs > 0 ? 'ahead' : 'behind'}.`];
    case 'manual':
      return ['been marked by an administrator', ''];
  }
}

const endings: Readonly<Record<FindingOutcome, string>> = {
  demoted: ', and is demoted.',
  recovering: '. It stays demoted until it has been healthy for some time.',
  needed: '. It is not demoted, because partitions need its replicas.',
  'other-demoted': '. It is not demoted, because another broker is demoted already.',
  reported: '.',
  'needed-recovering': '. It gets all its roles back when it has been healthy for some time.',
};

export function brokerProblemOf(finding: HealthFinding): BrokerProblem {
  const { broker, cause, outcome, forMs } = finding;
  const [problem, detail] = wordsOf(finding);
  const isOver = isCauseGone(finding);
  const leaving = isPartialDemotion(finding) && !isOver ? ' Other partitions may keep it out of sync.' : '';
  return {
    broker,
    cause,
    isDemoted: isDemotion(finding),
    forMs: Math.round(forMs),
    message: `Broker ${broker} ${isOver ? 'had' : 'has'} ${problem}${endings[outcome]}${leaving}`,
    detail: isOver ? '' : detail,
  };
}

/** A single broker gets no verdict, but it notices a jump of its clock, and a disk that refuses writes. */
function findingsIn({ metadata, health, clock, diskFault }: ProblemSources): readonly HealthFinding[] {
  if (health !== undefined) return health.verdict.findings;
  const [broker] = metadata.image().brokers.keys();
  if (broker === undefined) return [];
  const own = { broker, outcome: 'reported', peers: [], forMs: 0, measuredMs: 0, usualMs: 0 } as const;
  const findings: HealthFinding[] = diskFault === undefined ? [] : [{ ...own, cause: diskFault }];
  if (clock !== undefined && clock.aheadMs() !== 0)
    findings.push({
      ...own,
      cause: 'wrong-clock',
      forMs: clock.contradictedForMs,
      measuredMs: clock.aheadMs(),
    });
  return findings;
}

/** Without a second clock, nobody knows that the clock is wrong. */
function jumpOf(finding: HealthFinding, leftMs: number): BrokerProblem {
  const problem = brokerProblemOf(finding);
  return {
    ...problem,
    message: `The clock of broker ${finding.broker} has jumped.`,
    detail: `${problem.detail} Data expires by it again in ${spanText(leftMs)}.`,
  };
}

export const brokerProblemsIn = (sources: ProblemSources): BrokerProblem[] =>
  findingsIn(sources).map((finding) => {
    const { health, clock } = sources;
    if (finding.cause === 'wrong-clock' && health === undefined && clock !== undefined)
      return jumpOf(finding, clock.distrustLeftMs);
    // A broker that cannot write asks for its demotion itself, so only the metadata shows it.
    const hasAsked =
      refusesWrites(finding) &&
      brokerStateOf(sources.metadata.image().brokers, finding.broker) === 'shutting-down';
    return brokerProblemOf(hasAsked ? { ...finding, outcome: 'demoted' } : finding);
  });

export const ownSickness = (sources: ProblemSources, here: number): BrokerProblem[] =>
  brokerProblemsIn(sources).filter((problem) => problem.broker === here && !refusesWrites(problem));

/** It never fails: a sick broker still tells clients their leaders, and may have the only replica of a partition. */
export function sicknessCheck(own: readonly BrokerProblem[]): HealthCheck {
  const reason = own.map(({ message }) => message).join(' ');
  return { name: 'health', state: reason === '' ? 'ok' : 'degraded', reason };
}
