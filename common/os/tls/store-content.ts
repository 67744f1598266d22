// The content of a keystore or truststore, whatever its format.

import type { KeyObject, X509Certificate } from 'node:crypto';

export interface StoreContent {
  /** Each function decrypts one private key, and throws if the password is wrong. */
  readonly keys: ((password: string | undefined) => KeyObject)[];
  readonly certificates: X509Certificate[];
  /** As in Java, a truststore trusts its certificate entries and the certificates of its keys, but not the rest of their chains. */
  readonly trusted: X509Certificate[];
}

export const wrongPassword = (): Error => new Error('the password is wrong, or the file is damaged');

/** Java and PKCS12 hash a password as UTF-16 with the high byte first. */
export const passwordBytes = (password: string): Buffer => Buffer.from(password, 'utf16le').swap16();
