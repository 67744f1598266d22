// Produce (key 0), versions 0-13. Requests name topics up to version 12, and use topic ids from version 13 on.
//
// - acks=0: no response. If a partition fails, the connection is closed: nothing else would tell the client that its metadata is
//   old.
// - acks=1 or acks=all: the response waits until the leader, or every in-sync replica, acknowledges the records. By default this
//   means that they are on disk (topic configuration `flush.mode`).
// - Each partition has one batch in format v2, and its own error code. Versions 0-2 have message sets, which are converted first
//   (`set-conversion.ts`).
// - A topic needs the right Write. Batches for other topics are not even opened.
// - A retry of one of the last five batches of an idempotent producer gets the offset of the first attempt.
// - Requests of one connection overlap. They are appended in order, and their responses leave in order.
// - Small requests that differ only in their batch are handled as one (`produce-repeats.ts`).
// - A request for very many partitions takes several turns (`produce-slices.ts`).
// - Some batches need asynchronous steps before the append (`produce-preparation.ts`). Later requests of the connection wait for them.
// - Gates may hold a request back, refuse a batch, or redirect it to another log (`append-gate.ts`, `gate-chain.ts`).

import { afterNextTurn, type Timers } from '../../../../common/port/timers.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type ProduceRequest,
  type ProduceResponse,
  produceApi,
  produceResponse,
} from '../../../../common/protocol/generated/produce.ts';
import { replicaLimits } from '../../../limits.ts';
import type { RequestContext } from '../../request-context.ts';
import type { RequestGate } from './append-gate.ts';
import { ConnectionOrder } from './connection-order.ts';
import { batchVersion, type ConvertedSets, noneConverted, withOldErrors } from './converted-sets.ts';
import { partitionAnswer } from './delayed-produce.ts';
import { type AppendDependencies, ProduceAppend } from './produce-append.ts';
import {
  nothingToPrepare,
  type PreparationDependencies,
  type PreparedBatches,
  ProducePreparation,
  recordsOf,
} from './produce-preparation.ts';
import { produceRepeats } from './produce-repeats.ts';
import { joinedResponse, slicesOf } from './produce-slices.ts';
import { RefusedBatches } from './refused-batches.ts';
import type { Answer } from '../../handler.ts';
import { type AnyRoute, route } from '../../route.ts';

export interface ProduceDependencies extends AppendDependencies, PreparationDependencies {
  readonly timers: Pick<Timers, 'atEndOfTurn'>;
}

export class ProduceHandler {
  readonly #dependencies: ProduceDependencies;
  readonly #preparation: ProducePreparation;
  readonly #order = new ConnectionOrder();
  /**
   * A batch that is redirected within this broker keeps the connection of its client. A later request of that client may wait for the
   * batch. In one common order, the batch could be queued behind that request, and each would wait for the other.
   */
  readonly #secondHopOrder = new ConnectionOrder();
  readonly #refusedBatches = new RefusedBatches();

  constructor(dependencies: ProduceDependencies) {
    this.#dependencies = dependencies;
    this.#preparation = new ProducePreparation(dependencies);
  }

  handle(request: ProduceRequest, context: RequestContext, gate: RequestGate): Answer<ProduceResponse> {
    if (request.acks !== 1 && request.acks !== -1 && request.acks !== 0)
      return failure(request, errorCode.INVALID_REQUIRED_ACKS);
    if (context.apiVersion >= batchVersion || gate.isSecondHop)
      return this.#run(request, context, gate, noneConverted);
    const answer = this.#run(
      request,
      context,
      gate,
      this.#dependencies.sets.convertInPlace(request, context),
    );
    return answer instanceof Promise ? answer.then(withOldErrors) : withOldErrors(answer);
  }

  /** `converted` is undefined if the request has message sets that still need their conversion. */
  #run(
    request: ProduceRequest,
    context: RequestContext,
    gate: RequestGate,
    converted: ConvertedSets | undefined,
  ): Answer<ProduceResponse> {
    const { connection } = context;
    const order = gate.isSecondHop ? this.#secondHopOrder : this.#order;
    const slices = slicesOf(request, replicaLimits.appendsPerTurn);
    const isQueued = slices !== undefined || order.isWaiting(connection);
    const plan =
      converted === undefined
        ? this.#preparation.planConversion(request, context, gate)
        : this.#preparation.plan(request, context, gate, isQueued);
    if (plan === undefined) return this.#append(request, context, preparedWith(converted), gate);
    if (converted !== undefined) plan.prepared.converted = converted;
    const releaseRecords = holdRecords(request, context);
    const opening = plan.firstStep();
    const appendInOrder = (part: ProduceRequest): Promise<ProduceResponse | undefined> =>
      order.run(
        connection,
        opening,
        () => this.#append(part, context, plan.prepared, gate),
        () =>
          part === request
            ? plan.lastStep(part)
            : afterNextTurn(this.#dependencies.timers).then(() => plan.lastStep(part)),
      );
    if (slices === undefined) return appendInOrder(request).finally(releaseRecords);
    // After an error in one slice, the others still need their records.
    const answers = slices.map(appendInOrder);
    void Promise.allSettled(answers).then(releaseRecords);
    return Promise.all(answers).then((parts) =>
      parts.every((part) => part !== undefined) ? joinedResponse(request, parts) : undefined,
    );
  }

  #append(
    request: ProduceRequest,
    context: RequestContext,
    prepared: PreparedBatches,
    gate: RequestGate,
  ): Answer<ProduceResponse> {
    return new ProduceAppend(this.#dependencies, {
      request,
      context,
      prepared,
      gate,
      sampling: this.#preparation.samplingOf(context),
      refusedBatches: this.#refusedBatches,
    }).run();
  }
}

const preparedWith = (converted: ConvertedSets = noneConverted): PreparedBatches =>
  converted === noneConverted ? nothingToPrepare : { ...nothingToPrepare, converted };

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

export const produceRoute = (handler: ProduceHandler, gate: RequestGate): AnyRoute =>
  route(produceApi, {
    guard: (guards) => guards.produce,
    quota: { kind: 'produce' },
    isWrite: true,
    overlaps: true,
    repeats: produceRepeats,
    handle: (request, context) => handler.handle(request, context, gate),
    failure: (request, code) => (request.acks === 0 ? undefined : failure(request, code)),
  });
