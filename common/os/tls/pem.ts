// Reads PEM text. Any white space may separate its lines, because a Java properties file joins continued lines with spaces.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { Element } from './element.ts';
import { namingOutdatedCipher, outdatedCipherOf } from './outdated-ciphers.ts';
import type { StoreContent } from './store-content.ts';

export const isPem = (bytes: Buffer): boolean => bytes.includes('-----BEGIN ');

/** An environment variable often has `\n` as two characters. */
const decoded = (body: string): Buffer => Buffer.from(body.replaceAll(String.raw`\n`, ''), 'base64');

export function readPem(text: string): StoreContent {
  const certificates: X509Certificate[] = [];
  const keys: StoreContent['keys'] = [];
  const blocks = [...text.matchAll(/-----BEGIN ([A-Z\d ]+)-----([^]*?)-----END \1-----/g)];
  // The file may be in the middle of a write.
  if (blocks.length !== text.split('-----BEGIN ').length - 1) throw new Error('it ends too early');
  for (const [block, label = '', body = ''] of blocks) {
    if (label === 'CERTIFICATE') certificates.push(new X509Certificate(decoded(body)));
    if (!label.endsWith('PRIVATE KEY')) continue;
    const lines = decoded(body)
      .toString('base64')
      .replaceAll(/.{64}(?=.)/g, '$&\n');
    // The older form of encryption has header lines.
    const key = body.includes('Proc-Type:')
      ? block
      : `-----BEGIN ${label}-----\n${lines}\n-----END ${label}-----\n`;
    const cipherOf = (): string | undefined =>
      label === 'ENCRYPTED PRIVATE KEY'
        ? outdatedCipherOf(Element.read(decoded(body)).at(0))
        : /DEK-Info: ((?:DES|RC2|BF|IDEA|SEED)-CBC),/.exec(body)?.[1];
    keys.push((password) =>
      namingOutdatedCipher('key', cipherOf, () => createPrivateKey({ key, passphrase: password ?? '' })),
    );
  }
  return { keys, certificates, trusted: certificates };
}
