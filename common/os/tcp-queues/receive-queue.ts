// Sizes the receive queue of a socket on Linux 5.14 and later, without privileges. docs/internals/budgets.md explains the options.

import type { ReceiveQueue, ReceiveQueueState } from '../../port/network.ts';
import { SOL_SOCKET, type SocketCalls, socketCalls } from './socket-calls.ts';

const SO_RCVBUF = 8;
const SO_RCVLOWAT = 18;
const SO_MEMINFO = 55;
const SO_BUF_LOCK = 72;
const SOCK_RCVBUF_LOCK = 2;
const SOL_TCP = 6;
const TCP_WINDOW_CLAMP = 10;
const TCP_INFO = 11;
/** Positions of `tcpi_last_data_recv`, `tcpi_advmss` and `tcpi_min_rtt` in `struct tcp_info`, in words. */
const inInfo = { sinceBytesMs: 13, segmentBytes: 21, roundTripUs: 37 } as const;
const SK_MEMINFO_DROPS = 8;
const unknownRoundTrip = 2 ** 32 - 1;
/** The usual `net.core.rmem_max`, which caps SO_RCVBUF. */
const usualWindowMax = 212_992;

interface QueueSocket {
  readonly isPaused: boolean;
  /** Negative after the close, because the number may then belong to another socket. */
  openDescriptor(): number;
}

/** Returns undefined for an older kernel. It cannot undo SO_RCVBUF, so a far producer would stay slow. */
export function receiveQueueOf(socket: QueueSocket): ReceiveQueue | undefined {
  const calls = socketCalls();
  const canUnlock = calls?.getOption(socket.openDescriptor(), SOL_SOCKET, SO_BUF_LOCK) !== undefined;
  return canUnlock ? new LinuxReceiveQueue(socket, calls) : undefined;
}

class LinuxReceiveQueue implements ReceiveQueue {
  readonly #socket: QueueSocket;
  readonly #calls: SocketCalls;
  #sizeBytes = 0;

  constructor(socket: QueueSocket, calls: SocketCalls) {
    this.#socket = socket;
    this.#calls = calls;
  }

  get isPaused(): boolean {
    return this.#socket.isPaused;
  }

  measure(): ReceiveQueueState {
    const memory = this.#calls.getOption(this.#socket.openDescriptor(), SOL_SOCKET, SO_MEMINFO);
    const queuedBytes = memory?.[0] ?? 0;
    const hasDropped = (memory?.[SK_MEMINFO_DROPS] ?? 0) > 0;
    const info = this.#calls.getOption(this.#socket.openDescriptor(), SOL_TCP, TCP_INFO);
    const roundTripUs = info?.[inInfo.roundTripUs] ?? unknownRoundTrip;
    return {
      queuedBytes,
      segmentBytes: info?.[inInfo.segmentBytes] ?? 0,
      roundTripMs: roundTripUs === unknownRoundTrip ? 0 : roundTripUs / 1000,
      sinceDropMs: hasDropped ? (info?.[inInfo.sinceBytesMs] ?? 0) : 0,
    };
  }

  resize(bytes: number): number {
    // Linux doubles the value, for its own records of the packets.
    const window = Math.floor(bytes / 2);
    if (bytes < this.#sizeBytes || window <= usualWindowMax) this.#set(SO_RCVBUF, window);
    this.#sizeBytes = this.#get(SO_RCVBUF);
    if (this.#sizeBytes < 2 * window) this.#sizeBytes = this.#growTo(window);
    this.#calls.setOption(this.#socket.openDescriptor(), SOL_TCP, TCP_WINDOW_CLAMP, window);
    return this.#sizeBytes;
  }

  /** Linux grows an unlocked buffer until the low-water mark fits. Only `net.ipv4.tcp_rmem` caps that. */
  #growTo(window: number): number {
    this.release();
    this.#set(SO_RCVLOWAT, window);
    const granted = this.#get(SO_RCVLOWAT);
    this.#set(SO_RCVLOWAT, 1);
    // At that cap, autotuning cannot exceed the size. It may still find a larger window.
    if (granted === window) this.#set(SO_BUF_LOCK, SOCK_RCVBUF_LOCK);
    return Math.max(2 * granted, this.#get(SO_RCVBUF));
  }

  release(): void {
    this.#set(SO_BUF_LOCK, 0);
  }

  #get(name: number): number {
    return this.#calls.getOption(this.#socket.openDescriptor(), SOL_SOCKET, name)?.[0] ?? 0;
  }

  #set(name: number, value: number): void {
    this.#calls.setOption(this.#socket.openDescriptor(), SOL_SOCKET, name, value);
  }
}
