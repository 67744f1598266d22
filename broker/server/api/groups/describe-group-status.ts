// DescribeGroupStatus (key 1004), version 0. The rebalances of a group, the Kubernetes resource that manages it, and the reason
// why a mirror holds back its members. All are only in the memory of the coordinator. On request, it adds the times of the commits.

import {
  describeGroupStatusApi,
  describeGroupStatusResponse,
} from '../../../../common/protocol/generated/describe-group-status.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { CoordinatorHost } from '../../../host/coordinator/coordinator-host.ts';
import type { GroupOwners } from '../../../host/coordinator/group-owners.ts';
import { awaitedMemberIds, commitTimes } from '../../../host/coordinator/group-progress.ts';
import type { RebalanceHistory } from '../../../host/coordinator/rebalance-history.ts';
import { type AnyRoute, route } from '../../route.ts';
import type { MemberGate } from '../../../host/coordinator/member-gate.ts';

export const describeGroupStatusRoute = (
  { groups, image }: { readonly groups: CoordinatorHost; readonly image: () => MetadataImage },
  rebalances: RebalanceHistory,
  owners: GroupOwners,
  gate: MemberGate,
): AnyRoute =>
  route(describeGroupStatusApi, {
    guard: (guards) => guards.describeGroupStatus,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle({ groupId, asksCommits }) {
      const refusal = groups.refusalOf(groupId);
      if (refusal !== undefined) return describeGroupStatusResponse({ errorCode: refusal.errorCode });
      const last = rebalances.last(groupId);
      return describeGroupStatusResponse({
        awaitedMemberIds: awaitedMemberIds(groups, groupId),
        recentRebalances: rebalances.recentCount(groupId),
        commits: asksCommits ? commitTimes(groups, groupId, image()) : [],
        lastRebalanceMs: last?.timeMs ?? -1,
        lastRebalanceReason: last?.reason ?? '',
        owner: owners.of(groupId) ?? '',
        waitReason: gate.waitReason(groupId) ?? '',
      });
    },
    failure: (_, errorCode) => describeGroupStatusResponse({ errorCode }),
  });
