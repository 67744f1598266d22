// The SASL mechanisms that Caudal has, and the error for settings that it cannot use.

import type { ScramMechanismName } from '../../protocol/scram-credential.ts';

export type SaslMechanism = 'PLAIN' | ScramMechanismName | 'OAUTHBEARER';

export const saslMechanisms: readonly SaslMechanism[] = [
  'PLAIN',
  'SCRAM-SHA-256',
  'SCRAM-SHA-512',
  'OAUTHBEARER',
];

/** A SASL setting is invalid. The message contains no secret. */
export class SaslSettingsError extends Error {
  override readonly name = 'SaslSettingsError';
}

export const noKerberos: string = `Kerberos (GSSAPI) is not supported; use one of ${saslMechanisms.join(', ')}`;

/** `text` is a value of the setting `key`. Without one, Kafka's default is Kerberos. Throws SaslSettingsError. */
export function mechanismNamed(key: string, text = 'GSSAPI'): SaslMechanism {
  const name = text.trim().toUpperCase();
  const mechanism = saslMechanisms.find((known) => known === name);
  if (mechanism !== undefined) return mechanism;
  if (name === 'GSSAPI') throw new SaslSettingsError(`${key} is GSSAPI or not set: ${noKerberos}`);
  throw new SaslSettingsError(`${key}: ${text} is not one of ${saslMechanisms.join(', ')}`);
}

/** The classes of Kafka whose behaviour Caudal has. Any other class would have rules of its own. */
const knownClasses =
  /^org\.apache\.kafka\.common\.security\.(oauthbearer\.(secured\.)?(OAuthBearer(Validator|Login)CallbackHandler|(Default|Broker|Client)JwtValidator|(Default|File|ClientCredentials)JwtRetriever)|plain\.internals\.PlainServerCallbackHandler|scram\.internals\.ScramServerCallbackHandler)$/;

/**
 * Returns `settings` as they apply to one mechanism: `plain.sasl.jaas.config` replaces `sasl.jaas.config` for PLAIN. Throws
 * SaslSettingsError.
 */
export function settingsOfMechanism(
  settings: ReadonlyMap<string, string>,
  mechanism: SaslMechanism,
): ReadonlyMap<string, string> {
  const prefix = `${mechanism.toLowerCase()}.`;
  const own = new Map(settings);
  for (const [key, value] of settings) if (key.startsWith(prefix)) own.set(key.slice(prefix.length), value);
  for (const [key, value] of own)
    if (/^sasl\..*\.class$/.test(key) && value.trim() !== '' && !knownClasses.test(value.trim()))
      throw new SaslSettingsError(`${key} is ${value}: Caudal loads no Java classes`);
  return own;
}
