// Keeps the kernel's receive queues of clients within the budget `sockets` (docs/internals/budgets.md).
//
// The size of a queue is charged before its bytes arrive, because the kernel accepts them also while the broker is stalled.
// A quiet connection with a small queue is not charged. Busy connections share half of the budget by their round trips,
// so that all can reach the same rate.

import type { Clock } from '../../../common/port/clock.ts';
import type { ReceiveQueue, Stream } from '../../../common/port/network.ts';
import type { Budget } from '../../budget/budget.ts';
import type { ClientKey } from '../../budget/client-key.ts';

/** Kafka's sample file repeats this default. So it does not show that a user wants small queues. */
const kafkaDefaultBytes = 102_400;
/** The first size in Linux too. */
const initialBytes = 128 << 10;
const sizeBytesMin = 16 << 10;
/** A connection is checked each time that it has received a quarter of its size, and at least so much. */
const stepBytesMin = 32 << 10;
/** A connection is busy if such a step takes less than this time, and two round trips for each quarter of its size. */
const busyMs = 250;
const quietMs = 2_000;
/** A client can make its round trip look longer. */
const roundTripMsMax = 300;
/** Enough for 2 GB/s. */
const bytesPerRoundTripMs = 4 << 20;
/** No queue grows beyond this part of the budget. The rest is for the first size of connections that become busy. */
const growthLevel = 0.6;
/** A queue may exceed its share by this factor, so that small changes of the shares resize nothing. */
const tolerance = 1.2;
/** From about this part of its size on, the kernel closes the window of a queue. */
const fullLevel = 0.9;

export interface SocketOwner {
  readonly isFollower: boolean;
  readonly memory: { readonly clientKey: ClientKey };
}

interface SizedSocket {
  readonly owner: SocketOwner;
  readonly stream: Stream;
  readonly queue: ReceiveQueue;
  sizeBytes: number;
  chargedBytes: number;
  /** Its round trip in milliseconds, and at least 1. It is 0 while the socket is not charged. */
  weight: number;
  stepAt: number;
}

export class SocketMemory {
  readonly #budget: Budget;
  readonly #clock: Clock;
  readonly #sizeBytesMax: number | undefined;
  readonly #sockets = new Map<SocketOwner, SizedSocket>();
  #weights = 0;

  /** `configuredBytes` is `socket.receive.buffer.bytes`, which the kernel doubles, as in Kafka. */
  constructor(budget: Budget, clock: Clock, configuredBytes: number) {
    this.#budget = budget;
    this.#clock = clock;
    const isChosen = configuredBytes > 0 && configuredBytes !== kafkaDefaultBytes;
    this.#sizeBytesMax = isChosen ? 2 * configuredBytes : undefined;
    budget.holderSources.add(() =>
      this.#sockets
        .values()
        .filter(({ chargedBytes }) => chargedBytes > 0)
        .map(({ owner, chargedBytes }) => ({ client: owner.memory.clientKey, amount: chargedBytes })),
    );
  }

  add(owner: SocketOwner, stream: Stream): void {
    const queue = stream.receiveQueue?.();
    if (queue === undefined) return;
    const firstBytes = Math.min(initialBytes, this.#sizeBytesMax ?? Infinity);
    const sizeBytes = queue.resize(
      firstBytes < initialBytes ? Math.max(firstBytes, leastBytes(queue.measure().segmentBytes)) : firstBytes,
    );
    const stepAt = this.#clock.monotonic();
    const socket = { owner, stream, queue, sizeBytes, chargedBytes: 0, weight: 0, stepAt };
    this.#sockets.set(owner, socket);
    this.#awaitStep(socket);
  }

  remove(owner: SocketOwner): void {
    const socket = this.#sockets.get(owner);
    if (socket === undefined) return;
    this.#sockets.delete(owner);
    this.#charge(socket, 0, 0);
  }

  /** Checks the sockets that make no steps: paused and quiet ones. */
  sweep(): void {
    const now = this.#clock.monotonic();
    for (const socket of this.#sockets.values()) {
      if ((socket.weight === 0 && !socket.queue.isPaused) || this.#releaseFollower(socket)) continue;
      const { queuedBytes, segmentBytes } = socket.queue.measure();
      const isQuiet = queuedBytes < sizeBytesMin && (socket.weight === 0 || now - socket.stepAt > quietMs);
      const quietWeight = socket.sizeBytes > initialBytes ? 1 : 0;
      this.#charge(socket, isQuiet ? quietWeight : Math.max(1, socket.weight), queuedBytes);
      if (socket.weight === 0) continue;
      const { sizeBytes } = socket;
      const isFull = queuedBytes >= fullLevel * sizeBytes;
      if (isQuiet || isFull || this.#budget.room === 0)
        this.#shrink(socket, this.#shareOf(socket, segmentBytes), 0);
      // A step of the former size could take a minute now.
      if (socket.sizeBytes < sizeBytes) this.#awaitStep(socket);
      this.#charge(socket, socket.weight, queuedBytes);
    }
  }

  #awaitStep(socket: SizedSocket): void {
    socket.stream.afterReceived?.(stepBytesOf(socket), () => this.#onStep(socket));
  }

  #onStep(socket: SizedSocket): void {
    if (!this.#sockets.has(socket.owner) || this.#releaseFollower(socket)) return;
    const { queuedBytes, segmentBytes, roundTripMs } = socket.queue.measure();
    const now = this.#clock.monotonic();
    const weight = Math.min(roundTripMsMax, Math.max(1, Math.round(roundTripMs)));
    const quarters = stepBytesOf(socket) / (socket.sizeBytes / 4);
    const isBusy = now - socket.stepAt < busyMs + 2 * weight * quarters;
    socket.stepAt = now;
    if (isBusy) this.#charge(socket, weight, queuedBytes);
    if (socket.weight > 0) {
      const share = this.#shareOf(socket, segmentBytes);
      // The client may already send half of the size, and its packets have an overhead.
      this.#shrink(socket, share, queuedBytes + 0.75 * socket.sizeBytes);
      if (isBusy) this.#grow(socket, share);
      this.#charge(socket, socket.weight, queuedBytes);
    }
    this.#awaitStep(socket);
  }

  #releaseFollower({ owner, queue }: SizedSocket): boolean {
    if (!owner.isFollower) return false;
    queue.release();
    this.remove(owner);
    return true;
  }

  #shareOf({ weight }: SizedSocket, segmentBytes: number): number {
    const share = (this.#budget.limit / 2) * (weight / this.#weights);
    const most = this.#sizeBytesMax ?? weight * bytesPerRoundTripMs;
    return Math.max(leastBytes(segmentBytes), Math.min(share, most));
  }

  #grow(socket: SizedSocket, share: number): void {
    const { sizeBytes, queue } = socket;
    const room = growthLevel * this.#budget.limit - this.#budget.used;
    const bytes = Math.min(2 * sizeBytes, share, sizeBytes + room);
    if (bytes > 1.1 * sizeBytes) socket.sizeBytes = queue.resize(bytes);
  }

  /** The kernel drops what no longer fits, and the client then backs off. So `promisedBytes` stay. */
  #shrink(socket: SizedSocket, share: number, promisedBytes: number): void {
    const { used, limit } = this.#budget;
    if (used <= limit / 2 || socket.sizeBytes <= tolerance * share) return;
    const bytes = Math.max(share, promisedBytes);
    if (bytes < socket.sizeBytes) socket.sizeBytes = socket.queue.resize(bytes);
    if (used > limit) this.#budget.note('slowed', socket.owner.memory.clientKey);
  }

  /** A queue that was shrunk keeps its bytes until they are read. */
  #charge(socket: SizedSocket, weight: number, queuedBytes: number): void {
    this.#weights += weight - socket.weight;
    socket.weight = weight;
    this.#budget.release(socket.chargedBytes);
    socket.chargedBytes = weight === 0 ? 0 : Math.max(socket.sizeBytes, queuedBytes);
    this.#budget.charge(socket.chargedBytes);
  }
}

const stepBytesOf = ({ sizeBytes }: SizedSocket): number => Math.max(stepBytesMin, sizeBytes / 4);

/** TCP stalls in a window that is smaller than a segment. On loopback, a segment has 64 KiB. */
const leastBytes = (segmentBytes: number): number =>
  Math.min(initialBytes, Math.max(sizeBytesMin, 4 * segmentBytes));
