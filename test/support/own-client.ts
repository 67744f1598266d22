/** Our own Kafka client for tests, with timeouts that suit a busy machine. The caller closes it. */
import { systemClientPorts } from '../../common/os/client-ports.ts';
import { Cluster, type ClusterOptions } from '../../client/cluster.ts';
import type { ClientPorts } from '../../client/ports.ts';

interface OwnClientOptions extends Partial<Omit<ClusterOptions, 'bootstrap'>> {
  readonly ports?: ClientPorts;
}

/** @param bootstrap `host:port`, or several of them with commas */
export function ownClient(
  bootstrap: string,
  { ports = systemClientPorts(), ...options }: OwnClientOptions = {},
): Cluster {
  return new Cluster(ports, {
    bootstrap: bootstrap.split(',').map((address) => {
      const colon = address.lastIndexOf(':');
      return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) };
    }),
    clientId: 'test',
    connectTimeoutMs: 5_000,
    requestTimeoutMs: 10_000,
    retryTimeoutMs: 10_000,
    ...options,
  });
}
