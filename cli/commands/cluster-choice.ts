/** The options that name a cluster, and the identity with which the command connects to it. */
import { Option } from 'commander';

import type { SecuritySettings } from '../../common/base/security-protocol.ts';
import type { Endpoint } from '../../common/port/network.ts';
import { UsageError } from '../terminal/failure.ts';
import { parseEndpoints } from './parsers.ts';

export const defaultBootstrap = '127.0.0.1:9092';
/** Environment variables with bootstrap servers, in this order. */
export const bootstrapVariables = ['CAUDAL_BOOTSTRAP_SERVERS', 'KAFKA_BOOTSTRAP_SERVERS'] as const;

export interface ClusterChoice {
  readonly bootstrapServer?: readonly Endpoint[];
  readonly commandConfig?: string;
  readonly profile?: string;
}

export const bootstrapOption = (fallback: string): Option =>
  new Option(
    '-b, --bootstrap-server <host:port,...>',
    `addresses of some brokers of the cluster (default: ${fallback})`,
  ).argParser(parseEndpoints);

export const commandConfigOption = (): Option =>
  new Option('--command-config <file>', 'a client.properties of Kafka, for TLS and SASL');

export const profileOption = (): Option =>
  new Option('--profile <name>', 'use this profile instead of the current one').conflicts('commandConfig');

export function endpointsIn(source: string, text: string | undefined): readonly Endpoint[] | undefined {
  if (text === undefined || text.trim() === '') return undefined;
  try {
    return parseEndpoints(text);
  } catch (error) {
    throw new UsageError(`${source}: ${(error as Error).message}`);
  }
}

export const bootstrapOfEnvironment = (): readonly Endpoint[] | undefined =>
  bootstrapVariables
    .values()
    .map((variable) => endpointsIn(variable, process.env[variable]))
    .find((endpoints) => endpoints !== undefined);

/** The current profile is used only if nothing else names a cluster. So its password never goes to other brokers by accident. */
async function settingsOf({
  commandConfig,
  profile,
  bootstrapServer,
}: ClusterChoice): Promise<SecuritySettings> {
  if (commandConfig !== undefined)
    return (await import('../profile/command-config.ts')).readCommandConfig(commandConfig);
  if (profile === undefined && (bootstrapServer ?? bootstrapOfEnvironment()) !== undefined) return new Map();
  const { profileNamed, readProfiles } = await import('../profile/profiles.ts');
  const profiles = await readProfiles();
  const name = profile ?? profiles.current;
  return name === undefined ? new Map() : profileNamed(profiles, name);
}

export interface ClusterAccess {
  /** Undefined if neither an option nor the settings have addresses. */
  readonly bootstrap: readonly Endpoint[] | undefined;
  readonly settings: SecuritySettings;
  /** The settings with the variables of their providers, instead of the values. */
  readonly given: SecuritySettings;
}

export async function clusterAccess(choice: ClusterChoice): Promise<ClusterAccess> {
  const given = await settingsOf(choice);
  const settings = given.has('config.providers')
    ? (await import('../profile/provided-settings.ts')).providedSettings(given)
    : given;
  return {
    bootstrap: choice.bootstrapServer ?? endpointsIn('bootstrap.servers', settings.get('bootstrap.servers')),
    settings,
    given,
  };
}
