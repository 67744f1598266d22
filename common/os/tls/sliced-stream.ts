// Passes large writes to TLS in slices. Node would copy and encrypt a whole response of many megabytes before it sends the first byte. With
// slices, the copies stay in the cache of the processor, the peer decrypts meanwhile, and other connections get their turn. A peer that
// does not read holds the memory of one encrypted slice only.

import type { Stream } from '../../port/network.ts';

const sliceBytes = 256 * 1024;

export class SlicedStream implements Stream {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly #inner: Stream;
  /** The buffers of each write, followed by its callback. */
  readonly #queue: (Uint8Array | (() => void))[] = [];
  #waitingBytes = 0;
  #isWriting = false;
  #isEnding = false;
  #isHeld = false;

  constructor(inner: Stream) {
    this.#inner = inner;
    this.remoteAddress = inner.remoteAddress;
    this.remotePort = inner.remotePort;
  }

  write(buffers: readonly Uint8Array[], done: () => void): void {
    for (const buffer of buffers) {
      this.#queue.push(buffer);
      this.#waitingBytes += buffer.length;
    }
    this.#queue.push(done);
    this.#writeSlice();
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
    const slice: Uint8Array[] = [];
    const callbacks: (() => void)[] = [];
    let room = sliceBytes;
    let taken = 0;
    for (const next of queue) {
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
      this.#isWriting = false;
      this.#writeSlice();
    });
  }

  queuedBytes(): number {
    return this.#waitingBytes + this.#inner.queuedBytes();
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
    this.#inner.destroy();
  }
}
