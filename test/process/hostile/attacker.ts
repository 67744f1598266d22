/**
 * Sends hostile frames over many connections. After each frame it sends a small valid request. The response to this request shows
 * that the broker has processed the frame and still works. A frame can also close its connection, or make the broker wait for more
 * bytes. Such half-open connections stay open for a while; above a limit, the oldest is dropped.
 */
import net from 'node:net';
import { Prng } from '../../../common/base/prng.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { requestBody, requestFrame } from '../../support/wire/request-frame.ts';
import type { FrameSource, HostileFrame } from './frame-source.ts';

export type Outcome = 'answered' | 'closed' | 'waiting';

export interface AttackOptions {
  readonly host: string;
  readonly port: number;
  readonly source: Pick<FrameSource, 'frame' | 'seed'>;
  readonly from: number;
  readonly count: number;
  readonly connections: number;
  /** Maximum number of half-open connections. */
  readonly halfOpenMax: number;
  /** Checked before each frame; true ends the attack. */
  readonly stopped: () => boolean;
}

export interface AttackResult {
  readonly sent: number;
  readonly bytes: number;
  readonly outcomes: Readonly<Record<Outcome, number>>;
  readonly mutations: ReadonlyMap<string, number>;
}

/** Correlation id of the valid requests. Hostile frames never use it. */
const honestId = 0x5afe_c0de;
const honest: Uint8Array = requestFrame(
  apiVersionsApi,
  0,
  requestBody(apiVersionsApi, 0, apiVersionsRequest()),
  { correlationId: honestId, clientId: 'honest' },
);
const answerWaitMsMin = 60;

/**
 * Measures the response time of valid requests on a separate connection during the attack. If the response after a hostile frame
 * takes several times as long, the broker waits for more bytes.
 */
class ResponseTimer {
  readonly #socket: net.Socket;
  #sentAt = performance.now();
  #roundTripMs = 0;

  constructor({ host, port }: AttackOptions) {
    this.#socket = net.connect({ host, port, noDelay: true });
    this.#socket.on('error', () => undefined);
    this.#socket.on('connect', () => this.#send());
    // The response is small and arrives in one piece.
    this.#socket.on('data', () => {
      this.#roundTripMs = performance.now() - this.#sentAt;
      this.#send();
    });
  }

  #send(): void {
    this.#sentAt = performance.now();
    this.#socket.write(honest);
  }

  get answerWaitMs(): number {
    const pendingMs = this.#socket.destroyed ? 0 : performance.now() - this.#sentAt;
    return Math.max(answerWaitMsMin, 3 * Math.max(this.#roundTripMs, pendingMs));
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** Sends frames one after another, on one connection at a time. */
class FrameSender {
  readonly #options: AttackOptions;
  #socket: net.Socket | undefined;
  #settle: ((outcome: Outcome) => void) | undefined;
  #tail: Buffer = Buffer.alloc(0);
  readonly halfOpen: net.Socket[];
  readonly #responseTimer: ResponseTimer;

  constructor(options: AttackOptions, halfOpen: net.Socket[], responseTimer: ResponseTimer) {
    this.#options = options;
    this.halfOpen = halfOpen;
    this.#responseTimer = responseTimer;
  }

  async #open(): Promise<net.Socket> {
    if (this.#socket !== undefined && !this.#socket.destroyed) return this.#socket;
    const { host, port } = this.#options;
    const socket = net.connect({ host, port, noDelay: true });
    this.#tail = Buffer.alloc(0);
    this.#socket = socket;
    socket.on('error', () => undefined);
    socket.on('data', (bytes: Buffer) => {
      if (this.#socket === socket) this.#onData(bytes);
    });
    socket.on('close', () => {
      if (this.#socket !== socket) return;
      this.#socket = undefined;
      this.#settle?.('closed');
    });
    await new Promise<void>((resolve) => {
      socket.once('connect', resolve);
      socket.once('close', () => resolve());
    });
    return socket;
  }

  /** Looks for the response to the valid request in the complete frames. Responses to hostile frames can be anything. */
  #onData(bytes: Buffer): void {
    let rest = this.#tail.length === 0 ? bytes : Buffer.concat([this.#tail, bytes]);
    let seen = false;
    while (rest.length >= 8) {
      const length = rest.readInt32BE(0);
      if (rest.length < 4 + length) break;
      seen ||= rest.readInt32BE(4) === honestId;
      rest = rest.subarray(4 + length);
    }
    this.#tail = Buffer.from(rest);
    if (seen) this.#settle?.('answered');
  }

  async send(frame: Uint8Array): Promise<Outcome> {
    const socket = await this.#open();
    const outcome = await new Promise<Outcome>((resolve) => {
      const timer = setTimeout(() => resolve('waiting'), this.#responseTimer.answerWaitMs);
      this.#settle = (value): void => {
        clearTimeout(timer);
        resolve(value);
      };
      if (socket.destroyed) return this.#settle('closed');
      socket.write(Buffer.concat([frame, honest]));
    });
    this.#settle = undefined;
    if (outcome === 'waiting') this.#leaveOpen();
    return outcome;
  }

  #leaveOpen(): void {
    const socket = this.#socket;
    this.#socket = undefined;
    if (socket === undefined) return;
    this.halfOpen.push(socket);
    if (this.halfOpen.length > this.#options.halfOpenMax) this.halfOpen.shift()?.resetAndDestroy();
  }

  close(): void {
    this.#socket?.resetAndDestroy();
    this.#socket = undefined;
  }
}

export async function attack(options: AttackOptions): Promise<AttackResult> {
  const { source, from, count, connections } = options;
  const outcomes: Record<Outcome, number> = { answered: 0, closed: 0, waiting: 0 };
  const mutations = new Map<string, number>();
  const halfOpen: net.Socket[] = [];
  const random = new Prng(source.seed);
  const responseTimer = new ResponseTimer(options);
  let next = from;
  let bytes = 0;
  const run = async (): Promise<void> => {
    const sender = new FrameSender(options, halfOpen, responseTimer);
    while (next < from + count && !options.stopped()) {
      const frame: HostileFrame = source.frame(next++);
      bytes += frame.bytes.length;
      mutations.set(frame.mutation, (mutations.get(frame.mutation) ?? 0) + 1);
      outcomes[await sender.send(frame.bytes)]++;
      // Sometimes a connection is closed at an arbitrary point.
      if (random.below(500) === 0) sender.close();
    }
    sender.close();
  };
  await Promise.all(Array.from({ length: connections }, run));
  for (const socket of halfOpen) socket.resetAndDestroy();
  responseTimer.close();
  return { sent: next - from, bytes, outcomes, mutations };
}
