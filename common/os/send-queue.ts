// The bytes that Linux holds for a socket until its peer has taken them. They count for the memory limit of a container,
// with up to 4 MiB for each socket. Node does not offer these calls. The constants are the same on x64 and arm64.

import { nodeFfi } from './node-internals.ts';

export interface SendQueues {
  bytesOf(socket: number): number;
  /** The close of this socket will drop its bytes. Otherwise the kernel keeps them for minutes. */
  dropAtClose(socket: number): void;
}

const SIOCOUTQ = 0x5411n;
const SOL_SOCKET = 1;
const SO_LINGER = 13;

const signatures = {
  ioctl: { arguments: ['int32', 'int64', 'int64'], return: 'int32' },
  setsockopt: { arguments: ['int32', 'int32', 'int32', 'int64', 'int32'], return: 'int32' },
} as const;

const unknownQueues: SendQueues = { bytesOf: () => 0, dropAtClose() {} };

function open(): SendQueues {
  const isKnown = process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch);
  const ffi = isKnown ? nodeFfi() : undefined;
  if (ffi === undefined) return unknownQueues;
  const libc = ffi.dlopen(null, signatures).functions;
  const words = new Int32Array(new ArrayBuffer(8));
  const address = ffi.getRawPointer(words.buffer);
  return {
    bytesOf: (socket) => (libc.ioctl(socket, SIOCOUTQ, address) === 0 ? words[0]! : 0),
    dropAtClose(socket) {
      words.set([1, 0]);
      libc.setsockopt(socket, SOL_SOCKET, SO_LINGER, address, words.byteLength);
    },
  };
}

let opened: SendQueues | undefined;

/** If the system or Node does not allow the calls, each queue looks empty. */
export function sendQueues(): SendQueues {
  try {
    opened ??= open();
  } catch {
    opened = unknownQueues;
  }
  return opened;
}
