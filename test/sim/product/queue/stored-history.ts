/** Compares what clients saw of one partition, in one life of the group, with each state that the share coordinator has committed. */
import { deliveryState } from '../../../../broker/features/share-groups/rules/state/share-state.ts';
import { Violation } from '../../../support/violation.ts';
import { type GroupLife, nameOf, type RecordLife, type SeenDelivery } from './queue-history.ts';
import type { QueueLogs, StoredStep } from './queue-logs.ts';

/** The start of the log has moved to `below`, when the state log ended at `stateEnd`. */
export interface RecordDeletion {
  readonly partition: number;
  readonly below: number;
  readonly stateEnd: number;
}

/** Both times are ends of the state log. */
interface StoredRecord {
  /** Accepted, or given up. */
  settledAt: number;
  finishedAt: number;
  readonly counts: { readonly count: number; readonly stateEnd: number }[];
}

export class StoredHistory {
  readonly #life: GroupLife;
  readonly #partition: number;
  readonly #logs: QueueLogs;
  readonly #deletions: readonly RecordDeletion[];
  readonly #steps: readonly StoredStep[];
  readonly #records = new Map<number, StoredRecord>();
  #floor: number | undefined;

  constructor(life: GroupLife, partition: number, logs: QueueLogs, deletions: readonly RecordDeletion[]) {
    const steps = logs.steps.get(partition) ?? [];
    const first = steps.findLastIndex(({ stateEnd }) => stateEnd <= life.from);
    this.#life = life;
    this.#partition = partition;
    this.#logs = logs;
    this.#deletions = deletions.filter((one) => one.partition === partition);
    this.#steps = steps.slice(Math.max(0, first)).filter(({ stateEnd }) => stateEnd <= life.to);
    this.#floor = life.floors!.get(partition);
  }

  check(): void {
    this.#replay();
    for (const [offset, record] of this.#life.partitions.get(this.#partition) ?? []) {
      this.#checkConfirmations(offset, record);
      for (const delivery of record.deliveries) this.#checkDelivery(delivery);
    }
    for (const [offset, { finishedAt }] of this.#records)
      if (finishedAt < Infinity) this.#checkFinish(offset, finishedAt);
    if (this.#life.rules.isOrdered) this.#checkOrder();
  }

  #stored(offset: number): StoredRecord {
    const record = this.#records.get(offset) ?? { settledAt: Infinity, finishedAt: Infinity, counts: [] };
    this.#records.set(offset, record);
    return record;
  }

  #fail(offset: number, problem: string): never {
    throw new Violation(`${nameOf({ partition: this.#partition, offset })} ${problem}`);
  }

  #isDeleted(offset: number, at = Infinity): boolean {
    return this.#deletions.some(({ below, stateEnd }) => offset < below && stateEnd <= at);
  }

  #replay(): void {
    let start: number | undefined;
    for (const { stateEnd, state } of this.#steps) {
      const next = state?.startOffset ?? -1;
      if (start === undefined && next < 0) continue;
      start ??= this.#floor ??= next;
      if (state === undefined || next < start)
        this.#fail(start, `was the start offset, which falls to ${next} without a reset`);
      for (; start < next; start++) this.#note(start, deliveryState.archived, stateEnd);
      for (const { firstOffset, lastOffset, deliveryState: kind, deliveryCount: count } of state.stateBatches)
        for (let offset = firstOffset; offset <= lastOffset; offset++) {
          const { counts } = this.#note(offset, kind, stateEnd);
          const before = counts.at(-1)?.count ?? 0;
          if (count < before) this.#fail(offset, `has a stored count that falls from ${before} to ${count}`);
          if (count > before) counts.push({ count, stateEnd });
        }
    }
  }

  #note(offset: number, kind: number, stateEnd: number): StoredRecord {
    const record = this.#stored(offset);
    if (kind === deliveryState.available) {
      if (record.settledAt < Infinity) this.#fail(offset, 'is stored as available after it has finished');
      return record;
    }
    record.settledAt = Math.min(record.settledAt, stateEnd);
    if (kind !== deliveryState.archiving) record.finishedAt = Math.min(record.finishedAt, stateEnd);
    return record;
  }

  #checkConfirmations(offset: number, { confirmed }: RecordLife): void {
    const { settledAt, counts } = this.#stored(offset);
    for (const { type, deliveryCount, received } of confirmed) {
      const countedAt = counts.find(({ count }) => count >= deliveryCount)?.stateEnd ?? Infinity;
      if (Math.min(settledAt, type === 'release' ? countedAt : Infinity) > received.stateEnd)
        this.#fail(offset, `has a confirmed ${type} that is not committed`);
    }
  }

  #checkDelivery({ offset, value, epochMin, received }: SeenDelivery): void {
    const state = this.#steps.findLast(({ stateEnd }) => stateEnd <= received.stateEnd)?.state;
    if (state === undefined || state.leaderEpoch < epochMin)
      this.#fail(offset, `is delivered in leader epoch ${epochMin}, which has not fenced the earlier ones`);
    if (state.startOffset < 0) this.#fail(offset, 'is delivered before a start offset is stored');
    if (offset < this.#floor!) this.#fail(offset, `is delivered, but the group starts at ${this.#floor}`);
    if (!this.#isDeleted(offset) && this.#logs.jobs[this.#partition]!.get(offset)?.value !== value)
      this.#fail(offset, `is delivered as ${value}, which consumers do not get`);
  }

  /** A record finishes only for a reason, and only with its dead letter. */
  #checkFinish(offset: number, finishedAt: number): void {
    const { rules } = this.#life;
    const place = { partition: this.#partition, offset };
    const { sent, confirmed, deliveryCount } = this.#life.of(place);
    const wasSent = (type: 'accept' | 'reject'): boolean =>
      (sent.get(type)?.stateEnd ?? Infinity) < finishedAt;
    const job = this.#logs.jobs[this.#partition]!.get(offset);
    const letter = rules.hasLetters ? this.#logs.letters.get(nameOf(place)) : undefined;
    const isRejected = confirmed.some(({ type }) => type === 'reject');
    if (rules.hasLetters && isRejected && letter === undefined)
      this.#fail(offset, 'has lost its dead letter');
    if (letter !== undefined && !this.#isDeleted(offset) && letter.value !== job?.value)
      this.#fail(offset, `has a dead letter with the value ${letter.value}`);
    const isJob = job !== undefined || deliveryCount > 0;
    if (!isJob || wasSent('accept') || this.#isDeleted(offset, finishedAt)) return;
    if (!wasSent('reject') && Math.max(deliveryCount, letter?.deliveryCount ?? 0) < rules.deliveriesMax)
      this.#fail(offset, `is stored as finished after ${deliveryCount} deliveries, without a verdict`);
    if (rules.hasLetters && letter === undefined) this.#fail(offset, 'has lost its dead letter');
  }

  #checkOrder(): void {
    const records = this.#life.partitions.get(this.#partition) ?? new Map<number, RecordLife>();
    const keys = new Map(Array.from(this.#logs.jobs[this.#partition]!, ([offset, { key }]) => [offset, key]));
    for (const [offset, { deliveries }] of records) if (deliveries[0]) keys.set(offset, deliveries[0].key);
    const lastOfKey = new Map<string, number>();
    for (const [offset, key] of [...keys].sort(([one], [other]) => one - other)) {
      if (key === null || offset < this.#floor!) continue;
      const before = lastOfKey.get(key);
      lastOfKey.set(key, offset);
      if (before === undefined) continue;
      for (const { received } of records.get(offset)?.deliveries ?? [])
        if (
          this.#stored(before).finishedAt > received.stateEnd &&
          !this.#isDeleted(before, received.stateEnd)
        )
          this.#fail(offset, `is delivered before offset ${before} with the same key has finished`);
    }
  }
}
