// The transaction coordinator of one partition of `__transaction_state`, as a replicated machine (`common/base/machine.ts`).
//
// 1. The machine decides the result of a transaction: PrepareCommit or PrepareAbort.
// 2. When this record is committed to the log, the host sends the markers to all partitions, and retries until all have theirs.
// 3. The host executes `markersWritten`, and the transaction is complete.
//
// After a restart or a move, the next coordinator continues from the log.

import { assert } from '../../../common/base/assert.ts';
import { Deadlines } from '../../../common/base/deadlines.ts';
import type { WallMs } from '../../../common/base/brand.ts';
import type { ReplicatedMachine } from '../../../common/base/machine.ts';
import type { ErrorCode } from '../../../common/protocol/error-codes.ts';
import { decideInitProducer, type InitProducerCommand } from './producer-init.ts';
import { decideEnd, type EndCommand } from './transaction-end.ts';
import {
  decideAddPartitions,
  decideOpenPartitions,
  type PartitionsCommand,
} from './transaction-partitions.ts';
import type { TransactionRecord } from './transaction-records.ts';
import {
  complete,
  isCommit,
  isOpen,
  isPrepared,
  type Producer,
  type TransactionTopic,
  type Transaction,
} from './transaction.ts';
import { decideExpiry, decideRemoveUnused, type RemoveUnusedCommand } from './txn-expiry.ts';
import {
  type ProducerResponse,
  recordOf,
  type TxnConfig,
  type TxnDecision,
  type TxnView,
} from './txn-view.ts';
import { openTransactionBytes, transactionalIdBytes } from './transaction-memory.ts';

export interface MarkersWrittenCommand extends Producer {
  readonly transactionalId: string;
}

export type TxnCommands = {
  initProducer: { command: InitProducerCommand; response: ProducerResponse };
  addPartitions: { command: PartitionsCommand; response: ErrorCode };
  openPartitions: { command: PartitionsCommand; response: readonly TransactionTopic[] | ErrorCode };
  end: { command: EndCommand; response: ProducerResponse };
  /** All partitions of the transaction have the marker with this producer id and epoch. */
  markersWritten: { command: MarkersWrittenCommand; response: void };
  /** Writes the state of a transactional id again, without a change. */
  rewrite: { command: string; response: void };
  /** Null: unknown transactional id. */
  describe: { command: string; response: Transaction | null };
  list: { command: undefined; response: readonly Transaction[] };
  removeUnused: { command: RemoveUnusedCommand; response: number };
  expire: { command: undefined; response: void };
};

type Handlers = {
  readonly [Name in keyof TxnCommands]: (
    view: TxnView,
    command: TxnCommands[Name]['command'],
    now: WallMs,
  ) => TxnDecision<TxnCommands[Name]['response']>;
};

const handlers: Handlers = {
  initProducer: decideInitProducer,
  addPartitions: decideAddPartitions,
  openPartitions: decideOpenPartitions,
  end: decideEnd,
  markersWritten: decideMarkersWritten,
  rewrite: ({ transactions }, transactionalId) => ({
    records: [{ transactionalId, transaction: transactions.get(transactionalId) ?? null }],
    response: undefined,
  }),
  describe: ({ transactions }, transactionalId) => ({
    records: [],
    response: transactions.get(transactionalId) ?? null,
  }),
  list: ({ transactions }) => ({ records: [], response: [...transactions.values()] }),
  removeUnused: decideRemoveUnused,
  expire: decideExpiry,
};

function decideMarkersWritten(
  { transactions }: TxnView,
  { transactionalId, producerId, producerEpoch }: MarkersWrittenCommand,
  now: WallMs,
): TxnDecision<void> {
  const before = transactions.get(transactionalId);
  const isCurrent =
    before !== undefined &&
    isPrepared(before) &&
    before.producerId === producerId &&
    before.producerEpoch === producerEpoch;
  return { records: isCurrent ? [recordOf(complete(before, now))] : [], response: undefined };
}

/** Checks a decision of this coordinator. `apply` cannot do that: a compacted log skips states. Null: no such transactional id. */
function assertTransition(before: Transaction | null, after: Transaction | null): void {
  if (before === null || before === after || !isOpen(before)) return;
  if (before.state === 'Ongoing')
    return assert(
      after !== null && isOpen(after),
      'an ongoing transaction ends only by a commit or an abort',
    );
  const completed = isCommit(before) ? 'CompleteCommit' : 'CompleteAbort';
  assert(after?.state === completed, 'the result of a transaction is final');
}

/** The only deadline of a transactional id: the timeout of its open transaction. */
const timeout = 'timeout';

export class TxnMachine implements ReplicatedMachine<TxnCommands, TransactionRecord> {
  readonly #transactions = new Map<string, Transaction>();
  readonly #deadlines = new Deadlines();
  readonly #view: TxnView;
  /** The estimated memory of the ids, and the additional memory of their open transactions. */
  idBytes = 0;
  openBytes = 0;

  constructor(config: TxnConfig) {
    this.#view = { config, transactions: this.#transactions, deadlines: this.#deadlines };
  }

  decide<Name extends keyof TxnCommands>(
    name: Name,
    command: TxnCommands[Name]['command'],
    now: WallMs,
  ): TxnDecision<TxnCommands[Name]['response']> {
    const decision = handlers[name](this.#view, command, now);
    for (const { transactionalId, transaction } of decision.records)
      assertTransition(this.#transactions.get(transactionalId) ?? null, transaction);
    return decision;
  }

  apply({ transactionalId, transaction }: TransactionRecord): void {
    assert(
      transaction === null || transaction.transactionalId === transactionalId,
      'a transaction is stored under its own id',
    );
    const before = this.#transactions.get(transactionalId);
    if (before === undefined) this.idBytes += transactionalIdBytes(transactionalId);
    if (transaction === null) this.idBytes -= transactionalIdBytes(transactionalId);
    this.openBytes += openTransactionBytes(transaction) - openTransactionBytes(before);
    if (transaction === null) this.#transactions.delete(transactionalId);
    else this.#transactions.set(transactionalId, transaction);
    if (transaction?.state !== 'Ongoing') return this.#deadlines.set(transactionalId, timeout, undefined);
    // The same transaction keeps its deadline, which a stall of the broker may have moved.
    if (before?.state === 'Ongoing' && before.startMs === transaction.startMs) return;
    this.#deadlines.set(transactionalId, timeout, (transaction.startMs + transaction.timeoutMs) as WallMs);
  }

  snapshot(): readonly TransactionRecord[] {
    return [...this.#transactions.values()].map(recordOf);
  }

  nextDeadline(): WallMs | undefined {
    return this.#deadlines.next()?.at;
  }

  /** Call it after a load. The clock of the former coordinator may have been ahead, but no transaction has begun in the future. */
  limitDeadlines(now: WallMs): void {
    for (const { transactionalId, state, startMs, timeoutMs } of this.#transactions.values())
      if (state === 'Ongoing' && startMs > now)
        this.#deadlines.set(transactionalId, timeout, (now + timeoutMs) as WallMs);
  }

  shiftDeadlines(ms: number): void {
    this.#deadlines.shift(ms);
  }

  /** The returned value never changes. */
  transaction(transactionalId: string): Transaction | undefined {
    return this.#transactions.get(transactionalId);
  }

  transactions(): IterableIterator<Transaction> {
    return this.#transactions.values();
  }
}
