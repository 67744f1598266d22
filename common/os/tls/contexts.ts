// Keeps the context of OpenSSL for new connections up to date. Each use reads the files again and compares them, which costs far less than a
// handshake. So there is no watcher that could miss a change, such as the exchanged symbolic link of a Kubernetes Secret.
//
// Invariant: settings or files that cannot be loaded never replace a context that works.

import { constants, createHash, type X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import type { WallMs } from '../../base/brand.ts';
import type { SecuritySettings } from '../../base/security-protocol.ts';
import { type CertificateInUse, TlsError, type TlsOptions } from '../../port/network.ts';
import { mayUseNodeInternals } from '../node-internals.ts';
import { algorithmOptions, unknownSuites } from './algorithms.ts';
import { namesakesIn } from './namesakes.ts';
import { parsePrincipalRules, type PrincipalRules } from './principal-rules.ts';
import { about, loadIdentity, loadTrusted, readStoreBytes, settingOf, type StoreBytes } from './stores.ts';
import { subjectName } from './subject-name.ts';

export interface TlsContext {
  readonly secureContext: SecureContext;
  /** The options of `secureContext`. */
  readonly secureOptions: SecureContextOptions;
  readonly clientAuth: 'required' | 'requested' | 'none';
  readonly principalRules: PrincipalRules;
  readonly verifiesHost: boolean;
  /** The name that the certificate of a server must have. Undefined: the host of the connection. */
  readonly serverName: string | undefined;
  readonly certificates: readonly CertificateInUse[];
  /** The trusted certificates that share their name with another one. Empty without Node's internals: OpenSSL alone decides then. */
  readonly namesakes: readonly X509Certificate[];
}

const inUse = (
  store: CertificateInUse['store'],
  certificates: readonly X509Certificate[] = [],
): CertificateInUse[] =>
  certificates.map((one) => ({
    store,
    subject: about(`a certificate of the ${store} cannot be read`, () => subjectName(one)),
    expiresAt: one.validToDate.getTime() as WallMs,
  }));

function clientAuthOf(settings: SecuritySettings, hasTruststore: boolean): TlsContext['clientAuth'] {
  const clientAuth = settingOf(settings, 'ssl.client.auth') ?? 'none';
  if (clientAuth === 'none') return clientAuth;
  // Otherwise every certificate of a public authority would be accepted.
  if (!hasTruststore)
    throw new TlsError('ssl.client.auth needs ssl.truststore.location or ssl.truststore.certificates');
  return clientAuth === 'requested' ? clientAuth : 'required';
}

function loadContext(
  { side, listener, logger }: TlsOptions,
  settings: SecuritySettings,
  bytes: StoreBytes,
): TlsContext {
  const isServer = side === 'server';
  const identity = loadIdentity(settings, bytes);
  if (isServer && identity === undefined)
    throw new TlsError('TLS needs ssl.keystore.location or ssl.keystore.key');
  const trusted = loadTrusted(settings, bytes);
  const algorithms = algorithmOptions(settings);
  const suites = unknownSuites(settings);
  if (suites.length > 0) logger?.warn('unknown cipher suites are ignored', { listener, suites });
  const unusable = 'the keystore or truststore cannot be used';
  const secureOptions = about(
    unusable,
    (): SecureContextOptions => ({
      ...algorithms,
      ...(!isServer && settings.get('ssl.protocol')?.trim() === 'TLSv1.2' && { maxVersion: 'TLSv1.2' }),
      ...(identity && {
        key: identity.key.export({ format: 'pem', type: 'pkcs8' }),
        cert: identity.chain.join(''),
      }),
      // As in Java, each certificate of the truststore is trusted, also one that is not a root.
      ...(trusted && { ca: trusted.map(String), allowPartialTrustChain: true }),
      honorCipherOrder: true,
      dhparam: 'auto',
      // A resumed session would outlive its certificate. A renegotiation could change the identity of a connection.
      secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
    }),
  );
  const rules = settingOf(settings, 'ssl.principal.mapping.rules') ?? 'DEFAULT';
  return {
    secureContext: about(unusable, () => createSecureContext(secureOptions)),
    secureOptions,
    clientAuth: isServer ? clientAuthOf(settings, trusted !== undefined) : 'none',
    principalRules: about('ssl.principal.mapping.rules', () => parsePrincipalRules(rules)),
    verifiesHost: settings.get('ssl.endpoint.identification.algorithm')?.trim() !== '',
    serverName: settingOf(settings, 'ssl.server.name'),
    certificates: [...inUse('keystore', identity?.chain), ...inUse('truststore', trusted)],
    namesakes: mayUseNodeInternals ? namesakesIn(trusted ?? []) : [],
  };
}

function fingerprintOf(settings: SecuritySettings, bytes: StoreBytes): string {
  const digest = createHash('sha256').update(
    JSON.stringify([...settings].filter(([name]) => name.startsWith('ssl.'))),
  );
  for (const content of bytes.values()) digest.update(`${content.length}:`).update(content);
  return digest.digest('hex');
}

export class TlsContexts {
  readonly #options: TlsOptions;
  #context: TlsContext;
  /** Identifies the settings and files of the last attempt to load, also if it has failed. */
  #fingerprint: string;
  /** The last error that was logged. */
  #problem: string | undefined;

  /** Throws TlsError. */
  constructor(options: TlsOptions) {
    this.#options = options;
    const { listener } = options;
    const settings = options.settings();
    try {
      const bytes = readStoreBytes(settings);
      this.#context = loadContext(options, settings, bytes);
      this.#fingerprint = fingerprintOf(settings, bytes);
    } catch (error) {
      throw error instanceof TlsError && listener !== undefined
        ? new TlsError(`listener ${listener}: ${error.message}`)
        : error;
    }
  }

  /** Returns the context for a new connection. */
  current(): TlsContext {
    const { side, listener, logger } = this.#options;
    const settings = this.#options.settings();
    try {
      const bytes = readStoreBytes(settings);
      const fingerprint = fingerprintOf(settings, bytes);
      if (fingerprint === this.#fingerprint) return this.#context;
      this.#fingerprint = fingerprint;
      this.#context = loadContext(this.#options, settings, bytes);
      this.#problem = undefined;
      logger?.info('certificates reloaded', {
        listener,
        side,
        subject: this.#context.certificates[0]?.subject,
      });
    } catch (error) {
      // Any error of a parser must leave the listener working.
      const { message: reason } = error as Error;
      if (reason !== this.#problem)
        logger?.warn('new certificates are invalid: the old ones stay in use', { listener, reason });
      this.#problem = reason;
    }
    return this.#context;
  }
}
