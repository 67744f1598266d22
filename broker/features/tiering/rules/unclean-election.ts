// The rules for a replica that an unclean election has chosen: the limit of its wait for the bucket, and the invalidations that it writes.
//
// For example, the elected log ends at 300 in epoch 4, and the new epoch is 7. All epochs below 7 become invalid from 300 on. The
// epochs 5 and 6, which this log has missed, become invalid at all offsets.

import type { LogHistory, Invalidation } from '../../bucket/rules/invalidation.ts';
import type { PossibleLoss } from '../../../../common/protocol/history/possible-losses.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import { invalidationsOfNewEpoch } from '../../bucket/rules/history/loss-notes.ts';

export type ElectionPhase =
  /** The objects may have records, or outcomes of transactions, that the log lacks. */
  | 'comparing'
  /** The log has them. It waits for a checkpoint, and for its invalidations. */
  | 'compared'
  | 'leading';

export interface WaitingReplica {
  readonly phase: ElectionPhase;
  readonly waitedMs: number;
  /** Some records of the partition may be only in the bucket. */
  readonly needsBucket: boolean;
  readonly hasOpenTransaction: boolean;
}

/** A topic that is not tiered seldom has objects, so its election waits only this long. */
const untieredWaitMs = 5_000;

/**
 * `needs-outcome` is a wait beyond the limit. An object may have the records of an open transaction, with its outcome. A leader without the
 * bucket could give them the other one.
 */
export function electionWait(
  { phase, waitedMs, needsBucket, hasOpenTransaction }: WaitingReplica,
  config: Pick<BrokerConfig, 'caudalRemoteElectionWaitMs' | 'caudalRemoteElectionOpenTransactionsEnable'>,
): 'within-limit' | 'needs-outcome' | 'over' {
  const limitMs = needsBucket ? config.caudalRemoteElectionWaitMs : untieredWaitMs;
  if (limitMs < 0 || waitedMs < limitMs) return 'within-limit';
  const lacksOutcome = phase === 'comparing' && hasOpenTransaction && needsBucket;
  return lacksOutcome && !config.caudalRemoteElectionOpenTransactionsEnable ? 'needs-outcome' : 'over';
}

/** Returns the invalidations in the order in which they must be written. `history` is the log before the new leader epoch `epoch`. */
export function invalidationsOfElection(
  history: LogHistory,
  epoch: number,
  losses: readonly PossibleLoss[],
): Invalidation[] {
  // An emptied log has no last record. Only a leader after a loss can have written other records below its end.
  const lastEpoch = history.epochs.at(-1)?.epoch ?? -1;
  const firstMissed = losses.find(({ leaderEpoch }) => leaderEpoch > lastEpoch)?.leaderEpoch ?? epoch;
  return invalidationsOfNewEpoch(history, epoch, firstMissed - 1);
}
