// Finds the transactional ids that may expire early: finished ids of a series that has newer ones. No record depends on such an id:
//
// - It has no open transaction. So each record that Flink has pre-committed under it has its marker.
// - It is idle for longer than a client repeats a commit. After an error, that client would send its committed records again.
// - Only one producer has had it. So it fences no other one, which would repeat the work of its successor.
//
//   Name                   Series                                 Example
//   PREFIX-SUBTASK-COUNT   the same prefix and subtask            clicks-3-1207, from Flink's Kafka sink
//   any other              the same text around its numbers       job-17, or a name with a UUID
//
// When Flink restores a savepoint or a checkpoint, it commits the transactions of that checkpoint again. An unknown id may then fail the
// job at each restart. Those ids are the last committed ones of each subtask. Failed checkpoints add ids without a commit, so committed
// ids are ranked apart from the others.
//
// The caller may add any subset of the ids, such as those of one broker. The newest ids of a series are also the newest in a subset.

import type { WallMs } from '../../../common/base/brand.ts';
import { epochPerTransactionVersion } from '../../../common/protocol/transaction-marker.ts';
import { transactionalIdBytes } from './transaction-memory.ts';
import { isCommit, isOpen, type Transaction } from './transaction.ts';
import type { TxnConfig } from './txn-view.ts';

/** A series keeps this many committed ids, and as many others. A checkpoint can contain the transactions of failed ones before it. */
const keptOfSeries = 8;
/** Clients repeat a commit for a minute, or until the timeout of the transaction. */
const idleMsMin = 900_000;
/** A series without counts may be the idle threads of an application. It keeps one id for this many bytes of all ids: 0.5 %. */
const bytesPerSparedId = 60_000;
const samplesMax = 1_024;

/** Flink has at most 32,768 subtasks. A longer number is a time or a part of a UUID. */
const countedName = /-\d{1,5}-\d+$/;

/** Undefined for a name without a number. */
export function seriesOf(transactionalId: string): string | undefined {
  const pattern = countedName.test(transactionalId)
    ? transactionalId.slice(0, transactionalId.lastIndexOf('-'))
    : transactionalId.replace(/[a-z0-9]+/gi, (word) => (/\d|^[a-f]{4,}$/i.test(word) ? '*' : word));
  return pattern === transactionalId ? undefined : pattern;
}

/** Each further producer raises the epoch. So does each end of a transaction of version 2, which therefore counts only once. */
const hasFirstProducer = ({ producerEpoch, state, clientVersion }: Transaction): boolean =>
  producerEpoch <= (state !== 'Empty' && clientVersion >= epochPerTransactionVersion ? 1 : 0);

interface Series {
  size: number;
  /** The ids that it keeps, the oldest first. */
  readonly newest: Transaction[];
}

export class SupersededIds {
  /** In no order. */
  readonly all: Transaction[] = [];
  readonly #series = new Map<string, Series>();
  readonly #idleBefore: number;
  readonly #seriesMax: number;
  readonly #sparedMax: number;
  #bytes = 0;

  /** `idBytes` is the memory of all ids. */
  constructor(config: Pick<TxnConfig, 'transactionMaxTimeoutMs'>, now: WallMs, idBytes: number) {
    this.#idleBefore = now - Math.max(idleMsMin, config.transactionMaxTimeoutMs);
    this.#seriesMax = 1_000 + idBytes / 4_096;
    this.#sparedMax = idBytes / bytesPerSparedId;
  }

  add(transaction: Transaction): void {
    if (isOpen(transaction) || !hasFirstProducer(transaction)) return;
    const pattern = seriesOf(transaction.transactionalId);
    if (pattern === undefined) return;
    // Each name may be a series of its own. Forgetting the series bounds the memory, and only keeps more ids.
    if (this.#series.size > this.#seriesMax) this.#series.clear();
    const name = `${isCommit(transaction)} ${pattern}`;
    const series = this.#series.get(name) ?? { size: 0, newest: [] };
    if (series.size++ === 0) this.#series.set(name, series);
    if (series.size <= this.#sparedMax && !countedName.test(transaction.transactionalId)) return;
    const { newest } = series;
    const before = newest.findLastIndex(({ lastUpdateMs }) => lastUpdateMs <= transaction.lastUpdateMs);
    newest.splice(before + 1, 0, transaction);
    const displaced = newest.length > keptOfSeries ? newest.shift() : undefined;
    if (displaced === undefined || displaced.lastUpdateMs > this.#idleBefore) return;
    this.all.push(displaced);
    this.#bytes += transactionalIdBytes(displaced.transactionalId);
  }

  /** The ids that were last used up to the returned time have about `bytes`, or are all. It sorts only a sample. */
  timeOfOldest(bytes: number): WallMs {
    const length = Math.min(samplesMax, this.all.length);
    const timeAt = (at: number): number =>
      this.all[Math.floor((at * this.all.length) / length)]!.lastUpdateMs;
    const times = Float64Array.from({ length }, (_, at) => timeAt(at)).sort();
    return (times[Math.ceil((length * bytes) / this.#bytes) - 1] ?? this.#idleBefore) as WallMs;
  }
}
