// The Produce requests that cannot be appended in the turn of their arrival. The requests of a connection are appended in their order,
// and their records stay in memory until then. A request for very many partitions is appended one slice a turn.
// The large requests of all connections share the appends of a turn (`append-turns.ts`).

import type { Clock } from '../../../../common/port/clock.ts';
import { afterNextTurn, type Timers } from '../../../../common/port/timers.ts';
import type { ProduceRequest, ProduceResponse } from '../../../../common/protocol/generated/produce.ts';
import type { Answer } from '../../handler.ts';
import { AppendTurns, recordBytesOf } from './append-turns.ts';
import { ConnectionOrder } from './connection-order.ts';
import type { PreparedRequest } from './prepared-request.ts';
import { joinedResponse, needsSlices, slicesOf } from './produce-slices.ts';

/** The disk's window does not see queued records, so only few may wait for a turn. */
const queuedBytesMax = 4 << 20;
/** Smaller requests start in any case. They do not count, or they could keep the larger ones out. */
const countedBytesMin = 16 << 10;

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
  readonly #turns: AppendTurns;
  readonly #clientOrder = new ConnectionOrder();
  /**
   * A batch that is redirected within this broker keeps the connection of its client. A later request of that client may wait for the
   * batch. In one common order, the batch could be queued behind that request, and each would wait for the other.
   */
  readonly #redirectedOrder = new ConnectionOrder();
  #queuedBytes = 0;

  constructor(timers: Pick<Timers, 'atEndOfTurn'>, clock: Pick<Clock, 'monotonic'>) {
    this.#timers = timers;
    this.#turns = new AppendTurns(timers, clock);
  }

  /** True if a request of this size should wait in its socket, because enough records wait for later turns. */
  isBehind(frameBytes: number): boolean {
    return frameBytes >= countedBytesMin && this.#queuedBytes >= queuedBytesMax && this.#turns.isUsedUp;
  }

  /** True if the request must be queued even if its batches need no step. Otherwise it counts for this turn. */
  mustWait(prepared: PreparedRequest): boolean {
    return (
      needsSlices(prepared.request) ||
      this.#orderOf(prepared).isWaiting(prepared.context.connection) ||
      !this.#turns.tryTake(prepared.request)
    );
  }

  run(prepared: PreparedRequest, steps: QueuedSteps): Promise<ProduceResponse | undefined> {
    const { request, context } = prepared;
    const slices = needsSlices(request) ? slicesOf(request) : [request];
    const dropRecords = this.#holdRecords(prepared);
    const firstStep = steps.firstStep();
    const append = (slice: ProduceRequest): Answer<ProduceResponse> => {
      const answer = steps.append(slice);
      if (slice === slices.at(-1)) dropRecords();
      return answer;
    };
    // The last step must come right before the append, so the wait for a turn comes first.
    const lastStep = (slice: ProduceRequest): Promise<void> =>
      this.#turns.take(slice)?.then(() => steps.lastStep(slice)) ?? steps.lastStep(slice);
    const appendInOrder = (slice: ProduceRequest): Promise<ProduceResponse | undefined> =>
      this.#orderOf(prepared).run(
        context.connection,
        firstStep,
        () => append(slice),
        () => (slice === request ? lastStep(slice) : afterNextTurn(this.#timers).then(() => lastStep(slice))),
      );
    const answers = slices.map(appendInOrder);
    // After an error in an earlier slice, the later ones still need their records.
    answers.at(-1)!.catch(dropRecords);
    if (slices[0] === request) return answers[0]!;
    return Promise.all(answers).then((parts) =>
      parts.every((part) => part !== undefined) ? joinedResponse(request, parts) : undefined,
    );
  }

  /** Returns the function that drops them. It may be called again. */
  #holdRecords(prepared: PreparedRequest): () => void {
    const bytes = recordBytesOf(prepared.request);
    let countedBytes = bytes >= countedBytesMin ? bytes : 0;
    this.#queuedBytes += countedBytes;
    prepared.holdRecords();
    return () => {
      this.#queuedBytes -= countedBytes;
      countedBytes = 0;
      prepared.dropRecords();
    };
  }

  #orderOf({ gate }: PreparedRequest): ConnectionOrder {
    return gate.isFromClient ? this.#clientOrder : this.#redirectedOrder;
  }
}
