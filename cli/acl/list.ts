/** `caudal acl list` */
import type { Cluster } from '../../client/cluster.ts';
import { type AclSelection, patternsOf, printAcls, selectedAcls } from './selection.ts';

export async function listCommand(
  cluster: Cluster,
  principal: string | undefined,
  options: AclSelection,
): Promise<void> {
  const patterns = patternsOf(options).map((pattern) => ({ ...pattern, patternType: 'match' as const }));
  await printAcls(options.output, await selectedAcls(cluster, patterns, { ...options, principal }));
}
