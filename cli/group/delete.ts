/** `caudal group delete` */
import { printable } from '../../common/base/printable.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError, KafkaClientError } from '../../client/errors.ts';
import { deleteGroup } from '../../client/groups/groups.ts';
import type { DeleteOptions } from '../delete-options.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError, patternHint } from '../terminal/failure.ts';
import { type Failed, type Outcome, report } from '../terminal/outcome.ts';
import { findAnyGroup, rejectGroupWithMembers } from './live-members.ts';

export async function deleteCommand(
  cluster: Cluster,
  names: readonly string[],
  options: DeleteOptions,
): Promise<void> {
  const groups = [...new Set(names)];
  const { dryRun, yes, ifExists } = options;
  if (
    !dryRun &&
    !yes &&
    !(await confirmed(`Delete ${printable(groups.join(', '))} with all committed offsets?`))
  ) {
    throw new CommandError('nothing was deleted');
  }
  const outcomes: Outcome[] = [];
  const failures: Failed[] = [];
  for (const name of groups) {
    try {
      await deleteOne(cluster, name, dryRun);
      const text = dryRun ? `Would delete group ${printable(name)}.` : `Deleted group ${printable(name)}.`;
      outcomes.push({ name, text, value: { deleted: !dryRun } });
    } catch (error) {
      if (!(error instanceof KafkaClientError || error instanceof CommandError)) throw error;
      if (ifExists && error instanceof ApiError && error.code === errorCode.GROUP_ID_NOT_FOUND) {
        const text = `There is no group ${printable(name)}${patternHint('group', name)}.`;
        outcomes.push({ name, text, value: { deleted: false } });
      } else {
        failures.push({ name, error });
      }
    }
  }
  await report(options.output, outcomes, failures);
}

async function deleteOne(cluster: Cluster, name: string, dryRun: boolean): Promise<void> {
  const group = await findAnyGroup(cluster, name);
  if (group === undefined) throw new ApiError(errorCode.GROUP_ID_NOT_FOUND, `group ${name}`);
  rejectGroupWithMembers(group, 'deleted');
  if (dryRun) return;
  try {
    await deleteGroup(cluster, name);
  } catch (error) {
    // A member has joined since the check above.
    if (error instanceof ApiError && error.code === errorCode.NON_EMPTY_GROUP) {
      const now = await findAnyGroup(cluster, name);
      if (now !== undefined) rejectGroupWithMembers(now, 'deleted');
    }
    throw error;
  }
}
