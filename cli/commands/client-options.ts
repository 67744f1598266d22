/** Common options of all commands that connect to a cluster, and the client that these options configure. */
import { Command, Option } from 'commander';

import type { SecuritySettings } from '../../common/base/security-protocol.ts';
import type { Endpoint } from '../../common/port/network.ts';
import type { Cluster } from '../../client/cluster.ts';
import type { ClientPorts } from '../../client/ports.ts';
import { type OutputForm, outputForms } from '../terminal/render.ts';
import {
  bootstrapOfEnvironment,
  bootstrapOption,
  bootstrapVariables,
  type ClusterAccess,
  clusterAccess,
  type ClusterChoice,
  commandConfigOption,
  defaultBootstrap,
  profileOption,
} from './cluster-choice.ts';
import { parseDurationMs, parseEndpoints } from './parsers.ts';

const connectTimeoutMsMax = 5_000;

export interface ClientOptions extends ClusterChoice {
  readonly timeout: number;
}

export interface OutputOptions {
  readonly output: OutputForm;
}

export const timeoutOption = (): Option =>
  new Option('--timeout <duration>', 'timeout for responses of the cluster')
    .default(30_000, '30s')
    .argParser(parseDurationMs);

export function addClusterChoice(command: Command): Command {
  return command
    .addOption(
      bootstrapOption(`$${bootstrapVariables.join(', $')}, the current profile, or ${defaultBootstrap}`),
    )
    .addOption(commandConfigOption())
    .addOption(profileOption());
}

export const addClientOptions = (command: Command): Command =>
  addClusterChoice(command).addOption(timeoutOption());

export function addOutputOption(command: Command): Command {
  return command.addOption(
    new Option('-o, --output <form>', 'output format').choices(outputForms).default('text'),
  );
}

export type ClusterVerbOptions = ClientOptions & OutputOptions;

/** Creates a command with the common options for client and output. */
export const newClientCommand = (name: string, summary: string): Command =>
  addOutputOption(addClientOptions(new Command(name).description(summary)));

/** Returns a client, which the caller closes. It connects at its first request. */
export async function clusterOn(
  ports: ClientPorts,
  bootstrap: readonly Endpoint[],
  timeoutMs: number,
): Promise<Cluster> {
  const { Cluster: Client } = await import('../../client/cluster.ts');
  return new Client(ports, {
    bootstrap,
    clientId: 'caudal-cli',
    connectTimeoutMs: Math.min(timeoutMs, connectTimeoutMsMax),
    requestTimeoutMs: timeoutMs,
    retryTimeoutMs: timeoutMs,
  });
}

export interface OpenedCluster {
  readonly cluster: Cluster;
  /** They include the stored login, if the client uses one. */
  readonly settings: SecuritySettings;
}

/** The caller closes the client. */
export async function openCluster(
  bootstrap: readonly Endpoint[],
  given: SecuritySettings,
  timeoutMs: number,
): Promise<OpenedCluster> {
  const { commandPorts } = await import('../login/command-ports.ts');
  const { ports, settings } = await commandPorts(bootstrap, given);
  return { cluster: await clusterOn(ports, bootstrap, timeoutMs), settings };
}

export interface ChosenCluster extends ClusterAccess {
  readonly bootstrap: readonly Endpoint[];
}

/** Like `clusterAccess`, with the addresses of the environment or the default if nothing else has any. */
export async function chosenCluster(choice: ClusterChoice): Promise<ChosenCluster> {
  const access = await clusterAccess(choice);
  return {
    ...access,
    bootstrap: access.bootstrap ?? bootstrapOfEnvironment() ?? parseEndpoints(defaultBootstrap),
  };
}

/** Runs `work` with a client for the cluster. Always closes the client at the end. */
export async function withCluster<T>(
  options: ClientOptions & { readonly config?: unknown },
  work: (cluster: Cluster, settings: SecuritySettings) => Promise<T>,
): Promise<T> {
  const chosen = await chosenCluster(options);
  const { cluster, settings } = await openCluster(chosen.bootstrap, chosen.settings, options.timeout);
  try {
    return await work(cluster, settings);
  } catch (error) {
    throw await (await import('../similar-names.ts')).withSuggestions(cluster, error, options.config);
  } finally {
    cluster.close();
  }
}
