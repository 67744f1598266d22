// Checks the host name in the certificate of a server. Node wants two labels after a wildcard. Java takes one, and certificates for the pods
// of a headless Service rely on that: `*.kafka-headless`.

import { checkServerIdentity, type PeerCertificate } from 'node:tls';

const withShortWildcard = /^[\w-]*\*[\w-]*\.[\w-]+$/;

/** Returns undefined if the certificate is valid for `host`. */
export function hostNameError(host: string, certificate: PeerCertificate): Error | undefined {
  const error = checkServerIdentity(host, certificate);
  if (error === undefined) return undefined;
  // Node escapes a comma inside a name.
  const alternatives = (certificate.subjectaltname ?? '')
    .split(', ')
    .filter((name) => name.startsWith('DNS:'));
  const names =
    alternatives.length > 0
      ? alternatives.map((name) => name.slice('DNS:'.length))
      : [certificate.subject?.CN ?? []].flat();
  // With one more label on both sides, Node's rules for wildcards apply.
  const longer = names.filter((name) => withShortWildcard.test(name)).map((name) => `DNS:${name}.invalid`);
  if (longer.length === 0) return error;
  const extended = { ...certificate, subjectaltname: longer.join(', ') };
  return checkServerIdentity(`${host.replace(/\.$/, '')}.invalid`, extended) === undefined
    ? undefined
    : error;
}
