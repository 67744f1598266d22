/** `caudal group delete --prefix` clears the groups that a leak has left. It skips groups with members. */
import { printable } from '../../common/base/printable.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError } from '../../client/errors.ts';
import { deleteListedGroups, listGroups } from '../../client/groups/groups.ts';
import type { DeleteOptions } from '../delete-options.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError } from '../terminal/failure.ts';
import { type Failed, type Outcome, report } from '../terminal/outcome.ts';

export async function deleteByPrefixCommand(
  cluster: Cluster,
  prefixes: readonly string[],
  { dryRun, yes, ifExists, output }: DeleteOptions,
): Promise<void> {
  // An unset variable of a script must not delete all groups.
  if (prefixes.includes('')) throw new CommandError('a prefix must not be empty');
  const groups = (await listGroups(cluster)).filter(
    ({ groupId, state }) => state === 'Empty' && prefixes.some((prefix) => groupId.startsWith(prefix)),
  );
  const named = printable(prefixes.join(' or '));
  if (groups.length === 0 && !ifExists)
    throw new CommandError(`no group without members begins with ${named}`);
  const question = `Delete ${groups.length} groups that begin with ${named}, with all committed offsets?`;
  if (groups.length > 0 && !dryRun && !yes && !(await confirmed(question)))
    throw new CommandError('nothing was deleted');
  const errors = await deleteListedGroups(cluster, dryRun ? [] : groups);
  const outcomes: Outcome[] = [];
  const failures: Failed[] = [];
  for (const { groupId: name } of groups) {
    const code = errors.get(name);
    const text = `${dryRun ? 'Would delete' : 'Deleted'} group ${printable(name)}.`;
    if (code === undefined) outcomes.push({ name, text, value: { deleted: !dryRun } });
    else if (code !== errorCode.NON_EMPTY_GROUP)
      failures.push({ name, error: new ApiError(code, `group ${name}`) });
  }
  await report(output, outcomes, failures);
}
