// The brokers that this leader has dropped from an ISR because they held up writes. All partitions share this
// state, because they share the link and the disk. It has at most one entry for each registered broker.

import type { BrokerId, MonotonicMs } from '../../../common/base/brand.ts';
import type { BrokersImage } from '../metadata/brokers.ts';

/** A follower must keep up for this time before it returns: after its first drop, its second one, and so on. */
const returnWaitsMs = [1_000, 15_000, 60_000];
/** The drops of a follower are forgotten when it has been back for this time. */
const memoryMs = 120_000;

interface DropHistory {
  readonly brokerEpoch: number | undefined;
  /** Drops from further partitions count only after a return. */
  readonly count: number;
  lateAt: MonotonicMs;
  /** Infinity until the follower is back in one ISR. */
  returnedAt: number;
  /** Writes were held without this follower too, so it has returned early. */
  wasFutile?: boolean;
}

export class DroppedFollowers {
  readonly #histories = new Map<BrokerId, DropHistory>();

  #historyOf(id: BrokerId, now: MonotonicMs): DropHistory | undefined {
    const history = this.#histories.get(id);
    return history && now - Math.max(history.returnedAt, history.lateAt) < memoryMs ? history : undefined;
  }

  /** Returns false if the follower has not returned since its last drop. */
  onDropped(id: BrokerId, brokerEpoch: number | undefined, now: MonotonicMs): boolean {
    const before = this.#historyOf(id, now);
    const isNew = before?.returnedAt !== Infinity;
    const count = (before?.count ?? 0) + (isNew ? 1 : 0);
    this.#histories.set(id, { brokerEpoch, count, lateAt: now, returnedAt: Infinity });
    return isNew;
  }

  /** The follower would have held up a write. Its wait begins again, also for partitions without writes. */
  onLate(id: BrokerId, now: MonotonicMs): void {
    const history = this.#historyOf(id, now);
    if (history !== undefined) history.lateAt = now;
  }

  onReturned(id: BrokerId, now: MonotonicMs): void {
    const history = this.#historyOf(id, now);
    if (history !== undefined) history.returnedAt = Math.min(history.returnedAt, now);
  }

  onFutileDrop(id: BrokerId, now: MonotonicMs): void {
    const history = this.#historyOf(id, now);
    if (history !== undefined) history.wasFutile = true;
  }

  wasDropFutile(id: BrokerId, now: MonotonicMs): boolean {
    return this.#historyOf(id, now)?.wasFutile === true;
  }

  /** A single drop may have been a pause of the process. So its suspicion ends with the return. */
  isSuspected(id: BrokerId, now: MonotonicMs): boolean {
    const history = this.#historyOf(id, now);
    return history !== undefined && (history.count > 1 || history.returnedAt === Infinity);
  }

  /** The time for which the follower must still keep up. */
  waitMs(id: BrokerId, keepsUpSince: MonotonicMs, now: MonotonicMs): number {
    const history = this.#historyOf(id, now);
    if (history === undefined) return 0;
    const wholeMs = returnWaitsMs[Math.min(history.count, returnWaitsMs.length) - 1]!;
    return Math.max(0, wholeMs - (now - Math.max(keepsUpSince, history.lateAt)));
  }

  /** A broker that was fenced or has restarted was absent, and not slow. */
  forgetAbsent(brokers: BrokersImage): void {
    for (const [id, { brokerEpoch }] of this.#histories) {
      const broker = brokers.get(id);
      if (broker === undefined || broker.fenced || broker.epoch !== brokerEpoch) this.#histories.delete(id);
    }
  }
}
