// The parts of SCRAM (RFC 5802) that clients and servers share. As in Kafka, names and passwords are UTF-8 without normalization.

import type { Cryptography } from '../../port/cryptography.ts';
import {
  type SaltedPassword,
  scramIterationsMin,
  type ScramMechanism,
} from '../../protocol/scram-credential.ts';
import { utf8Of } from './text.ts';

export interface ScramPassword {
  readonly name: string;
  readonly password: string;
  readonly iterations?: number;
  /** Default: a random one. */
  readonly salt?: Uint8Array;
}

export async function saltPassword(
  cryptography: Cryptography,
  { hash }: ScramMechanism,
  given: ScramPassword,
): Promise<SaltedPassword> {
  const { name, password, iterations = scramIterationsMin, salt = utf8Of(randomWord(cryptography)) } = given;
  const saltedPassword = await cryptography.pbkdf2(hash, utf8Of(password), salt, iterations);
  return { name, iterations, salt, saltedPassword };
}

const wordBytes = 17;

/** Writes 130 bits of `bytes` as a number of base 36. The salts and nonces of Kafka's Java code have this form. */
export function wordOf(bytes: Uint8Array): string {
  const number = [bytes[0]! & 3, ...bytes.subarray(1, wordBytes)];
  let word = '';
  while (number.some((byte) => byte > 0)) {
    let rest = 0;
    for (const [at, byte] of number.entries()) {
      number[at] = Math.floor((rest * 256 + byte) / 36);
      rest = (rest * 256 + byte) % 36;
    }
    word = rest.toString(36) + word;
  }
  return word;
}

export const randomWord = (cryptography: Cryptography): string => wordOf(cryptography.randomBytes(wordBytes));

/** A proof is the client key, combined with the signature of the exchange. */
export const exclusiveOr = (first: Uint8Array, second: Uint8Array): Uint8Array =>
  Uint8Array.from(first, (byte, at) => byte ^ (second[at] ?? 0));

export const escapedName = (name: string): string => name.replaceAll('=', '=3D').replaceAll(',', '=2C');

/** Undefined if an escape is invalid. */
export const unescapedName = (text: string): string | undefined =>
  /=(?!2C|3D)/.test(text) ? undefined : text.replaceAll('=2C', ',').replaceAll('=3D', '=');
