// DescribeReplica (key 1031), version 0. Caudal's own API. Returns the last leader epoch and the end offset of this broker's replica, also
// while the partition has no leader. An administrator or the controller compares the replicas with it before an unclean election.
// The hidden name of a deleted topic finds that topic.

import type { Offset } from '../../../../common/base/brand.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeReplicaApi,
  type DescribeReplicaRequest,
  type DescribeReplicaResponse,
  describeReplicaResponse,
} from '../../../../common/protocol/generated/describe-replica.ts';
import { idInHiddenName } from '../../../../common/protocol/hidden-name.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { type AnyRoute, route } from '../../route.ts';
import type { HostedTopic } from '../../../host/replication/hosting/hosted-topics.ts';
import type { LeaderGaps } from '../../../host/replication/gaps/leader-gaps.ts';
import { getsGapAfterLoss } from '../../../core/metadata/offset-gap-rule.ts';

function describe(hosted: HostedTopic | undefined, partition: number): DescribeReplicaResponse {
  const replica = hosted?.replicas[partition];
  if (replica === undefined) return describeReplicaResponse({ errorCode: errorCode.REPLICA_NOT_AVAILABLE });
  if (replica.offline) return describeReplicaResponse({ errorCode: errorCode.KAFKA_STORAGE_ERROR });
  const { epochs, logStartOffset, logEndOffset, producers, size } = replica.stored.log;
  if (logEndOffset === 0) return describeReplicaResponse();
  // After retention has deleted the last record, the history begins at the end of the log.
  const leaderEpoch = epochs.epochFor((logEndOffset - 1) as Offset) ?? epochs.latest()?.epoch ?? -1;
  const image = hosted!.image.partitions[partition];
  const loss = image?.losses?.findLast(({ offset }) => offset < 0);
  const uncheckedLossEpoch =
    loss !== undefined && replica.checkedEpoch < loss.leaderEpoch ? loss.leaderEpoch : -1;
  const unprovenOffset = image && replica.unprovenOffsetAt(image.leaderEpoch + 1);
  const cut = unprovenOffset ?? logEndOffset;
  const firstOpen = Math.max(producers.transactions.firstOffset(cut), logStartOffset);
  return describeReplicaResponse({
    leaderEpoch,
    endOffset: logEndOffset,
    sizeBytes: size,
    uncheckedLossEpoch,
    unprovenOffset: unprovenOffset ?? -1,
    reopenedOffset: firstOpen < cut ? firstOpen : -1,
  });
}

function answer(
  replicas: ReplicaManager,
  gaps: LeaderGaps,
  { topic, partition, plansGap }: DescribeReplicaRequest,
): DescribeReplicaResponse | Promise<DescribeReplicaResponse> {
  const hiddenId = idInHiddenName(topic);
  const hosted = hiddenId === undefined ? replicas.visibleTopicByName(topic) : replicas.storedTopic(hiddenId);
  const response = describe(hosted, partition);
  if (!plansGap || response.errorCode !== errorCode.NONE) return response;
  if (!getsGapAfterLoss(hosted!.image, partition, hosted!.config)) return response;
  const { log } = hosted!.replicas[partition]!.stored;
  return gaps.plan(log, hosted!).then(({ from, end }) => ({ ...response, gapOffsets: end - from }));
}

export const describeReplicaRoute = (replicas: ReplicaManager, gaps: LeaderGaps): AnyRoute =>
  route(describeReplicaApi, {
    guard: (guards) => guards.onCluster('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) => answer(replicas, gaps, request),
    failure: (_, code) => describeReplicaResponse({ errorCode: code }),
  });
