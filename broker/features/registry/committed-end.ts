// Tells the offset below which all acknowledged records of `_schemas` are. A broker needs it before it answers "not found" or "latest".
//
// Only the current leader knows that offset, and a replaced leader may not know of its successor yet. So the leader first catches up with
// the metadata. If it has no session, or the controller is slow, it commits a record without effect instead, a *probe*.

import type { TopicId } from '../../../common/base/brand.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  type FetchSchemasResponse,
  fetchSchemasResponse,
} from '../../../common/protocol/generated/fetch-schemas.ts';
import { schemasTopicName } from '../../core/metadata/feature-records/schemas-topic.ts';
import type { ClusterLink } from '../../host/cluster-link.ts';
import type { BrokerMembership } from '../../host/membership/broker-membership.ts';
import { notLeading, refusedPage, type ReplicaPages } from './replica-pages.ts';
import type { SchemasWriter } from './schemas-writer.ts';
import type { RegistryWaits } from './waits.ts';

export interface CommittedEndOptions {
  readonly cluster: Pick<ClusterLink, 'catchUp'>;
  readonly membership: Pick<BrokerMembership, 'mayBeReplaced'>;
  readonly pages: ReplicaPages;
  readonly writer: SchemasWriter;
  readonly waits: RegistryWaits;
}

const metadataWaitMs = 1_000;
/** A new leader learns the high watermark from the first fetches of its followers. */
const followersWaitMs = 2_000;

/** Returns true if the metadata of this broker has all changes that were committed before the call. */
export async function catchUpWithMetadata({
  cluster,
  membership,
  waits,
}: CommittedEndOptions): Promise<boolean> {
  // This is the only broker, so its metadata is always current.
  if (cluster.catchUp === undefined) return true;
  if (membership.mayBeReplaced) return false;
  const deadline = waits.deadlineIn(metadataWaitMs);
  await cluster.catchUp(metadataWaitMs);
  return !waits.isOver(deadline) && !membership.mayBeReplaced;
}

export async function committedEnd(
  options: CommittedEndOptions,
  topicId: TopicId,
): Promise<FetchSchemasResponse> {
  const { pages, writer, waits } = options;
  const leader = pages.leaderOf(topicId);
  if (leader === undefined) return notLeading();
  const isCurrent = await catchUpWithMetadata(options);
  const failure = isCurrent || !leader.hasFollowers ? undefined : await writer.probe(leader);
  if (failure !== undefined) return refusedPage(errorCode.NOT_ENOUGH_REPLICAS, failure.message);
  await waits.until(() => leader.hasEnded || leader.knowsHighWatermark, waits.deadlineIn(followersWaitMs));
  if (leader.hasEnded) return notLeading();
  if (!leader.knowsHighWatermark)
    return refusedPage(
      errorCode.OFFSET_NOT_AVAILABLE,
      `The new leader of the topic ${schemasTopicName} waits for its replicas.`,
    );
  return fetchSchemasResponse({ leaderEpoch: leader.leaderEpoch, endOffset: leader.lastStableOffset });
}
