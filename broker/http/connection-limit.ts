// Limits the connections of an HTTP port. A new connection always gets in, because it may be a probe: if a stranger could fill the port,
// Kubernetes would restart the broker. The address with the most connections loses its oldest one instead.

import type { Server, Socket } from 'node:net';

export function limitConnections(server: Server, connectionsMax: number): void {
  const addresses = new Map<Socket, string | undefined>();
  server.prependListener('connection', (socket: Socket) => {
    addresses.set(socket, socket.remoteAddress);
    socket.once('close', () => addresses.delete(socket));
    if (addresses.size <= connectionsMax) return;
    const byAddress = Map.groupBy(addresses.keys(), (open) => addresses.get(open));
    const [oldest] = byAddress.values().reduce((most, own) => (own.length > most.length ? own : most));
    addresses.delete(oldest!);
    oldest!.destroy();
  });
}
