/** The tokens for the admin ports of a cluster: one for the operator, and one for each role that people and their programs may use. */
import type { StringMap } from '../../api/schema.ts';
import type { OperatorCryptography } from '../../runtime/cryptography.ts';
import { tokensFile } from '../objects/names.ts';

const roles = { operator: 'administrator', administrator: 'administrator', reader: 'reader' };

/** Returns the keys of the Secret: each token, and the file for `admin.token.file`. Tokens that a broker would accept are kept. */
export function tokenTexts(cryptography: OperatorCryptography, present: StringMap): StringMap {
  const tokens: Record<string, string> = {};
  for (const name of Object.keys(roles)) {
    const token = present[name] ?? '';
    const isUsable = /^[!-~]{16,}$/.test(token) && !Object.values(tokens).includes(token);
    tokens[name] = isUsable ? token : cryptography.randomText();
  }
  const lines = Object.entries(roles).map(([name, role]) => `${role} ${name} ${tokens[name]}\n`);
  return { ...tokens, [tokensFile]: lines.join('') };
}
