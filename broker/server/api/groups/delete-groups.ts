// DeleteGroups (key 42), versions 0-3. Deletes groups without members, with their committed offsets or share state. Each group has its
// own error code.
//
// Changes by version: v2 flexible · v3 error messages

import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  deleteGroupsApi,
  deleteGroupsResponse,
  deleteGroupsResponseResult,
  type DeleteGroupsResponseResult,
} from '../../../../common/protocol/generated/delete-groups.ts';
import type { GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function deleteGroupsRoute(
  { groups }: GroupDependencies,
  deleteExternalProgress: (groupId: string) => Promise<unknown>,
): AnyRoute {
  const deleteOne = async (groupId: string): Promise<DeleteGroupsResponseResult> => {
    let answer = await groups.ask(groupId, 'deleteGroups', { groupIds: [groupId] });
    // The progress of the group is stored elsewhere, and must be deleted first.
    if (!(answer instanceof CoordinatorRefusal) && answer[0] === errorCode.COORDINATOR_LOAD_IN_PROGRESS) {
      await deleteExternalProgress(groupId);
      answer = await groups.ask(groupId, 'deleteGroups', { groupIds: [groupId] });
    }
    return result(groupId, answer instanceof CoordinatorRefusal ? answer.errorCode : answer[0]!);
  };
  return route(deleteGroupsApi, {
    guard: (guards) => guards.deleteGroups,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    async handle({ groupsNames }) {
      // Deleted in order, so the second occurrence of a name gets GROUP_ID_NOT_FOUND.
      return deleteGroupsResponse({ results: await groups.inTurns(groupsNames, deleteOne) });
    },
    failure: ({ groupsNames }, code) =>
      deleteGroupsResponse({ results: groupsNames.map((groupId) => result(groupId, code)) }),
  });
}

const result = (groupId: string, code: number): DeleteGroupsResponseResult =>
  deleteGroupsResponseResult({ groupId, errorCode: code });
