// The calls of Linux for sockets that Node does not offer. Their constants are the same on x64 and arm64.

import { nodeFfi } from '../node-internals.ts';

export const SOL_SOCKET = 1;

export interface SocketCalls {
  /** Returns undefined after an error. The next call overwrites the result. */
  getOption(socket: number, level: number, name: number): Uint32Array | undefined;
  setOption(socket: number, level: number, name: number, ...values: number[]): void;
  /** For requests that return one number. Returns 0 after an error. */
  ioctl(socket: number, request: bigint): number;
}

const signatures = {
  ioctl: { arguments: ['int32', 'int64', 'int64'], return: 'int32' },
  getsockopt: { arguments: ['int32', 'int32', 'int32', 'int64', 'int64'], return: 'int32' },
  setsockopt: { arguments: ['int32', 'int32', 'int32', 'int64', 'int32'], return: 'int32' },
} as const;

const valueBytesMax = 160;

function open(): SocketCalls | undefined {
  const isKnown = process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch);
  const ffi = isKnown ? nodeFfi() : undefined;
  if (ffi === undefined) return undefined;
  const libc = ffi.dlopen(null, signatures).functions;
  // The last word is the length of the value.
  const words = new Uint32Array(new ArrayBuffer(valueBytesMax + 4));
  const address = ffi.getRawPointer(words.buffer);
  const lengthAddress = address + BigInt(valueBytesMax);
  return {
    getOption(socket, level, name) {
      words[words.length - 1] = valueBytesMax;
      return libc.getsockopt(socket, level, name, address, lengthAddress) === 0 ? words : undefined;
    },
    setOption(socket, level, name, ...values) {
      words.set(values);
      libc.setsockopt(socket, level, name, address, 4 * values.length);
    },
    ioctl: (socket, request) => (libc.ioctl(socket, request, address) === 0 ? words[0]! : 0),
  };
}

let opened: { readonly calls: SocketCalls | undefined } | undefined;

/** Returns undefined if the system or Node does not allow the calls. */
export function socketCalls(): SocketCalls | undefined {
  try {
    opened ??= { calls: open() };
  } catch {
    opened = { calls: undefined };
  }
  return opened.calls;
}
