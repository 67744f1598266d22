// Linux's asynchronous I/O (io_submit), for one write at a time. Node has no API for it. It is the only way to wait for a write with a
// timeout but without a second thread: the default seccomp profiles of containers forbid io_uring.

import { nodeFfi } from '../../common/os/node-internals.ts';

/** A write that the kernel executes. */
export interface KernelWrite {
  /** Returns false if nothing was started. The descriptor must have O_DIRECT, and `bytes` must be aligned. */
  start(descriptor: number, bytes: Uint8Array, position: number): boolean;
  /** Returns the number of written bytes, a negative errno, or undefined if the write has not ended in time. */
  wait(timeoutMs: number): number | undefined;
}

const callsByArchitecture: Readonly<
  Record<string, Readonly<Record<'setup' | 'submit' | 'getEvents', bigint>>>
> = {
  x64: { setup: 206n, submit: 209n, getEvents: 208n },
  arm64: { setup: 0n, submit: 2n, getEvents: 4n },
};

/** Positions of the structures of <linux/aio_abi.h> in one buffer. */
const at = { context: 0, requestList: 8, timeout: 16, event: 32, request: 64, end: 128 } as const;
const inRequest = { opcode: 16, descriptor: 20, buffer: 24, length: 32, position: 40 } as const;
const nanosecondsInTimeout = 8;
const resultInEvent = 16;
const opcodeWrite = 1;

/** Returns undefined if Node or the system does not allow it. */
export function openLinuxAio(): KernelWrite | undefined {
  const calls = process.platform === 'linux' ? callsByArchitecture[process.arch] : undefined;
  const ffi = calls && nodeFfi();
  if (calls === undefined || ffi === undefined) return undefined;
  const { syscall } = ffi.dlopen(null, {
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
  return {
    start(descriptor, bytes, position) {
      view.setUint32(at.request + inRequest.descriptor, descriptor, true);
      set(at.request + inRequest.buffer, ffi.getRawPointer(bytes));
      set(at.request + inRequest.length, BigInt(bytes.byteLength));
      set(at.request + inRequest.position, BigInt(position));
      return syscall(calls.submit, context, 1n, addressOf(at.requestList), 0n, 0n) === 1n;
    },
    wait(timeoutMs) {
      set(at.timeout + nanosecondsInTimeout, BigInt(Math.round(timeoutMs * 1e6)));
      const events = syscall(calls.getEvents, context, 1n, 1n, addressOf(at.event), addressOf(at.timeout));
      return events === 1n ? Number(view.getBigInt64(at.event + resultInEvent, true)) : undefined;
    },
  };
}
