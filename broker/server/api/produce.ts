// Produce (key 0), versions 3-13. Requests name topics up to version 12, and use topic ids from version 13 on. `produce-legacy.ts`
// answers versions 0-2.
//
// - acks=0: no response. If a partition fails, the connection is closed: nothing else would tell the client that its metadata is
//   old.
// - acks=1 or acks=all: the response waits until the leader, or every in-sync replica, acknowledges the records. By default this
//   means that they are on disk (topic configuration `flush.mode`).
// - Each partition has one batch in format v2, and its own error code.
// - A retry of one of the last five batches of an idempotent producer gets the offset of the first attempt.
// - Requests of one connection overlap. They are appended in order, and their responses leave in order.
// - The first batch of a transaction in a partition needs a confirmation of the coordinator (`transactional-batches.ts`). Later requests
//   of the connection wait for it.
// - Some batches must be decompressed and checked before the append (`record-validator.ts`), or recompressed in the
//   `compression.type` of the topic. Later requests of the connection wait for that.

import { isInternalTopic } from '../../core/metadata/topic-name.ts';
import type { AppendFault, AppendPath, AppendRefusal } from '../../host/replication/append-path.ts';
import { isRefusal } from '../../host/replication/append-path.ts';
import { PartitionLeader } from '../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../host/replication/replica-manager.ts';
import type { PartitionVerifier } from '../../host/coordinator/partition-verifier.ts';
import type { RecordValidator, ValidationReason } from '../../host/replication/record-validator.ts';
import { BatchSampling } from '../../host/replication/batch-sampling.ts';
import {
  type BatchInOtherCodec,
  isInOtherCodec,
  noneRecompressed,
  type RecompressedBatches,
  type Recompression,
} from '../../host/replication/recompression.ts';
import type { BatchFault } from '../../log/batch-validation.ts';
import type { CheckedRecords } from '../../log/record-check.ts';
import { errorCode, type ErrorCode } from '../../protocol/error-codes.ts';
import {
  type ProduceRequest,
  type ProduceRequestPartitionData,
  type ProduceRequestTopicData,
  type ProduceResponse,
  type ProduceResponsePartitionResponse,
  produceApi,
  produceResponse,
} from '../../protocol/generated/produce.ts';
import { batchHeaderBytes, batchRecordsCount } from '../../protocol/record-batch.ts';
import type { ConnectionInfo, RequestContext } from '../request-context.ts';
import { ConnectionOrder } from './connection-order.ts';
import { DelayedProduce, type DelayedProduceDependencies, partitionAnswer } from './delayed-produce.ts';
import {
  type FirstBatch,
  firstBatches,
  type VerifiedBatches,
  verifyBatches,
} from '../../host/replication/transactional-batches.ts';
import { RefusedBatches, sequenceOf, topicIdVersion } from './refused-batches.ts';
import { type Answer, type AnyRoute, route } from './route.ts';

export interface ProduceDependencies extends DelayedProduceDependencies {
  readonly appendPath: AppendPath;
  readonly validator: RecordValidator;
  readonly recompression: Recompression;
  readonly partitionVerifier: Pick<PartitionVerifier, 'ask'>;
}

const codeOf: Record<AppendFault | BatchFault, ErrorCode> = {
  corrupt: errorCode.CORRUPT_MESSAGE,
  'invalid-record': errorCode.INVALID_RECORD,
  'too-large': errorCode.MESSAGE_TOO_LARGE,
  'invalid-timestamp': errorCode.INVALID_TIMESTAMP,
  'unsupported-compression': errorCode.UNSUPPORTED_COMPRESSION_TYPE,
  'stale-producer-epoch': errorCode.INVALID_PRODUCER_EPOCH,
  'out-of-order-sequence': errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  transactional: errorCode.INVALID_TXN_STATE,
  storage: errorCode.KAFKA_STORAGE_ERROR,
};

const zstdVersion = 7;

const takesZstd = ({ apiVersion }: RequestContext): boolean => apiVersion >= zstdVersion;

/** Results of `RecordValidator.validate`, per partition of the request. */
type OpenedBatches = ReadonlyMap<ProduceRequestPartitionData, CheckedRecords | undefined>;

/** Results of the steps before the append. */
interface PreparedBatches {
  opened: OpenedBatches;
  recompressed: RecompressedBatches;
  verified: VerifiedBatches;
}

const nothingToPrepare: Readonly<PreparedBatches> = {
  opened: new Map(),
  recompressed: noneRecompressed,
  verified: new Map(),
};

const behindRefused = 'an earlier batch of this partition was refused';
const unverified = 'the transaction coordinator has not confirmed the partition';

class ProduceHandler {
  readonly #dependencies: ProduceDependencies;
  readonly #order = new ConnectionOrder();
  readonly #refusedBatches = new RefusedBatches();
  readonly #samplings = new WeakMap<ConnectionInfo, BatchSampling>();

  constructor(dependencies: ProduceDependencies) {
    this.#dependencies = dependencies;
  }

  handle(request: ProduceRequest, context: RequestContext): Answer<ProduceResponse> {
    if (request.acks !== 1 && request.acks !== -1 && request.acks !== 0)
      return failure(request, errorCode.INVALID_REQUIRED_ACKS);
    const { connection } = context;
    const inOtherCodec = this.#batchesInOtherCodec(request, context);
    const batches = inOtherCodec.length > 0 ? [] : this.#batchesToOpen(request, context);
    const isReady = inOtherCodec.length + batches.length + this.#firstBatches(request, context).length === 0;
    if (isReady && !this.#order.isWaiting(connection))
      return this.#appendAll(request, context, nothingToPrepare);
    const releaseRecords = holdRecords(request, context);
    const prepared = { ...nothingToPrepare };
    const prepare = async (): Promise<void> => {
      if (inOtherCodec.length > 0)
        prepared.recompressed = await this.#dependencies.recompression.replace(inOtherCodec);
      prepared.opened = await this.#open(
        inOtherCodec.length > 0 ? this.#batchesToOpen(request, context) : batches,
      );
    };
    // An earlier request may have begun the transaction.
    const verify = async (): Promise<void> => {
      prepared.verified = await this.#verify(request, context);
    };
    const append = (): Answer<ProduceResponse> => this.#appendAll(request, context, prepared);
    return this.#order.run(connection, prepare(), append, verify).finally(releaseRecords);
  }

  #firstBatches({ transactionalId, topicData }: ProduceRequest, context: RequestContext): FirstBatch[] {
    if (transactionalId === null || transactionalId === '') return [];
    const { replicas } = this.#dependencies;
    return topicData.flatMap((data) =>
      firstBatches(replicas, this.#topicOf(data, context), data.partitionData),
    );
  }

  async #verify(request: ProduceRequest, context: RequestContext): Promise<VerifiedBatches> {
    const batches = this.#firstBatches(request, context);
    return verifyBatches(this.#dependencies.partitionVerifier, batches, {
      transactionalId: request.transactionalId ?? '',
      version: context.apiVersion,
    });
  }

  #samplingOf({ connection }: RequestContext): BatchSampling {
    const known = this.#samplings.get(connection);
    if (known !== undefined) return known;
    const sampling = new BatchSampling();
    this.#samplings.set(connection, sampling);
    return sampling;
  }

  #topicOf(
    { topicId, name }: ProduceRequestTopicData,
    { apiVersion }: RequestContext,
  ): HostedTopic | undefined {
    const { replicas } = this.#dependencies;
    return apiVersion >= topicIdVersion ? replicas.topicById(topicId) : replicas.topicByName(name);
  }

  /** Returns the batches to recompress. Invalid batches are left out, since the append rejects them. */
  #batchesInOtherCodec(request: ProduceRequest, context: RequestContext): BatchInOtherCodec[] {
    const batches: BatchInOtherCodec[] = [];
    for (const topicData of request.topicData) {
      const topic = this.#topicOf(topicData, context);
      if (topic === undefined || topic.config.compressionType === 'producer') continue;
      for (const data of topicData.partitionData) {
        const records = recordsOf(data);
        if (!isInOtherCodec(topic.config, records)) continue;
        const refusal = this.#dependencies.appendPath.validate({
          topic,
          records,
          zstdAllowed: takesZstd(context),
        });
        if (refusal === undefined) batches.push({ config: topic.config, data });
      }
    }
    return batches;
  }

  #batchesToOpen(request: ProduceRequest, context: RequestContext): BatchToOpen[] {
    const { validator } = this.#dependencies;
    const batches: BatchToOpen[] = [];
    for (const topicData of request.topicData)
      for (const data of topicData.partitionData) {
        const records = recordsOf(data);
        if (records.length < batchHeaderBytes || validator.isCheckedInPlace(records)) continue;
        const topic = this.#topicOf(topicData, context);
        if (topic === undefined) break;
        const batch = { topic, partition: data.index, records };
        const reason = validator.reasonToOpen(batch, this.#samplingOf(context));
        if (reason !== undefined) batches.push({ topic, data, reason });
      }
    return batches;
  }

  async #open(batches: readonly BatchToOpen[]): Promise<OpenedBatches> {
    const opened = new Map<ProduceRequestPartitionData, CheckedRecords | undefined>();
    await Promise.all(
      batches.map(async ({ topic, data, reason }) => {
        const batch = { topic, partition: data.index, records: recordsOf(data) };
        opened.set(data, await this.#dependencies.validator.validate(batch, reason));
      }),
    );
    return opened;
  }

  #appendAll(
    request: ProduceRequest,
    context: RequestContext,
    prepared: PreparedBatches,
  ): Answer<ProduceResponse> {
    const response: ProduceResponse = { responses: [], throttleTimeMs: 0, nodeEndpoints: [] };
    const delayed = new DelayedProduce(response, this.#dependencies, context, this.#refusedBatches);
    const sampling = this.#samplingOf(context);
    const unknown =
      context.apiVersion >= topicIdVersion
        ? errorCode.UNKNOWN_TOPIC_ID
        : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
    response.responses = request.topicData.map((topicData) => {
      const topic = this.#topicOf(topicData, context);
      const partitionResponses = topicData.partitionData.map((data) => {
        const records = recordsOf(data);
        const log = topic?.replicas[data.index]?.leader?.stored.log;
        const repeated = log && this.#refusedBatches.errorFor(context, log, records);
        if (repeated !== undefined)
          return this.#refused(topic, data, partitionAnswer(data.index, repeated, behindRefused));
        const answer =
          topic === undefined
            ? this.#refused(undefined, data, partitionAnswer(data.index, unknown, null))
            : this.#append({ request, context, topic, delayed, prepared, sampling }, data);
        if (answer.errorCode === errorCode.NONE) return answer;
        const place = { topic: topicData.name, topicId: topicData.topicId, partition: data.index };
        this.#refusedBatches.onRefused(context, place, sequenceOf(records), answer.errorCode);
        return answer;
      });
      return { name: topicData.name, topicId: topicData.topicId, partitionResponses };
    });
    if (request.acks === 0) {
      const codes = errorCodesIn(response);
      if (codes !== '')
        context.closeConnection(`Produce request with acks=0 failed with error code ${codes}`);
      return undefined;
    }
    return delayed.answer(request.timeoutMs);
  }

  #append(
    { request, context, topic, delayed, prepared, sampling }: AppendInput,
    data: ProduceRequestPartitionData,
  ): ProduceResponsePartitionResponse {
    const { appendPath, membership, observer, replicas } = this.#dependencies;
    const partition = replicas.leaderOf(topic, data.index);
    if (!(partition instanceof PartitionLeader)) {
      const answer = partitionAnswer(data.index, partition.errorCode, partition.message);
      delayed.nameLeader(answer, topic);
      return this.#refused(topic, data, answer);
    }
    // Only coordinators write to internal topics.
    if (isInternalTopic(topic.name))
      return this.#refused(topic, data, partitionAnswer(data.index, errorCode.INVALID_TOPIC_EXCEPTION, null));
    if (request.acks === -1 && partition.isUnderMinIsr(topic.config.minInsyncReplicas))
      return this.#refused(topic, data, partitionAnswer(data.index, errorCode.NOT_ENOUGH_REPLICAS, null));
    const records = recordsOf(data);
    const changed = prepared.recompressed.get(data);
    if (changed?.refusal !== undefined)
      return this.#refused(topic, data, refusalAnswer(data.index, changed.refusal, partition));
    const verification = prepared.verified.get(data);
    if (typeof verification === 'number')
      return this.#refused(topic, data, partitionAnswer(data.index, verification, unverified));
    const result = appendPath.append({
      topic,
      partition,
      records,
      owner: changed === undefined ? context.chunk : undefined,
      zstdAllowed: changed !== undefined || takesZstd(context),
      opened: prepared.opened.get(data),
      sampling,
      verification,
    });
    if (isRefusal(result)) return this.#refused(topic, data, refusalAnswer(data.index, result, partition));
    observer.onAppended(topic.name, changed?.receivedBytes ?? records.length, batchRecordsCount(records, 0));
    // The log has its own copy. This one is released now, because the response may wait for a long time.
    if (changed !== undefined) data.records = null;
    const answer = partitionAnswer(data.index, errorCode.NONE, null);
    answer.baseOffset = result.baseOffset;
    answer.logAppendTimeMs = result.logAppendTime;
    // A replaced leader would lose the records. Only its followers can confirm that it still leads.
    if (request.acks === -1 || (request.acks === 1 && membership.mayBeReplaced))
      partition.awaitAck(result.nextOffset, delayed, delayed.expect(answer, partition, sequenceOf(records)));
    else if (request.acks === 1)
      partition.awaitOwnAck(
        result.nextOffset,
        delayed,
        delayed.expect(answer, partition, sequenceOf(records)),
      );
    return answer;
  }

  #refused(
    topic: HostedTopic | undefined,
    { records }: ProduceRequestPartitionData,
    answer: ProduceResponsePartitionResponse,
  ): ProduceResponsePartitionResponse {
    const bytes = records instanceof Uint8Array ? records.length : 0;
    this.#dependencies.observer.onRefused(topic?.name, answer.errorCode, bytes);
    return answer;
  }
}

interface AppendInput {
  readonly request: ProduceRequest;
  readonly context: RequestContext;
  readonly topic: HostedTopic;
  readonly delayed: DelayedProduce;
  readonly prepared: PreparedBatches;
  readonly sampling: BatchSampling;
}

interface BatchToOpen {
  readonly topic: HostedTopic;
  readonly data: ProduceRequestPartitionData;
  readonly reason: ValidationReason;
}

const noRecords = new Uint8Array(0);

const recordsOf = ({ records }: ProduceRequestPartitionData): Uint8Array =>
  records instanceof Uint8Array ? records : noRecords;

/** Keeps the records of a request in memory until they are appended. Returns a function that releases them. */
function holdRecords({ topicData }: ProduceRequest, { chunk }: RequestContext): () => void {
  if (chunk !== undefined) {
    chunk.retain();
    return () => chunk.release();
  }
  for (const { partitionData } of topicData)
    for (const data of partitionData) data.records = recordsOf(data).slice();
  return () => undefined;
}

function refusalAnswer(
  index: number,
  refusal: AppendRefusal,
  partition: PartitionLeader,
): ProduceResponsePartitionResponse {
  const answer = partitionAnswer(index, codeOf[refusal.fault], refusal.message);
  answer.logStartOffset = partition.stored.log.logStartOffset;
  const firstRecord = refusal.fault === 'invalid-record' ? [{ index: 0, message: refusal.message }] : [];
  answer.recordErrors = (refusal.records ?? firstRecord).map(({ index: batchIndex, message }) => ({
    batchIndex,
    batchIndexErrorMessage: message,
  }));
  return answer;
}

/** Returns the distinct error codes of a response, for the log; empty without errors. */
function errorCodesIn(response: ProduceResponse): string {
  const codes = new Set<number>();
  for (const topic of response.responses)
    for (const answer of topic.partitionResponses)
      if (answer.errorCode !== errorCode.NONE) codes.add(answer.errorCode);
  return [...codes].join(', ');
}

function failure(request: ProduceRequest, code: number): ProduceResponse {
  return produceResponse({
    responses: request.topicData.map((topic) => ({
      name: topic.name,
      topicId: topic.topicId,
      partitionResponses: topic.partitionData.map((data) =>
        partitionAnswer(data.index, code as ErrorCode, null),
      ),
    })),
  });
}

export function produceRoute(dependencies: ProduceDependencies): AnyRoute {
  const handler = new ProduceHandler(dependencies);
  return route(produceApi, {
    overlaps: true,
    handle: (request, context) => handler.handle(request, context),
    failure: (request, code) => (request.acks === 0 ? undefined : failure(request, code)),
  });
}
