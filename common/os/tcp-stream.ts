// One TCP connection.
//
// Invariants:
// - `done` of each write is called exactly once: when the kernel has the bytes, or when the socket closes.
// - `onClose` of the handler is called exactly once.
// - A write with ranges begins after all earlier writes. Until it is done, the caller must neither write nor end (`SlicedStream`).
// - No bytes are delivered while reading is paused or after the end.
// - The buffer for the next read is referenced here, so that it is not garbage collected while the kernel uses it.

import { writeSync, writevSync } from 'node:fs';
import type net from 'node:net';
import { withoutFirstBytes } from './byte-lists.ts';
import { mayUseNodeInternals } from './node-internals.ts';
import { sliceBytes } from './sliced-stream.ts';
import { receiveQueueOf } from './tcp-queues/receive-queue.ts';
import { dropUnsentAtClose, unsentBytes } from './tcp-queues/send-queue.ts';
import type { ReceiveQueue, Stream, StreamHandler } from '../port/network.ts';
import type { StreamPart } from '../port/file-ranges.ts';
import type { RangeSender } from './file-ranges/range-sender.ts';
import { type RangeSocket, RangeWrite } from './file-ranges/range-write.ts';
import { assert } from '../base/assert.ts';

/** The part of Node's private socket handle that this folder uses. */
export interface SocketHandle {
  readonly fd?: number;
  useUserBuffer?(buffer: Uint8Array): void;
  /** Bytes of the current write that the kernel has not accepted yet. */
  readonly writeQueueSize?: number;
}

const handleOf = (socket: net.Socket): SocketHandle | null | undefined =>
  mayUseNodeInternals ? (socket as { _handle?: SocketHandle | null })._handle : undefined;

interface PendingWrite {
  readonly bytes: number;
  readonly done: () => void;
  finished: boolean;
}

export class TcpStream implements Stream {
  readonly remoteAddress: string;
  readonly remotePort: number;
  #socket: net.Socket;
  readonly #shared: Uint8Array;
  readonly #direct: boolean;
  /** Descriptor for small writes; -1 if they must go through the socket, as with TLS. */
  readonly #descriptor: number;
  #handler: StreamHandler | undefined;
  /** Buffer for the next bytes, with direct reads. */
  #armed: Uint8Array;
  /** Bytes that are not delivered yet, because the handler has paused. TLS decrypts all that it has read, also after a pause. */
  #rest: Uint8Array[] = [];
  /** The peer has closed its side during a pause. The handler learns it after the pause, and after the bytes in `#rest`. */
  #endsAfterRest = false;
  #writes = new Set<PendingWrite>();
  #queuedBytes = 0;
  readonly #rangeSender: RangeSender | undefined;
  #rangeWrite: RangeWrite | undefined;
  #bytesUntilNotice = 0;
  #notice: (() => void) | undefined;
  #paused = false;
  #closed = false;
  #error: Error | undefined;

  constructor(socket: net.Socket, shared: Uint8Array, direct: boolean, rangeSender?: RangeSender) {
    this.#rangeSender = rangeSender;
    this.#socket = socket;
    this.#shared = shared;
    this.#armed = shared;
    this.#direct = direct;
    this.#descriptor = direct ? (handleOf(socket)?.fd ?? -1) : -1;
    // A listener for IPv6 and IPv4 reports an IPv4 client as ::ffff:10.0.0.5. Kafka and its configurations use 10.0.0.5.
    this.remoteAddress = socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/i, '') ?? '';
    this.remotePort = socket.remotePort ?? 0;
    this.#watch(socket);
  }

  /** Continues on a TLS socket that wraps the first socket. No bytes may have passed yet. */
  continueOn(socket: net.Socket): void {
    this.#socket = socket;
    this.#watch(socket);
    if (this.#paused) socket.pause();
  }

  #watch(socket: net.Socket): void {
    socket.on('error', (error) => {
      this.#error = error;
    });
    socket.on('end', () => {
      if (this.#paused) this.#endsAfterRest = true;
      else this.#onEnd(undefined);
    });
    socket.on('close', () => {
      this.#rangeWrite?.abort();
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
    if (this.#notice !== undefined && (this.#bytesUntilNotice -= count) <= 0) this.#giveNotice();
    const armed = this.#armed;
    this.#handler.onBytes(count === armed.length ? armed : armed.subarray(0, count));
    return !this.#paused && !this.#closed;
  }

  /** Without direct reads: copies `bytes` into the buffer of the handler, if it provides one. */
  onData(bytes: Uint8Array): void {
    if (this.#notice !== undefined && (this.#bytesUntilNotice -= bytes.length) <= 0) this.#giveNotice();
    let rest = bytes;
    while (rest.length > 0 && !this.#closed && this.#handler !== undefined) {
      if (this.#paused) {
        this.#rest.push(new Uint8Array(rest));
        return;
      }
      const target = this.#handler.nextBuffer(true);
      if (target === undefined) return this.#handler.onBytes(rest);
      const count = Math.min(target.length, rest.length);
      target.set(rest.subarray(0, count));
      rest = rest.subarray(count);
      this.#handler.onBytes(target.subarray(0, count));
    }
  }

  write(buffers: readonly Uint8Array[], done: () => void): void {
    assert(this.#rangeWrite === undefined, 'nothing else writes while ranges are sent');
    this.#write(buffers, done);
  }

  #write(buffers: readonly Uint8Array[], done: () => void): void {
    let bytes = 0;
    for (const buffer of buffers) bytes += buffer.length;
    const sent = bytes > 0 && bytes <= sliceBytes ? this.#sendAtOnce(buffers) : 0;
    if (sent > 0 && sent === bytes) return process.nextTick(this.#onSent, done);
    const write: PendingWrite = { bytes: bytes - sent, done, finished: false };
    this.#writes.add(write);
    this.#queuedBytes += write.bytes;
    const socket = this.#socket;
    const finish = (): void => this.#finish(write);
    const parts = withoutFirstBytes(buffers, sent);
    const last = parts.pop();
    if (last === undefined || socket.destroyed || socket.writableEnded) return queueMicrotask(finish);
    socket.cork();
    for (const part of parts) socket.write(part);
    socket.write(last, finish);
    socket.uncork();
  }

  get sendsFiles(): boolean {
    return this.#rangeSender !== undefined && this.#descriptor >= 0;
  }

  writeRanges(parts: readonly StreamPart[], done: () => void): void {
    assert(this.sendsFiles && this.#rangeWrite === undefined, 'the stream can send ranges now');
    const socket = this.#socket;
    const target: RangeSocket = {
      // Once the socket is destroyed, its descriptor may belong to another client.
      isOpen: () => !socket.destroyed && !socket.writableEnded,
      send: (next, onEnd) => {
        assert(target.isOpen() && this.#writes.size === 0, 'the sender gets an open and idle socket');
        return this.#rangeSender!.send(this.#descriptor, next, onEnd);
      },
      write: (bytes, onEnd) => this.#write([bytes], onEnd),
    };
    this.#rangeWrite = new RangeWrite(target, parts, (isSent) => {
      this.#rangeWrite = undefined;
      // The peer may have a part of a frame.
      if (!isSent) socket.destroy();
      this.#onSent(done);
    });
    this.#beginRanges();
  }

  #beginRanges(): void {
    if (this.#writes.size === 0) this.#rangeWrite?.begin();
  }

  /** Passes bytes to the kernel without Node's streams, which cost as much as the system call. Returns how many it has taken. */
  #sendAtOnce(buffers: readonly Uint8Array[]): number {
    const socket = this.#socket;
    // Once the socket is destroyed, its descriptor may belong to another file.
    if (this.#descriptor < 0 || this.#writes.size > 0 || socket.destroyed || socket.writableEnded) return 0;
    try {
      return buffers.length === 1
        ? writeSync(this.#descriptor, buffers[0]!)
        : writevSync(this.#descriptor, buffers);
    } catch {
      // The buffer of the kernel is full, or the connection is broken. The socket handles both.
      return 0;
    }
  }

  readonly #onSent = (done: () => void): void => {
    done();
    if (!this.#closed) this.#handler?.onDrain();
  };

  #finish(write: PendingWrite): void {
    if (write.finished) return;
    write.finished = true;
    this.#writes.delete(write);
    this.#queuedBytes -= write.bytes;
    this.#onSent(write.done);
    this.#beginRanges();
  }

  queuedBytes(): number {
    return this.#bytesInSocket() + (this.#rangeWrite?.queuedBytes ?? 0);
  }

  #bytesInSocket(): number {
    if (this.#writes.size !== 1) return this.#queuedBytes;
    // A single write was passed to the kernel completely. What the kernel has accepted of it counts as sent, so that a slow reader
    // of one large response shows progress.
    const left = handleOf(this.#socket)?.writeQueueSize;
    return left === undefined || left === 0 ? this.#queuedBytes : Math.min(left, this.#queuedBytes);
  }

  kernelBytes(): number {
    const descriptor = this.openDescriptor();
    return descriptor < 0 ? 0 : unsentBytes(descriptor);
  }

  dropKernelBytes(): void {
    const descriptor = this.openDescriptor();
    if (descriptor >= 0) dropUnsentAtClose(descriptor);
  }

  receiveQueue(): ReceiveQueue | undefined {
    return receiveQueueOf(this);
  }

  afterReceived(bytes: number, callback: () => void): void {
    this.#bytesUntilNotice = Math.ceil(bytes);
    this.#notice = callback;
  }

  #giveNotice(): void {
    const notice = this.#notice;
    this.#notice = undefined;
    notice?.();
  }

  /** Also that below TLS. */
  openDescriptor(): number {
    return this.#socket.destroyed ? -1 : (handleOf(this.#socket)?.fd ?? -1);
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
      if (next !== undefined) handleOf(this.#socket)?.useUserBuffer?.(next);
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
    this.#rangeWrite?.abort();
    this.#socket.destroy();
  }

  #onEnd(error: Error | undefined): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#handler?.onClose(error);
  }
}
