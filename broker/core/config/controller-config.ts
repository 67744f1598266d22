// Reads the cluster settings of a node: its roles, the listeners of its controller, and the addresses of all controllers. Names and
// meanings are Kafka's. A node without such settings is a cluster of its own.

import type { BrokerConfig } from './config-tables.ts';
import { type AddressProblem, type HostPort, isWildcard, type ListenerAddress } from './listener-config.ts';
import { type QuorumAddresses, readQuorumAddresses } from './quorum-addresses.ts';

export interface ClusterConfig {
  /** This node serves clients and stores partitions. */
  readonly isBroker: boolean;
  /** This node may vote in the metadata quorum. */
  readonly isController: boolean;
  /** Listeners for the other nodes of the quorum. Empty without a controller. */
  readonly controllerListeners: readonly ListenerAddress[];
  /** Addresses at which other nodes reach these listeners, in the same order. */
  readonly advertisedControllerListeners: readonly ListenerAddress[];
  /** Addresses of the controllers. One of them may be this node. */
  readonly peers: readonly HostPort[];
  /** Name of the listener at which this node connects to controllers: the first one of `controller.listener.names`. */
  readonly controllerListener: string;
  /** Name of the listener at which this node connects to brokers. Undefined for a controller alone that has no setting for it. */
  readonly interBrokerListener: string | undefined;
  /** Name of this machine. It is advertised for a listener on all addresses. */
  readonly hostName: string;
}

export interface NodeAddresses {
  /** All addresses of `listeners` and `advertised.listeners`, including those of the controller. */
  readonly listeners: readonly ListenerAddress[];
  readonly advertisedListeners: readonly ListenerAddress[];
  readonly hostName: string;
}

type ControllerConfig = Pick<
  BrokerConfig,
  | 'nodeId'
  | 'processRoles'
  | 'controllerListenerNames'
  | 'controllerQuorumVoters'
  | 'controllerQuorumBootstrapServers'
  | 'interBrokerListenerName'
>;

/** The names of the listeners that are reserved for controllers. */
export const controllerNames = (config: Pick<BrokerConfig, 'controllerListenerNames'>): ReadonlySet<string> =>
  new Set(config.controllerListenerNames?.map((name) => name.toUpperCase()));

/** `cluster` is undefined for a single broker without a listener for controllers. */
export function clusterConfig(
  config: ControllerConfig,
  addresses: NodeAddresses,
): { readonly cluster: ClusterConfig | undefined } | AddressProblem {
  const quorum = readQuorumAddresses(config);
  if ('problem' in quorum) return quorum;
  const names = controllerNames(config);
  const controllerListeners = [...names].flatMap((name) =>
    addresses.listeners.filter((one) => one.name === name),
  );
  const clientListeners = addresses.listeners.filter(({ name }) => !names.has(name));
  const node = { config, quorum, controllerListeners, clientListeners };
  const problem = listenerProblem(node) ?? voterProblem(node) ?? interBrokerProblem(node);
  if (problem !== undefined) return { problem };
  const isController = controllerListeners.length > 0;
  if (!isController && quorum.controllers.length === 0) return { cluster: undefined };
  const cluster: ClusterConfig = {
    isBroker: clientListeners.length > 0,
    isController,
    controllerListeners,
    advertisedControllerListeners: controllerListeners.map((listener) =>
      advertised(listener, node, addresses),
    ),
    peers: quorum.controllers.map(({ host, port }) => ({ host, port })),
    controllerListener: [...names][0] ?? 'CONTROLLER',
    interBrokerListener: config.interBrokerListenerName?.toUpperCase() ?? clientListeners[0]?.name,
    hostName: addresses.hostName,
  };
  return { cluster };
}

interface Node {
  readonly config: ControllerConfig;
  readonly quorum: QuorumAddresses;
  readonly controllerListeners: readonly ListenerAddress[];
  readonly clientListeners: readonly ListenerAddress[];
}

/** The address of a listener in `advertised.listeners`, else in `controller.quorum.voters`, else the one that it is bound to. */
function advertised(
  listener: ListenerAddress,
  { config, quorum, controllerListeners }: Node,
  { advertisedListeners, hostName }: NodeAddresses,
): ListenerAddress {
  const { name } = listener;
  const given = advertisedListeners.find((one) => one.name === name);
  if (given !== undefined) return given;
  // The voters are reached at the first listener.
  const own = quorum.controllers.find(({ nodeId }) => nodeId === config.nodeId);
  if (own !== undefined && listener === controllerListeners[0])
    return { name, host: own.host, port: own.port };
  return isWildcard(listener.host) ? { ...listener, host: hostName } : listener;
}

/** Checks that the node has the listeners that its roles need. */
function listenerProblem({ config, quorum, controllerListeners, clientListeners }: Node): string | undefined {
  const { processRoles: roles } = config;
  const [forControllers] = controllerListeners;
  const [forClients] = clientListeners;
  const hasPeers = quorum.controllers.length > 0;
  const isOnly = (role: 'broker' | 'controller'): boolean =>
    roles !== null && roles.every((one) => one === role) && roles.length > 0;
  if (isOnly('broker')) {
    if (forControllers !== undefined)
      return `process.roles: the listener ${forControllers.name} is for a controller; remove it from listeners, or add the role controller`;
    return hasPeers
      ? undefined
      : 'process.roles: a broker without a controller needs the addresses of the controllers in controller.quorum.bootstrap.servers';
  }
  if (forControllers === undefined && (hasPeers || isOnly('controller')))
    return `${hasPeers ? quorum.key : 'process.roles'}: this node needs an address for the other controllers; set --controller HOST:PORT, or a listener that is in controller.listener.names`;
  if (isOnly('controller'))
    return forClients === undefined
      ? undefined
      : `process.roles: a controller alone serves no clients; remove ${forClients.name} from listeners, or add the role broker`;
  return forClients === undefined
    ? 'listeners: at least one for clients is needed; set --listener HOST:PORT, or process.roles=controller'
    : undefined;
}

/** In Kafka, `controller.quorum.voters` has all controllers and no other nodes. */
function voterProblem({ config, quorum, controllerListeners }: Node): string | undefined {
  if (quorum.key !== 'controller.quorum.voters') return undefined;
  const isVoter = quorum.controllers.some(({ nodeId }) => nodeId === config.nodeId);
  const isController = controllerListeners.length > 0;
  if (isVoter === isController) return undefined;
  return isVoter
    ? `controller.quorum.voters: node ${config.nodeId} is a voter, but process.roles has no controller`
    : `controller.quorum.voters: node ${config.nodeId} is a controller, so the list needs ${config.nodeId}@host:port`;
}

function interBrokerProblem({ config, clientListeners }: Node): string | undefined {
  const name = config.interBrokerListenerName?.toUpperCase();
  if (name === undefined || clientListeners.length === 0) return undefined;
  if (clientListeners.some((listener) => listener.name === name)) return undefined;
  return `inter.broker.listener.name: ${name} must be one of the listeners for clients: ${clientListeners.map((one) => one.name).join(', ')}`;
}
