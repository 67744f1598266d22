// Share groups in the group coordinator: their routes, the worker that calls share coordinators, and the watch that makes leaders
// measure groups without members. The watch begins when the metrics are read.

import { QueueWatch } from '../group/queue-watch.ts';
import { shareLeaderMetrics } from '../leader-metrics.ts';
import type { BrokerContext } from '../../../parts/context.ts';
import type { GroupsPart } from '../../../parts/groups.ts';
import type { Part } from '../../../parts/part.ts';
import type { PartitionsPart } from '../../../parts/partitions.ts';
import type { ShareLeaderPart } from './leader.ts';
import { resetShareGroup } from '../group/share-reset.ts';
import { StateWorker } from '../group/state-worker.ts';
import { alterShareGroupOffsetsRoute } from '../routes/group/alter-share-group-offsets.ts';
import { deleteShareGroupOffsetsRoute } from '../routes/group/delete-share-group-offsets.ts';
import { describeShareGroupOffsetsRoute } from '../routes/group/describe-share-group-offsets.ts';
import { shareGroupDescribeRoute } from '../routes/group/share-group-describe.ts';
import { shareGroupHeartbeatRoute } from '../routes/group/share-group-heartbeat.ts';
import type { ShareStatePart } from './state.ts';

const shareGroupRoutes = [
  shareGroupHeartbeatRoute,
  shareGroupDescribeRoute,
  describeShareGroupOffsetsRoute,
  alterShareGroupOffsetsRoute,
  deleteShareGroupOffsetsRoute,
];

export interface ShareMembersPart extends Part {
  readonly stateWorker: StateWorker;
}

export function shareMembersPart(
  { ports, tasks, cluster, image }: BrokerContext,
  { replicas, leaderOffsets, lookUps }: PartitionsPart,
  { groups, memberGate: gate, setExternalProgress }: GroupsPart,
  { shareStates, describeHere }: Pick<ShareStatePart & ShareLeaderPart, 'shareStates' | 'describeHere'>,
): ShareMembersPart {
  const stateWorker = new StateWorker({
    ...ports,
    tasks: tasks.child('share-state-work'),
    groups,
    shareStates,
  });
  const dependencies = {
    ...ports,
    groups,
    gate,
    image,
    stateWorker,
    shareStates,
    replicas,
    leaderOffsets,
    lookUps,
  };
  setExternalProgress({
    onGroupChanged: (groupId) => stateWorker.onGroupChanged(groupId),
    work: (groupId) => stateWorker.work(groupId),
    reset: (groupId, request) =>
      resetShareGroup(dependencies, groups.machineOf(groupId)!.shareGroup(groupId)!, request),
  });
  const watch = new QueueWatch({
    ...dependencies,
    tasks: tasks.child('queue-watch'),
    peers: cluster.peers?.('queue-watch'),
    describeHere,
  });
  return {
    stateWorker,
    routes: shareGroupRoutes.map((routeOf) => routeOf(dependencies)),
    observe(registry) {
      registry.observe(shareLeaderMetrics.unmeasured, () => {
        watch.start();
        return [[[], watch.unmeasured]];
      });
    },
    stop: () => watch.stop(),
  };
}
