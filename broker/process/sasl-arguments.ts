// The parts of SASL that only a start reads: the first users of a cluster (`--add-scram`), and a JAAS file.

import { readFile } from 'node:fs/promises';
import { nodeCryptography } from '../../common/os/cryptography.ts';
import { decodeText } from '../../common/base/text/text-decoding.ts';
import { isEntryFor, jaasLine, jaasSections } from '../../common/peer/sasl/jaas.ts';
import { saslMechanisms, SaslSettingsError } from '../../common/peer/sasl/mechanisms.ts';
import { saltPassword } from '../../common/peer/sasl/scram.ts';
import { bytesOfBase64 } from '../../common/peer/sasl/text.ts';
import type { UserScramCredentialRecord } from '../../common/protocol/generated/record/user-scram-credential-record.ts';
import {
  scramCredential,
  scramIterationsMax,
  scramIterationsMin,
  type ScramMechanismName,
  scramMechanisms,
} from '../../common/protocol/scram-credential.ts';

function refuse(problem: string): never {
  throw new SaslSettingsError(`--add-scram: ${problem}`);
}

const form = 'it must look like SCRAM-SHA-512=[name=NAME,password=PASSWORD]';

/** Reads `key=value` pairs with commas between them. A value in double quotes may contain commas. */
function fieldsOf(text: string): ReadonlyMap<string, string> {
  const pairs = [
    ...text.matchAll(/\s*(name|password|iterations|salt|saltedpassword)=(?:"([^"]*)"|([^,]*))(?:,|$)/gy),
  ];
  if (pairs.reduce((length, [pair]) => length + pair.length, 0) < text.length)
    refuse(`${form}, optionally with iterations and salt; put a value with a comma in double quotes`);
  return new Map(pairs.map(([, key = '', quoted, plain = '']) => [key, quoted ?? plain]));
}

/** Reads a value of `--add-scram`, in the format of `kafka-storage format`. Rejects with SaslSettingsError. */
export async function firstCredential(argument: string): Promise<UserScramCredentialRecord> {
  const [, mechanismName, list = ''] = /^(SCRAM-SHA-\d+)=\[(.*)\]$/s.exec(argument.trim()) ?? [];
  const mechanism = Object.values(scramMechanisms).find(({ name }) => name === mechanismName) ?? refuse(form);
  const fields = fieldsOf(list);
  const name = fields.get('name') || refuse(form);
  const iterations = Number(fields.get('iterations') ?? scramIterationsMin);
  if (!Number.isInteger(iterations) || iterations < scramIterationsMin || iterations > scramIterationsMax)
    refuse(`iterations must be between ${scramIterationsMin} and ${scramIterationsMax}`);
  const [salt, saltedPassword] = ['salt', 'saltedpassword'].map((key) => {
    const text = fields.get(key);
    return text ? (bytesOfBase64(text) ?? refuse(`${key} must be base64`)) : undefined;
  });
  const password = fields.get('password');
  if (password && saltedPassword === undefined) {
    const given = { name, password, iterations, ...(salt && { salt }) };
    return scramCredential(
      nodeCryptography,
      mechanism,
      await saltPassword(nodeCryptography, mechanism, given),
    );
  }
  if (password !== undefined || salt === undefined || saltedPassword === undefined)
    refuse(`user ${name} needs either a password, or salt and saltedpassword`);
  return scramCredential(nodeCryptography, mechanism, { name, iterations, salt, saltedPassword });
}

export interface ScramUser {
  readonly mechanism: ScramMechanismName;
  readonly name: string;
  readonly password: string;
}

export async function credentialOf({
  mechanism: name,
  ...user
}: ScramUser): Promise<UserScramCredentialRecord> {
  const mechanism = scramMechanisms[name];
  const salted = await saltPassword(nodeCryptography, mechanism, { ...user, iterations: scramIterationsMin });
  return scramCredential(nodeCryptography, mechanism, salted);
}

/**
 * Converts the sections `KafkaServer` and `LISTENER.KafkaServer` of a JAAS file to `sasl.jaas.config` settings for each of `listeners`.
 * Rejects with SaslSettingsError.
 */
export async function settingsOfJaasFile(
  path: string,
  listeners: readonly string[],
): Promise<Map<string, string>> {
  const bytes = await readFile(path).catch((error: Error) => {
    throw new SaslSettingsError(`java.security.auth.login.config: ${error.message}`);
  });
  const sections = jaasSections(path, decodeText(bytes), /(^|\.)KafkaServer$/);
  const settings = new Map<string, string>();
  for (const listener of listeners.map((name) => name.toLowerCase())) {
    const entries = sections.get(`${listener}.KafkaServer`) ?? sections.get('KafkaServer') ?? [];
    for (const mechanism of saslMechanisms) {
      const entry = entries.find((one) => isEntryFor(one, mechanism));
      const key = `listener.name.${listener}.${mechanism.toLowerCase()}.sasl.jaas.config`;
      if (entry !== undefined) settings.set(key, jaasLine(mechanism, Object.fromEntries(entry.options)));
    }
  }
  return settings;
}
