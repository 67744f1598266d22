/** TLS and SASL for the client listeners of `caudal dev`: certificates, users, and a client.properties that fits them. */
import { pbkdf2Sync, randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { wallMs } from '../../common/base/brand.ts';
import type { SecurityProtocol, SecuritySettings } from '../../common/base/security-protocol.ts';
import { jaasLine } from '../../common/peer/sasl/jaas.ts';
import { scramIterationsMin } from '../../common/protocol/scram-credential.ts';
import type { DevOptions } from './dev-options.ts';

export interface DevSecurity {
  readonly protocol: SecurityProtocol;
  /** Broker settings that `--set` may replace. */
  readonly settings: Readonly<Record<string, string>>;
  /** Further arguments of each broker. They take precedence over `--set`. */
  readonly args: readonly string[];
  /** The certificate of the authority, in PEM. Undefined without TLS. */
  readonly caFile: string | undefined;
  /** A client.properties, with the first user. */
  readonly commandConfig: string;
  /** The content of that file. */
  readonly clientSettings: SecuritySettings;
}

const dayMs = 86_400_000;
const scramHashes = [
  ['SCRAM-SHA-256', 'sha256', 32],
  ['SCRAM-SHA-512', 'sha512', 64],
] as const;

function writePrivate(folder: string, name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, text, { mode: 0o600 });
  return file;
}

/** The key of the authority is never stored, so it cannot sign anything else. */
async function writeCertificates(folder: string): Promise<{ caFile: string; keystore: string }> {
  const { issue } = await import('../../operator/os/certificate-issuing.ts');
  const validity = { validFrom: wallMs(Date.now() - dayMs), validUntil: wallMs(Date.now() + 365 * dayMs) };
  const authority = await issue(
    { commonName: 'caudal dev', alternativeNames: [], usages: ['authority'], ...validity },
    undefined,
  );
  const { key, certificate } = await issue(
    {
      commonName: 'localhost',
      alternativeNames: ['localhost', '127.0.0.1'],
      usages: ['server'],
      ...validity,
    },
    authority,
  );
  return {
    caFile: writePrivate(folder, 'ca.crt', authority.certificate),
    keystore: writePrivate(folder, 'broker.pem', key + certificate),
  };
}

/** The password is salted here, because `--add-scram` cannot quote each character. */
function scramArguments([name, password]: readonly [string, string]): string[] {
  return scramHashes.map(([mechanism, hash, bytes]) => {
    const salt = randomBytes(16);
    const salted = pbkdf2Sync(password, salt, scramIterationsMin, bytes, hash);
    return `--add-scram=${mechanism}=[name=${name},salt=${salt.toString('base64')},saltedpassword=${salted.toString('base64')}]`;
  });
}

/** Escapes a value for a properties file of Java, which is read as ISO 8859-1. */
const propertyValue = (text: string): string =>
  text
    .replaceAll('\\', '\\\\')
    .replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Writes its files to `folder`. */
export async function prepareSecurity({ user, tls, set }: DevOptions, folder: string): Promise<DevSecurity> {
  const users = [...(user ?? [])];
  const [first] = users;
  const protocol = first === undefined ? 'SSL' : tls ? 'SASL_SSL' : 'SASL_PLAINTEXT';
  const settings: Record<string, string> = {};
  const client: Record<string, string> = { 'security.protocol': protocol };
  const args = users.flatMap(scramArguments);
  const files = tls ? await writeCertificates(folder) : undefined;
  if (files !== undefined) {
    settings['ssl.keystore.location'] = files.keystore;
    client['ssl.truststore.type'] = 'PEM';
    client['ssl.truststore.location'] = files.caFile;
  }
  if (first !== undefined) {
    const passwords = Object.fromEntries(users.map(([name, password]) => [`user_${name}`, password]));
    settings['sasl.enabled.mechanisms'] = 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512';
    settings['listener.name.clients.plain.sasl.jaas.config'] = jaasLine('PLAIN', passwords);
    client['sasl.mechanism'] = 'SCRAM-SHA-512';
    client['sasl.jaas.config'] = jaasLine('SCRAM-SHA-512', { username: first[0], password: first[1] });
    // The brokers and this command use the internal listener without a login. Access rules must not stop them.
    if (set?.get('authorizer.class.name'))
      args.push(`--set=super.users=${['User:ANONYMOUS', set.get('super.users')].filter(Boolean).join(';')}`);
  }
  const lines = Object.entries(client).map(([key, value]) => `${key}=${propertyValue(value)}\n`);
  const commandConfig = writePrivate(folder, 'client.properties', lines.join(''));
  const clientSettings = new Map(Object.entries(client));
  return { protocol, settings, args, caFile: files?.caFile, commandConfig, clientSettings };
}
