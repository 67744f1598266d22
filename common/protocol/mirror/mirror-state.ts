// The words of a mirror's description. Programs may rely on them: they are in JSON output, conditions and metrics.

import type { MirrorCause } from './mirror-problem.ts';

/** The state of a whole mirror. The first one of this list that applies is reported. */
export const mirrorStates = [
  /** A failover is decided, and some partition does not take writes yet. */
  'stopping',
  /** A promotion runs. */
  'promoting',
  /** The mirror has ended, and a failover has ended at least one of its topics, or it had none. */
  'stopped',
  /** The mirror has ended, and all its topics were promoted. */
  'promoted',
  /** The copy of a partition has ended until a person recovers it. */
  'failed',
  'paused',
  /** Something is not copied now. That ends by itself when its cause is gone. */
  'interrupted',
  /** The mirror cannot create a selected topic. The others are copied. */
  'incomplete',
  /** The source cluster has not answered yet. */
  'connecting',
  'copying',
] as const;

export type MirrorState = (typeof mirrorStates)[number];

/** The causes of problems, blockers and warnings. The active controller adds these to the causes that brokers report. */
export type MirrorFinding =
  | MirrorCause
  | 'paused'
  | 'awaits-cut'
  | 'no-leader'
  | 'lag-unknown'
  | 'lagging'
  | 'open-transaction'
  | 'secrets-missing'
  | 'offsets-lost'
  | 'other-topic-id'
  | 'source-folding'
  | 'group-not-copied'
  | 'groups-may-skip'
  | 'group-at-source';
