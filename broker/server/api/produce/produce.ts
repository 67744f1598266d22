// Produce (key 0), versions 0-13. Requests name topics up to version 12, and use topic ids from version 13 on.
//
// - acks=0: no response. If a partition fails, the connection is closed: nothing else would tell the client that its metadata is
//   old.
// - acks=1 or acks=all: the response waits until the leader, or every in-sync replica, acknowledges the records. By default this
//   means that they are on disk (topic configuration `flush.mode`).
// - Each partition has one batch in format v2, and its own error code. Versions 0-2 have message sets, which are converted first
//   (`old-produce.ts`).
// - A topic needs the permission Write. Batches for other topics are not even opened.
// - A retry of one of the last five batches of an idempotent producer gets the offset of the first attempt.
// - Requests of one connection overlap. They are appended in order, and their responses leave in order.
// - Small requests that differ only in their batch are handled as one (`produce-repeats.ts`).
// - A request for very many partitions takes several iterations of the event loop (`produce-slices.ts`).
// - Some batches need asynchronous steps before the append (`produce-preparation.ts`). Later requests of the connection wait for them
//   (`produce-queue.ts`).
// - Gates may hold a request back, reject a batch, or redirect it to another log (`append-gate.ts`, `gate-chain.ts`).

import type { Timers } from '../../../../common/port/timers.ts';
import { errorCode, type ErrorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import {
  type ProduceRequest,
  type ProduceResponse,
  produceApi,
  produceResponse,
} from '../../../../common/protocol/generated/produce.ts';
import { BatchSampling } from '../../../host/replication/append/batch-sampling.ts';
import type { ConnectionInfo, RequestContext } from '../../request-context.ts';
import type { RequestGate } from './append-gate.ts';
import { withOldErrors, type SetConverter } from './old-produce.ts';
import { OvertakingBatches } from './overtaking-batches.ts';
import { partitionAnswer } from './delayed-produce.ts';
import { type AppendDependencies, type BatchOrder, ProduceAppend } from './produce-append.ts';
import { type PreparationDependencies, ProducePreparation } from './produce-preparation.ts';
import { PreparedRequest } from './prepared-request.ts';
import { ProduceQueue } from './produce-queue.ts';
import { produceRepeats } from './produce-repeats.ts';
import { partitionsOf } from './produce-slices.ts';
import { ProduceTrace } from './produce-trace.ts';
import { unitsOf, unitsOfFrame } from './produce-units.ts';
import { RefusedBatches } from './refused-batches.ts';
import type { Answer } from '../../handler.ts';
import { type AnyRoute, route, isOldVersion } from '../../route.ts';

export interface ProduceDependencies extends AppendDependencies, PreparationDependencies {
  readonly timers: Pick<Timers, 'atEndOfTurn'>;
  readonly sets: SetConverter;
}

export class ProduceHandler {
  readonly #dependencies: ProduceDependencies;
  readonly #preparation: ProducePreparation;
  readonly #queue: ProduceQueue;
  readonly #order: BatchOrder = {
    refusedBatches: new RefusedBatches(),
    overtakingBatches: new OvertakingBatches(),
  };
  readonly #samplings = new WeakMap<ConnectionInfo, BatchSampling>();

  constructor(dependencies: ProduceDependencies) {
    this.#dependencies = dependencies;
    this.#preparation = new ProducePreparation(dependencies);
    this.#queue = new ProduceQueue(dependencies.timers);
  }

  handle(request: ProduceRequest, context: RequestContext, gate: RequestGate): Answer<ProduceResponse> {
    if (request.acks !== 1 && request.acks !== -1 && request.acks !== 0)
      return failure(request, errorCode.INVALID_REQUIRED_ACKS, context);
    const prepared = new PreparedRequest(request, context, gate, this.#samplingOf(context));
    // A redirected batch does not wait for the window, because the request of its client may fill it.
    if (gate.isFromClient) prepared.charge = this.#dependencies.replicas.window?.charge(unitsOf(request));
    if (context.span !== undefined)
      prepared.trace = new ProduceTrace(context.span, request, this.#dependencies);
    // A redirected request has the version of its client, but it is converted already.
    const isOld = isOldVersion(produceApi, context.apiVersion) && gate.isFromClient;
    const answer = isOld ? this.#convertAndRun(prepared) : this.#run(prepared);
    prepared.trace?.endWith(answer, context);
    return answer;
  }

  #run(prepared: PreparedRequest): Answer<ProduceResponse> {
    const { request, context, gate } = prepared;
    const plan = this.#preparation.plan(prepared);
    const mustWait =
      plan.kind !== 'none' ||
      this.#preparation.beginsTransaction(prepared) ||
      this.#queue.mustWait(prepared) ||
      gate.mustWait(request, context);
    if (mustWait) return this.#appendLater(prepared, () => this.#preparation.firstStep(prepared, plan));
    const answer = this.#append(prepared, request);
    prepared.dropRecords();
    return answer;
  }

  #convertAndRun(prepared: PreparedRequest): Answer<ProduceResponse> {
    const { sets } = this.#dependencies;
    const answer = sets.convertInPlace(prepared)
      ? this.#run(prepared)
      : this.#appendLater(prepared, async () => {
          await sets.convert(prepared);
          const plan = this.#preparation.plan(prepared);
          if (plan.kind !== 'none') await this.#preparation.firstStep(prepared, plan);
        });
    return answer instanceof Promise ? answer.then(withOldErrors) : withOldErrors(answer);
  }

  #appendLater(prepared: PreparedRequest, firstStep: () => Promise<void>): Answer<ProduceResponse> {
    return this.#queue.run(prepared, {
      firstStep,
      lastStep: (slice) => this.#preparation.lastStep(prepared, slice),
      append: (slice) => this.#append(prepared, slice),
    });
  }

  #append(prepared: PreparedRequest, slice: ProduceRequest): Answer<ProduceResponse> {
    prepared.trace?.onDequeued();
    return new ProduceAppend(this.#dependencies, prepared, slice, this.#order).run();
  }

  #samplingOf({ connection, apiVersion }: RequestContext): BatchSampling {
    const known = this.#samplings.get(connection);
    if (known !== undefined) return known;
    const sampling = new BatchSampling(apiVersion);
    this.#samplings.set(connection, sampling);
    return sampling;
  }
}

function failure(
  request: ProduceRequest,
  code: number,
  context: RequestContext,
): ProduceResponse | undefined {
  context.span?.fail(errorName(code));
  if (request.acks === 0) return undefined;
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
    cost: { kind: 'write', partitionsOf, unitsOfFrame },
    overlaps: true,
    repeats: produceRepeats,
    handle: (request, context) => handler.handle(request, context, gate),
    failure,
  });
