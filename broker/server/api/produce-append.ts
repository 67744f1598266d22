// Appends the batches of one Produce request, and builds its response with an error code for each partition.

import { isInternalTopic } from '../../core/metadata/topic-name.ts';
import {
  type AppendFault,
  type AppendPath,
  type AppendRefusal,
  isRefusal,
} from '../../host/replication/append-path.ts';
import type { BatchSampling } from '../../host/replication/batch-sampling.ts';
import { PartitionLeader } from '../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../host/replication/replica-manager.ts';
import type { BatchFault } from '../../log/batch-validation.ts';
import { errorCode, type ErrorCode } from '../../protocol/error-codes.ts';
import type {
  ProduceRequest,
  ProduceRequestPartitionData,
  ProduceRequestTopicData,
  ProduceResponse,
  ProduceResponsePartitionResponse,
} from '../../protocol/generated/produce.ts';
import { batchRecordsCount } from '../../protocol/record-batch.ts';
import type { RequestContext } from '../request-context.ts';
import { DelayedProduce, type DelayedProduceDependencies, partitionAnswer } from './delayed-produce.ts';
import { type PreparedBatches, recordsOf, takesZstd, topicOf } from './produce-preparation.ts';
import { type RefusedBatches, sequenceOf, topicIdVersion } from './refused-batches.ts';
import type { Answer } from './route.ts';

export interface AppendDependencies extends DelayedProduceDependencies {
  readonly appendPath: AppendPath;
}

export interface PreparedRequest {
  readonly request: ProduceRequest;
  readonly context: RequestContext;
  readonly prepared: PreparedBatches;
  readonly sampling: BatchSampling;
  readonly refusedBatches: RefusedBatches;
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

const behindRefused = 'an earlier batch of this partition was refused';
const unverified = 'the transaction coordinator has not confirmed the partition';

export class ProduceAppend {
  readonly #dependencies: AppendDependencies;
  readonly #input: PreparedRequest;
  readonly #response: ProduceResponse = { responses: [], throttleTimeMs: 0, nodeEndpoints: [] };
  readonly #delayed: DelayedProduce;

  constructor(dependencies: AppendDependencies, input: PreparedRequest) {
    this.#dependencies = dependencies;
    this.#input = input;
    this.#delayed = new DelayedProduce(this.#response, dependencies, input.context, input.refusedBatches);
  }

  run(): Answer<ProduceResponse> {
    const { request, context, refusedBatches } = this.#input;
    const response = this.#response;
    response.responses = request.topicData.map((topicData) => {
      const topic = topicOf(this.#dependencies.replicas, topicData, context);
      const missing = topic === undefined ? this.#missingCode(topicData) : errorCode.NONE;
      const partitionResponses = topicData.partitionData.map((data) => {
        const records = recordsOf(data);
        const log = topic?.replicas[data.index]?.leader?.stored.log;
        const repeated = log && refusedBatches.errorFor(context, log, records);
        if (repeated !== undefined)
          return this.#refused(topic, data, partitionAnswer(data.index, repeated, behindRefused));
        const answer =
          topic === undefined
            ? this.#refused(undefined, data, partitionAnswer(data.index, missing, null))
            : this.#append(topic, data);
        if (answer.errorCode === errorCode.NONE) return answer;
        const place = { topic: topicData.name, topicId: topicData.topicId, partition: data.index };
        refusedBatches.onRefused(context, place, sequenceOf(records), answer.errorCode);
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
    return this.#delayed.answer(request.timeoutMs);
  }

  /** The reason why `topicOf` has returned no topic. */
  #missingCode(data: ProduceRequestTopicData): ErrorCode {
    const { apiVersion, access } = this.#input.context;
    const name =
      apiVersion >= topicIdVersion ? this.#dependencies.replicas.topicById(data.topicId)?.name : data.name;
    if (name === undefined) return errorCode.UNKNOWN_TOPIC_ID;
    return access?.check('Write', 'Topic', name) === false
      ? errorCode.TOPIC_AUTHORIZATION_FAILED
      : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  #append(topic: HostedTopic, data: ProduceRequestPartitionData): ProduceResponsePartitionResponse {
    const { request, context, prepared, sampling } = this.#input;
    const delayed = this.#delayed;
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
