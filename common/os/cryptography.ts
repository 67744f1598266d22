// Cryptography of Node, which is OpenSSL. Its module is loaded at the first use, because a broker without SASL never needs it.

import { promisify } from 'node:util';
import type { Cryptography } from '../port/cryptography.ts';

const hashBytes = { sha256: 32, sha512: 64 };

const crypto = () => process.getBuiltinModule('node:crypto');

export const nodeCryptography: Cryptography = {
  hash: (name, bytes) => crypto().createHash(name).update(bytes).digest(),
  hmac: (name, key, bytes) => crypto().createHmac(name, key).update(bytes).digest(),
  pbkdf2: (name, password, salt, iterations) =>
    promisify(crypto().pbkdf2)(password, salt, iterations, hashBytes[name], name),
  randomBytes: (count) => crypto().randomBytes(count),
  isEqual: (first, second) => first.length === second.length && crypto().timingSafeEqual(first, second),
  tokens: async () => (await import('./tokens.ts')).nodeTokens,
};
