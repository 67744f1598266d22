// The Kubernetes resources that manage groups. The operator repeats its reports, and an entry expires without them. So a deleted
// resource needs no finalizer, and leaves nothing in the metadata.

import { type GroupOwnerReport, groupOwnerLeaseMs } from '../../../common/admin-api/group-control.ts';

/** The oldest entry makes room. */
const entriesMax = 20_000;

export class GroupOwners {
  readonly #clock: { monotonic(): number };
  /** The oldest report first. */
  readonly #entries = new Map<string, { readonly owner: string; readonly untilMs: number }>();

  constructor(clock: { monotonic(): number }) {
    this.#clock = clock;
  }

  report(reports: readonly GroupOwnerReport[]): void {
    const nowMs = this.#clock.monotonic();
    for (const { groupId, owner } of reports) {
      this.#entries.delete(groupId);
      this.#entries.set(groupId, { owner, untilMs: nowMs + groupOwnerLeaseMs });
    }
    for (const [groupId, { untilMs }] of this.#entries) {
      if (untilMs > nowMs && this.#entries.size <= entriesMax) break;
      this.#entries.delete(groupId);
    }
  }

  of(groupId: string): string | undefined {
    const entry = this.#entries.get(groupId);
    return entry !== undefined && entry.untilMs > this.#clock.monotonic() ? entry.owner : undefined;
  }
}
