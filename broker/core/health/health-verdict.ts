// The verdict that the active controller sends with each answer to a heartbeat. All brokers get the same one.

import type { BrokerId } from '../../../common/base/brand.ts';

/** The position is the code in a heartbeat, so new causes go to the end. */
export const sicknessCauses = [
  'stalled-disk',
  'slow-disk',
  'unreachable',
  'cannot-reach',
  'bad-link',
  'wrong-clock',
  'manual',
  'full-disk',
  'failed-disk',
] as const;
export type SicknessCause = (typeof sicknessCauses)[number];

/** The position is the code in a heartbeat. */
export const findingOutcomes = [
  'demoted',
  // Still demoted: the cause is gone, and the broker must stay healthy for some time.
  'recovering',
  // Not demoted: a partition would have too few in-sync replicas without this broker. A sick one leaves the others.
  'needed',
  // Not demoted: a broker of another rack is demoted already.
  'other-demoted',
  // Not demoted: that would not cure this cause, a voter runs Apache Kafka, or the demotion is not committed yet.
  'reported',
  // After `needed`: the cause is gone, and the broker must stay healthy for some time.
  'needed-recovering',
] as const;
export type FindingOutcome = (typeof findingOutcomes)[number];

export interface HealthFinding {
  readonly broker: BrokerId;
  readonly cause: SicknessCause;
  readonly outcome: FindingOutcome;
  /** Time since it was found. It is no time of day, because clocks may be wrong. */
  readonly forMs: number;
  /** The age of the stalled write, the time of a sync, the silence of a link, or how far the clock is ahead. */
  readonly measuredMs: number;
  /** For a disk: the time of a sync on the other brokers. Otherwise 0. */
  readonly usualMs: number;
  /** The probes must be good for this time before a demoted broker returns. */
  readonly waitMs?: number | undefined;
  /** The other ends of the failed links. */
  readonly peers: readonly BrokerId[];
}

export interface HealthVerdict {
  readonly findings: readonly HealthFinding[];
  /** True: a disk is suspected. Each idle broker makes a probe write, so that there is something to compare. */
  readonly probesDisks: boolean;
  /** Each link from or to one of these brokers is probed. */
  readonly probedBrokers: readonly BrokerId[];
}

export const emptyVerdict: HealthVerdict = {
  findings: [],
  probesDisks: false,
  probedBrokers: [],
};

export const isProbing = ({ probesDisks, probedBrokers }: HealthVerdict): boolean =>
  probesDisks || probedBrokers.length > 0;

export const isCauseGone = ({ outcome }: Pick<HealthFinding, 'outcome'>): boolean =>
  outcome === 'recovering' || outcome === 'needed-recovering';

/** The broker is an in-sync replica only of the partitions that need it. */
export const isPartialDemotion = ({ cause, outcome }: HealthFinding): boolean =>
  cause !== 'manual' && (outcome === 'needed' || outcome === 'needed-recovering');

export const isDemotion = ({ outcome }: Pick<HealthFinding, 'outcome'>): boolean =>
  outcome === 'demoted' || outcome === 'recovering';
