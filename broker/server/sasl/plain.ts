// PLAIN (RFC 4616), with the users in the JAAS line of the listener. An unknown user causes the same work as a wrong password.
// A Java client that reads its login from a file of Windows-1252 misreads `€` and `š`. So both readings count as the same.

import { misreadAsIso } from '../../../common/base/text/text-decoding.ts';
import { utf8Of } from '../../../common/peer/sasl/text.ts';
import type { Cryptography } from '../../../common/port/cryptography.ts';
import { type Exchange, otherIdentity, refused, wrongCredentials } from './exchange.ts';

export function plainExchange(cryptography: Cryptography, passwords: ReadonlyMap<string, string>): Exchange {
  // Hashes have one length, so a comparison does not reveal the length of the password.
  const hashOf = (password: string): Uint8Array =>
    cryptography.hash('sha256', utf8Of(misreadAsIso(password)));
  const users = new Map(
    [...passwords].map(([name, password]) => [misreadAsIso(name), { name, hash: hashOf(password) }]),
  );
  const decoy = cryptography.randomBytes(hashOf('').length);
  return (message) => {
    const [actsAs, user, password, more] = message.split('\0', 4);
    if (!user || !password || more !== undefined) return refused('the message is not valid for PLAIN');
    const known = users.get(misreadAsIso(user));
    if (!cryptography.isEqual(hashOf(password), known?.hash ?? decoy) || known === undefined)
      return wrongCredentials(user, known !== undefined);
    return actsAs === '' || actsAs === user
      ? { kind: 'accepted', reply: '', user: known.name }
      : otherIdentity;
  };
}
