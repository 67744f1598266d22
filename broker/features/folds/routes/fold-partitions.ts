// FoldPartitions (key 1020), version 0. Reduces the partitions of a topic to a divisor. During a fold, the old number of partitions undoes it.
// CreatePartitions never reduces partitions: programs send it with an old count and rely on its error.
// The fold of a topic that Kafka Streams uses needs `approvedGroups`. Otherwise the error is POLICY_VIOLATION.

import { checkApproval } from '../fold-approval.ts';
import type { GroupProtection } from '../../protection/group-protection.ts';
import {
  foldPartitionsApi,
  type FoldPartitionsResponse,
  foldPartitionsResponse,
  type FoldPartitionsRequest,
} from '../../../../common/protocol/generated/fold-partitions.ts';
import { type AdminDependencies, orRefusal } from '../../../server/api/admin-dependencies.ts';
import { type AnyRoute, route, type RoutePolicy } from '../../../server/route.ts';
import { errorCode as codes } from '../../../../common/protocol/error-codes.ts';

const policy: RoutePolicy<FoldPartitionsRequest, FoldPartitionsResponse> = {
  guard: ({ after, whole, denial }) =>
    after(
      whole(({ name }, call) => denial(call, 'Alter', 'Topic', name)),
      (response, call, { name, count, validateOnly }) => {
        if (response.errorCode === codes.NONE && !validateOnly)
          call.onChanged(`Topic:${name}`, `${count} partitions`);
      },
    ),
  quota: { kind: 'request' },
  cost: { kind: 'plain' },
};

export const foldPartitionsRoute = ({
  controller,
  voterIds = () => [],
}: Pick<AdminDependencies, 'controller' | 'voterIds'>): AnyRoute =>
  route(foldPartitionsApi, {
    ...policy,
    handle: (request) =>
      orRefusal(
        controller
          .propose('foldPartitions', { ...request, voterIds: voterIds() })
          .then(foldPartitionsResponse),
        (errorCode, errorMessage) => ({ errorCode, errorMessage }),
      ),
    failure: (_, errorCode) => foldPartitionsResponse({ errorCode }),
  });

/** The controller knows no groups. So the broker that receives a request checks its approvals, and then passes it to `command`. */
export const afterApproval = (command: AnyRoute, protection: GroupProtection): AnyRoute =>
  route(foldPartitionsApi, {
    ...policy,
    handle: async (request, context) => {
      const approval = await checkApproval(
        protection.dependencies,
        request,
        (id) => context.access?.allows('Describe', 'Group', id) ?? true,
      );
      if (approval !== 'approved') return approval;
      return (await command.handle(request, context)) as FoldPartitionsResponse;
    },
    failure: (_, errorCode) => foldPartitionsResponse({ errorCode }),
  });
