// Cryptography of Node, which is OpenSSL.

import { createHash, createHmac, pbkdf2, randomBytes, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import type { Cryptography } from '../port/cryptography.ts';

const hashBytes = { sha256: 32, sha512: 64 };

export const nodeCryptography: Cryptography = {
  hash: (name, bytes) => createHash(name).update(bytes).digest(),
  hmac: (name, key, bytes) => createHmac(name, key).update(bytes).digest(),
  pbkdf2: (name, password, salt, iterations) =>
    promisify(pbkdf2)(password, salt, iterations, hashBytes[name], name),
  randomBytes: (count) => randomBytes(count),
  isEqual: (first, second) => first.length === second.length && timingSafeEqual(first, second),
  tokens: async () => (await import('./tokens.ts')).nodeTokens,
};
