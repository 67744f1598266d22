/** Tells the deadline of a wait how far the whole cluster is. So a roll or a copy may take days while it advances. */
import type { Summary } from '../../runtime/summary.ts';
import type { ClusterFacts } from '../facts.ts';
import type { ClusterPlan } from '../plan/plan.ts';

/** The waits that end when replicas have been copied. */
const copyReasons: ReadonlySet<string> = new Set([
  'Starting',
  'Restarting',
  'Shrinking',
  'Migrating',
  'BrokerLost',
]);

export function withClusterProgress(
  summary: Summary,
  facts: ClusterFacts,
  { restarts, scaling }: ClusterPlan,
): Summary {
  if (summary.kind !== 'working') return summary;
  const progress = JSON.stringify([
    summary.wait.progress,
    facts.members.map(({ id }) => id),
    restarts.outdated.length,
    facts.nodeTls,
    copyReasons.has(summary.reason) && [scaling.progress, facts.copiedBytes ?? 0],
  ]);
  return { ...summary, wait: { ...summary.wait, progress } };
}
