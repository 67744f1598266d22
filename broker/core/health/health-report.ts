// The health report that a broker sends with each heartbeat. It has measurements and no conclusions: only the
// active controller can compare brokers. No duration includes time for which the process itself stood still.

import type { BrokerId } from '../../../common/base/brand.ts';
import type { HealthFinding } from './health-verdict.ts';

export type DiskFault = 'full-disk' | 'failed-disk';

export interface DiskReport {
  /** Age of the oldest write or sync that has not finished. 0 if there is none. */
  readonly pendingMs: number;
  /** Typical duration of the last few syncs. One outlier must not raise it. */
  readonly syncMs: number;
  /** Time since the last sync finished. Infinity before the first one. */
  readonly idleMs: number;
}

/** The connection from the reporting broker to another one. */
export interface LinkReport {
  readonly broker: BrokerId;
  /** Time for which an answer is overdue, over all attempts. 0 while the other broker answers. */
  readonly silentMs: number;
}

export interface HealthReport {
  /** Time since the process last stood still, or started. */
  readonly awakeMs: number;
  readonly disk: DiskReport | undefined;
  readonly diskFault?: DiskFault | undefined;
  /** Only the links that are probed. */
  readonly links: readonly LinkReport[];
  /** The findings of the last verdict, for a new controller. */
  readonly findings: readonly HealthFinding[];
}
