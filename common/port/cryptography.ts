// Cryptography for authentication as a port: hashes for SCRAM and passwords, and signed tokens.

import type { Tokens } from './tokens.ts';

export type HashName = 'sha256' | 'sha512';

export interface Cryptography {
  hash(name: HashName, bytes: Uint8Array): Uint8Array;
  hmac(name: HashName, key: Uint8Array, bytes: Uint8Array): Uint8Array;
  /** Derives a key as long as the hash. It takes milliseconds, so it does not run in the event loop. */
  pbkdf2(name: HashName, password: Uint8Array, salt: Uint8Array, iterations: number): Promise<Uint8Array>;
  /** Unpredictable bytes. */
  randomBytes(count: number): Uint8Array;
  /** The time of the comparison depends only on the lengths. */
  isEqual(first: Uint8Array, second: Uint8Array): boolean;
  /** Loads the code for tokens. */
  tokens(): Promise<Tokens>;
}
