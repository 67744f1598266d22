// The Produce requests that cannot be appended in the turn of their arrival. The requests of a connection are appended in their order,
// and their records stay in memory until then. A request for very many partitions is appended one slice a turn.

import { afterNextTurn, type Timers } from '../../../../common/port/timers.ts';
import type { ProduceRequest, ProduceResponse } from '../../../../common/protocol/generated/produce.ts';
import type { Answer } from '../../handler.ts';
import type { RequestContext } from '../../request-context.ts';
import { ConnectionOrder } from './connection-order.ts';
import type { PreparedRequest } from './prepared-request.ts';
import { recordsOf } from './produce-preparation.ts';
import { joinedResponse, needsSlices, slicesOf } from './produce-slices.ts';

/** A usual request is its own only slice. */
interface QueuedSteps {
  /** Begins at once, so it may overlap with earlier requests of the connection. */
  firstStep(): Promise<void>;
  /** Begins when the first step has ended, and all earlier requests and slices are appended. */
  lastStep(slice: ProduceRequest): Promise<void>;
  append(slice: ProduceRequest): Answer<ProduceResponse>;
}

export class ProduceQueue {
  readonly #timers: Pick<Timers, 'atEndOfTurn'>;
  readonly #clientOrder = new ConnectionOrder();
  /**
   * A batch that is redirected within this broker keeps the connection of its client. A later request of that client may wait for the
   * batch. In one common order, the batch could be queued behind that request, and each would wait for the other.
   */
  readonly #redirectedOrder = new ConnectionOrder();

  constructor(timers: Pick<Timers, 'atEndOfTurn'>) {
    this.#timers = timers;
  }

  /** True if the request must be queued even if its batches need no step. */
  mustWait(prepared: PreparedRequest): boolean {
    return needsSlices(prepared.request) || this.#orderOf(prepared).isWaiting(prepared.context.connection);
  }

  run(prepared: PreparedRequest, steps: QueuedSteps): Promise<ProduceResponse | undefined> {
    const { request, context } = prepared;
    const releaseRecords = holdRecords(request, context);
    const firstStep = steps.firstStep();
    const appendInOrder = (slice: ProduceRequest): Promise<ProduceResponse | undefined> =>
      this.#orderOf(prepared).run(
        context.connection,
        firstStep,
        () => steps.append(slice),
        () =>
          slice === request
            ? steps.lastStep(slice)
            : afterNextTurn(this.#timers).then(() => steps.lastStep(slice)),
      );
    if (!needsSlices(request)) return appendInOrder(request).finally(releaseRecords);
    const answers = slicesOf(request).map(appendInOrder);
    // After an error in one slice, the others still need their records.
    void Promise.allSettled(answers).then(releaseRecords);
    return Promise.all(answers).then((parts) =>
      parts.every((part) => part !== undefined) ? joinedResponse(request, parts) : undefined,
    );
  }

  #orderOf({ gate }: PreparedRequest): ConnectionOrder {
    return gate.isFromClient ? this.#clientOrder : this.#redirectedOrder;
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
