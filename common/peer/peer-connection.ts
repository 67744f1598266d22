/**
 * One outgoing connection to a Kafka listener, from a client or from another broker. Requests are sent in the order of the calls.
 * The number of in-flight requests is limited. Responses are matched by correlation id.
 *
 * Invariants: each call settles exactly once. A timeout, an invalid response or an unknown correlation id closes the connection and
 * fails all its calls, because the stream is then no longer reliable.
 */
import { type Chunk, ChunkPool } from '../base/chunk.ts';
import { connectionLimits, peerLimits } from './limits.ts';
import {
  ConnectError,
  addressOf,
  type ConnectTarget,
  type Network,
  type Stream,
  type StreamHandler,
} from '../port/network.ts';
import type { TimerHandle, Timers } from '../port/timers.ts';
import { apiKey } from '../protocol/api-keys.ts';
import { readStamp, writeRequestHeader } from '../protocol/frame.ts';
import { ProtocolError } from '../protocol/protocol-error.ts';
import { Reader } from '../protocol/reader.ts';
import type { Api } from '../protocol/schema.ts';
import { Writer } from '../protocol/writer.ts';
import { type Frame, FrameAssembler } from './frame-assembler.ts';
import { ReceiveBudget } from './receive-budget.ts';

export type PeerErrorCode = 'closed' | 'request-timed-out' | 'bad-answer';

export class PeerError extends Error {
  override readonly name = 'PeerError';
  readonly code: PeerErrorCode;
  constructor(code: PeerErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** True if another broker could not be reached, or its answer is unknown. */
export const isPeerFailure = (error: unknown): error is ConnectError | PeerError =>
  error instanceof ConnectError || error instanceof PeerError;

/** A node of a cluster puts its stamp on each request. A response with a stamp is a refusal, and has no body. */
export interface PeerStamps {
  readonly encodedStamp: Uint8Array | undefined;
  onRefused(stamp: string, address: string): void;
}

export interface PeerPorts {
  readonly stamps?: PeerStamps;
  readonly network: Pick<Network, 'connect'>;
  readonly timers: Timers;
  /**
   * Memory for responses. With a pool, the bytes of a response are valid only while it is read, unless the reader retains their chunk.
   * Without one, each response has memory of its own.
   */
  readonly pool?: ChunkPool;
}

export interface PeerRequest {
  readonly api: Pick<Api<never, unknown>, 'key' | 'name' | 'flexibleVersion'>;
  readonly version: number;
  readonly write: (writer: Writer) => void;
}

export interface PeerCall<Answer> extends PeerRequest {
  readonly timeoutMs: number;
  /** Decodes the response body. If it throws a ProtocolError, the connection is closed. */
  readonly read: (body: Reader, chunk: Chunk | undefined) => Answer;
}

/** A login with a limited lifetime (KIP-368). */
export interface PeerSession {
  isEnding(): boolean;
  /** Logs in again. No request may be in flight meanwhile. Rejects with ConnectError. */
  renew(): Promise<void>;
}

interface PendingCall {
  readonly start: () => void;
  /** Decodes the response after its correlation id, and settles the call. */
  readonly onAnswer: (frame: Reader, chunk: Chunk | undefined) => void;
  readonly onError: (error: PeerError) => void;
  timer: TimerHandle | undefined;
}

export class PeerConnection implements StreamHandler {
  readonly address: string;
  session: PeerSession | undefined;
  #stream: Stream;
  readonly #timers: Timers;
  readonly #clientId: string;
  readonly #stamps: PeerStamps | undefined;
  readonly #isPooled: boolean;
  readonly #assembler: FrameAssembler;
  readonly #inFlight = new Map<number, PendingCall>();
  /** Queued calls, in order, while the maximum number of requests is in flight or the session is renewed. */
  readonly #waiting: Pick<PendingCall, 'start' | 'onError' | 'timer'>[] = [];
  readonly #writer = new Writer();
  #nextCorrelationId = 1;
  #failure: PeerError | undefined;
  #isRenewing = false;

  constructor(
    stream: Stream,
    { timers, pool, stamps }: PeerPorts,
    name: { address: string; clientId: string },
  ) {
    this.address = name.address;
    this.#clientId = name.clientId;
    this.#stamps = stamps;
    this.#stream = stream;
    this.#timers = timers;
    this.#isPooled = pool !== undefined;
    this.#assembler = new FrameAssembler({
      pool: pool ?? new ChunkPool({ chunkBytesMin: connectionLimits.carryBytesMin, freeBytesMax: 0 }),
      budget: new ReceiveBudget(2 * peerLimits.answerBytesMax),
      limits: connectionLimits,
      frameBytesMin: 4,
      frameBytesMax: peerLimits.answerBytesMax,
      onFrame: (frame) => this.#onFrame(frame),
      onRoom: () => this.#stream.resume(),
    });
  }

  /** Rejects with ConnectError. */
  static open(ports: PeerPorts, target: ConnectTarget, clientId: string): Promise<PeerConnection> {
    const name = { address: addressOf(target), clientId };
    return ports.network.connect(target, (stream) => new PeerConnection(stream, ports, name));
  }

  get isOpen(): boolean {
    return this.#failure === undefined;
  }

  /** Sends a request and returns its response. Rejects with PeerError. */
  call<Answer>(call: PeerCall<Answer>): Promise<Answer> {
    const { promise, resolve, reject } = Promise.withResolvers<Answer>();
    const pending: PendingCall = {
      start: () => this.#start(call, pending),
      onAnswer: (frame, chunk) => {
        const hasTags = call.version >= call.api.flexibleVersion && call.api.key !== apiKey.ApiVersions;
        const stamp = hasTags ? readStamp(frame) : undefined;
        if (stamp === undefined) return resolve(call.read(frame, chunk));
        this.#stamps?.onRefused(stamp, this.address);
        reject(new PeerError('bad-answer', `${this.address} has another history of the cluster`));
      },
      onError: reject,
      timer: undefined,
    };
    if (this.#failure !== undefined) reject(this.#failure);
    else if (this.#inFlight.size < peerLimits.inFlightCallsMax && !this.#mustRenew()) pending.start();
    else this.#enqueue(pending);
    return promise;
  }

  /** Sends a request, by default in the latest version of its API, and returns the response. Rejects with PeerError. */
  ask<Request, Response>(
    api: Api<Request, Response>,
    request: Request,
    timeoutMs: number,
    version: number = api.stableVersion,
  ): Promise<Response> {
    return this.call({
      api,
      version,
      timeoutMs,
      write: (writer) => api.writeRequest(writer, request, version),
      read: (reader) => api.readResponse(reader, version),
    });
  }

  /** Sends a request that has no response (Produce with acks=0). */
  send(request: PeerRequest): void {
    if (!this.#mustRenew()) this.#write(request);
    else this.#enqueue({ start: () => this.#write(request), onError: () => undefined, timer: undefined });
  }

  /** For a session that is renewed on a new stream. No request may be in flight. */
  moveTo(stream: Stream): void {
    if (this.#failure !== undefined) return stream.destroy();
    this.#stream.end();
    this.#stream = stream;
  }

  #mustRenew(): boolean {
    return this.session !== undefined && (this.#isRenewing || this.session.isEnding());
  }

  #enqueue(pending: Pick<PendingCall, 'start' | 'onError' | 'timer'>): void {
    this.#waiting.push(pending);
    this.#proceed();
  }

  /** Starts queued calls. An ending session is renewed first, when the last response has arrived. */
  #proceed(): void {
    if (this.#waiting.length === 0 || this.#isRenewing || this.#failure !== undefined) return;
    if (this.session?.isEnding() !== true) return this.#startWaiting();
    if (this.#inFlight.size > 0) return;
    this.#isRenewing = true;
    this.session.renew().then(
      () => {
        this.#isRenewing = false;
        this.#startWaiting();
      },
      (error: unknown) => {
        if (!(error instanceof ConnectError)) throw error;
        this.#fail(new PeerError('closed', error.message));
      },
    );
  }

  #startWaiting(): void {
    while (this.#waiting.length > 0 && this.#inFlight.size < peerLimits.inFlightCallsMax)
      this.#waiting.shift()?.start();
  }

  /** Returns the correlation id. */
  #write({ api, version, write }: PeerRequest): number {
    const correlationId = this.#nextCorrelationId;
    this.#nextCorrelationId = correlationId === 0x7fffffff ? 1 : correlationId + 1;
    const writer = this.#writer;
    // Drops the part of a request that could not be written completely.
    writer.take();
    const endFrame = writer.beginFrame();
    const header = { apiKey: api.key, apiVersion: version, correlationId, clientId: this.#clientId };
    writeRequestHeader(writer, header, version >= api.flexibleVersion, this.#stamps?.encodedStamp);
    write(writer);
    endFrame();
    this.#stream.write(writer.take(), () => undefined);
    return correlationId;
  }

  /** Closes the connection immediately and fails the pending calls. */
  close(): void {
    this.#fail(new PeerError('closed', `the connection to ${this.address} was closed`));
  }

  #start(call: PeerCall<unknown>, pending: PendingCall): void {
    this.#inFlight.set(this.#write(call), pending);
    const { api, timeoutMs } = call;
    pending.timer = this.#timers.after(timeoutMs, () => {
      const message = `${this.address} did not answer ${api.name} within ${timeoutMs} ms`;
      this.#fail(new PeerError('request-timed-out', message));
    });
  }

  nextBuffer(): Uint8Array | undefined {
    return this.#assembler.nextBuffer();
  }

  onBytes(bytes: Uint8Array): void {
    if (this.#failure !== undefined) return;
    try {
      this.#assembler.receive(bytes);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#fail(new PeerError('bad-answer', error.message));
    }
    if (this.#assembler.isStarved) this.#stream.pause();
  }

  onClose(error?: Error & { readonly reason?: string }): void {
    // With TLS 1.3, a client learns only after its handshake that its certificate is refused.
    const why = error?.reason === undefined ? '' : `: ${error.reason}`;
    this.#fail(new PeerError('closed', `${this.address} closed the connection${why}`));
  }

  onDrain(): void {
    // The number of in-flight requests is limited, so there is no need to track what the kernel has taken.
  }

  #onFrame(frame: Frame): boolean {
    const bytes = this.#isPooled ? frame.bytes.subarray(frame.start, frame.end) : keptBytes(frame);
    const reader = new Reader(bytes, 0, bytes.length, peerLimits.answerElementsMax);
    const correlationId = reader.int32();
    const pending = this.#inFlight.get(correlationId);
    if (pending === undefined) throw new ProtocolError(`no request has the correlation id ${correlationId}`);
    // The reader may close the connection, which releases the chunk.
    frame.chunk?.retain();
    try {
      pending.onAnswer(reader, frame.chunk);
    } finally {
      frame.chunk?.release();
    }
    pending.timer?.cancel();
    this.#inFlight.delete(correlationId);
    this.#proceed();
    return true;
  }

  #fail(error: PeerError): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    this.#stream.destroy();
    this.#assembler.close();
    const pending = [...this.#inFlight.values(), ...this.#waiting];
    this.#inFlight.clear();
    this.#waiting.length = 0;
    for (const { onError, timer } of pending) {
      timer?.cancel();
      onError(error);
    }
  }
}

/** Returns the bytes of a frame for use after this turn: copied from the receive buffer, or in a chunk that is retained. */
function keptBytes({ bytes, start, end, chunk }: Frame): Uint8Array {
  if (chunk === undefined) return bytes.slice(start, end);
  chunk.retain();
  return bytes.subarray(start, end);
}
