// Background work of the coordinator: aborts transactions after their timeout, and removes transactional ids that were not used for
// `transactional.id.expiration.ms` or are superseded.

import { assert } from '../../../common/base/assert.ts';
import type { WallMs } from '../../../common/base/brand.ts';
import { prepareAbort, isOpen, noProducerId } from './transaction.ts';
import { recordOf, type TxnDecision, type TxnView } from './txn-view.ts';

/** Aborts the transaction with the earliest deadline. The host repeats this until `nextDeadline` is in the future. */
export function decideExpiry(view: TxnView, _: undefined, now: WallMs): TxnDecision<void> {
  const next = view.deadlines.next();
  if (next === undefined || next.at > now) return { records: [], response: undefined };
  const expired = view.transactions.get(next.owner);
  assert(expired?.state === 'Ongoing', 'only an ongoing transaction has a deadline');
  const version = view.config.transactionVersion();
  // If the epochs are used up, the producer gets its next id with its next EndTxn or InitProducerId.
  const end = { version, freshProducerId: noProducerId, now };
  return {
    records: [recordOf(prepareAbort(expired, end))],
    response: undefined,
  };
}

export interface RemoveUnusedCommand {
  readonly transactionalIds: readonly string[];
  /** Ids that were used later stay. By default, it follows from `transactional.id.expiration.ms`. */
  readonly usedUntil?: WallMs;
}

/** Responds with the number of removed ids. */
export function decideRemoveUnused(
  view: TxnView,
  command: RemoveUnusedCommand,
  now: WallMs,
): TxnDecision<number> {
  const usedUntil = command.usedUntil ?? now - view.config.transactionalIdExpirationMs;
  const unused = command.transactionalIds.filter((transactionalId) => {
    const known = view.transactions.get(transactionalId);
    return known !== undefined && !isOpen(known) && known.lastUpdateMs <= usedUntil;
  });
  return {
    records: unused.map((transactionalId) => ({ transactionalId, transaction: null })),
    response: unused.length,
  };
}
