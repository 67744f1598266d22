// The state of a transactional id: its producer, and the transaction that is open or ends (KIP-98, KIP-890). Values never change.
//
//   Empty, CompleteCommit, CompleteAbort   no transaction is open
//     │ the first partition is added
//   Ongoing
//     │ EndTxn, the timeout, or a new producer with the same id
//   PrepareCommit, PrepareAbort            the result is decided, and markers are written into all partitions
//     │ all partitions have their marker
//   CompleteCommit, CompleteAbort
//
// With transaction version 2, the end of each transaction raises the producer epoch. So late requests of a transaction cannot change the
// next one. Clients of older versions keep their epoch.

import type { ProducerId, WallMs } from '../../../common/base/brand.ts';
import { epochPerTransactionVersion } from '../../../common/protocol/transaction-marker.ts';

/** In the order of their ids in the log. `Dead` and `PrepareEpochFence` exist only in Kafka's memory. */
export const transactionStates = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const;

export type TransactionState = (typeof transactionStates)[number];

export interface TransactionTopic {
  readonly topic: string;
  readonly partitionIds: readonly number[];
}

/** Which producer a request comes from. */
export interface Producer {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
}

export interface Transaction extends Producer {
  readonly transactionalId: string;
  readonly state: TransactionState;
  /** The epoch before the last change. It identifies a repeated request. -1: none. */
  readonly lastProducerEpoch: number;
  /** The producer id before the last change; -1: none. */
  readonly previousProducerId: ProducerId;
  /** The producer id after this transaction, if the epochs of the current one are used up; -1: the same. */
  readonly nextProducerId: ProducerId;
  readonly timeoutMs: number;
  readonly partitions: readonly TransactionTopic[];
  /** Start time of the latest transaction; -1 after InitProducerId. */
  readonly startMs: WallMs;
  readonly lastUpdateMs: WallMs;
  /** 2: the epoch is raised at the end of the transaction. 0: an older client. */
  readonly clientVersion: number;
}

export const noProducerId = -1 as ProducerId;

const producerEpochMax = 32_767;

/** True if no client may have this epoch: the coordinator fences clients with it. */
export const isFencingEpoch = (producerEpoch: number): boolean => producerEpoch === producerEpochMax;

/** True if the producer needs a new id, because only the fencing epoch is left. */
export const isExhausted = ({ producerEpoch }: Pick<Producer, 'producerEpoch'>): boolean =>
  producerEpoch >= producerEpochMax - 1;

/** True while the transaction is ongoing, or a partition has no marker yet. */
export const isOpen = (transaction: Transaction): boolean =>
  transaction.state === 'Ongoing' || isPrepared(transaction);

export const isPrepared = ({ state }: Transaction): boolean =>
  state === 'PrepareCommit' || state === 'PrepareAbort';

export const isCommit = ({ state }: Transaction): boolean =>
  state === 'PrepareCommit' || state === 'CompleteCommit';

/** Decides the result of a transaction. `freshProducerId` replaces a producer id whose epochs are used up. */
export function prepareEnd(
  before: Transaction,
  state: 'PrepareCommit' | 'PrepareAbort',
  end: { readonly clientVersion: number; readonly freshProducerId: ProducerId; readonly now: WallMs },
): Transaction {
  const { clientVersion, freshProducerId, now } = end;
  const after = {
    ...before,
    state,
    clientVersion,
    previousProducerId: before.producerId,
    // A client may end a transaction without partitions.
    startMs: before.state === 'Ongoing' ? before.startMs : now,
    lastUpdateMs: now,
  };
  if (clientVersion < epochPerTransactionVersion) return after;
  return {
    ...after,
    producerEpoch: nextEpoch(before),
    lastProducerEpoch: before.producerEpoch,
    nextProducerId: isExhausted(before) ? freshProducerId : noProducerId,
  };
}

/** The coordinator aborts the transaction. Its producer is fenced, whatever the version of the client. */
export function prepareAbort(
  before: Transaction,
  end: { readonly version: number; readonly freshProducerId: ProducerId; readonly now: WallMs },
): Transaction {
  if (end.version >= epochPerTransactionVersion)
    return prepareEnd(before, 'PrepareAbort', { ...end, clientVersion: end.version });
  const fenced = { ...before, producerEpoch: nextEpoch(before), lastProducerEpoch: -1 };
  return prepareEnd(fenced, 'PrepareAbort', { ...end, clientVersion: 0 });
}

const nextEpoch = ({ producerEpoch }: Producer): number => Math.min(producerEpoch + 1, producerEpochMax);

/** The producer of the next transaction. */
export const producerAfter = ({ producerId, producerEpoch, nextProducerId }: Transaction): Producer =>
  nextProducerId === noProducerId
    ? { producerId, producerEpoch }
    : { producerId: nextProducerId, producerEpoch: 0 };

/** The producer goes on with a new id. */
export const withProducerId = (before: Transaction, producerId: ProducerId, now: WallMs): Transaction => ({
  ...before,
  producerId,
  producerEpoch: 0,
  lastProducerEpoch: before.producerEpoch - 1,
  previousProducerId: before.producerId,
  lastUpdateMs: now,
});

/** All partitions have the marker. */
export const complete = (before: Transaction, now: WallMs): Transaction => ({
  ...before,
  ...producerAfter(before),
  state: isCommit(before) ? 'CompleteCommit' : 'CompleteAbort',
  previousProducerId: before.producerId,
  nextProducerId: noProducerId,
  partitions: [],
  lastUpdateMs: now,
});
