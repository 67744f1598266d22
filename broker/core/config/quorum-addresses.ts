// Parses the addresses of the controllers: `controller.quorum.bootstrap.servers` as host:port, and the older
// `controller.quorum.voters` as id@host:port. If both are set, the first one is used.

import type { BrokerConfig } from './config-tables.ts';
import { type AddressProblem, type HostPort, isWildcard, parseHostPort } from './listener-config.ts';

/** The address of a controller. */
export interface ControllerAddress extends HostPort {
  /** Only `controller.quorum.voters` has node ids. */
  readonly nodeId: number | undefined;
}

export interface QuorumAddresses {
  /** The setting that has these addresses. */
  readonly key: 'controller.quorum.bootstrap.servers' | 'controller.quorum.voters';
  readonly controllers: readonly ControllerAddress[];
}

export function readQuorumAddresses({
  controllerQuorumBootstrapServers: servers,
  controllerQuorumVoters: voters,
}: Pick<BrokerConfig, 'controllerQuorumBootstrapServers' | 'controllerQuorumVoters'>):
  | QuorumAddresses
  | AddressProblem {
  const key =
    servers.length > 0 || voters.length === 0
      ? 'controller.quorum.bootstrap.servers'
      : 'controller.quorum.voters';
  const controllers: ControllerAddress[] = [];
  for (const item of servers.length > 0 ? servers : voters) {
    const invalid = (reason: string): AddressProblem => ({
      problem: `Invalid value ${item} for configuration ${key}: ${reason}`,
    });
    const [, id, address = ''] = /^(?:(\d{1,10})@)?(.*)$/.exec(item) ?? [];
    const parsed = parseHostPort(address);
    const needsId = key === 'controller.quorum.voters';
    if (parsed === undefined || (id !== undefined) !== needsId)
      return invalid(`it must look like ${needsId ? 'id@' : ''}host:port`);
    if (isWildcard(parsed.host)) return invalid('the other nodes need a host to connect to');
    if (parsed.port === 0) return invalid('the other nodes need a port to connect to');
    const nodeId = id === undefined ? undefined : Number(id);
    if (nodeId !== undefined && controllers.some((other) => other.nodeId === nodeId))
      return invalid(`the node ${nodeId} appears twice`);
    controllers.push({ ...parsed, nodeId });
  }
  return { key, controllers };
}
