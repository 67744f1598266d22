/** Common options of all commands that connect to a cluster, and the client that these options configure. */
import { Command, Option } from 'commander';

import type { SecuritySettings } from '../../common/base/security-protocol.ts';
import type { Endpoint } from '../../common/port/network.ts';
import type { Cluster } from '../../client/cluster.ts';
import { type OutputForm, outputForms } from '../terminal/render.ts';
import {
  bootstrapOfEnvironment,
  bootstrapOption,
  bootstrapVariables,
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

export function addClientOptions(command: Command): Command {
  return command
    .addOption(
      bootstrapOption(`$${bootstrapVariables.join(', $')}, the current profile, or ${defaultBootstrap}`),
    )
    .addOption(commandConfigOption())
    .addOption(profileOption())
    .addOption(timeoutOption());
}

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
export async function openCluster(
  bootstrap: readonly Endpoint[],
  settings: SecuritySettings,
  timeoutMs: number,
): Promise<Cluster> {
  const [{ Cluster: Client }, { systemClientPorts }, { securePorts }] = await Promise.all([
    import('../../client/cluster.ts'),
    import('../../common/os/client-ports.ts'),
    import('../../client/secure-ports.ts'),
  ]);
  return new Client(await securePorts(systemClientPorts(), settings), {
    bootstrap,
    clientId: 'caudal-cli',
    connectTimeoutMs: Math.min(timeoutMs, connectTimeoutMsMax),
    requestTimeoutMs: timeoutMs,
    retryTimeoutMs: timeoutMs,
  });
}

/** Runs `work` with a client for the cluster. Always closes the client at the end. */
export async function withCluster<T>(
  options: ClientOptions,
  work: (cluster: Cluster, settings: SecuritySettings) => Promise<T>,
): Promise<T> {
  const { bootstrap, settings } = await clusterAccess(options);
  const endpoints = bootstrap ?? bootstrapOfEnvironment() ?? parseEndpoints(defaultBootstrap);
  const cluster = await openCluster(endpoints, settings, options.timeout);
  try {
    return await work(cluster, settings);
  } finally {
    cluster.close();
  }
}
