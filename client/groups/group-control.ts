/** Requests about a group that only Caudal serves. Each returns undefined if the coordinator is a broker of Apache Kafka. */
import type { Long } from '../../common/base/long.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeGroupStatusApi,
  type DescribeGroupStatusResponse,
} from '../../common/protocol/generated/describe-group-status.ts';
import {
  resetGroupOffsetsApi,
  type ResetGroupOffsetsResponse,
} from '../../common/protocol/generated/reset-group-offsets.ts';
import {
  changedSincePlan,
  shownFields,
  type ShownTopic,
} from '../../common/protocol/history/shown-topics.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';
import { ChangedSincePlanError, requireUnchanged } from '../plan-check.ts';
import { atCoordinator } from './coordinator.ts';
import type { OffsetToCommit } from './group-offsets.ts';

export const groupStatus = (
  cluster: Cluster,
  groupId: string,
  { asksCommits = false }: { readonly asksCommits?: boolean } = {},
): Promise<DescribeGroupStatusResponse | undefined> =>
  atCoordinator(cluster, groupId, async ({ connection }) => {
    if (!connection.serves(describeGroupStatusApi)) return undefined;
    const response = await connection.request(describeGroupStatusApi, { groupId, asksCommits });
    if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, `group ${groupId}`);
    return response;
  });

/** Sets the offsets and fences all members. An offset outside of its log becomes the nearest end of the log. */
export async function resetGroupOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly OffsetToCommit<Long>[],
  shown?: readonly ShownTopic[],
): Promise<ResetGroupOffsetsResponse | undefined> {
  await requireUnchanged(cluster, shown, offsets);
  return atCoordinator(cluster, groupId, async ({ connection }) => {
    if (!connection.serves(resetGroupOffsetsApi)) return undefined;
    const request = { groupId, offsets: [...offsets], ...shownFields(shown) };
    const response = await connection.request(resetGroupOffsetsApi, request);
    if (response.errorCode === errorCode.NONE) return response;
    if (response.errorCode === changedSincePlan) throw new ChangedSincePlanError(`group ${groupId}`);
    throw new ApiError(response.errorCode, `group ${groupId}`, response.errorMessage);
  });
}
