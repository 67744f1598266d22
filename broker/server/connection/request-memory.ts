// Divides the budget for requests (docs/internals/budgets.md). Each kind of cost has its share for running requests, so a flood of one kind
// delays no other. Frames that are incomplete or queued get the rest.

import type { Tasks } from '../../../common/flow/tasks.ts';
import { connectionLimits } from '../../../common/peer/limits.ts';
import { type BudgetHolder, ReceiveBudget } from '../../../common/peer/receive-budget.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { apiKey } from '../../../common/protocol/api-keys.ts';
import type { Budget } from '../../budget/budget.ts';
import type { ClientKey } from '../../budget/client-key.ts';
import { type AnyCost, memoryOfRequest, smallRequestBytes, writeOverheadBytes } from '../route-cost.ts';
import { pressureCheckMs, pressureChecks } from './pressure-checks.ts';
import { ReadSizes } from './read-sizes.ts';
import type { ChargedConnection } from './unsent-account.ts';

type Room = Exclude<AnyCost['kind'], 'listing'>;

/** The share of the budget up to which the requests of a kind start. */
const shares: Readonly<Record<Room, number>> = {
  write: 1 / 2,
  fetch: 1 / 4,
  commit: 1 / 8,
  plain: 1 / 8,
  urgent: Infinity,
};
/** A frame of this size has room for about 50 batches. */
const narrowFrameBytes = 4 << 10;
/** Under pressure, a large fetch waits only this long for records. */
const fetchWaitMs = 500;
export const frozenSenderMs = 2_000;
/** Honest senders stall too, after lost packets or in a garbage collection. Their frames may keep this share of the budget. */
const stalledShare = 1 / 8;
/** The same for senders that may be backing off. They may also have vanished, so the other frames must still have room. */
const backingOffShare = 1 / 2;
/** The shares are of at most this size. In a larger budget, frames have a limit of their own. */
const sharedBytesMax = 1.5 * connectionLimits.receiveBudgetBytes;
const clientIdPosition = 10;

export interface RequestingConnection extends ChargedConnection {
  /** The memory of its requests that have started and have no response. Only `RequestMemory` changes it. */
  waitingBytes: number;
  readonly assembler: BudgetHolder & { readonly pendingBytes: number };
  /** Infinity unless the broker waits for the rest of a frame. */
  readonly silentSince: number;
  /** True if its sender has stalled, and may still be waiting to send dropped packets again. It costs system calls. */
  isBackingOff(now: number): boolean;
  /** Answers a fetch that has arrived before this time. */
  endWait(receivedBefore: number): void;
}

const roomOf = ({ kind }: AnyCost): Room => (kind === 'listing' ? 'plain' : kind);

const heldBytesOf = (one: RequestingConnection): number => one.waitingBytes + one.assembler.pendingBytes;

/** The replica id is at the end of a request, and it is the decoding that takes the memory. */
export const isFollowerFetch = (frame: Uint8Array): boolean =>
  frame[1] === apiKey.Fetch &&
  /^broker-\d+-/.test(String.fromCharCode(...frame.subarray(clientIdPosition, clientIdPosition + 20)));

export class RequestMemory {
  readonly frames: ReceiveBudget;
  readonly readSizes: ReadSizes;
  /** While frames are short of memory, all connections receive into it. */
  smallBuffer: Uint8Array | undefined;
  /** Called when `hasRoom` may have become true. */
  onRoom: () => void = () => undefined;
  readonly #budget: Budget;
  readonly #connections: () => Iterable<RequestingConnection>;
  readonly #clock: Clock;
  readonly #checkSoon: () => void;
  readonly #usedBytes: Record<Room, number> = { write: 0, fetch: 0, commit: 0, plain: 0, urgent: 0 };
  /** The memory of wide Produce requests. */
  #wideBytes = 0;
  #checkedAt = 0;
  /** Since the last `onRoom`. That visits all delayed connections, so not each small request causes it. */
  #releasedBytes = 0;

  constructor(budget: Budget, connections: () => Iterable<RequestingConnection>, clock: Clock, tasks: Tasks) {
    this.#budget = budget;
    this.#connections = connections;
    this.#clock = clock;
    this.#checkSoon = pressureChecks(tasks, () => this.#check());
    this.readSizes = new ReadSizes(budget);
    this.frames = new ReceiveBudget(connectionLimits.receiveBudgetBytes, smallRequestBytes, {
      bytesMax: () => Math.max(budget.limit / 4, budget.limit - budget.used + this.frames.usedBytes),
      onChange: (bytes) => (bytes > 0 ? void budget.charge(bytes) : budget.release(-bytes)),
      isUrgent: isFollowerFetch,
      onShortage: () => {
        this.smallBuffer = this.readSizes.smallBuffer;
        this.#checkSoon();
      },
    });
    budget.holderSources.add(() =>
      [...connections()]
        .filter((one) => heldBytesOf(one) > 0)
        .map((one) => ({ client: one.clientKey, amount: heldBytesOf(one) })),
    );
  }

  /** Negative `bytes` release the memory. */
  add(connection: RequestingConnection, cost: AnyCost, bytes: number, frameBytes: number = Infinity): void {
    connection.waitingBytes += bytes;
    this.#usedBytes[roomOf(cost)] += bytes;
    if (cost.kind === 'write' && Math.abs(bytes) > frameBytes + writeOverheadBytes) this.#wideBytes += bytes;
    if (bytes >= 0) return void this.#budget.charge(bytes);
    this.#budget.release(-bytes);
    this.#releasedBytes -= bytes;
    if (this.#releasedBytes < smallRequestBytes) return;
    this.#releasedBytes = 0;
    this.onRoom();
  }

  hasRoom({ waitingBytes }: RequestingConnection, cost: AnyCost, frameBytes: number): boolean {
    const room = roomOf(cost);
    const usedBytes = this.#usedBytes[room];
    if (usedBytes <= smallRequestBytes) return true;
    const shareBytes = this.#budget.limit * shares[room];
    // Up to half of the share, a connection may have several requests.
    if (usedBytes < shareBytes / 2) return true;
    if (room === 'commit' && waitingBytes > 0) return false;
    // This frame may be wide too, and then costs much more than its size.
    if (room === 'write' && this.#wideBytes >= shareBytes && frameBytes > narrowFrameBytes) return false;
    if (waitingBytes + memoryOfRequest(cost, frameBytes) <= smallRequestBytes) return true;
    return waitingBytes === 0 && usedBytes < shareBytes;
  }

  /** Call it repeatedly while requests wait for memory. */
  onDelay(client: ClientKey): void {
    this.#budget.note('slowed', client);
    if (this.#usedBytes.fetch < this.#budget.limit * shares.fetch) return;
    const receivedBefore = this.#clock.monotonic() - fetchWaitMs;
    for (const one of this.#connections()) if (one.waitingBytes > 0) one.endWait(receivedBefore);
  }

  #check(): boolean {
    const now = this.#clock.monotonic();
    // After a pause of this process, the bytes of the clients are still in the kernel.
    const isOnTime = now - this.#checkedAt < 10 * pressureCheckMs;
    this.#checkedAt = now;
    if (isOnTime) this.#passStalled(now);
    this.frames.wake();
    if (!this.frames.isShort) this.smallBuffer = undefined;
    return this.frames.isShort || this.frames.stalledBytes > 0;
  }

  /** Lets the other frames go on as if those of stalled senders were gone. Closes these senders only if they keep too much memory. */
  #passStalled(now: number): void {
    const { frames } = this;
    const limit = Math.min(this.#budget.limit, sharedBytesMax);
    const stalled = [...this.#connections()].filter(({ silentSince }) => now - silentSince >= frozenSenderMs);
    const stalledBytes = this.#frameBytesOf(stalled);
    // Each frame that becomes the oldest may exceed the budget, so that must have an end.
    const sharedBytes = frames.usedBytes > limit ? 0 : limit;
    const allowedBytes = stalledShare * sharedBytes;
    if (allowedBytes > 0) for (const { assembler } of stalled) frames.makeYoungest(assembler);
    frames.stalledBytes = Math.min(stalledBytes, allowedBytes);
    if (!frames.isShort || stalledBytes <= allowedBytes) return;
    const backingOff = new Set(stalled.filter((one) => one.isBackingOff(now)));
    const frozen = stalled.filter((one) => !backingOff.has(one));
    this.#closeAbove(allowedBytes, frozen);
    this.#closeAbove(backingOffShare * sharedBytes, [...backingOff]);
  }

  /** Closes those that have stalled longest. */
  #closeAbove(allowedBytes: number, stalled: RequestingConnection[]): void {
    const { frames } = this;
    let excessBytes = this.#frameBytesOf(stalled) - allowedBytes;
    for (const connection of stalled.sort((a, b) => a.silentSince - b.silentSince)) {
      if (excessBytes <= 0 || !frames.isShort) return;
      excessBytes -= frames.bytesOf(connection.assembler);
      this.#budget.note('closed', connection.clientKey);
      connection.closeFrozen('the client does not send the rest of its request, and its memory is needed');
    }
  }

  #frameBytesOf(connections: readonly RequestingConnection[]): number {
    return connections.reduce((sum, { assembler }) => sum + this.frames.bytesOf(assembler), 0);
  }
}
