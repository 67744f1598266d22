/** The ListOffsets and Fetch requests of a comparison. Each asks one leader about partitions of many topics. */
import type { Crc32c } from '../../../common/port/checksum.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  fetchApi,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
  type FetchResponsePartition,
} from '../../../common/protocol/generated/fetch.ts';
import {
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestPartition,
} from '../../../common/protocol/generated/list-offsets.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import type { AbortedTransaction } from '../../aborted.ts';
import { type FetchedBatch, splitBatches } from '../../batch-decoder.ts';
import { CorruptBatchError, KafkaClientError, PartitionError } from '../../errors.ts';
import { FetchLimits, noRecordsText } from '../../fetch-limits.ts';
import { fetchByNameVersionMax } from '../../fetch-request.ts';
import type { LeaderAnswer, LeaderRequest, PartitionName } from './leader-queue.ts';
import { copyFetchFields } from '../../../common/protocol/mirror/copy-fetch.ts';

/** The partitions of a request share this many bytes. A partition with larger batches gets more. */
const sharedBytes = 4 * 1024 * 1024;
const responseBytesMax = 8 * 1024 * 1024;
/** The limit of a partition grows up to this size. A larger batch is served when its partition is the first of a request. */
const grownBytesMax = 1024 * 1024 + 1024;
/** A request for a few offsets asks for few bytes. This is the guess for the size of a record. */
const recordBytesGuess = 256;

export const partitionLabel = ({ topic, partition }: PartitionName): string => `${topic}-${partition}`;

const byTopic = <Q extends PartitionName>(questions: readonly Q[]): [string, Q[]][] => [
  ...Map.groupBy(questions, ({ topic }) => topic),
];

export interface OffsetQuestion extends PartitionName {
  /** A constant of client/offsets.ts. */
  readonly timestamp: number;
}

export const offsetsRequest =
  (readCommitted: boolean): LeaderRequest<OffsetQuestion, number> =>
  async (connection, questions) => {
    const topics = byTopic(questions).map(([name, asked]) => ({
      name,
      partitions: asked.map(({ partition, timestamp }) =>
        listOffsetsRequestPartition({ partitionIndex: partition, timestamp }),
      ),
    }));
    const isolationLevel = readCommitted ? 1 : 0;
    const request = listOffsetsRequest({ replicaId: -1, isolationLevel, topics, timeoutMs: 30_000 });
    const response = await connection.request(listOffsetsApi, request);
    const answers = new Map(
      response.topics.flatMap(({ name, partitions }) =>
        partitions.map(
          (one) => [partitionLabel({ topic: name, partition: one.partitionIndex }), one] as const,
        ),
      ),
    );
    return questions.map((question) => {
      const answer = answers.get(partitionLabel(question));
      if (answer?.errorCode === errorCode.NONE && answer.offset >= 0) return answer.offset;
      const code = answer?.errorCode || errorCode.OFFSET_NOT_AVAILABLE;
      return new PartitionError(code, question.topic, question.partition);
    });
  };

export interface PageQuestion extends PartitionName {
  readonly offset: number;
  /** The number of offsets that the reader expects to need. */
  readonly wanted: number;
  /** The reader keeps this object. The limit doubles when it was too small for a whole batch. */
  readonly limit: { bytesMin: number };
}

/** At least one batch that ends at or after the requested offset. */
export interface LogPage {
  readonly batches: readonly FetchedBatch[];
  readonly aborted: readonly AbortedTransaction[];
}

/** Returns undefined if the response has no whole batch for the question. */
function pageOf(
  question: PageQuestion,
  answer: FetchResponsePartition | undefined,
  crc32c: Crc32c,
): LogPage | KafkaClientError | undefined {
  if (answer === undefined) return undefined;
  if (answer.errorCode !== errorCode.NONE)
    return new PartitionError(answer.errorCode, question.topic, question.partition);
  // A view would keep the whole response in memory until the slowest of its partitions is compared.
  const bytes = new Uint8Array(wholeRecordBytes(answer.records));
  try {
    const batches = splitBatches(bytes, partitionLabel(question), crc32c);
    if (batches.some(({ lastOffset }) => lastOffset >= question.offset))
      return { batches, aborted: answer.abortedTransactions ?? [] };
    return undefined;
  } catch (error) {
    if (error instanceof CorruptBatchError) return error;
    throw error;
  }
}

export function pagesRequest(readCommitted: boolean, crc32c: Crc32c): LeaderRequest<PageQuestion, LogPage> {
  const limits = new FetchLimits();
  return async (connection, questions) => {
    const maxBytes = Math.min(responseBytesMax, limits.bytesMax);
    const shareBytes = Math.floor(sharedBytes / questions.length);
    const topics = byTopic(questions).map(([topic, asked]) => {
      const partitions = asked.map(({ partition, offset, wanted, limit }) => {
        const partitionMaxBytes = Math.max(limit.bytesMin, Math.min(shareBytes, wanted * recordBytesGuess));
        return fetchRequestPartition({ partition, fetchOffset: offset, partitionMaxBytes });
      });
      return fetchRequestTopic({ topic, partitions });
    });
    const isolationLevel = readCommitted ? 1 : 0;
    const request = fetchRequest({
      maxWaitMs: Math.max(500, limits.waitMs),
      minBytes: 1,
      maxBytes,
      isolationLevel,
      topics,
      ...copyFetchFields(),
    });
    const response = await connection.request(fetchApi, request, { versionMax: fetchByNameVersionMax });
    const answers = new Map(
      response.responses.flatMap(({ topic, partitions }) =>
        partitions.map((one) => [partitionLabel({ topic, partition: one.partitionIndex }), one] as const),
      ),
    );
    const pages = questions.map((question) =>
      pageOf(question, answers.get(partitionLabel(question)), crc32c),
    );
    const hasServedOthers = pages.some((page) => page !== undefined && !(page instanceof KafkaClientError));
    const receivedBytes = answers
      .values()
      .reduce((sum, { records }) => sum + wholeRecordBytes(records).length, 0);
    const hadRoom = receivedBytes <= responseBytesMax - grownBytesMax;
    const result = limits.onResponse({
      askedBytes: Math.min(maxBytes, sharedBytes),
      receivedBytes,
      throttleTimeMs: response.throttleTimeMs,
      lacksRecords: receivedBytes === 0 && pages.includes(undefined),
    });
    return questions.map(({ topic, partition, offset, limit }, at): LeaderAnswer<LogPage> => {
      const page = pages[at];
      if (page !== undefined) return page;
      if (hadRoom) limit.bytesMin = Math.min(limit.bytesMin * 2, grownBytesMax);
      if (hasServedOthers) return 'no-room';
      const code = response.errorCode || errorCode.REQUEST_TIMED_OUT;
      return new PartitionError(code, topic, partition, noRecordsText(offset, result));
    });
  };
}
