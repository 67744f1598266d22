/**
 * The options that name a schema registry. Its address comes from the option, else from the profile or `--command-config`, else from
 * the environment. Credentials that are stored together with an address are never sent to another one.
 */
import type { Command } from 'commander';

import type { SecuritySettings } from '../../common/base/security-protocol.ts';
import type { SchemaRegistry } from '../../common/schemas/registry.ts';

const urlSetting = 'schema.registry.url';
const caSetting = 'schema.registry.ssl.truststore.location';

const variables: Readonly<Record<string, string>> = {
  CAUDAL_SCHEMA_REGISTRY_URL: urlSetting,
  CAUDAL_SCHEMA_REGISTRY_USER_INFO: 'basic.auth.user.info',
  CAUDAL_SCHEMA_REGISTRY_TOKEN: 'bearer.auth.token',
  CAUDAL_SCHEMA_REGISTRY_CA: caSetting,
};

export interface RegistryOptions {
  /** False: uses no registry, also if the profile or the environment has one. */
  readonly schemaRegistry?: string | false;
  readonly schemaRegistryCa?: string;
}

/** `condition` tells when the command uses the registry of the profile. */
export const addRegistryOptions = (command: Command, condition = ''): Command =>
  command
    .option(
      '--schema-registry <url>',
      `address of a Confluent-compatible schema registry (default: schema.registry.url of the profile${condition}, or $CAUDAL_SCHEMA_REGISTRY_URL)`,
    )
    .option(
      '--schema-registry-ca <file>',
      'certificates of the authorities that the schema registry is checked against',
    );

/** The settings that the options stand for. */
export function registrySettingsOf({ schemaRegistry, schemaRegistryCa }: RegistryOptions): SecuritySettings {
  const settings = new Map<string, string>();
  if (typeof schemaRegistry === 'string') settings.set(urlSetting, schemaRegistry);
  if (schemaRegistryCa !== undefined) settings.set(caSetting, schemaRegistryCa);
  return settings;
}

const urlIn = (settings: SecuritySettings): string | undefined =>
  settings.get(urlSetting)?.trim().replace(/\/$/, '') || undefined;

/**
 * `stored` has the settings of the profile or of `--command-config`. Returns undefined if nothing names a registry. Without
 * `isStoredEnough`, an option or the environment must name one, because such files often serve other programs too.
 */
export async function openRegistry(
  options: RegistryOptions,
  stored: SecuritySettings,
  { isStoredEnough }: { readonly isStoredEnough: boolean } = { isStoredEnough: true },
): Promise<SchemaRegistry | undefined> {
  const environment = new Map(
    Object.entries(variables).flatMap(([variable, name]) =>
      process.env[variable] ? [[name, process.env[variable]] as const] : [],
    ),
  );
  const sources = [environment, stored, registrySettingsOf(options)];
  const url = sources.map(urlIn).findLast((text) => text !== undefined);
  if (url === undefined || options.schemaRegistry === false) return undefined;
  if (!isStoredEnough && !sources.some((source) => source !== stored && urlIn(source))) return undefined;
  const settings = sources
    .filter((source) => (urlIn(source) ?? url) === url)
    .flatMap((source) => [...source]);
  const { SchemaRegistry } = await import('../../common/schemas/registry.ts');
  return new SchemaRegistry(new Map([...settings, [urlSetting, url]]));
}
