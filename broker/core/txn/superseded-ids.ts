// Finds the transactional ids that may expire early: the finished ids of a series that has newer ones.
//
//   Name                   Series                                 Example
//   PREFIX-SUBTASK-COUNT   the same prefix and subtask            clicks-3-1207, from Flink's Kafka sink
//   any other              the same text around its numbers       job-17, or a name with a UUID
//
// When Flink restores a savepoint or a checkpoint, it commits the transactions of that checkpoint again. An unknown id then fails the
// job at each restart. Those ids are the last few of each subtask, but not always the very last:
//
// - With incrementing names, each attempt to restore adds ids without a commit. So committed ids are ranked apart from the others.
// - With pooled names, a subtask reuses a few ids. So the time of the last use decides, and not the count. A needed id may have been
//   initialized again. Flink accepts the PRODUCER_FENCED that follows.
//
// The caller may add any subset of the ids, such as those of one broker. The newest ids of a series are also the newest in a subset.

import type { WallMs } from '../../../common/base/brand.ts';
import { isCommit, isOpen, type Transaction } from './transaction.ts';
import type { TxnConfig } from './txn-view.ts';

/** A series keeps this many committed ids, and as many others. A checkpoint can contain the transactions of failed ones before it. */
const keptOfSeries = 8;
/** A producer whose id has expired must start again, so this is much longer than a delivery timeout. */
const idleMsMin = 3_600_000;
/** An id need not be idle if its subtask has counted this far since. A large job can fill the budget in less than an hour. */
const countsBehindMin = 100;
/** Transaction version 2 raises the epoch at each end. An id with a higher epoch was used again, so it may belong to a living pool. */
const usedOnceEpochMax = 1;
/** A series without counts may be the idle threads of an application. It is a leak from one id for this many bytes of all ids: 0.5 %. */
const bytesPerLeakedId = 60_000;
const minuteMs = 60_000;

/** Flink has at most 32,768 subtasks. A longer number is a time or a part of a UUID. */
const countedName = /-\d{1,5}-(\d+)$/;

/** NaN if the name has no count. */
const countOf = ({ transactionalId }: Transaction): number => Number(countedName.exec(transactionalId)?.[1]);

/** Undefined for a name without a number. */
function seriesOf(transaction: Transaction): string | undefined {
  const { transactionalId } = transaction;
  const pattern = countedName.test(transactionalId)
    ? transactionalId.slice(0, transactionalId.lastIndexOf('-'))
    : transactionalId.replace(/[a-z0-9]+/gi, (word) => (/\d|^[a-f]{4,}$/i.test(word) ? '*' : word));
  return pattern === transactionalId ? undefined : `${isCommit(transaction)} ${pattern}`;
}

interface Series {
  size: number;
  /** The ids that it keeps, the oldest first. */
  readonly newest: Transaction[];
}

export class SupersededIds {
  readonly #config: TxnConfig;
  readonly #now: WallMs;
  readonly #series = new Map<string, Series>();
  /** By the minute of the last use, so that no step sorts all ids. */
  readonly #superseded = new Map<number, Transaction[]>();
  readonly #seriesMax: number;
  readonly #leakSizeMin: number;

  /** `idBytes` is the memory of all ids. */
  constructor(config: TxnConfig, now: WallMs, idBytes: number) {
    this.#config = config;
    this.#now = now;
    this.#seriesMax = 1_000 + idBytes / 4_096;
    this.#leakSizeMin = idBytes / bytesPerLeakedId;
  }

  add(transaction: Transaction): void {
    if (isOpen(transaction)) return;
    if (this.#hasExpired(transaction)) return this.#supersede(transaction);
    const name = seriesOf(transaction);
    if (name === undefined) return;
    // Each name may be a series of its own. Forgetting the series bounds the memory, and only keeps more ids.
    if (this.#series.size > this.#seriesMax) this.#series.clear();
    const series = this.#series.get(name) ?? { size: 0, newest: [] };
    if (series.size++ === 0) this.#series.set(name, series);
    const { newest } = series;
    const before = newest.findLastIndex(({ lastUpdateMs }) => lastUpdateMs <= transaction.lastUpdateMs);
    newest.splice(before + 1, 0, transaction);
    if (newest.length > keptOfSeries) this.#supersede(newest.shift()!);
  }

  #supersede(transaction: Transaction): void {
    const minute = Math.floor(transaction.lastUpdateMs / minuteMs);
    const others = this.#superseded.get(minute);
    if (others === undefined) this.#superseded.set(minute, [transaction]);
    else others.push(transaction);
  }

  /** Call it after all ids are added. Ask `mayExpire` for each. */
  *oldestFirst(): Generator<Transaction, void> {
    for (const minute of Float64Array.from(this.#superseded.keys()).sort())
      yield* this.#superseded.get(minute)!.sort((a, b) => a.lastUpdateMs - b.lastUpdateMs);
  }

  mayExpire(superseded: Transaction): boolean {
    if (this.#hasExpired(superseded)) return true;
    const idleMs = this.#now - superseded.lastUpdateMs;
    const isIdle = idleMs >= Math.max(idleMsMin, this.#config.transactionMaxTimeoutMs);
    const series = this.#series.get(seriesOf(superseded)!);
    const count = countOf(superseded);
    if (Number.isNaN(count)) return isIdle && (series?.size ?? 0) >= this.#leakSizeMin;
    if (isIdle) return true;
    if (series === undefined || superseded.producerEpoch > usedOnceEpochMax) return false;
    return countOf(series.newest.at(-1)!) - count >= countsBehindMin;
  }

  /** The regular sweep would remove it, but that may be an hour away. */
  #hasExpired({ lastUpdateMs }: Transaction): boolean {
    return this.#now - lastUpdateMs >= this.#config.transactionalIdExpirationMs;
  }
}
