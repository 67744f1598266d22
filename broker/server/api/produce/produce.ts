// Produce (key 0), versions 3-13. Requests name topics up to version 12, and use topic ids from version 13 on. `produce-legacy.ts`
// answers versions 0-2.
//
// - acks=0: no response. If a partition fails, the connection is closed: nothing else would tell the client that its metadata is
//   old.
// - acks=1 or acks=all: the response waits until the leader, or every in-sync replica, acknowledges the records. By default this
//   means that they are on disk (topic configuration `flush.mode`).
// - Each partition has one batch in format v2, and its own error code.
// - A topic needs the right Write. Batches for other topics are not even opened.
// - A retry of one of the last five batches of an idempotent producer gets the offset of the first attempt.
// - Requests of one connection overlap. They are appended in order, and their responses leave in order.
// - Small requests that differ only in their batch are handled as one (`produce-repeats.ts`).
// - Some batches need asynchronous steps before the append (`produce-preparation.ts`). Later requests of the connection wait for them.
// - A batch for a partition that a fold has closed is appended to its target. The response has the offset in the target.

import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type ProduceRequest,
  type ProduceResponse,
  produceApi,
  produceResponse,
} from '../../../../common/protocol/generated/produce.ts';
import type { RequestContext } from '../../request-context.ts';
import {
  appendFolded,
  type AppendFoldedDependencies,
  appendFoldedRoute,
  type ProduceFolded,
} from '../folds/append-folded.ts';
import { ConnectionOrder } from './connection-order.ts';
import { partitionAnswer } from './delayed-produce.ts';
import { type AppendDependencies, type PreparedRequest, ProduceAppend } from './produce-append.ts';
import {
  type FoldedBatch,
  nothingToPrepare,
  type PreparationDependencies,
  type PreparedBatches,
  ProducePreparation,
  recordsOf,
} from './produce-preparation.ts';
import { produceRepeats } from './produce-repeats.ts';
import { RefusedBatches } from './refused-batches.ts';
import type { Answer } from '../../handler.ts';
import { type AnyRoute, route } from '../../route.ts';

export type ProduceDependencies = AppendDependencies & PreparationDependencies & AppendFoldedDependencies;

class ProduceHandler {
  readonly #dependencies: ProduceDependencies;
  readonly #preparation: ProducePreparation;
  readonly #order = new ConnectionOrder();
  /** A request of a client may wait for its earlier folded batches. So these must not wait behind it. */
  readonly #foldedOrder = new ConnectionOrder();
  readonly #refusedBatches = new RefusedBatches();
  readonly #produceFolded: ProduceFolded = (...given) => this.handle(...given);
  readonly appendFolded: PreparedRequest['appendFolded'] = (request, context) =>
    appendFolded(this.#dependencies, this.#produceFolded, request, context);

  constructor(dependencies: ProduceDependencies) {
    this.#dependencies = dependencies;
    this.#preparation = new ProducePreparation(dependencies);
  }

  handle(request: ProduceRequest, context: RequestContext, folded?: FoldedBatch): Answer<ProduceResponse> {
    if (request.acks !== 1 && request.acks !== -1 && request.acks !== 0)
      return failure(request, errorCode.INVALID_REQUIRED_ACKS);
    const { connection } = context;
    const order = folded === undefined ? this.#order : this.#foldedOrder;
    const plan = this.#preparation.plan(request, context, order.isWaiting(connection), folded);
    if (plan === undefined) return this.#append(request, context, nothingToPrepare, folded);
    const releaseRecords = holdRecords(request, context);
    const append = (): Answer<ProduceResponse> => this.#append(request, context, plan.prepared, folded);
    return order.run(connection, plan.firstStep(), append, () => plan.lastStep()).finally(releaseRecords);
  }

  #append(
    request: ProduceRequest,
    context: RequestContext,
    prepared: PreparedBatches,
    folded: FoldedBatch | undefined,
  ): Answer<ProduceResponse> {
    return new ProduceAppend(this.#dependencies, {
      request,
      context,
      prepared,
      folded,
      sampling: this.#preparation.samplingOf(context),
      refusedBatches: this.#refusedBatches,
      appendFolded: this.appendFolded,
    }).run();
  }
}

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

/** Returns the routes of Produce and AppendFolded. */
export function produceRoutes(dependencies: ProduceDependencies): [AnyRoute, AnyRoute] {
  const handler = new ProduceHandler(dependencies);
  const produce = route(produceApi, {
    guard: (guards) => guards.produce,
    quota: { kind: 'produce' },
    isWrite: true,
    overlaps: true,
    repeats: produceRepeats,
    handle: (request, context) => handler.handle(request, context),
    failure: (request, code) => (request.acks === 0 ? undefined : failure(request, code)),
  });
  return [produce, appendFoldedRoute(handler.appendFolded)];
}
