/** Creates certificates with keys on the curve P-256. All Kafka clients support it, and a key takes less than a millisecond. */
// The library needs this polyfill before it is loaded.
// oxlint-disable-next-line import/no-unassigned-import
import 'reflect-metadata';

import { createPrivateKey, KeyObject } from 'node:crypto';
import { isIP } from 'node:net';

import * as x509 from '@peculiar/x509';

import type { CertificateRequest, KeyPair } from '../runtime/cryptography.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

const generalName = (value: string): x509.JsonGeneralName => ({
  type: isIP(value) === 0 ? (value.includes(':') ? 'url' : 'dns') : 'ip',
  value,
});

function extensionsOf({ usages, alternativeNames }: CertificateRequest): x509.Extension[] {
  const { keyCertSign, cRLSign, digitalSignature } = x509.KeyUsageFlags;
  if (usages.includes('authority'))
    return [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(keyCertSign | cRLSign, true),
    ];
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  return [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(digitalSignature, true),
    new x509.ExtendedKeyUsageExtension(usages.map((usage) => (usage === 'server' ? serverAuth : clientAuth))),
    ...(alternativeNames.length === 0
      ? []
      : [new x509.SubjectAlternativeNameExtension(alternativeNames.map(generalName))]),
  ];
}

export async function issue(request: CertificateRequest, authority: KeyPair | undefined): Promise<KeyPair> {
  const { commonName, organization, validFrom, validUntil } = request;
  const { publicKey, privateKey } = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  // As a structure, so that no character of a name can start another attribute.
  const subject = new x509.Name([
    ...(organization === undefined ? [] : [{ O: [organization] }]),
    { CN: [commonName] },
  ]);
  const issuer = authority && new x509.X509Certificate(authority.certificate);
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: issuer?.subjectName ?? subject,
    notBefore: new Date(validFrom),
    notAfter: new Date(validUntil),
    publicKey,
    signingKey: authority
      ? createPrivateKey(authority.key).toCryptoKey(algorithm, false, ['sign'])
      : privateKey,
    signingAlgorithm: algorithm,
    extensions: [
      ...extensionsOf(request),
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuer?.publicKey ?? publicKey),
    ],
  });
  const key = KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' });
  return { certificate: `${certificate.toString('pem')}\n`, key: key.toString() };
}
