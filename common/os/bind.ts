// Binds a TCP server to its address.

import type { Server } from 'node:net';

const backlog = 1024;

/** An empty host binds `::`, or `0.0.0.0` on a kernel without IPv6. Port 0 binds any free port. Rejects with the error of Node. */
export function bind(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject).once('listening', () => {
      server.off('error', reject);
      resolve();
    });
    server.listen({ host, port, backlog });
  });
}
