// Paces listings: small requests whose responses grow with the stored state, such as ListGroups. A handler builds its response at once,
// but the encoding takes many slices. Without this queue, a hundred monitors would have a hundred lists of all groups in the heap.
//
// A few listings start at once. The others start in the slicer, which encodes the responses of older requests first. A response may also
// wait for a log. So a queued listing waits for the previous one of the same subject, and a stalled group holds no other group back.

import type { Steps } from '../../common/protocol/steps/steps.ts';
import type { InFlightRequest } from './connection/in-flight-request.ts';
import type { Answer } from './handler.ts';
import type { RequestSlicer } from './request-slicer.ts';

const unqueuedListingsMax = 4;

export class ListingQueue {
  readonly #slicer: RequestSlicer;
  /** The latest queued listing, by API and subject. */
  readonly #latest = new Map<string, Promise<unknown>>();
  /** Listings that have started at once, and whose responses are not sent yet. */
  #unqueued = 0;

  constructor(slicer: RequestSlicer) {
    this.#slicer = slicer;
  }

  handle(request: InFlightRequest, subject: string): Answer<object> {
    if (this.#unqueued >= unqueuedListingsMax) return this.#enqueue(request, `${request.apiKey} ${subject}`);
    this.#unqueued++;
    request.afterSend(() => this.#unqueued--);
    return request.route.handle(request.body, request);
  }

  async #enqueue(request: InFlightRequest, key: string): Promise<object | undefined> {
    const previous = this.#latest.get(key);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#latest.set(key, promise);
    try {
      await previous;
      return await this.#slicer.run(request, handlerSteps(request));
    } finally {
      if (this.#latest.get(key) === promise) this.#latest.delete(key);
      resolve();
    }
  }
}

function* handlerSteps(request: InFlightRequest): Steps<Answer<object>> {
  // The slicer checks its budget here.
  yield;
  return request.route.handle(request.body, request);
}
