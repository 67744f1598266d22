// The last rebalances of each group that this broker coordinates, since the start of the broker. The entry of a group is removed
// with the group, or when `groupsShownMax` other groups have rebalanced since.

import type { RebalanceReason } from '../../core/group/rebalance-reason.ts';
import type { GroupRebalance } from '../../../common/admin-api/group-status.ts';
import { type GroupObserver, noGroupObserver } from './group-observer.ts';
import { groupsShownMax } from '../../limits.ts';

const keptMax = 20;
const recentMs = 300_000;
/** Members that join at most this far apart start together. */
const togetherMs = 15_000;

export class RebalanceHistory {
  readonly #clock: { wall(): number };
  readonly #kept = new Map<string, readonly GroupRebalance[]>();

  constructor(clock: { wall(): number }) {
    this.#clock = clock;
  }

  /** Undefined if there was no rebalance since the start of the broker. */
  last(groupId: string): GroupRebalance | undefined {
    return this.#kept.get(groupId)?.at(-1);
  }

  /** Returns the rebalances of the last five minutes, but at most `keptMax`. */
  recent(groupId: string): readonly GroupRebalance[] {
    const sinceMs = this.#clock.wall() - recentMs;
    return this.#kept.get(groupId)?.filter(({ timeMs }) => timeMs >= sinceMs) ?? [];
  }

  /** Counts the recent rebalances. Members that start together cause one each, but count as one, because that is no trouble. */
  recentCount(groupId: string): number {
    const recent = this.recent(groupId);
    return recent.filter(({ reason, timeMs }, index) => {
      const previous = recent[index - 1];
      const followsJoin = previous?.reason === 'member_joined' && timeMs - previous.timeMs <= togetherMs;
      return reason !== 'member_joined' || !followsJoin;
    }).length;
  }

  get observer(): GroupObserver {
    return {
      ...noGroupObserver,
      onRebalance: (groupId: string, reason: RebalanceReason) => {
        const all = [...this.recent(groupId), { timeMs: this.#clock.wall(), reason }];
        this.#kept.delete(groupId);
        this.#kept.set(groupId, all.slice(-keptMax));
        if (this.#kept.size > groupsShownMax) this.#kept.delete(this.#kept.keys().next().value!);
      },
      onGroupGone: (groupId) => void this.#kept.delete(groupId),
    };
  }
}
