// Binds a TCP server to its address.

import { isIPv4, type Server } from 'node:net';

const backlog = 1024;

/** The last step of `Server.listen`. Node keeps it under this private name for old programs. */
interface BindingServer {
  readonly _listen2?: (address: string, port: number, family: 4, backlog: number) => void;
}

/** An empty host binds `::`, or `0.0.0.0` on a kernel without IPv6. Port 0 binds any free port. Rejects with the error of Node. */
export function bind(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject).once('listening', () => {
      server.off('error', reject);
      resolve();
    });
    // `listen` loads the modules for DNS and for child processes, which takes a tenth of a start. An IPv4 address needs neither.
    const { _listen2: bindAddress } = server as BindingServer;
    if (bindAddress !== undefined && isIPv4(host) && port === (port & 0xffff))
      bindAddress.call(server, host, port, 4, backlog);
    else server.listen({ host, port, backlog });
  });
}
