// Sends a large write in slices, if it has a budget. In one call, the kernel would copy megabytes while all other connections wait.
//
// TLS gets all writes in slices. Node would encrypt a whole response before it sends the first byte. With slices, the peer decrypts meanwhile, and a
// peer that does not read holds the memory of one encrypted slice only.

import type { ReceiveQueue, Stream } from '../port/network.ts';
import type { TurnBudget } from '../port/turn-budget.ts';
import type { StreamPart } from '../port/file-ranges.ts';

export const sliceBytes: number = 256 * 1024;

export class SlicedStream implements Stream {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly #inner: Stream;
  readonly #slicesAll: boolean;
  /** That of the latest write. So a write without a budget does not wait for the pauses of an earlier one. */
  #budget: TurnBudget | undefined;
  /** The buffers of each write, followed by its callback. A write with ranges is one list, and is not sliced. */
  readonly #queue: (Uint8Array | StreamPart[] | (() => void))[] = [];
  #waitingBytes = 0;
  #isWriting = false;
  #isEnding = false;
  #isHeld = false;

  constructor(inner: Stream, slices: 'all writes' | 'long work') {
    this.#slicesAll = slices === 'all writes';
    this.#inner = inner;
    this.remoteAddress = inner.remoteAddress;
    this.remotePort = inner.remotePort;
  }

  write(buffers: readonly Uint8Array[], done: () => void, budget?: TurnBudget): void {
    if (budget === undefined && !this.#slicesAll && !this.#isWriting && !this.#isHeld)
      return this.#inner.write(buffers, done);
    this.#budget = budget;
    for (const buffer of buffers) {
      this.#queue.push(buffer);
      this.#waitingBytes += buffer.length;
    }
    this.#queue.push(done);
    this.#writeSlice();
  }

  get sendsFiles(): boolean {
    return !this.#slicesAll && this.#inner.sendsFiles === true;
  }

  writeRanges(parts: readonly StreamPart[], done: () => void): void {
    for (const { length } of parts) this.#waitingBytes += length;
    this.#queue.push([...parts], done);
    this.#writeSlice();
  }

  #passRanges(): void {
    const [parts, done] = this.#queue.splice(0, 2) as [StreamPart[], () => void];
    for (const { length } of parts) this.#waitingBytes -= length;
    this.#isWriting = true;
    this.#inner.writeRanges!(parts, () => {
      done();
      this.#continue();
    });
  }

  /** Keeps all writes back until the returned function is called. */
  hold(): () => void {
    this.#isHeld = true;
    return () => {
      this.#isHeld = false;
      this.#writeSlice();
    };
  }

  #writeSlice(): void {
    if (this.#isWriting) return;
    const queue = this.#queue;
    if (queue.length === 0) return this.#isEnding ? this.#inner.end() : undefined;
    if (this.#isHeld) return;
    if (Array.isArray(queue[0])) return this.#passRanges();
    const slice: Uint8Array[] = [];
    const callbacks: (() => void)[] = [];
    let room = sliceBytes;
    let taken = 0;
    for (const next of queue) {
      if (Array.isArray(next)) break;
      if (typeof next === 'function') callbacks.push(next);
      else if (next.length <= room) {
        slice.push(next);
        room -= next.length;
      } else {
        slice.push(next.subarray(0, room));
        queue[taken] = next.subarray(room);
        room = 0;
        break;
      }
      taken++;
    }
    queue.splice(0, taken);
    this.#waitingBytes -= sliceBytes - room;
    this.#isWriting = true;
    this.#inner.write(slice, () => {
      for (const done of callbacks) done();
      if (this.#waitingBytes > 0 && this.#budget?.isSpent() === true)
        void this.#budget.nextSlice().then(() => this.#continue());
      else this.#continue();
    });
  }

  #continue(): void {
    this.#isWriting = false;
    this.#writeSlice();
  }

  queuedBytes(): number {
    return this.#waitingBytes + this.#inner.queuedBytes();
  }

  kernelBytes(): number {
    return this.#inner.kernelBytes?.() ?? 0;
  }

  dropKernelBytes(): void {
    this.#inner.dropKernelBytes?.();
  }

  receiveQueue(): ReceiveQueue | undefined {
    return this.#inner.receiveQueue?.();
  }

  afterReceived(bytes: number, callback: () => void): void {
    this.#inner.afterReceived?.(bytes, callback);
  }

  pause(): void {
    this.#inner.pause();
  }

  resume(): void {
    this.#inner.resume();
  }

  end(): void {
    this.#isEnding = true;
    this.#writeSlice();
  }

  destroy(): void {
    this.#budget = undefined;
    this.#inner.destroy();
  }
}
