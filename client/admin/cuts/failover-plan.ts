/** The plan of a failover. The brokers warn of each topic in which groups may skip records, and this file adds the names of these groups. */
import { processInParallel } from '../../../common/flow/parallel-work.ts';
import type { Cluster } from '../../cluster.ts';
import { KafkaClientError } from '../../errors.ts';
import { listGroupsChecked } from '../../groups/complete-listing.ts';
import { committedOffsets } from '../../groups/group-offsets.ts';
import { shareOffsets } from '../../share/share-offsets.ts';
import {
  alterMirror,
  type MirrorAlteration,
  type MirrorAlterationResult,
  type MirrorRemark,
} from '../mirrors.ts';

const groupsInFlight = 16;

const isAboutSkips = ({ cause }: MirrorRemark): boolean => cause === 'groups-may-skip';

/** By topic, the groups that have an offset in it. Undefined if a coordinator is away, which must not prevent a failover. */
async function groupsByTopic(cluster: Cluster, topic: string): Promise<Map<string, Set<string>> | undefined> {
  const found = new Map<string, Set<string>>();
  try {
    const { groups, isComplete } = await listGroupsChecked(cluster, topic);
    if (!isComplete) return undefined;
    await processInParallel(groups, groupsInFlight, async ({ groupId, type }) => {
      const offsets = await (type === 'share'
        ? shareOffsets(cluster, groupId, { withLag: false })
        : committedOffsets(cluster, groupId));
      for (const one of offsets)
        found.set(one.topic, (found.get(one.topic) ?? new Set<string>()).add(groupId));
    });
    return found;
  } catch (error) {
    if (error instanceof KafkaClientError) return undefined;
    throw error;
  }
}

export async function planFailover(
  cluster: Cluster,
  failover: Pick<MirrorAlteration, 'name' | 'topics' | 'abortsCommitted'>,
): Promise<MirrorAlterationResult> {
  const plan = await alterMirror(cluster, { ...failover, action: 'stop', validateOnly: true });
  const first = plan.warnings.find(isAboutSkips);
  if (first === undefined) return plan;
  const groups = await groupsByTopic(cluster, first.topic ?? '');
  const warnings = plan.warnings.map((warning) => {
    if (!isAboutSkips(warning) || groups === undefined) return warning;
    const names = [...(groups.get(warning.topic ?? '') ?? [])].sort().join(', ');
    // The warning stays without a name, because ACLs may hide groups from this client.
    const found =
      names === ''
        ? 'No group that you may describe has offsets in it.'
        : `These groups have offsets in it: ${names}.`;
    return { ...warning, message: `${warning.message} ${found}` };
  });
  return { ...plan, warnings };
}
