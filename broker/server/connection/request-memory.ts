// Divides the budget for requests (docs/internals/budgets.md). Produce requests that wait may take half of it, Fetch
// requests a quarter, and offset commits an eighth. Frames that are incomplete or queued get the rest.
//
// No other request waits here: the members of a group wait for each other's requests.

import type { Tasks } from '../../../common/flow/tasks.ts';
import type { Frame } from '../../../common/peer/frame-assembler.ts';
import { connectionLimits } from '../../../common/peer/limits.ts';
import { ReceiveBudget } from '../../../common/peer/receive-budget.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { apiKey } from '../../../common/protocol/api-keys.ts';
import type { ProduceRequest } from '../../../common/protocol/generated/produce.ts';
import type { Budget } from '../../budget/budget.ts';
import { pressureCheckMs, pressureChecks } from './pressure-checks.ts';
import { ReadSizes } from './read-sizes.ts';
import type { ChargedConnection } from './unsent-account.ts';

/** A connection gets so much without a wait. */
const smallRequestBytes = 64 << 10;
/** The objects of one Produce request. */
const produceOverheadBytes = 1_024;
/** With more partitions, a Produce request is wide: each of them counts with that overhead. */
const narrowPartitionsMax = 50;
/** A frame of this size has room for about so many batches. */
const narrowFrameBytes = 4 << 10;
/** A partition has about 30 bytes in a Fetch request, and 600 while that request waits. */
const fetchFactor = 20;
/** A partition has about 18 bytes in an OffsetCommit request, and 550 while that request waits. */
const commitFactor = 30;
const commitOverheadBytes = 2_048;
/** Under pressure, a large fetch waits only this long for records. */
const fetchWaitMs = 500;
export const frozenSenderMs = 2_000;
const clientIdPosition = 10;

export interface RequestingConnection extends ChargedConnection {
  /** The memory of its requests that have started and have no response. Only `RequestMemory` changes it. */
  waitingBytes: number;
  readonly receivedBytes: number;
  /** Infinity unless the broker waits for the rest of a frame. */
  readonly silentSince: number;
  /** Answers a fetch that has arrived before this time. */
  endWait(receivedBefore: number): void;
  retry(): void;
}

const commitKeys = new Set<number | undefined>([apiKey.OffsetCommit, apiKey.TxnOffsetCommit]);

/** Returns 0 for a request that is not counted. Only its `body` shows that a Produce request is wide. */
export function waitingCost(key: number | undefined, frameBytes: number, body?: object): number {
  if (key === apiKey.Produce) {
    const topics = (body as ProduceRequest | undefined)?.topicData;
    let partitions = 0;
    for (let at = 0; at < (topics?.length ?? 0); at++) partitions += topics![at]!.partitionData.length;
    return frameBytes + produceOverheadBytes * (partitions > narrowPartitionsMax ? partitions : 1);
  }
  if (commitKeys.has(key)) return frameBytes * commitFactor + commitOverheadBytes;
  return key === apiKey.Fetch && frameBytes * fetchFactor > smallRequestBytes ? frameBytes * fetchFactor : 0;
}

/** The replica id is at the end of a request, and it is the decoding that takes the memory. */
const isFollowerFetch = (frame: Uint8Array): boolean =>
  frame[1] === apiKey.Fetch &&
  /^broker-\d+-/.test(String.fromCharCode(...frame.subarray(clientIdPosition, clientIdPosition + 20)));

export class RequestMemory {
  readonly frames: ReceiveBudget;
  readonly readSizes: ReadSizes;
  /** While it is false, each request may start. */
  isTight = false;
  /** While frames are short of memory, all connections receive into it. */
  smallBuffer: Uint8Array | undefined;
  readonly #budget: Budget;
  readonly #connections: () => Iterable<RequestingConnection>;
  readonly #clock: Clock;
  readonly #checkSoon: () => void;
  readonly #delayed = new Set<RequestingConnection>();
  #produceBytes = 0;
  /** The part of `#produceBytes` that wide requests hold. */
  #wideBytes = 0;
  #fetchBytes = 0;
  #commitBytes = 0;
  #checkedAt = 0;
  #isRetryDue = false;
  /** Since the last retry. A retry visits all delayed connections, so not each small request causes one. */
  #releasedBytes = 0;

  constructor(budget: Budget, connections: () => Iterable<RequestingConnection>, clock: Clock, tasks: Tasks) {
    this.#budget = budget;
    this.#connections = connections;
    this.#clock = clock;
    this.#checkSoon = pressureChecks(tasks, () => this.#check());
    this.readSizes = new ReadSizes(budget);
    this.frames = new ReceiveBudget(connectionLimits.receiveBudgetBytes, smallRequestBytes, {
      bytesMax: () =>
        Math.max(budget.limit / 4, budget.limit - this.#produceBytes - this.#fetchBytes - this.#commitBytes),
      onChange: (bytes) => (bytes > 0 ? void budget.charge(bytes) : budget.release(-bytes)),
      isUrgent: isFollowerFetch,
      onShortage: () => {
        this.smallBuffer = this.readSizes.smallBuffer;
        this.#checkSoon();
      },
    });
    budget.holderSources.add(() =>
      [...connections()]
        .filter((one) => one.waitingBytes + one.receivedBytes > 0)
        .map((one) => ({ client: one.clientKey, amount: one.waitingBytes + one.receivedBytes })),
    );
  }

  /** A negative `cost` releases the memory. */
  add(
    connection: RequestingConnection,
    key: number | undefined,
    cost: number,
    frameBytes: number = Infinity,
  ): void {
    connection.waitingBytes += cost;
    if (key === apiKey.Produce && Math.abs(cost) > frameBytes + produceOverheadBytes) this.#wideBytes += cost;
    if (key === apiKey.Produce) this.#produceBytes += cost;
    else if (commitKeys.has(key)) this.#commitBytes += cost;
    else this.#fetchBytes += cost;
    if (cost > 0) this.#budget.charge(cost);
    else this.#budget.release(-cost);
    // Commits begin to wait at a quarter of the level of the others.
    const bytes = this.#produceBytes + this.#fetchBytes + 4 * this.#commitBytes;
    this.isTight = bytes > 4 * smallRequestBytes && bytes >= this.#budget.limit / 4;
    if (cost >= 0 || this.#delayed.size === 0 || this.#isRetryDue) return;
    this.#releasedBytes -= cost;
    if (this.#releasedBytes < smallRequestBytes) return;
    // The delayed connections must come before the next request of this one.
    this.#isRetryDue = true;
    queueMicrotask(() => this.#retryDelayed());
  }

  #retryDelayed(): void {
    this.#isRetryDue = false;
    this.#releasedBytes = 0;
    const delayed = [...this.#delayed];
    this.#delayed.clear();
    for (const connection of delayed) connection.retry();
  }

  /** After false, the connection gets `retry`. */
  mayStart(connection: RequestingConnection, key: number | undefined, frame: Frame): boolean {
    if (this.#hasRoom(connection, key, frame)) return true;
    this.#delayed.add(connection);
    this.#checkSoon();
    return false;
  }

  #hasRoom({ waitingBytes }: RequestingConnection, key: number | undefined, frame: Frame): boolean {
    const cost = waitingCost(key, frame.end - frame.start);
    if (cost === 0) return true;
    const { limit } = this.#budget;
    if (commitKeys.has(key) && waitingBytes > 0) return this.#commitBytes < limit / 16;
    // This frame may be wide too, and then costs much more than its size.
    if (key === apiKey.Produce && this.#wideBytes >= limit / 2 && frame.end - frame.start > narrowFrameBytes)
      return false;
    if (waitingBytes + cost <= smallRequestBytes) return true;
    if (commitKeys.has(key)) return this.#commitBytes < limit / 8;
    if (key === apiKey.Produce) return this.#produceBytes < limit / (waitingBytes > 0 ? 4 : 2);
    return this.#fetchBytes < limit / 4 || isFollowerFetch(frame.bytes.subarray(frame.start, frame.end));
  }

  #check(): boolean {
    const now = this.#clock.monotonic();
    // After a pause of this process, the bytes of the clients are still in the kernel.
    const isOnTime = now - this.#checkedAt < 10 * pressureCheckMs;
    this.#checkedAt = now;
    if (isOnTime && this.frames.isShort) this.#closeFrozen(now);
    this.frames.wake();
    this.#retryDelayed();
    const [longest] = this.#delayed;
    if (longest !== undefined) this.#budget.note('slowed', longest.clientKey);
    if (longest !== undefined && this.#fetchBytes >= this.#budget.limit / 4)
      for (const one of this.#connections()) if (one.waitingBytes > 0) one.endWait(now - fetchWaitMs);
    if (!this.frames.isShort) this.smallBuffer = undefined;
    return this.frames.isShort;
  }

  #closeFrozen(now: number): void {
    const frozen = [...this.#connections()].filter(({ silentSince }) => now - silentSince >= frozenSenderMs);
    for (const connection of frozen.sort((a, b) => a.silentSince - b.silentSince)) {
      if (!this.frames.isShort) return;
      this.#budget.note('closed', connection.clientKey);
      connection.closeFrozen('the client does not send the rest of its request, and its memory is needed');
    }
  }
}
