// Ciphers for keys and keystores that Java reads, but OpenSSL 3 only with its legacy provider. The failure would look like a wrong password.

import type { Element } from './element.ts';

/** The outdated ciphers by object identifier, with the names that the `openssl` command gives them. */
const outdated: Readonly<Record<string, string>> = {
  '1.2.840.113549.1.5.1': 'PBE-MD2-DES',
  '1.2.840.113549.1.5.3': 'PBE-MD5-DES',
  '1.2.840.113549.1.5.4': 'PBE-MD2-RC2-64',
  '1.2.840.113549.1.5.6': 'PBE-MD5-RC2-64',
  '1.2.840.113549.1.5.10': 'PBE-SHA1-DES',
  '1.2.840.113549.1.5.11': 'PBE-SHA1-RC2-64',
  '1.2.840.113549.1.12.1.1': 'PBE-SHA1-RC4-128',
  '1.2.840.113549.1.12.1.2': 'PBE-SHA1-RC4-40',
  '1.2.840.113549.1.12.1.5': 'PBE-SHA1-RC2-128',
  '1.2.840.113549.1.12.1.6': 'PBE-SHA1-RC2-40',
  '1.2.840.113549.3.2': 'RC2-CBC',
  '1.3.14.3.2.7': 'DES-CBC',
};

const pbes2 = '1.2.840.113549.1.5.13';

/** Each command writes PEM. */
const conversions = {
  key: 'openssl pkey -provider legacy -provider default -aes256 -in OLD -out NEW',
  'PKCS12 file': 'openssl pkcs12 -legacy -aes256 -in OLD -out NEW',
} as const;

export class OutdatedCipherError extends Error {
  override readonly name = 'OutdatedCipherError';
}

/** `algorithm` is the first field of encrypted data. Returns undefined for any other cipher. */
export function outdatedCipherOf(algorithm: Element): string | undefined {
  const scheme = algorithm.at(0).objectId;
  return outdated[scheme === pbes2 ? algorithm.at(1, 1, 0).objectId : scheme];
}

/** Runs `decrypt`. If that fails and `cipherOf` returns a name, throws OutdatedCipherError. */
export function namingOutdatedCipher<T>(
  what: keyof typeof conversions,
  cipherOf: () => string | undefined,
  decrypt: () => T,
): T {
  try {
    return decrypt();
  } catch (error) {
    const cipher = cipherOf();
    if (cipher === undefined) throw error;
    throw new OutdatedCipherError(
      `the ${what} is encrypted with ${cipher}, which is outdated. Convert it: ${conversions[what]}`,
    );
  }
}
