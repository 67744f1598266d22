/** Random secrets and X.509 certificates, as a port. Certificates and keys are PEM texts; keys are in PKCS #8. */
import type { WallMs } from '../../common/base/brand.ts';

export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

/** The content of a certificate. */
export interface CertificateRequest {
  readonly commonName: string;
  readonly organization?: string;
  /** Host names, IP addresses and URIs. */
  readonly alternativeNames: readonly string[];
  readonly usages: readonly ('authority' | 'server' | 'client')[];
  readonly validFrom: WallMs;
  readonly validUntil: WallMs;
}

export interface CertificateFacts {
  readonly commonName: string;
  readonly validFrom: WallMs;
  readonly validUntil: WallMs;
  /** True if it has this host name, IP address or URI. */
  hasName(name: string): boolean;
  isSignedBy(authority: string): boolean;
}

export interface OperatorCryptography {
  /** Returns 256 random bits as 43 characters of base64url. */
  randomText(): string;
  /** Creates a key and its certificate. Without an authority, the certificate is self-signed. */
  issue(request: CertificateRequest, authority?: KeyPair): Promise<KeyPair>;
  /** Returns undefined if a text is invalid, or if the key belongs to another certificate. */
  inspect(pair: KeyPair): CertificateFacts | undefined;
  /** Returns only the certificates of a text, which may also have a key. Undefined if it has none, or an invalid one. */
  certificatesIn(text: string): string | undefined;
  /** True if a certificate of the chain is one of the authorities, or is signed by one. */
  leadsTo(chain: string, authorities: string): boolean;
  /** False if a TLS server cannot use the pair, for example because its key is too short. */
  canServe(pair: KeyPair): boolean;
}
