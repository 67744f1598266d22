// One TCP connection.
//
// Invariants:
// - `done` of each write is called exactly once: when the kernel has the bytes, or when the socket closes.
// - `onClose` of the handler is called exactly once.
// - No bytes are delivered while reading is paused or after the end.
// - The buffer for the next read is referenced here, so that it is not garbage collected while the kernel uses it.

import type net from 'node:net';
import type { Stream, StreamHandler } from '../port/network.ts';

/** The part of Node's private socket handle that this folder uses. */
export interface SocketHandle {
  useUserBuffer?(buffer: Uint8Array): void;
  /** Bytes of the current write that the kernel has not accepted yet. */
  readonly writeQueueSize?: number;
}

interface PendingWrite {
  readonly bytes: number;
  readonly done: () => void;
  finished: boolean;
}

export class TcpStream implements Stream {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localPort: number;
  readonly #socket: net.Socket;
  readonly #shared: Uint8Array;
  readonly #direct: boolean;
  #handler: StreamHandler | undefined;
  /** Buffer for the next bytes, with direct reads. */
  #armed: Uint8Array;
  /** Bytes that are not delivered yet, because the handler has paused. TLS decrypts all that it has read, also after a pause. */
  #rest: Uint8Array[] = [];
  /** The peer has closed its side after the bytes in `#rest`. */
  #endsAfterRest = false;
  #writes = new Set<PendingWrite>();
  #queuedBytes = 0;
  #paused = false;
  #closed = false;
  #error: Error | undefined;

  constructor(socket: net.Socket, shared: Uint8Array, direct: boolean) {
    this.#socket = socket;
    this.#shared = shared;
    this.#armed = shared;
    this.#direct = direct;
    // A listener for IPv6 and IPv4 reports an IPv4 client as ::ffff:10.0.0.5. Kafka and its configurations use 10.0.0.5.
    this.remoteAddress = socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/i, '') ?? '';
    this.remotePort = socket.remotePort ?? 0;
    this.localPort = socket.localPort ?? 0;
    socket.on('error', (error) => {
      this.#error = error;
    });
    socket.on('end', () => {
      if (this.#rest.length === 0) this.#onEnd(undefined);
      else this.#endsAfterRest = true;
    });
    socket.on('close', () => {
      this.#onEnd(this.#error);
      for (const write of this.#writes) this.#finish(write);
    });
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  setHandler(handler: StreamHandler): void {
    this.#handler = handler;
  }

  /** Called by Node after each read. Undefined keeps the current buffer, which saves a call. */
  bufferToArm(): Uint8Array | undefined {
    if (this.#closed || this.#handler === undefined) return undefined;
    const next = this.#handler.nextBuffer() ?? this.#shared;
    if (next === this.#armed) return undefined;
    this.#armed = next;
    return next;
  }

  /** Direct reads: `count` bytes are in the armed buffer. Returns false to stop reading. */
  onRead(count: number): boolean {
    if (this.#closed || this.#handler === undefined) return false;
    const armed = this.#armed;
    this.#handler.onBytes(count === armed.length ? armed : armed.subarray(0, count));
    return !this.#paused && !this.#closed;
  }

  /** Without direct reads: copies `bytes` into the buffer of the handler, if it provides one. */
  onData(bytes: Uint8Array): void {
    let rest = bytes;
    while (rest.length > 0 && !this.#closed && this.#handler !== undefined) {
      if (this.#paused) {
        this.#rest.push(new Uint8Array(rest));
        return;
      }
      const target = this.#handler.nextBuffer();
      if (target === undefined) return this.#handler.onBytes(rest);
      const count = Math.min(target.length, rest.length);
      target.set(rest.subarray(0, count));
      rest = rest.subarray(count);
      this.#handler.onBytes(target.subarray(0, count));
    }
  }

  write(buffers: readonly Uint8Array[], done: () => void): void {
    let bytes = 0;
    let last = -1;
    for (let index = 0; index < buffers.length; index++) {
      const length = buffers[index]?.length ?? 0;
      bytes += length;
      if (length > 0) last = index;
    }
    const write: PendingWrite = { bytes, done, finished: false };
    this.#writes.add(write);
    this.#queuedBytes += bytes;
    const socket = this.#socket;
    const finish = (): void => this.#finish(write);
    if (last < 0 || socket.destroyed || socket.writableEnded) return queueMicrotask(finish);
    if (last > 0) socket.cork();
    for (let index = 0; index < last; index++) {
      const buffer = buffers[index];
      if (buffer !== undefined && buffer.length > 0) socket.write(buffer);
    }
    const final = buffers[last];
    if (final !== undefined) socket.write(final, finish);
    if (last > 0) socket.uncork();
  }

  #finish(write: PendingWrite): void {
    if (write.finished) return;
    write.finished = true;
    this.#writes.delete(write);
    this.#queuedBytes -= write.bytes;
    write.done();
    if (!this.#closed) this.#handler?.onDrain();
  }

  queuedBytes(): number {
    if (this.#writes.size !== 1) return this.#queuedBytes;
    // A single write was passed to the kernel completely. What the kernel has accepted of it counts as sent, so that a slow reader
    // of one large response shows progress.
    const left = (this.#socket as unknown as { _handle?: SocketHandle | null })._handle?.writeQueueSize;
    return left === undefined || left === 0 ? this.#queuedBytes : Math.min(left, this.#queuedBytes);
  }

  pause(): void {
    if (this.#paused || this.#closed) return;
    this.#paused = true;
    this.#socket.pause();
  }

  resume(): void {
    if (!this.#paused || this.#closed) return;
    this.#paused = false;
    if (this.#direct) {
      // The buffer from before the pause may have been returned to its pool.
      const next = this.bufferToArm();
      if (next !== undefined)
        (this.#socket as unknown as { _handle?: SocketHandle | null })._handle?.useUserBuffer?.(next);
    }
    if (this.#rest.length > 0) {
      const rest = Buffer.concat(this.#rest.splice(0));
      this.onData(new Uint8Array(rest.buffer, rest.byteOffset, rest.length));
      if (this.#paused || this.#closed) return;
    }
    if (this.#endsAfterRest) return this.#onEnd(undefined);
    this.#socket.resume();
  }

  end(): void {
    this.#socket.destroySoon();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #onEnd(error: Error | undefined): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#handler?.onClose(error);
  }
}
