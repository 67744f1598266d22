// The HTTP ports and admin routes of features. No other file of the process names a feature. Their code is loaded only when it is needed.

import type { Logger } from '../../common/port/logger.ts';
import type { AdminRoutes } from '../admin/server.ts';
import type { LoadedConfig } from '../config.ts';
import type { RegistryEndpoint } from '../features/registry/real/registry-endpoint.ts';

export type RegistryPort = Pick<RegistryEndpoint, 'port' | 'url' | 'serve' | 'close'>;

/** Returns undefined if the registry is off. A controller alone serves no clients, so it has no registry. */
export async function openRegistryPort(
  loaded: LoadedConfig,
  logger: Logger,
): Promise<RegistryPort | undefined> {
  if (loaded.registry === undefined || loaded.listeners.length === 0) return undefined;
  const code = await import('../features/registry/real/registry-endpoint.ts');
  return code.RegistryEndpoint.open(loaded, loaded.registry, logger);
}

export async function loadFeatureRoutes(): Promise<readonly AdminRoutes[]> {
  const { registerValidationRoute } = await import('../features/validation/real/validation-route.ts');
  const { registerBucketRoute } = await import('../features/bucket/real/bucket-route.ts');
  return [registerBucketRoute, registerValidationRoute];
}
