// The types that the rules for disks and for links share.

import type { BrokerId } from '../../../common/base/brand.ts';
import type { HealthReport } from './health-report.ts';
import type { HealthFinding } from './health-verdict.ts';

export interface ReceivedReport extends HealthReport {
  readonly broker: BrokerId;
  /** Monotonic time of its arrival at the active controller. */
  readonly at: number;
  /** The reports of this broker have arrived without a gap since then. */
  readonly heardSince: number;
}

export type Symptom = Pick<HealthFinding, 'broker' | 'cause' | 'measuredMs' | 'usualMs' | 'peers'>;

/** The result of the probes of a sick broker. `unknown`: there is no fresh measurement. */
export type ProbeResult = 'good' | 'bad' | 'unknown';

/** Older measurements prove nothing. While probes run, brokers report several times within this time. */
export const freshMs = 1_500;
