/**
 * Certificates from the library of the operator, for tests that must run without OpenSSL. certificates.ts makes unusual certificates and
 * keystores.
 */
import { wallMs } from '../../common/base/brand.ts';
import { issue } from '../../operator/os/certificate-issuing.ts';
import type { CertificateRequest, KeyPair } from '../../operator/runtime/cryptography.ts';

const dayMs = 86_400_000;

const around = (nowMs: number): Pick<CertificateRequest, 'validFrom' | 'validUntil'> => ({
  validFrom: wallMs(nowMs - dayMs),
  validUntil: wallMs(nowMs + dayMs),
});

export const newAuthority = (commonName = 'authority'): Promise<KeyPair> =>
  issue({ commonName, usages: ['authority'], alternativeNames: [], ...around(Date.now()) }, undefined);

export const newServer = (
  authority: KeyPair,
  hosts: readonly string[] = ['localhost', '127.0.0.1'],
): Promise<KeyPair> =>
  issue(
    { commonName: 'server', usages: ['server'], alternativeNames: hosts, ...around(Date.now()) },
    authority,
  );

/** Kafka's settings for a listener with this key and certificate. */
export const keystoreSettings = ({ key, certificate }: KeyPair): Map<string, string> =>
  new Map([
    ['ssl.keystore.key', key],
    ['ssl.keystore.certificate.chain', certificate],
  ]);
