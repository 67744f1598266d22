// Collects the records of one decision about a consumer group or share group. Each record is also applied to the draft's copy of the group, by the
// same function that applies it live and in a replay. No change is visible outside before the records are applied.

import { assert } from '../../../../common/base/assert.ts';
import { wallMs, type WallMs } from '../../../../common/base/brand.ts';
import type { GroupDecision, Released } from '../group-decision.ts';
import type { DeadlineChange, StoredRecord } from '../group-records.ts';
import type { GroupView } from '../group-view.ts';
import { withRecord, type ConsumerGroup } from './consumer-group.ts';
import { deadlineKey, deadlineKinds, type DeadlineKind } from './consumer-deadlines.ts';
import type { ConsumerRecord } from './consumer-records.ts';

/** Records and responses that come before those of the group, because it was converted from a classic group. */
export interface DraftOrigin {
  readonly records: readonly StoredRecord[];
  readonly released: readonly Released[];
}

export abstract class EpochDraft<Group extends { readonly groupId: string }, Rec extends StoredRecord> {
  readonly view: GroupView;
  readonly now: WallMs;
  group: Group;
  readonly #origin: DraftOrigin;
  readonly #records: Rec[] = [];
  readonly #deadlines = new Map<string, DeadlineChange>();

  constructor(view: GroupView, group: Group, now: WallMs, origin?: DraftOrigin) {
    this.view = view;
    this.group = group;
    this.now = now;
    this.#origin = origin ?? { records: [], released: [] };
  }

  /** Returns the group after the record. */
  protected abstract after(record: Rec): Group | undefined;

  put(...records: readonly Rec[]): void {
    for (const record of records) {
      const group = this.after(record);
      assert(group !== undefined, 'a draft must not delete its group');
      this.group = group;
      this.#records.push(record);
    }
  }

  expect(kind: DeadlineKind, memberId: string, timeoutMs: number): void {
    this.#deadline(deadlineKey(kind, memberId), wallMs(this.now + timeoutMs));
  }

  forget(kind: DeadlineKind, memberId: string): void {
    this.#deadline(deadlineKey(kind, memberId), undefined);
  }

  /** Removes all deadlines of a member that leaves the group. */
  forgetAll(memberId: string): void {
    for (const kind of deadlineKinds) this.forget(kind, memberId);
  }

  /** True if the deadline is set, including changes by this decision. */
  isExpected(kind: DeadlineKind, memberId: string): boolean {
    const key = deadlineKey(kind, memberId);
    const own = this.#deadlines.get(key);
    if (own !== undefined) return own.at !== undefined;
    return this.view.deadlines.get(this.group.groupId, key) !== undefined;
  }

  #deadline(memberId: string, at: WallMs | undefined): void {
    this.#deadlines.set(memberId, { type: 'Deadline', groupId: this.group.groupId, memberId, at });
  }

  decision<Response>(response: Response): GroupDecision<Response> {
    return {
      records: [...this.#origin.records, ...this.#records, ...this.#deadlines.values()],
      response,
      released: this.#origin.released,
    };
  }
}

export class ConsumerDraft extends EpochDraft<ConsumerGroup, ConsumerRecord> {
  protected override after(record: ConsumerRecord): ConsumerGroup | undefined {
    return withRecord(this.group, record);
  }
}
