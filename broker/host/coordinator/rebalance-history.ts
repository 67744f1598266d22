// The last rebalance of each group that this broker coordinates, since the start of the broker. The entry of a group is removed
// with the group.

import type { RebalanceReason } from '../../core/group/rebalance-reason.ts';
import type { GroupRebalance } from '../../../common/admin-api/group-status.ts';
import { type GroupObserver, noGroupObserver } from './group-observer.ts';

export class RebalanceHistory {
  readonly #clock: { wall(): number };
  readonly #last = new Map<string, GroupRebalance>();

  constructor(clock: { wall(): number }) {
    this.#clock = clock;
  }

  /** Undefined if there was no rebalance since the start of the broker. */
  last(groupId: string): GroupRebalance | undefined {
    return this.#last.get(groupId);
  }

  get observer(): GroupObserver {
    return {
      ...noGroupObserver,
      onRebalance: (groupId: string, reason: RebalanceReason) =>
        void this.#last.set(groupId, { timeMs: this.#clock.wall(), reason }),
      onGroupGone: (groupId) => void this.#last.delete(groupId),
    };
  }
}
