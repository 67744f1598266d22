// The short requests of the copy to one source broker. They have a connection of their own, because a fetch that waits blocks its
// connection. The questions of many partitions share one request. All methods reject with a KafkaClientError.

import { type FetchedBatch, splitBatches } from '../../../../client/batch-decoder.ts';
import type { Cluster } from '../../../../client/cluster.ts';
import { type ApiError, PartitionError } from '../../../../client/errors.ts';
import { FetchLimits, noRecordsText } from '../../../../client/fetch-limits.ts';
import { fetchByNameVersionMax } from '../../../../client/fetch-request.ts';
import type { EpochEnd } from '../../../../common/base/history/position.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import type { Endpoint } from '../../../../common/port/network.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  fetchApi,
  type FetchRequest,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
  type FetchResponsePartition,
} from '../../../../common/protocol/generated/fetch.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
  type ListOffsetsResponsePartition,
} from '../../../../common/protocol/generated/list-offsets.ts';
import {
  offsetForLeaderEpochApi,
  offsetForLeaderEpochRequest,
} from '../../../../common/protocol/generated/offset-for-leader-epoch.ts';
import { recordBytesLength, wholeRecordBytes } from '../../../../common/protocol/writer.ts';
import type { SourcePlace } from '../rules/copy/source-session.ts';
import type { SourceSettings } from '../rules/sync/settings-plan.ts';
import { readSettings } from '../sync/source-reads.ts';
import { copyFetchFields } from '../../../../common/protocol/mirror/copy-fetch.ts';

/** A partition of the source cluster, and the way to its leader. */
export interface ReachedPartition {
  readonly place: SourcePlace;
  readonly questions: SourceQuestions;
}

type FetchBounds = Pick<FetchRequest, 'maxWaitMs' | 'maxBytes' | 'isolationLevel'>;

const firstBatchNow: FetchBounds = { maxWaitMs: 0, maxBytes: 1, isolationLevel: 0 };
/** The wait is for records that the source must download. */
const page: FetchBounds = { maxWaitMs: 2_000, maxBytes: 64 << 10, isolationLevel: 0 };
/** Before this version, only brokers have the right to ask. */
const consumerEpochVersionMin = 3;

interface SourceQuestion {
  readonly place: SourcePlace;
  /** A timestamp or an offset. */
  readonly value: number;
}

/** The answers of one response, by `keyOf`. */
type SourceAnswers<Answer> = ReadonlyMap<string, Answer>;

const keyOf = (topic: string, partition: number): string => `${topic}/${partition}`;

const byTopic = (questions: readonly SourceQuestion[]): [string, SourceQuestion[]][] => [
  ...Map.groupBy(questions, ({ place }) => place.topic),
];

/** Has one request in flight. The questions that arrive meanwhile go into the next one. */
class SharedRequests<Answer> {
  readonly #send: (questions: readonly SourceQuestion[]) => Promise<SourceAnswers<Answer>>;
  #last: Promise<unknown> = Promise.resolve();
  /** The next request, while it still takes questions. */
  #open: { questions: Map<string, SourceQuestion>; answers: Promise<SourceAnswers<Answer>> } | undefined;

  constructor(send: (questions: readonly SourceQuestion[]) => Promise<SourceAnswers<Answer>>) {
    this.#send = send;
  }

  /** Resolves with undefined if the response lacks the partition. */
  async ask(question: SourceQuestion): Promise<Answer | undefined> {
    const key = keyOf(question.place.topic, question.place.partition);
    // A request names each partition once.
    if (this.#open === undefined || this.#open.questions.has(key)) {
      const questions = new Map<string, SourceQuestion>();
      const answers = this.#last.then(() => {
        if (this.#open?.questions === questions) this.#open = undefined;
        return this.#send([...questions.values()]);
      });
      this.#open = { questions, answers };
      this.#last = Promise.allSettled([answers]);
    }
    this.#open.questions.set(key, question);
    return (await this.#open.answers).get(key);
  }
}

export class SourceQuestions {
  readonly #cluster: Cluster;
  readonly #endpoint: Endpoint;
  readonly #limits = new FetchLimits();
  readonly #offsets = new SharedRequests((questions) => this.#listOffsets(questions));
  readonly #fetches = new SharedRequests((questions) => this.#sendFetch(questions));

  constructor(cluster: Cluster, endpoint: Endpoint) {
    this.#cluster = cluster;
    this.#endpoint = endpoint;
  }

  /** `timestamp` may be a constant of client/offsets.ts. The offset is -1 if no record is that new. The answer's epoch is not reliable. */
  async offsetAt(
    place: SourcePlace,
    timestamp: number,
  ): Promise<Pick<ListOffsetsResponsePartition, 'offset' | 'timestamp'>> {
    const answer = await this.#offsets.ask({ place, value: timestamp });
    if (answer === undefined)
      throw new PartitionError(errorCode.OFFSET_NOT_AVAILABLE, place.topic, place.partition);
    // Messages of format 0 have no timestamp.
    if (answer.errorCode === errorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT) return { offset: -1, timestamp: -1 };
    if (answer.errorCode === errorCode.NONE) return answer;
    throw new PartitionError(answer.errorCode, place.topic, place.partition);
  }

  async settings({ topic }: SourcePlace): Promise<SourceSettings | ApiError> {
    return (await readSettings(this.#cluster, [topic])).get(topic)!;
  }

  /** True if the source's leader says that its log ends before `offset`. Its records count even if they are not committed. */
  async isOutOfRange(place: SourcePlace, offset: number): Promise<boolean> {
    const code = (await this.#fetches.ask({ place, value: offset }))?.errorCode ?? errorCode.NONE;
    if (code === errorCode.OFFSET_OUT_OF_RANGE) return true;
    if (code === errorCode.NONE || code === errorCode.OFFSET_NOT_AVAILABLE) return false;
    throw new PartitionError(code, place.topic, place.partition);
  }

  /** Fetches only this partition, so that the response has room for its next batch. A response that lacks it counts as throttled. */
  async fetchAlone(
    place: SourcePlace,
    offset: number,
    limits: FetchBounds = firstBatchNow,
  ): Promise<FetchResponsePartition | 'throttled'> {
    const answers = await this.#sendFetch([{ place, value: offset }], limits);
    const answer = answers.get(keyOf(place.topic, place.partition));
    if (answer === undefined) return 'throttled';
    if (answer.errorCode === errorCode.NONE) return answer;
    throw new PartitionError(answer.errorCode, place.topic, place.partition);
  }

  /**
   * `offset` must be below the high watermark. An empty answer proves nothing, because a slow bucket causes it too. So it is an error, unless
   * the partition is known to have an empty end.
   */
  async batchesAt(
    place: SourcePlace,
    offset: number,
    { crc32c, hasEmptyEnd }: { readonly crc32c: Crc32c; readonly hasEmptyEnd: boolean },
  ): Promise<FetchedBatch[]> {
    const answer = await this.fetchAlone(place, offset, this.#page);
    if (answer === 'throttled') throw this.#noRecords(place, offset, answer);
    const batches = splitBatches(
      wholeRecordBytes(answer.records),
      `${place.topic}-${place.partition}`,
      crc32c,
    );
    if (hasEmptyEnd || batches.some(({ lastOffset }) => lastOffset >= offset)) return batches;
    throw this.#noRecords(place, offset, 'empty');
  }

  /** Returns the aborted transactions that a read_committed consumer learns of with the batch at `offset`. */
  async abortedAt(
    place: SourcePlace,
    offset: number,
  ): Promise<{ producerId: number; firstOffset: number }[]> {
    const answer = await this.fetchAlone(place, offset, { ...this.#page, maxBytes: 1, isolationLevel: 1 });
    if (answer === 'throttled') throw this.#noRecords(place, offset, answer);
    const isEmpty = recordBytesLength(answer.records) === 0;
    if (isEmpty && offset < answer.lastStableOffset) throw this.#noRecords(place, offset, 'empty');
    return (answer.abortedTransactions ?? []).map(({ producerId, firstOffset }) => ({
      producerId: Number(producerId),
      firstOffset,
    }));
  }

  /** Returns undefined if the source cluster does not answer that question of a consumer. */
  async epochEnd(place: SourcePlace, leaderEpoch: number): Promise<EpochEnd | undefined> {
    const { topic, partition, leaderEpoch: currentLeaderEpoch } = place;
    const api = offsetForLeaderEpochApi;
    const connection = await this.#cluster.at(this.#endpoint);
    if (!connection.serves(api) || connection.version(api) < consumerEpochVersionMin) return undefined;
    const topics = [{ topic, partitions: [{ partition, currentLeaderEpoch, leaderEpoch }] }];
    const response = await connection.request(api, offsetForLeaderEpochRequest({ replicaId: -1, topics }));
    const answer = response.topics[0]?.partitions[0];
    if (answer?.errorCode === errorCode.NONE)
      return { epoch: answer.leaderEpoch, endOffset: answer.endOffset };
    throw new PartitionError(answer?.errorCode ?? errorCode.OFFSET_NOT_AVAILABLE, topic, partition);
  }

  get #page(): FetchBounds {
    const { waitMs, bytesMax } = this.#limits;
    return {
      ...page,
      maxWaitMs: Math.max(page.maxWaitMs, waitMs),
      maxBytes: Math.min(page.maxBytes, bytesMax),
    };
  }

  /** The next attempt asks for less, or waits longer. */
  #noRecords(
    { topic, partition }: SourcePlace,
    offset: number,
    answer: 'throttled' | 'empty',
  ): PartitionError {
    if (answer === 'throttled') this.#limits.onThrottled(this.#page.maxBytes);
    else this.#limits.onMissingRecords();
    return new PartitionError(errorCode.REQUEST_TIMED_OUT, topic, partition, noRecordsText(offset, answer));
  }

  async #listOffsets(
    questions: readonly SourceQuestion[],
  ): Promise<SourceAnswers<ListOffsetsResponsePartition>> {
    const topics = byTopic(questions).map(([name, asked]) => ({
      name,
      partitions: asked.map(({ place, value }) =>
        listOffsetsRequestPartition({
          partitionIndex: place.partition,
          currentLeaderEpoch: place.leaderEpoch,
          timestamp: value,
        }),
      ),
    }));
    const connection = await this.#cluster.at(this.#endpoint);
    const request = listOffsetsRequest({ replicaId: -1, topics, timeoutMs: 10_000 });
    const response = await connection.request(listOffsetsApi, request);
    return new Map(
      response.topics.flatMap(({ name, partitions }) =>
        partitions.map((answer) => [keyOf(name, answer.partitionIndex), answer] as const),
      ),
    );
  }

  /** The result is empty if a quota has throttled the request, because such a response proves nothing. */
  async #sendFetch(
    questions: readonly SourceQuestion[],
    limits: FetchBounds = firstBatchNow,
  ): Promise<SourceAnswers<FetchResponsePartition>> {
    const topics = byTopic(questions).map(([topic, asked]) => {
      const partitions = asked.map(({ place, value }) =>
        fetchRequestPartition({
          partition: place.partition,
          currentLeaderEpoch: place.leaderEpoch,
          fetchOffset: value,
          partitionMaxBytes: limits.maxBytes,
        }),
      );
      return fetchRequestTopic({ topic, partitions });
    });
    const connection = await this.#cluster.at(this.#endpoint);
    const request = fetchRequest({ ...limits, minBytes: 1, topics, ...copyFetchFields() });
    const response = await connection.request(fetchApi, request, { versionMax: fetchByNameVersionMax });
    if (response.throttleTimeMs > 0) return new Map();
    return new Map(
      response.responses.flatMap(({ topic, partitions }) =>
        partitions.map((answer) => [keyOf(topic, answer.partitionIndex), answer] as const),
      ),
    );
  }
}
