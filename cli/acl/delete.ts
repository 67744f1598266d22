/** `caudal acl delete` */
import { printable } from '../../common/base/printable.ts';
import { aclText } from '../../common/protocol/acl.ts';
import { deleteAcls } from '../../client/admin/acls.ts';
import type { Cluster } from '../../client/cluster.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError } from '../terminal/failure.ts';
import { type AclSelection, patternsOf, printAcls, selectedAcls } from './selection.ts';

export interface AclDeleteOptions extends AclSelection {
  readonly yes: boolean;
  readonly dryRun: boolean;
}

export async function deleteCommand(
  cluster: Cluster,
  principal: string,
  options: AclDeleteOptions,
): Promise<void> {
  const acls = await selectedAcls(cluster, patternsOf(options), { ...options, principal });
  if (acls.length === 0) throw new CommandError(`${principal} has no such rule; see \`caudal acl list\``);
  if (options.dryRun) return printAcls(options.output, acls, 'Would delete:\n');
  if (
    !options.yes &&
    !(await confirmed(`${acls.map(aclText).map(printable).join('\n')}\nDelete these rules?`))
  )
    throw new CommandError('nothing was deleted');
  await printAcls(options.output, await deleteAcls(cluster, acls), 'Deleted:\n');
}
