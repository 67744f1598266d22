/** Asks when the unread records of a group expire, and which have expired. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  describeGroupRetentionApi,
  type DescribeGroupRetentionResponsePartition,
} from '../../common/protocol/generated/describe-group-retention.ts';
import type { Cluster } from '../cluster.ts';
import { atCoordinator } from './coordinator.ts';
import { ApiError } from '../errors.ts';

export type PartitionRetention = DescribeGroupRetentionResponsePartition;

/** Empty if the coordinator is a broker of Apache Kafka. */
export function groupRetention(cluster: Cluster, groupId: string): Promise<readonly PartitionRetention[]> {
  return atCoordinator(cluster, groupId, async ({ connection }) => {
    if (!connection.serves(describeGroupRetentionApi)) return [];
    const response = await connection.request(describeGroupRetentionApi, { groupId });
    if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, `group ${groupId}`);
    return response.partitions;
  });
}
