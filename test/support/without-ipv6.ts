// Imitates a kernel that was booted with `ipv6.disable=1`, for the servers of this process.

import { once } from 'node:events';
import { createServer } from 'node:net';
import { constants } from 'node:os';
import type { TestContext } from 'node:test';

/** The private handle of Node for a TCP socket. */
interface TcpHandle {
  bind: (this: TcpHandle, address: string, ...rest: unknown[]) => number;
  bind6: () => number;
}

/** Refuses IPv6 until the test ends. Returns the IPv4 addresses that servers ask for; they all get loopback. */
export async function withoutIpv6(context: TestContext): Promise<readonly string[]> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const handles = Object.getPrototypeOf((server as { _handle?: object })._handle) as TcpHandle;
  server.close();
  const { bind } = handles;
  const addresses: string[] = [];
  context.mock.method(handles, 'bind6', () => -constants.errno.EAFNOSUPPORT);
  context.mock.method(handles, 'bind', function (this: TcpHandle, address: string, ...rest: unknown[]) {
    addresses.push(address);
    return bind.call(this, '127.0.0.1', ...rest);
  });
  return addresses;
}
