/** Resolves the variables of `config.providers` in a client.properties or a profile. */
import type { SecuritySettings } from '../../common/base/security-protocol.ts';
import { ConfigProviders, ProviderError } from '../../common/os/config-providers.ts';
import { SettingsError } from '../../client/errors.ts';

/** The settings that the command uses. Others may name files that only a Java program has. */
const used =
  /^(ssl\.|sasl\.|schema\.registry\.|basic\.auth\.|bearer\.auth\.|security\.protocol$|bootstrap\.servers$)/;

/** Throws SettingsError. */
export function providedSettings(settings: SecuritySettings): SecuritySettings {
  const providers = new ConfigProviders(settings);
  return new Map(
    [...settings].map(([key, text]) => {
      try {
        return [key, used.test(key) ? providers.resolve(text) : text];
      } catch (error) {
        throw error instanceof ProviderError ? new SettingsError(`${key}: ${error.message}`) : error;
      }
    }),
  );
}
