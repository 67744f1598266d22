// One write with ranges of files. If the sender stops in a part, the rest of that part is written from memory, and the sender gets the
// later parts again. So each stop completes a part, however often pages are evicted.
//
// Invariant: the sender and the socket never write at the same time.

import type { StreamPart } from '../../port/file-ranges.ts';
import type { RangeSend } from './range-sender.ts';

export interface RangeSocket {
  isOpen(): boolean;
  /** As `RangeSender.send`. */
  send(parts: readonly StreamPart[], done: (isUsable: boolean) => void): RangeSend | undefined;
  write(bytes: Uint8Array, done: () => void): void;
}

export class RangeWrite {
  readonly #socket: RangeSocket;
  readonly #done: (isSent: boolean) => void;
  #parts: readonly StreamPart[];
  /** The sent bytes of the first part. */
  #skipped = 0;
  #leftBytes: number;
  #hasBegun = false;
  #send: RangeSend | undefined;

  constructor(socket: RangeSocket, parts: readonly StreamPart[], done: (isSent: boolean) => void) {
    this.#socket = socket;
    this.#done = done;
    this.#parts = parts;
    this.#leftBytes = parts.reduce((sum, { length }) => sum + length, 0);
  }

  /** Without the bytes that were passed to `RangeSocket.write`. */
  get queuedBytes(): number {
    return this.#leftBytes - (this.#send?.sentBytes ?? 0);
  }

  /** Only the first call has an effect. */
  begin(): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    void this.#run().then(this.#done);
  }

  abort(): void {
    this.#send?.abort();
  }

  async #run(): Promise<boolean> {
    while (this.#leftBytes > 0) {
      if (!this.#socket.isOpen() || !(await this.#sendFromFiles())) return false;
      if (this.#leftBytes === 0) break;
      if (!this.#socket.isOpen() || !(await this.#writeFromMemory())) return false;
    }
    return true;
  }

  /** Sends up to the first evicted range, or less. Returns false if the connection is lost. */
  async #sendFromFiles(): Promise<boolean> {
    const evicted = this.#parts.findIndex((part) => !(part instanceof Uint8Array) && part.wasEvicted);
    if (evicted === 0) return true;
    const parts = evicted < 0 ? this.#parts : this.#parts.slice(0, evicted);
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const send = this.#socket.send(parts, resolve);
    if (send === undefined) return true;
    this.#send = send;
    for (const part of parts) if (!(part instanceof Uint8Array)) part.onEviction = send.recall;
    const isUsable = await promise;
    this.#send = undefined;
    this.#advance(send.sentBytes);
    return isUsable;
  }

  /** Writes the rest of the first part. Returns false if its bytes are lost. */
  async #writeFromMemory(): Promise<boolean> {
    const part = this.#parts[0]!;
    const rest = (part instanceof Uint8Array ? part : await part.copy())?.subarray(this.#skipped);
    if (rest === undefined) return false;
    this.#advance(rest.length);
    await new Promise<void>((resolve) => this.#socket.write(rest, resolve));
    return true;
  }

  #advance(bytes: number): void {
    const parts = this.#parts;
    this.#leftBytes -= bytes;
    this.#skipped += bytes;
    let sent = 0;
    while (sent < parts.length && parts[sent]!.length <= this.#skipped)
      this.#skipped -= parts[sent++]!.length;
    this.#parts = parts.slice(sent);
  }
}
