// Guards of the APIs that write and read records. The handlers of Produce and Fetch check topics themselves. A topic id may become known
// while a request waits, and a fetch session has partitions that its requests do not name.

import { isTransactional } from '../../host/replication/append/transactional-batches.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import type {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from '../../../common/protocol/generated/delete-records.ts';
import type {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from '../../../common/protocol/generated/describe-producers.ts';
import type { FetchRequest, FetchResponse } from '../../../common/protocol/generated/fetch.ts';
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../common/protocol/generated/list-offsets.ts';
import type {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from '../../../common/protocol/generated/offset-for-leader-epoch.ts';
import type { ProduceRequest, ProduceResponse } from '../../../common/protocol/generated/produce.ts';
import type {
  VerifyReplicaRequest,
  VerifyReplicaResponse,
} from '../../../common/protocol/generated/verify-replica.ts';
import { after, denial, each, type Guard, succeeded, whole } from './guard.ts';

/** The batches tell whether a request is transactional. A forged one would leave out its transactional id (CVE-2018-17196). */
export const produce: Guard<ProduceRequest, ProduceResponse> = whole(
  ({ transactionalId, topicData }, call) => {
    if (!topicData.some(({ partitionData }) => partitionData.some(isTransactional))) return undefined;
    const code = denial(call, 'Write', 'TransactionalId', transactionalId ?? '');
    return transactionalId === null ? errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED : code;
  },
);

/** A request with a forged replica id gets neither a session nor a say in the high watermark (CVE-2018-1288). */
export const fetch =
  (
    isFromFollower: (request: FetchRequest) => boolean,
    failedPartitions: (request: FetchRequest, code: ErrorCode) => FetchResponse,
  ): Guard<FetchRequest, FetchResponse> =>
  (request, call) =>
    !isFromFollower(request) || call.check('ClusterAction', 'Cluster')
      ? call.pass(request)
      : failedPartitions(request, errorCode.TOPIC_AUTHORIZATION_FAILED);

export const listOffsets: Guard<ListOffsetsRequest, ListOffsetsResponse> = each(
  ['topics', 'topics'],
  ({ name }, call) => denial(call, 'Describe', 'Topic', name),
);

export const offsetForLeaderEpoch: Guard<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse> = each(
  ['topics', 'topics'],
  ({ topic }, call) =>
    call.allows('ClusterAction', 'Cluster') ? undefined : denial(call, 'Describe', 'Topic', topic),
);

export const describeProducers: Guard<DescribeProducersRequest, DescribeProducersResponse> = each(
  ['topics', 'topics'],
  ({ name }, call) => denial(call, 'Read', 'Topic', name),
);

export const deleteRecords: Guard<DeleteRecordsRequest, DeleteRecordsResponse> = after(
  each(['topics', 'topics'], ({ name }, call) => denial(call, 'Delete', 'Topic', name)),
  ({ topics }, call) => {
    for (const { name, partitions } of topics)
      for (const { partitionIndex, lowWatermark } of succeeded(partitions))
        call.onChanged(`Topic:${name}`, `partition ${partitionIndex} starts at offset ${lowWatermark}`);
  },
);

/** No quota limits the reads of the disk, so Read is not enough. Only a broker may ask for a deleted topic. */
export const verifyReplica: Guard<VerifyReplicaRequest, VerifyReplicaResponse> = whole(
  ({ topicId }, call) => {
    if (call.allows('ClusterAction', 'Cluster')) return undefined;
    const name = call.topics.visibleById.get(topicId)?.name;
    return name === undefined ? errorCode.UNKNOWN_TOPIC_ID : denial(call, 'Alter', 'Topic', name);
  },
);
