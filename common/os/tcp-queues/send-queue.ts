// The bytes that Linux holds for a socket until its peer has taken them. They count for the memory limit of a container,
// with up to 4 MiB for each socket. Without the calls of Linux, each queue looks empty.

import { SOL_SOCKET, socketCalls } from './socket-calls.ts';

const SIOCOUTQ = 0x5411n;
const SO_LINGER = 13;

export const unsentBytes = (socket: number): number => socketCalls()?.ioctl(socket, SIOCOUTQ) ?? 0;

/** The close of this socket will drop its bytes. Otherwise the kernel keeps them for minutes. */
export function dropUnsentAtClose(socket: number): void {
  socketCalls()?.setOption(socket, SOL_SOCKET, SO_LINGER, 1, 0);
}
