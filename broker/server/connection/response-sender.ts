// Sends the responses of one connection. It encodes them one after another into a pooled writer and sends them with one gathering
// write. Invariant: a writer returns to its pool, and `afterSend` callbacks run, only after the bytes are sent or the stream is
// closed. While a large response is encoded in slices, nothing else is encoded or sent.

import type { Stream } from '../../../common/port/network.ts';
import type { TurnBudget } from '../../../common/port/turn-budget.ts';
import type { Writer } from '../../../common/protocol/writer.ts';
import { type Dispatcher, elementsAtOnce } from '../dispatch.ts';
import type { InFlightRequest } from './in-flight-request.ts';
import { smallResponseBytes, type UnsentAccount } from './unsent-account.ts';
import type { WriterPool } from './writer-pool.ts';
import type { Steps } from '../../../common/protocol/steps/steps.ts';
import type { StreamPart } from '../../../common/port/file-ranges.ts';
import { assert } from '../../../common/base/assert.ts';

export interface ResponseSenderOptions {
  readonly stream: Stream;
  readonly dispatcher: Dispatcher;
  readonly writers: WriterPool;
  readonly account?: () => UnsentAccount | undefined;
  /** Called after bytes were sent. */
  readonly onSent: () => void;
  /** A large response is complete, and waits for `flush`. */
  readonly onEncoded: (request: InFlightRequest, bytes: number) => void;
  readonly onError: (error: unknown) => void;
}

export class ResponseSender {
  readonly #options: ResponseSenderOptions;
  #writer: Writer | undefined;
  /** Complete responses from before a failed encoding. They are sent before the content of the writer. */
  #parts: StreamPart[] = [];
  #partsBytes = 0;
  /** Encoded bytes that the account does not know yet. */
  #uncountedBytes = 0;
  /** Requests in the writer that have `afterSend` callbacks. */
  readonly #awaitingSend: InFlightRequest[] = [];
  /** The request whose response is encoded in slices. */
  #large: InFlightRequest | undefined;
  /** Set if the latest response gives way to other connections. */
  #budget: TurnBudget | undefined;

  constructor(options: ResponseSenderOptions) {
    this.#options = options;
  }

  get isEncoding(): boolean {
    return this.#large !== undefined;
  }

  /** Encoded bytes that are not yet passed to the stream. */
  get unflushedBytes(): number {
    return this.#partsBytes + (this.#writer?.length ?? 0);
  }

  /** Response bytes that the kernel has not taken yet. */
  queuedBytes(): number {
    return this.unflushedBytes + this.#options.stream.queuedBytes();
  }

  /**
   * Encodes the response and returns its size. Throws ProtocolError if the request fails and has no error response. For a large response,
   * it returns undefined, and calls `onEncoded` or `onError` later.
   */
  encode(request: InFlightRequest, answer: object): number | undefined {
    const { dispatcher, writers } = this.#options;
    const writer = (this.#writer ??= writers.take());
    const before = writer.length;
    if (request.awaitsSend) this.#awaitingSend.push(request);
    this.#budget = request.givesWay ? request.slicer?.budget : undefined;
    let steps: Steps | undefined;
    try {
      steps = dispatcher.encode(writer, request, answer, request.slicer && elementsAtOnce);
    } catch (error) {
      return this.#encodeFailure(writer, before, request, error);
    }
    if (steps === undefined) return writer.length - before;
    this.#complete(writer, before, request, steps).catch(this.#options.onError);
    return undefined;
  }

  async #complete(writer: Writer, before: number, request: InFlightRequest, steps: Steps): Promise<void> {
    this.#large = request;
    let sizeOf = (): number => writer.length - before;
    try {
      await request.slicer!.run(request, steps);
    } catch (error) {
      sizeOf = () => this.#encodeFailure(writer, before, request, error);
    }
    this.#large = undefined;
    if (!request.isClosed()) this.#options.onEncoded(request, sizeOf());
  }

  /** Replaces all behind the first `before` bytes with an error response. */
  #encodeFailure(writer: Writer, before: number, request: InFlightRequest, error: unknown): number {
    const { dispatcher } = this.#options;
    this.#truncate(writer, before);
    dispatcher.encode(writer, request, dispatcher.fail(request, error));
    return writer.length;
  }

  /** Keeps the first `bytes` bytes of `writer` and drops the rest. */
  #truncate(writer: Writer, bytes: number): void {
    let left = bytes;
    for (const part of writer.takeWithRanges()) {
      if (left === 0) break;
      const kept = part instanceof Uint8Array ? part.subarray(0, left) : part;
      assert(kept.length <= left, 'a range belongs to one response');
      this.#parts.push(kept);
      left -= kept.length;
    }
    this.#partsBytes += bytes;
  }

  flush(): void {
    const writer = this.#writer;
    if (writer === undefined || this.isEncoding) return;
    // A copy, also of an empty list: the end of this write must not finish later requests.
    const requests = this.#awaitingSend.splice(0);
    const earlier = this.#parts;
    const isUsual = earlier.length === 0 && !writer.hasRanges;
    const bytes = this.#uncountedBytes + this.#partsBytes + writer.length;
    this.#uncountedBytes = bytes < smallResponseBytes ? bytes : 0;
    const account = bytes < smallResponseBytes ? undefined : this.#options.account?.();
    account?.onWrite(bytes);
    this.#reset();
    const done = (): void => {
      account?.onWritten(bytes);
      this.#options.writers.give(writer);
      for (const request of requests) request.finish();
      this.#options.onSent();
    };
    if (isUsual) this.#options.stream.write(writer.take(), done, this.#budget);
    else this.#writeParts([...earlier, ...writer.takeWithRanges()], done);
  }

  #writeParts(parts: readonly StreamPart[], done: () => void): void {
    const { stream } = this.#options;
    if (parts.every((part) => part instanceof Uint8Array)) return stream.write(parts, done, this.#budget);
    const close = (): void => stream.destroy();
    for (const part of parts) {
      if (part instanceof Uint8Array) continue;
      part.onRevoke = close;
      if (part.isRevoked) close();
    }
    stream.writeRanges!(parts, done);
  }

  /** The stream is closed: responses that were not passed to it are dropped. */
  close(): void {
    this.#large?.abandon();
    const writer = this.#writer;
    const requests = this.#awaitingSend.splice(0);
    this.#reset();
    if (writer !== undefined) {
      writer.takeWithRanges();
      this.#options.writers.give(writer);
    }
    for (const request of requests) request.finish();
  }

  #reset(): void {
    this.#writer = undefined;
    if (this.#parts.length > 0) this.#parts = [];
    this.#partsBytes = 0;
  }
}
