/** Rejects a reset or deletion of a group that has members. The message names the members, so that the user can stop them. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError } from '../../client/errors.ts';
import {
  describeGroup,
  type GroupDescription,
  type GroupMember,
} from '../../client/groups/group-description.ts';
import { type AnyGroupDescription, findShareGroup } from '../../client/share/share-groups.ts';
import { CommandError, oneLine } from '../terminal/failure.ts';

/** Maximum number of members that the message names. */
const namedMax = 10;

const nameOf = ({ clientId, memberId, host }: GroupMember): string => `${clientId} ${memberId} ${host}`;

/** Throws unless the group is Empty or Dead. */
export function rejectGroupWithMembers(
  { groupId, state, members }: AnyGroupDescription,
  action: string,
): void {
  if (members.length === 0) {
    if (state === 'Empty' || state === 'Dead') return;
    throw new CommandError(oneLine(`group ${groupId} cannot be ${action}: it is ${state}, not Empty`));
  }
  const named = members.slice(0, namedMax).map(nameOf);
  if (members.length > namedMax) named.push(`${members.length - namedMax} more`);
  const count = members.length === 1 ? '1 member' : `${members.length} members`;
  throw new CommandError(
    oneLine(
      `group ${groupId} cannot be ${action} while it is ${state} with ${count}; stop them first: ${named.join(', ')}`,
    ),
  );
}

/** Like `findGroup`, also for a share group. */
export const findAnyGroup = async (
  cluster: Cluster,
  groupId: string,
): Promise<AnyGroupDescription | undefined> =>
  (await findGroup(cluster, groupId)) ?? (await findShareGroup(cluster, groupId));

/** Returns undefined if there is no such consumer group. */
export async function findGroup(cluster: Cluster, groupId: string): Promise<GroupDescription | undefined> {
  try {
    return await describeGroup(cluster, groupId);
  } catch (error) {
    if (error instanceof ApiError && error.code === errorCode.GROUP_ID_NOT_FOUND) return undefined;
    throw error;
  }
}
