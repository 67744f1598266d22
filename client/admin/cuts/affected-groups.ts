/**
 * The groups that lose their offsets when a failback or a recovery replaces a topic. The mirror copies those of the source cluster again. A
 * group that exists only here starts where its reset policy says. After a cut, groups continue at the cut, and need no mention.
 */
import type { Cluster } from '../../cluster.ts';
import { positionsIn } from '../election/loss.ts';
import type { MirrorCutPlan } from './mirror-cuts.ts';

export interface AffectedGroups {
  readonly topic: string;
  /** Sorted. Null if a coordinator is away. */
  readonly groupIds: readonly string[] | null;
}

/** Leaves out the topics that no group reads. */
export async function affectedGroupsOf(cluster: Cluster, { cuts }: MirrorCutPlan): Promise<AffectedGroups[]> {
  const affected: AffectedGroups[] = [];
  for (const topic of new Set(cuts.filter(({ kind }) => kind === 'replace').map((cut) => cut.topic))) {
    const { consumerGroups, shareGroups } = await positionsIn(cluster, topic);
    const all = consumerGroups && shareGroups && [...consumerGroups, ...shareGroups];
    const groupIds = all === undefined ? null : [...new Set(all.map(({ groupId }) => groupId))].sort();
    if (groupIds?.length !== 0) affected.push({ topic, groupIds });
  }
  return affected;
}
