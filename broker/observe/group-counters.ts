// Counts events of the group coordinator. Rebalances are counted per group: the first rebalance creates the series, and they are
// removed with the group. Only the latest `groupsShownMax` groups have series, so that a leak leaves room for other metrics.

import type { MetricCell, MetricHistogram, MetricRegistry } from '../../common/base/metrics.ts';
import { type RebalanceReason, rebalanceReasons } from '../core/group/rebalance-reason.ts';
import type { GroupObserver } from '../host/coordinator/group-observer.ts';
import { groupMetrics } from './tables/group-metrics.ts';
import { groupsShownMax } from '../limits.ts';

export class GroupCounters implements GroupObserver {
  readonly #registry: MetricRegistry;
  readonly #counted = new Set<string>();
  readonly #commits: MetricCell;
  readonly #loadSeconds: MetricHistogram;

  constructor(registry: MetricRegistry) {
    this.#registry = registry;
    this.#commits = registry.cell(groupMetrics.offsetCommits);
    this.#loadSeconds = registry.histogram(groupMetrics.loadSeconds);
    registry.declare(groupMetrics.rebalances);
  }

  onGroupsLoaded(seconds: number): void {
    this.#loadSeconds.observe(seconds);
  }

  onRebalance(groupId: string, reason: RebalanceReason): void {
    this.#counted.delete(groupId);
    this.#counted.add(groupId);
    if (this.#counted.size > groupsShownMax) this.onGroupGone(this.#counted.values().next().value!);
    this.#registry.cell(groupMetrics.rebalances, [groupId, reason]).add(1);
  }

  onOffsetsCommitted(count: number): void {
    this.#commits.add(count);
  }

  /** Nothing to count: the gauges read the current state of the groups. */
  onGroupChanged(): void {}

  onGroupGone(groupId: string): void {
    if (!this.#counted.delete(groupId)) return;
    for (const reason of rebalanceReasons) this.#registry.release(groupMetrics.rebalances, [groupId, reason]);
  }
}
