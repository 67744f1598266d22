/** The share session of a member with one leader. The caller sends one request at a time. After an error, the next fetch opens a new session. */
import type { TopicId } from '../../common/base/brand.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  shareAcknowledgeApi,
  shareAcknowledgeRequest,
} from '../../common/protocol/generated/share-acknowledge.ts';
import {
  shareFetchApi,
  shareFetchRequest,
  type ShareFetchResponsePartition,
} from '../../common/protocol/generated/share-fetch.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import { ApiError, KafkaClientError, PartitionError } from '../errors.ts';
import type { TopicRoute } from '../route.ts';
import { lastRequestTimeoutMs, type ShareMemberName } from './share-heartbeats.ts';

/** The index is the number in the protocol. A gap is an acquired offset without a record. */
const verdicts = ['gap', 'accept', 'release', 'reject'] as const;
export type ShareVerdict = Exclude<(typeof verdicts)[number], 'gap'>;

export interface OffsetVerdict {
  readonly partition: number;
  readonly offset: number;
  readonly verdict: (typeof verdicts)[number];
}

export interface SessionFetch {
  readonly partitions: readonly number[];
  readonly maxRecords: number;
  readonly maxWaitMs: number;
}

const sessionEpochs = { open: 0, close: -1 } as const;
/** The mode `record_limit` (KIP-1206): the leader acquires at most `maxRecords`, not whole batches. */
const recordLimitMode = 1;
const fetchBytesMax = 8 * 1024 * 1024;

export class LeaderSession {
  readonly #cluster: Cluster;
  readonly #name: ShareMemberName;
  readonly #leaderId: number;
  #connection: Connection | undefined;
  #epoch: number = sessionEpochs.open;
  #topicId: TopicId | undefined;
  #partitions: readonly number[] = [];
  #isClosed = false;

  constructor(cluster: Cluster, { groupId, memberId }: ShareMemberName, leaderId: number) {
    this.#cluster = cluster;
    this.#name = { groupId, memberId };
    this.#leaderId = leaderId;
  }

  /** Rejects with a KafkaClientError. Errors of single partitions are left to the caller. */
  async acquire(
    { topicId }: TopicRoute,
    { partitions, maxRecords, maxWaitMs }: SessionFetch,
  ): Promise<ShareFetchResponsePartition[]> {
    const connection = await this.#cluster.node(this.#leaderId);
    if (this.#isClosed) return [];
    if (connection !== this.#connection || topicId !== this.#topicId) this.#epoch = sessionEpochs.open;
    const forgotten =
      this.#epoch === sessionEpochs.open ? [] : this.#partitions.filter((one) => !partitions.includes(one));
    this.#connection = connection;
    this.#topicId = topicId;
    this.#partitions = partitions;
    const request = shareFetchRequest({
      ...this.#name,
      shareSessionEpoch: this.#epoch,
      maxWaitMs,
      minBytes: 1,
      maxBytes: fetchBytesMax,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode: recordLimitMode,
      topics: [
        {
          topicId,
          partitions: partitions.map((partitionIndex) => ({ partitionIndex, acknowledgementBatches: [] })),
        },
      ],
      forgottenTopicsData: forgotten.length === 0 ? [] : [{ topicId, partitions: forgotten }],
    });
    const { responses } = await this.#counted(connection.request(shareFetchApi, request));
    return responses.flatMap((topic) => (topic.topicId === topicId ? topic.partitions : []));
  }

  /** Resolves when the verdicts are committed. Rejects with a KafkaClientError, such as INVALID_RECORD_STATE after a lock has expired. */
  async acknowledge({ topic, topicId }: TopicRoute, offsets: readonly OffsetVerdict[]): Promise<void> {
    const partitions = Array.from(
      Map.groupBy(offsets, ({ partition }) => partition),
      ([partitionIndex, ofPartition]) => ({
        partitionIndex,
        acknowledgementBatches: batchesOf(ofPartition),
      }),
    );
    const request = shareAcknowledgeRequest({
      ...this.#name,
      shareSessionEpoch: this.#epoch,
      topics: [{ topicId, partitions }],
    });
    const { responses } = await this.#counted(this.#connection!.request(shareAcknowledgeApi, request));
    const failed = responses.flatMap((one) => one.partitions).find((one) => one.errorCode !== errorCode.NONE);
    if (failed !== undefined)
      throw new PartitionError(failed.errorCode, topic, failed.partitionIndex, failed.errorMessage);
  }

  async #counted<R extends { errorCode: number; errorMessage: string | null }>(
    pending: Promise<R>,
  ): Promise<R> {
    const epoch = this.#epoch;
    this.#epoch = sessionEpochs.open;
    const response = await pending;
    if (response.errorCode !== errorCode.NONE)
      throw new ApiError(response.errorCode, `group ${this.#name.groupId}`, response.errorMessage);
    this.#epoch = epoch + 1;
    return response;
  }

  /** Gives all records back that have no verdict. If the request fails, the end of the connection does it. */
  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.#connection?.isOpen !== true || !this.#connection.serves(shareAcknowledgeApi)) return;
    const request = shareAcknowledgeRequest({ ...this.#name, shareSessionEpoch: sessionEpochs.close });
    try {
      await this.#connection.request(shareAcknowledgeApi, request, { timeoutMs: lastRequestTimeoutMs });
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
    }
  }
}

/** Joins adjacent offsets with the same verdict. */
function batchesOf(
  offsets: readonly OffsetVerdict[],
): { firstOffset: number; lastOffset: number; acknowledgeTypes: number[] }[] {
  const batches: ReturnType<typeof batchesOf> = [];
  for (const { offset, verdict } of offsets.toSorted((one, other) => one.offset - other.offset)) {
    const type = verdicts.indexOf(verdict);
    const last = batches.at(-1);
    if (last?.lastOffset === offset - 1 && last.acknowledgeTypes[0] === type) last.lastOffset = offset;
    else batches.push({ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] });
  }
  return batches;
}
