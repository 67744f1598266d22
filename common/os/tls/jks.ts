// Reads Java's own keystore format, JKS: a list of entries, followed by a SHA-1 digest of the password and the list.

import { createPrivateKey, hash, type KeyObject, X509Certificate } from 'node:crypto';
import { Element } from './element.ts';
import { passwordBytes, type StoreContent, wrongPassword } from './store-content.ts';

const digestBytes = 20;
const entryTag = { privateKey: 1, trustedCertificate: 2 } as const;

export const isJks = (bytes: Buffer): boolean => bytes.toString('hex', 0, 8) === 'feedfeed00000002';

const sha1 = (...parts: Buffer[]): Buffer => hash('sha1', Buffer.concat(parts), 'buffer');

/** The key is combined with a chain of digests that starts at the salt. A digest of the plain key follows it. */
function decryptKey(entry: Buffer, password: Buffer): KeyObject {
  const bytes = Element.read(entry).at(1).bytes;
  const key = Buffer.from(bytes.subarray(digestBytes, -digestBytes));
  let mask = bytes.subarray(0, digestBytes);
  for (let at = 0; at < key.length; at++) {
    if (at % digestBytes === 0) mask = sha1(password, mask);
    key[at]! ^= mask[at % digestBytes]!;
  }
  if (!sha1(password, key).equals(bytes.subarray(-digestBytes))) throw wrongPassword();
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

/** As in Java, the digest is not checked without a password. */
export function readJks(bytes: Buffer, password: string | undefined): StoreContent {
  const entries = bytes.subarray(0, -digestBytes);
  if (password !== undefined) {
    const digest = sha1(passwordBytes(password), Buffer.from('Mighty Aphrodite'), entries);
    if (!digest.equals(bytes.subarray(-digestBytes))) throw wrongPassword();
  }
  let at = 8;
  const take = (count: number): Buffer => {
    if (at + count > entries.length) throw new Error('it ends too early');
    at += count;
    return entries.subarray(at - count, at);
  };
  const number = (): number => take(4).readUInt32BE();
  const skipText = (): void => void take(take(2).readUInt16BE());
  const content: StoreContent = { keys: [], certificates: [], trusted: [] };
  for (let left = number(); left > 0; left--) {
    const tag = number();
    // The alias and the time of the entry.
    skipText();
    take(8);
    if (tag === entryTag.privateKey) {
      const entry = take(number());
      content.keys.push((keyPassword) => decryptKey(entry, passwordBytes(keyPassword ?? '')));
    } else if (tag !== entryTag.trustedCertificate) throw new Error(`it has an entry of the type ${tag}`);
    const count = tag === entryTag.privateKey ? number() : 1;
    for (let index = 0; index < count; index++) {
      skipText();
      const certificate = new X509Certificate(take(number()));
      content.certificates.push(certificate);
      if (index === 0) content.trusted.push(certificate);
    }
  }
  return content;
}
