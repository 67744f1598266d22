/** Cryptography on Node. Node can read certificates but not create them. The library for that is loaded with the first one. */
import { createPrivateKey, randomBytes, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { createSecureContext } from 'node:tls';

import { wallMs } from '../../common/base/brand.ts';
import type { CertificateFacts, KeyPair, OperatorCryptography } from '../runtime/cryptography.ts';

function inspect({ certificate, key }: KeyPair): CertificateFacts | undefined {
  let parsed: X509Certificate;
  try {
    parsed = new X509Certificate(certificate);
    if (!parsed.checkPrivateKey(createPrivateKey(key))) return undefined;
  } catch {
    return undefined;
  }
  const names = new Set(parsed.subjectAltName?.split(', '));
  return {
    commonName: /^CN=(.*)$/m.exec(parsed.subject)?.[1] ?? '',
    validFrom: wallMs(parsed.validFromDate.getTime()),
    validUntil: wallMs(parsed.validToDate.getTime()),
    hasName: (name) =>
      isIP(name) === 0
        ? names.has(`DNS:${name}`) || names.has(`URI:${name}`)
        : parsed.checkIP(name) !== undefined,
    isSignedBy: (authority) => parsed.verify(new X509Certificate(authority).publicKey),
  };
}

function parseAll(text: string): readonly X509Certificate[] | undefined {
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*(?:-----END CERTIFICATE-----)?/g);
  try {
    return blocks?.map((block) => new X509Certificate(block));
  } catch {
    return undefined;
  }
}

function leadsTo(chain: string, authorities: string): boolean {
  const trusted = parseAll(authorities) ?? [];
  return (parseAll(chain) ?? []).some((link) =>
    trusted.some((one) => link.raw.equals(one.raw) || (link.checkIssued(one) && link.verify(one.publicKey))),
  );
}

function canServe({ certificate, key }: KeyPair): boolean {
  try {
    createSecureContext({ cert: certificate, key });
    return true;
  } catch {
    return false;
  }
}

export const operatorCryptography: OperatorCryptography = {
  randomText: () => randomBytes(32).toString('base64url'),
  issue: async (request, authority) => (await import('./certificate-issuing.ts')).issue(request, authority),
  inspect,
  certificatesIn: (text) => parseAll(text)?.map(String).join(''),
  leadsTo,
  canServe,
};
