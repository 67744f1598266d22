// Consumer groups, share groups and their offsets.

import type { ChangeFeed } from '../host/changes/change-feed.ts';
import { groupChangesTo } from '../host/changes/change-sources.ts';
import { CoordinatorHost } from '../host/coordinator/coordinator-host.ts';
import { CoordinatorControl, type GroupControlOptions } from '../host/coordinator/group-control.ts';
import { noGroupObserver, observedByBoth } from '../host/coordinator/group-observer.ts';
import { GroupOwners } from '../host/coordinator/group-owners.ts';
import { offsetsTopic } from '../host/coordinator/internal-topics.ts';
import { MemberGate } from '../features/mirror/groups/mirror-member-gate.ts';
import { RebalanceHistory } from '../host/coordinator/rebalance-history.ts';
import { type OnDemand, onDemand } from '../host/on-demand.ts';
import { findEpochEnds } from '../host/replication/read/epoch-ends.ts';
import { resetShareGroup, type ShareResetDependencies } from '../features/share-groups/group/share-reset.ts';
import { StateWorker } from '../features/share-groups/group/state-worker.ts';
import type { ShareStates } from '../features/share-groups/share-states.ts';
import { batchBytesMax, groupResetsMax } from '../limits.ts';
import { GroupGauges } from '../observe/group-gauges.ts';
import { consumerGroupDescribeRoute } from '../server/api/groups/consumer-group-describe.ts';
import { consumerGroupHeartbeatRoute } from '../server/api/groups/consumer-group-heartbeat.ts';
import { deleteGroupsRoute } from '../server/api/groups/delete-groups.ts';
import { describeGroupStatusRoute } from '../server/api/groups/describe-group-status.ts';
import { describeGroupsRoute } from '../server/api/groups/describe-groups.ts';
import { heartbeatRoute } from '../server/api/groups/heartbeat.ts';
import { joinGroupRoute } from '../server/api/groups/join-group.ts';
import { leaveGroupRoute } from '../server/api/groups/leave-group.ts';
import { listGroupsRoute } from '../server/api/groups/list-groups.ts';
import { offsetCommitRoute } from '../server/api/groups/offset-commit.ts';
import { offsetDeleteRoute } from '../server/api/groups/offset-delete.ts';
import { offsetFetchRoute } from '../server/api/groups/offset-fetch.ts';
import type { OffsetRelay } from '../server/api/groups/offset-relay.ts';
import { resetGroupOffsetsRoute } from '../server/api/groups/reset-group-offsets.ts';
import { syncGroupRoute } from '../server/api/groups/sync-group.ts';
import { txnOffsetCommitRoute } from '../server/api/groups/txn-offset-commit.ts';
import { alterShareGroupOffsetsRoute } from '../features/share-groups/routes/group/alter-share-group-offsets.ts';
import { deleteShareGroupOffsetsRoute } from '../features/share-groups/routes/group/delete-share-group-offsets.ts';
import { describeShareGroupOffsetsRoute } from '../features/share-groups/routes/group/describe-share-group-offsets.ts';
import { shareGroupDescribeRoute } from '../features/share-groups/routes/group/share-group-describe.ts';
import { shareGroupHeartbeatRoute } from '../features/share-groups/routes/group/share-group-heartbeat.ts';
import type { AnyRoute } from '../server/route.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export interface GroupsPart extends Part {
  readonly groups: CoordinatorHost;
  readonly control: CoordinatorControl;
  readonly rebalances: RebalanceHistory;
  readonly gauges: GroupGauges;
  readonly memberGate: MemberGate;
  readonly stateWorker: StateWorker;
}

/** The routes that need only `GroupDependencies`. */
const plainRoutes = [
  consumerGroupDescribeRoute,
  consumerGroupHeartbeatRoute,
  describeGroupsRoute,
  heartbeatRoute,
  leaveGroupRoute,
  listGroupsRoute,
  offsetDeleteRoute,
  syncGroupRoute,
  txnOffsetCommitRoute,
];

const shareGroupRoutes = [
  shareGroupHeartbeatRoute,
  shareGroupDescribeRoute,
  describeShareGroupOffsetsRoute,
  alterShareGroupOffsetsRoute,
  deleteShareGroupOffsetsRoute,
];

export function groupsPart(
  context: BrokerContext,
  partitions: PartitionsPart,
  changes: ChangeFeed,
  shareStates: ShareStates,
): GroupsPart {
  const { ports, metadata, controller, config, image, traffic, authorizer, cluster } = context;
  const { replicas, membership, partitionVerifier, leaderOffsets, lookUps } = partitions;
  const rebalances = new RebalanceHistory(ports.clock);
  const isLoading = (): boolean => [...groups.shards()].some(({ state }) => state === 'loading');
  const own = observedByBoth(groupChangesTo(changes, isLoading), rebalances.observer);
  const groups: CoordinatorHost = new CoordinatorHost({
    ...ports,
    metadata,
    controller,
    membership,
    replicas,
    readPath: partitions.coordinatorReads,
    config,
    observer: observedByBoth(observedByBoth(traffic.groups, own), {
      ...noGroupObserver,
      onGroupChanged: (groupId) => stateWorker.onGroupChanged(groupId),
    }),
    rights: authorizer?.readRights(metadata),
    partitionVerifier,
    findEpochEnds: (questions) => findEpochEnds({ image, replicas, peers: leaderOffsets.peers }, questions),
    batchBytesMax,
  });
  const gauges = new GroupGauges({ groups, replicas, leaderOffsets }, ports.clock);
  const stateWorker = new StateWorker({ ...ports, groups, shareStates });
  const owners = new GroupOwners(ports.clock);
  const gate = new MemberGate(groups, image);
  const dependencies = { groups, gate, image };
  const ofShares = { ...ports, ...dependencies, stateWorker, shareStates, replicas, leaderOffsets };
  const control = controlOf({ ...ofShares, lookUps, owners });
  const relay = offsetRelayOf(context);
  return {
    groups,
    control,
    rebalances,
    gauges,
    memberGate: gate,
    stateWorker,
    routes: [
      ...plainRoutes.map((routeOf) => routeOf(dependencies)),
      deleteGroupsRoute(dependencies, stateWorker),
      describeGroupStatusRoute(dependencies, rebalances, owners, gate),
      joinGroupRoute(dependencies, cluster.catchUp),
      relayed(offsetCommitRoute(dependencies), relay),
      relayed(offsetFetchRoute(dependencies), relay),
      resetGroupOffsetsRoute(control),
      ...shareGroupRoutes.map((routeOf) => routeOf(ofShares)),
    ],
    coordinator: { keyType: 0, topic: offsetsTopic },
    start: () => groups.start(),
    observe: (registry) => gauges.observe(registry),
    onMetadata: (delta) => groups.onMetadata(delta),
    onLateLeader: (topic) => groups.onLateLeader(topic),
    stop() {
      relay.stop();
      return groups.stop();
    },
  };
}

function offsetRelayOf({
  ports,
  brokerId,
  image,
  internalTopics,
  cluster,
}: BrokerContext): OnDemand<OffsetRelay> {
  return onDemand({
    importCode: () => import('../server/api/groups/offset-relay.ts'),
    create: (code) =>
      new code.OffsetRelay({ ...ports, brokerId, image, internalTopics, peers: cluster.peers?.('offsets') }),
    stop: (relay) => relay.stop(),
  });
}

/** Returns a route whose requests of version 0 work on every broker. */
const relayed = (local: AnyRoute, relay: OnDemand<OffsetRelay>): AnyRoute => ({
  ...local,
  handle: (request, context) =>
    context.apiVersion === 0
      ? relay.load().then((loaded) => loaded.handle(local, request, context))
      : local.handle(request, context),
});

function controlOf(
  dependencies: ShareResetDependencies & Pick<GroupControlOptions, 'groups' | 'owners'>,
): CoordinatorControl {
  return new CoordinatorControl({
    ...dependencies,
    resetShareGroup: (group, request) => resetShareGroup(dependencies, group, request),
    resetsMax: groupResetsMax,
  });
}
