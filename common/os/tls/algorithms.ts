// Translates Kafka's lists of TLS versions and cipher suites into options of OpenSSL. As in Java, a version without a suite is not offered.
// Lists for Java often have suites that OpenSSL lacks. These are left out, which never allows more than the list does.

import { getCiphers, type SecureContextOptions } from 'node:tls';
import type { SecuritySettings } from '../../base/security-protocol.ts';
import { TlsError } from '../../port/network.ts';
import { settingOf } from './stores.ts';

/** Suites with forward secrecy and authenticated encryption, the fastest first. */
const defaultSuites = ['AES_128_GCM_SHA256', 'AES_256_GCM_SHA384', 'CHACHA20_POLY1305_SHA256'].flatMap(
  (cipher) => ['', 'ECDHE_ECDSA_WITH_', 'ECDHE_RSA_WITH_'].map((exchange) => `TLS_${exchange}${cipher}`),
);

const versions = ['TLSv1.2', 'TLSv1.3'] as const;
/** Many existing files list these too. Java no longer uses them either. */
const oldVersions: ReadonlySet<string> = new Set(['SSLv2Hello', 'SSLv3', 'TLSv1', 'TLSv1.1']);

/** Converts TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256 to ECDHE-RSA-AES128-SHA256. The suites of TLS 1.3 keep their names. */
function opensslName(suite: string): string {
  if (!suite.includes('_WITH_')) return suite;
  return suite
    .replace(/^TLS_(RSA_WITH_)?/, '')
    .replace(/WITH_|CBC_/g, '')
    .replace(/AES_(\d)/, 'AES$1')
    .replace('POLY1305_SHA256', 'POLY1305')
    .replaceAll('_', '-');
}

const listOf = (settings: SecuritySettings, name: string): string[] | undefined =>
  settingOf(settings, name)
    ?.trim()
    .split(/\s*,\s*/);

const isKnownSuite = (suite: string): boolean => getCiphers().includes(opensslName(suite).toLowerCase());

export const unknownSuites = (settings: SecuritySettings): string[] =>
  (listOf(settings, 'ssl.cipher.suites') ?? []).filter((suite) => !isKnownSuite(suite));

/** Throws TlsError. */
export function algorithmOptions(
  settings: SecuritySettings,
): Pick<SecureContextOptions, 'ciphers' | 'minVersion' | 'maxVersion'> {
  const enabled: readonly string[] = listOf(settings, 'ssl.enabled.protocols') ?? versions;
  const unknown = enabled.find((name) => !oldVersions.has(name) && !versions.some((one) => one === name));
  if (unknown !== undefined)
    throw new TlsError(`ssl.enabled.protocols: ${unknown} is not one of ${versions.join(', ')}`);
  const listed = listOf(settings, 'ssl.cipher.suites') ?? defaultSuites;
  const suites = listed.filter(isKnownSuite).map((suite) => opensslName(suite).toUpperCase());
  if (suites.length === 0)
    throw new TlsError(`ssl.cipher.suites: ${listed[0]} is not supported, and the list has no suite that is`);
  const offered = versions.filter(
    (version) =>
      enabled.includes(version) && suites.some((name) => name.startsWith('TLS_') === (version === 'TLSv1.3')),
  );
  const minVersion = offered[0];
  const maxVersion = offered.at(-1);
  if (minVersion === undefined || maxVersion === undefined)
    throw new TlsError('ssl.enabled.protocols and ssl.cipher.suites allow neither TLSv1.2 nor TLSv1.3');
  return { ciphers: suites.join(':'), minVersion, maxVersion };
}
