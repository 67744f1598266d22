// Linux's asynchronous I/O (io_submit), for one write at a time. The kernel reports the end of a write on an eventfd, which the event loop
// polls like a socket. Node has no API for this. It is the only way to write without a second thread: the default seccomp profiles of
// containers forbid io_uring.
//
// Only a write in flight keeps the process alive.

import net from 'node:net';
import { mayUseNodeInternals, nodeFfi } from '../../common/os/node-internals.ts';

export interface DirectWrite {
  /** Must have O_DIRECT. */
  readonly descriptor: number;
  /** Must be aligned. */
  readonly bytes: Uint8Array;
  readonly position: number;
}

/** A write that the kernel executes. */
export interface KernelWrite {
  /**
   * Returns false if nothing was started, as while another write is in flight. Otherwise `onEnd` is called later, with the number of written
   * bytes or a negative errno.
   */
  start(write: DirectWrite, onEnd: (result: number) => void): boolean;
  /** Blocks until the write in flight has ended and its `onEnd` was called, or until the timeout. That must be below one second. */
  wait(timeoutMs: number): void;
}

const callsByArchitecture: Readonly<
  Record<string, Readonly<Record<'setup' | 'submit' | 'getEvents', bigint>>>
> = {
  x64: { setup: 206n, submit: 209n, getEvents: 208n },
  arm64: { setup: 0n, submit: 2n, getEvents: 4n },
};

/** Positions of the structures of <linux/aio_abi.h> in one buffer. */
const at = {
  context: 0,
  requestList: 8,
  timeout: 16,
  event: 32,
  request: 64,
  counter: 128,
  end: 136,
} as const;
const inRequest = {
  opcode: 16,
  descriptor: 20,
  buffer: 24,
  length: 32,
  position: 40,
  flags: 56,
  eventfd: 60,
} as const;
const nanosecondsInTimeout = 8;
const resultInEvent = 16;
const opcodeWrite = 1;
const flagSignalEventfd = 1;
const nonBlocking = 0o4_000;
const closeOnExec = 0o2_000_000;

/** Returns undefined if Node or the system does not allow it. May throw if the internals of Node have changed. */
export function openLinuxAio(): KernelWrite | undefined {
  const calls = process.platform === 'linux' ? callsByArchitecture[process.arch] : undefined;
  const ffi = calls && nodeFfi();
  if (calls === undefined || ffi === undefined) return undefined;
  const {
    syscall,
    eventfd,
    eventfd_read: resetEventfd,
  } = ffi.dlopen(null, {
    eventfd_read: { arguments: ['int32', 'int64'], return: 'int32' },
    eventfd: { arguments: ['uint32', 'int32'], return: 'int32' },
    syscall: { arguments: ['int64', 'int64', 'int64', 'int64', 'int64', 'int64'], return: 'int64' },
  }).functions;
  const memory = Buffer.from(new ArrayBuffer(at.end));
  const base = ffi.getRawPointer(memory);
  const addressOf = (position: number): bigint => base + BigInt(position);
  if (syscall(calls.setup, 1n, addressOf(at.context), 0n, 0n, 0n) !== 0n) return undefined;
  const view = new DataView(memory.buffer);
  const set = (position: number, value: bigint): void => view.setBigInt64(position, value, true);
  const context = view.getBigInt64(at.context, true);
  set(at.requestList, addressOf(at.request));
  view.setUint16(at.request + inRequest.opcode, opcodeWrite, true);
  const signal = eventfd(0, nonBlocking | closeOnExec);
  view.setUint32(at.request + inRequest.flags, flagSignalEventfd, true);
  view.setUint32(at.request + inRequest.eventfd, signal, true);

  // The kernel reads the bytes, so they must not be collected.
  let inFlight: { readonly bytes: Uint8Array; readonly onEnd: (result: number) => void } | undefined;
  const poller = pollEventfd(signal, () => collect(0));
  if (poller === undefined) return undefined;
  const collect = (timeoutMs: number): void => {
    if (inFlight === undefined) return;
    set(at.timeout + nanosecondsInTimeout, BigInt(Math.round(timeoutMs * 1e6)));
    if (syscall(calls.getEvents, context, 1n, 1n, addressOf(at.event), addressOf(at.timeout)) !== 1n) return;
    const { onEnd } = inFlight;
    inFlight = undefined;
    poller.unref();
    // The reset saves a turn. It comes before `onEnd`, so that it cannot take the signal of the next write.
    if (timeoutMs > 0) resetEventfd(signal, addressOf(at.counter));
    onEnd(Number(view.getBigInt64(at.event + resultInEvent, true)));
  };
  const start: KernelWrite['start'] = ({ descriptor, bytes, position }, onEnd) => {
    if (inFlight !== undefined) return false;
    view.setUint32(at.request + inRequest.descriptor, descriptor, true);
    set(at.request + inRequest.buffer, ffi.getRawPointer(bytes));
    set(at.request + inRequest.length, BigInt(bytes.byteLength));
    set(at.request + inRequest.position, BigInt(position));
    if (syscall(calls.submit, context, 1n, addressOf(at.requestList), 0n, 0n) !== 1n) return false;
    inFlight = { bytes, onEnd };
    poller.ref();
    return true;
  };
  return { start, wait: collect };
}

interface PipeBinding {
  readonly Pipe: new (type: number) => { open(descriptor: number): number };
  readonly constants: { readonly SOCKET: number };
}

/** `new net.Socket({ fd })` refuses an eventfd. The private handle of a pipe takes any descriptor. */
function pollEventfd(descriptor: number, onSignal: () => void): net.Socket | undefined {
  if (!mayUseNodeInternals || descriptor < 0) return undefined;
  const internals = process as unknown as { binding(name: string): PipeBinding };
  const { Pipe, constants } = internals.binding('pipe_wrap');
  const handle = new Pipe(constants.SOCKET);
  if (handle.open(descriptor) !== 0) return undefined;
  // The counter has 8 bytes. If it filled the buffer, Node would read a second time.
  const onread = { buffer: new Uint8Array(16), callback: onSignal };
  return new net.Socket({ handle, writable: false, onread } as unknown as net.SocketConstructorOpts).unref();
}
