// Appends the batches of one Produce request, and builds its response with an error code for each partition.

import { isInternalTopic } from '../../../core/metadata/topic-name.ts';
import {
  type AppendFault,
  type AppendPath,
  type AppendRefusal,
  type AppendRequest,
  isRefusal,
} from '../../../host/replication/append/append-path.ts';
import { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../host/replication/hosting/hosted-topics.ts';
import type { BatchFault, BatchRefusal } from '../../../log/batch/batch-validation.ts';
import { errorCode, type ErrorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import {
  produceApi,
  type ProduceRequest,
  type ProduceRequestPartitionData,
  type ProduceRequestTopicData,
  type ProduceResponse,
  type ProduceResponsePartitionResponse,
} from '../../../../common/protocol/generated/produce.ts';
import { batchHeaderBytes, batchRecordsCount } from '../../../../common/protocol/record-batch.ts';
import type { RequestContext } from '../../request-context.ts';
import {
  type PendingRedirect,
  type RedirectResult,
  redirectTimeoutMs,
  type RunningProduce,
} from './append-gate.ts';
import { DelayedProduce, type DelayedProduceDependencies, partitionAnswer } from './delayed-produce.ts';
import { earlierBatchMissing, type OvertakingBatches } from './overtaking-batches.ts';
import type { PreparedRequest } from './prepared-request.ts';
import { recordsOf, takesZstd, topicOf } from './produce-preparation.ts';
import { behindRefused, type RefusedBatches, sequenceOf, topicIdVersion } from './refused-batches.ts';
import type { StuckProducers } from './stuck-producers.ts';
import type { Answer } from '../../handler.ts';

export interface AppendDependencies extends DelayedProduceDependencies {
  readonly appendPath: AppendPath;
  readonly stuck: Pick<StuckProducers, 'onRefused'>;
}

/** What the handler remembers between requests, to keep the batches of each producer in order. */
export interface BatchOrder {
  readonly refusedBatches: RefusedBatches;
  readonly overtakingBatches: OvertakingBatches;
}

const codeOf: Record<AppendFault | BatchFault, ErrorCode> = {
  corrupt: errorCode.CORRUPT_MESSAGE,
  'invalid-record': errorCode.INVALID_RECORD,
  'too-large': errorCode.MESSAGE_TOO_LARGE,
  'invalid-timestamp': errorCode.INVALID_TIMESTAMP,
  'unsupported-compression': errorCode.UNSUPPORTED_COMPRESSION_TYPE,
  'stale-producer-epoch': errorCode.INVALID_PRODUCER_EPOCH,
  'out-of-order-sequence': errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  busy: errorCode.NOT_ENOUGH_REPLICAS,
  'unknown-time': errorCode.NOT_ENOUGH_REPLICAS,
  'unproven-retry': errorCode.POLICY_VIOLATION,
  transactional: errorCode.INVALID_TXN_STATE,
  storage: errorCode.KAFKA_STORAGE_ERROR,
  reserved: errorCode.POLICY_VIOLATION,
};

const unverified = 'the transaction coordinator has not confirmed the partition';

export class ProduceAppend implements RunningProduce {
  /** The whole request, or one slice of a large one. */
  readonly request: ProduceRequest;
  readonly context: RequestContext;
  readonly refusedBatches: RefusedBatches;
  readonly #dependencies: AppendDependencies;
  readonly #prepared: PreparedRequest;
  readonly #overtakingBatches: OvertakingBatches;
  readonly #response: ProduceResponse = { responses: [], throttleTimeMs: 0, nodeEndpoints: [] };
  readonly #delayed: DelayedProduce;
  #hasRedirected = false;

  constructor(
    dependencies: AppendDependencies,
    prepared: PreparedRequest,
    slice: ProduceRequest,
    { refusedBatches, overtakingBatches }: BatchOrder,
  ) {
    this.request = slice;
    this.context = prepared.context;
    this.refusedBatches = refusedBatches;
    this.#dependencies = dependencies;
    this.#prepared = prepared;
    this.#overtakingBatches = overtakingBatches;
    // After a redirect, the partition that the client has addressed tracks the refused batches.
    const tracked = prepared.gate.isFromClient ? refusedBatches : undefined;
    this.#delayed = new DelayedProduce(this.#response, dependencies, prepared.context, tracked);
  }

  run(): Answer<ProduceResponse> {
    const { request, context, refusedBatches } = this;
    const { gate } = this.#prepared;
    const response = this.#response;
    response.responses = request.topicData.map((topicData) => {
      const topic = topicOf(this.#dependencies.replicas, topicData, context);
      const missing = topic === undefined ? this.#missingCode(topicData) : errorCode.NONE;
      const partitionResponses = topicData.partitionData.map((data) => {
        const records = recordsOf(data);
        const isOwn = gate.isFromClient && topic !== undefined && !gate.isRedirected(topic, data.index);
        const leader = isOwn ? topic.replicas[data.index]?.leader : undefined;
        const repeated = leader && refusedBatches.errorFor(context, leader, records);
        if (repeated !== undefined)
          return this.#refused(topic, data, partitionAnswer(data.index, repeated, behindRefused));
        const answer =
          topic === undefined
            ? this.#refused(undefined, data, partitionAnswer(data.index, missing, null))
            : this.#append(topic, data);
        if (answer.errorCode === errorCode.NONE || !gate.isFromClient) return answer;
        const place = { topic: topicData.name, topicId: topicData.topicId, partition: data.index };
        refusedBatches.onRefused(context, place, sequenceOf(records), answer.errorCode);
        return answer;
      });
      return { name: topicData.name, topicId: topicData.topicId, partitionResponses };
    });
    if (request.acks !== 0) return this.#delayed.answer(request.timeoutMs);
    if (!this.#hasRedirected) return closeAfterError(response, context);
    return Promise.resolve(this.#delayed.answer(redirectTimeoutMs)).then((late) =>
      closeAfterError(late, context),
    );
  }

  /** The reason why `topicOf` has returned no topic. */
  #missingCode(data: ProduceRequestTopicData): ErrorCode {
    const { apiVersion, access } = this.context;
    const name =
      apiVersion >= topicIdVersion
        ? this.#dependencies.replicas.visibleTopicById(data.topicId)?.name
        : data.name;
    if (name === undefined) return errorCode.UNKNOWN_TOPIC_ID;
    return access?.check('Write', 'Topic', name) === false
      ? errorCode.TOPIC_AUTHORIZATION_FAILED
      : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  #append(topic: HostedTopic, data: ProduceRequestPartitionData): ProduceResponsePartitionResponse {
    const partition = this.#dependencies.replicas.leaderOf(topic, data.index);
    if (!(partition instanceof PartitionLeader)) {
      const answer = partitionAnswer(data.index, partition.errorCode, partition.message);
      this.#delayed.nameLeader(answer, topic);
      if (answer.errorCode === errorCode.NOT_LEADER_OR_FOLLOWER)
        this.#dependencies.stuck.onRefused(this.context, topic.image, data.index);
      return this.#refused(topic, data, answer);
    }
    // Only coordinators write to internal topics.
    if (isInternalTopic(topic.name))
      return this.#refused(topic, data, partitionAnswer(data.index, errorCode.INVALID_TOPIC_EXCEPTION, null));
    const { obstacle } = this.#prepared.batch(data);
    // A gate must not redirect a message set that has not become a batch.
    if (obstacle?.kind === 'not-converted') {
      const answer = partitionAnswer(data.index, obstacle.errorCode, null);
      answer.logStartOffset = partition.stored.log.logStartOffset;
      return obstacle.errorCode === errorCode.NONE ? answer : this.#refused(topic, data, answer);
    }
    const intercepted = this.#prepared.gate.intercept(this, topic, partition, data);
    if (intercepted !== undefined) return intercepted;
    return this.#appendHere(topic, partition, data);
  }

  #appendHere(
    topic: HostedTopic,
    partition: PartitionLeader,
    data: ProduceRequestPartitionData,
  ): ProduceResponsePartitionResponse {
    const { request, context } = this;
    const delayed = this.#delayed;
    const { appendPath, membership, observer } = this.#dependencies;
    if (request.acks === -1 && partition.isUnderMinIsr(topic.config.minInsyncReplicas))
      return this.#refused(topic, data, partitionAnswer(data.index, errorCode.NOT_ENOUGH_REPLICAS, null));
    const records = recordsOf(data);
    const { obstacle, receivedBytes } = this.#prepared.batch(data);
    if (obstacle?.kind === 'not-recompressed')
      return this.refuseBatch(topic, partition, data, obstacle.refusal);
    if (obstacle?.kind === 'not-verified')
      return this.refuse(topic, data, this.#unlessReplaced(obstacle.errorCode), unverified);
    if (
      this.#prepared.gate.isFromClient &&
      this.#overtakingBatches.refuse(partition, records, context.receivedAt)
    )
      return this.refuse(
        topic,
        data,
        this.#unlessReplaced(errorCode.NOT_ENOUGH_REPLICAS),
        earlierBatchMissing,
      );
    const result = appendPath.append(this.#appendRequest(topic, partition, data));
    if (isRefusal(result)) {
      const refused = refusalAnswer(data.index, result, partition);
      if (isAboutEarlierBatches(result)) refused.errorCode = this.#unlessReplaced(codeOf[result.fault]);
      return this.#refused(topic, data, refused);
    }
    const bytes = receivedBytes ?? records.length;
    const count = batchRecordsCount(records, 0);
    observer.onAppended(topic.name, bytes, count);
    context.client?.onWritten(topic.id, bytes, count);
    this.#prepared.charge?.onAppended(partition, result.nextOffset);
    this.#prepared.trace?.onAppended(partition, result.nextOffset, count);
    const answer = partitionAnswer(data.index, errorCode.NONE, null);
    answer.baseOffset = result.baseOffset;
    answer.logAppendTimeMs = result.logAppendTime;
    // A replaced leader would lose the records. Only its followers can confirm that it still leads.
    if (request.acks === -1 || (request.acks === 1 && membership.mayBeReplaced))
      partition.awaitAck(result.nextOffset, delayed, delayed.expect(answer, partition, sequenceOf(records)));
    else if (request.acks === 1)
      partition.acks.awaitOwnWrite(
        result.nextOffset,
        delayed,
        delayed.expect(answer, partition, sequenceOf(records)),
      );
    return answer;
  }

  #appendRequest(
    topic: HostedTopic,
    partition: PartitionLeader,
    data: ProduceRequestPartitionData,
  ): AppendRequest {
    const { context, chunk, sampling } = this.#prepared;
    const { receivedBytes, isRecompressed, checked, verification } = this.#prepared.batch(data);
    return {
      topic,
      partition,
      records: recordsOf(data),
      owner: receivedBytes === undefined ? chunk : undefined,
      zstdAllowed: isRecompressed || takesZstd(context),
      opened: checked,
      sampling,
      verification,
    };
  }

  check(
    topic: HostedTopic,
    leader: PartitionLeader,
    data: ProduceRequestPartitionData,
  ): ProduceResponsePartitionResponse | undefined {
    const { obstacle } = this.#prepared.batch(data);
    const refusal =
      obstacle?.kind === 'not-recompressed'
        ? obstacle.refusal
        : this.#dependencies.appendPath.check(this.#appendRequest(topic, leader, data));
    return refusal && this.refuseBatch(topic, leader, data, refusal);
  }

  /**
   * Returns NOT_LEADER_OR_FOLLOWER instead of `code` if this broker may be replaced. A replaced leader lacks the batches and markers of
   * its successor, and may not find the transaction coordinator. So `code` may be wrong, and could stop a healthy producer.
   */
  #unlessReplaced(code: ErrorCode): ErrorCode {
    return this.#dependencies.membership.mayBeReplaced ? errorCode.NOT_LEADER_OR_FOLLOWER : code;
  }

  refuse(
    topic: HostedTopic,
    data: ProduceRequestPartitionData,
    code: ErrorCode,
    message: string,
  ): ProduceResponsePartitionResponse {
    return this.#refused(topic, data, partitionAnswer(data.index, code, message));
  }

  refuseBatch(
    topic: HostedTopic,
    leader: PartitionLeader,
    data: ProduceRequestPartitionData,
    refusal: BatchRefusal,
  ): ProduceResponsePartitionResponse {
    return this.#refused(topic, data, refusalAnswer(data.index, refusal, leader));
  }

  awaitRedirect(leader: PartitionLeader, sequence: number, batch: Uint8Array): PendingRedirect {
    const answer = partitionAnswer(leader.partition, errorCode.NONE, null);
    const slot = this.#delayed.expect(answer, leader, sequence);
    this.#hasRedirected = true;
    // The memory of the batch may have other content when the result arrives.
    const bytes = batch.length;
    const count = bytes >= batchHeaderBytes ? Math.max(0, batchRecordsCount(batch, 0)) : 0;
    const complete = (result: RedirectResult): void => {
      if (result.errorCode === errorCode.NONE)
        this.context.client?.onWritten(leader.stored.log.topicId, bytes, count);
      this.#delayed.onRedirected(slot, result);
    };
    return { answer, complete };
  }

  #refused(
    topic: HostedTopic | undefined,
    data: ProduceRequestPartitionData,
    answer: ProduceResponsePartitionResponse,
  ): ProduceResponsePartitionResponse {
    const { isConverted, receivedBytes } = this.#prepared.batch(data);
    const bytes = isConverted ? receivedBytes! : recordsOf(data).length;
    this.#dependencies.observer.onRefused(topic?.name, answer.errorCode, bytes);
    return answer;
  }
}

const isAboutEarlierBatches = ({ fault }: AppendRefusal): boolean =>
  fault === 'out-of-order-sequence' || fault === 'transactional';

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

/** Ends a request with acks=0. */
function closeAfterError(response: ProduceResponse, context: RequestContext): undefined {
  context.client?.countErrors(produceApi, response);
  const codes = new Set<number>();
  for (const topic of response.responses)
    for (const answer of topic.partitionResponses)
      if (answer.errorCode !== errorCode.NONE) codes.add(answer.errorCode);
  if (codes.size === 0) return undefined;
  context.span?.fail(errorName([...codes][0]!));
  context.closeConnection(`Produce request with acks=0 failed with error code ${[...codes].join(', ')}`);
  return undefined;
}
