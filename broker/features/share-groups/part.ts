// Share groups (KIP-932). A broker has three roles for them. Each role has its wiring in `parts`, and its routes in `routes`.
//
//   role               keeps                                  decides in       waits in
//   group coordinator  members and assignments                rules/group      group
//   partition leader   sessions and the locks of records      rules/partition  leader
//   share coordinator  the stored progress of each partition  rules/state      state
//
// This part has the first two roles. The third is a part of its own (`parts/state.ts`). It comes before the group coordinator in the list
// of parts, because a group may need its state as soon as it is loaded.

import type { ReadPath } from '../../host/replication/read/read-path.ts';
import type { BrokerContext } from '../../parts/context.ts';
import type { GroupsPart } from '../../parts/groups.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';
import { type ShareMembersPart, shareMembersPart } from './parts/group.ts';
import { type ShareLeaderPart, shareLeaderPart } from './parts/leader.ts';
import type { ShareStatePart } from './parts/state.ts';

export type ShareGroupsPart = ShareMembersPart & ShareLeaderPart & Pick<ShareStatePart, 'shareStates'>;

interface ShareGroupsInputs {
  readonly groups: GroupsPart;
  readonly shareState: ShareStatePart;
  readonly readPath: ReadPath;
}

export function shareGroupsPart(
  context: BrokerContext,
  partitions: PartitionsPart,
  { groups, shareState, readPath }: ShareGroupsInputs,
): ShareGroupsPart {
  const { shareStates } = shareState;
  const leader = shareLeaderPart(context, partitions, shareState, readPath);
  const members = shareMembersPart(context, partitions, groups, {
    shareStates,
    describeHere: leader.describeHere,
  });
  const both = [leader, members];
  return {
    ...leader,
    shareStates,
    stateWorker: members.stateWorker,
    routes: both.flatMap(({ routes = [] }) => routes),
    observe(registry) {
      for (const part of both) part.observe?.(registry);
    },
    stop() {
      for (const part of both) part.stop?.();
    },
  };
}
