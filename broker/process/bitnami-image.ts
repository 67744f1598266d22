// Converts the variables that only bitnami/kafka has. They fill in the settings that `KAFKA_CFG_*` leaves open. A variable that promises
// a protection which no listener has stops the start.

import { ConfigError, type Setting } from '../config.ts';
import { readClientAuth, readStores } from './bitnami-tls.ts';
import { BitnamiUsers } from './bitnami-users.ts';
import { type BitnamiInput, bitnamiVariable, BitnamiVariables } from './bitnami-variables.ts';
import type { ScramUser } from './sasl-arguments.ts';

export interface BitnamiSettings {
  readonly settings: readonly Setting[];
  readonly scramUsers: readonly ScramUser[];
  /** The variables that are missing, so that the published default password applies. */
  readonly defaultPasswords: readonly string[];
  /** Names of the variables without an effect. */
  readonly ignored: readonly string[];
}

/** Files for other images often have a stray variable of Bitnami. They must not get its defaults. */
function isForBitnami(from: BitnamiVariables): boolean {
  const isOwn = (name: string): boolean =>
    bitnamiVariable.test(name) || /^KAFKA_CFG_(LISTENERS|LISTENER_SECURITY_PROTOCOL_MAP)$/.test(name);
  return (
    Object.entries(from.input.variables).some(([name, text]) => text && isOwn(name)) ||
    ['certs/kafka.keystore.jks', 'kafka_jaas.conf'].some((name) => from.mounted(name) !== undefined)
  );
}

/** Returns the protection that a variable promises, if no listener has it. */
function missingProtection(from: BitnamiVariables, name: string, text: string): string | undefined {
  // A controller alone often has the variables of the brokers, without their listeners.
  const isShared = from.input.given.get('process.roles') === 'controller';
  const sasl = from.listenersWith(/^SASL_/, isShared);
  const tls = from.listenersWith(/SSL$/, isShared);
  if (name === 'ALLOW_PLAINTEXT_LISTENER')
    return /^(yes|true|1)$/i.test(text) || sasl.length + tls.length > 0 ? undefined : 'TLS or SASL';
  if (!bitnamiVariable.test(name) || name === 'KAFKA_TLS_TYPE') return undefined;
  if (name.endsWith('CLIENT_AUTH') && text === 'none') return undefined;
  const listener = /^KAFKA_TLS_(.+)_CLIENT_AUTH$/.exec(name)?.[1];
  if (listener !== undefined) return tls.includes(listener) ? undefined : `the name ${listener} and TLS`;
  if (/^KAFKA_(TLS|CERTIFICATE)/.test(name)) return tls.length > 0 ? undefined : 'TLS';
  if (/^KAFKA_(CLIENT|BROKER)/.test(name))
    return sasl.some((one) => !from.controllers.includes(one)) ? undefined : 'SASL for clients';
  return sasl.length > 0 ? undefined : 'SASL';
}

/** Throws ConfigError. */
export function readBitnami(input: BitnamiInput): BitnamiSettings {
  const from = new BitnamiVariables(input);
  const problems = Object.entries(input.variables).flatMap(([name, text]) => {
    const missing = text ? missingProtection(from, name, text) : undefined;
    return missing === undefined
      ? []
      : `environment ${name}: it protects nothing, because no listener has ${missing}; change listener.security.protocol.map, or remove the variable`;
  });
  if (problems.length > 0) throw new ConfigError(problems);
  const users = new BitnamiUsers(from);
  if (isForBitnami(from)) {
    readClientAuth(from);
    if (!input.hasOwnFile) readStores(from);
    users.read();
  }
  const { scramUsers, defaultPasswords } = users;
  return {
    settings: from.settings,
    scramUsers,
    defaultPasswords: [...defaultPasswords],
    ignored: from.unused,
  };
}
