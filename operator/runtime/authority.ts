/**
 * The certificate authorities that the operator keeps for a cluster, in one Secret that no pod mounts.
 *
 * - The cluster authority signs the certificates of brokers, listeners and the operator.
 * - The clients authority signs those of Users. The ports between brokers do not trust it, so no User can pass as a broker.
 *
 * Both are replaced together. During a replacement there are two generations: `current` signs, and the other one is only trusted.
 */
import { wallMs, type WallMs } from '../../common/base/brand.ts';
import type { Clock } from '../../common/port/clock.ts';
import type { StringMap } from '../api/schema.ts';
import type { CertificateRequest, KeyPair, OperatorCryptography } from './cryptography.ts';
import { keyOf, type Kubernetes, type ObjectKey } from './kubernetes.ts';
import { type BrokerCluster, secrets } from './resources.ts';
import { type Secret, textsOf } from './secrets.ts';

export interface Generation {
  readonly cluster: KeyPair;
  readonly clients: KeyPair;
}

export interface Authorities {
  readonly current: Generation;
  /** Trusted already, but it does not sign yet. */
  readonly next?: Generation | undefined;
  /** It no longer signs, but is still trusted. */
  readonly previous?: Generation | undefined;
  /** The client certificate of the operator. */
  readonly operator?: KeyPair | undefined;
  /** Start of the present phase of a replacement, in RFC 3339 format. */
  readonly since: string;
  /** The value of the annotation that `current` or `next` was created for. */
  readonly request: string;
}

export const authorityKey = ({ namespace, name }: ObjectKey): ObjectKey => ({
  namespace,
  name: `${name}-authorities`,
});

const generations = ['current', 'next', 'previous'] as const;

/** Returns the texts `NAME.crt` and `NAME.key`. */
export function pairIn(texts: StringMap, name: string): KeyPair | undefined {
  const certificate = texts[`${name}.crt`];
  const key = texts[`${name}.key`];
  return certificate === undefined || key === undefined ? undefined : { certificate, key };
}

export const pairTexts = (name: string, pair: KeyPair | undefined): StringMap =>
  pair === undefined ? {} : { [`${name}.crt`]: pair.certificate, [`${name}.key`]: pair.key };

/** Returns undefined if the Secret is missing or incomplete. */
export function authoritiesIn(secret: Secret | undefined): Authorities | undefined {
  const texts = textsOf(secret);
  const [current, next, previous] = generations.map((name): Generation | undefined => {
    const cluster = pairIn(texts, `${name}-cluster`);
    const clients = pairIn(texts, `${name}-clients`);
    return cluster && clients && { cluster, clients };
  });
  const { since = '', request = '' } = texts;
  return current && { current, next, previous, operator: pairIn(texts, 'operator'), since, request };
}

export function authorityTexts(authorities: Authorities): StringMap {
  const { operator, since, request } = authorities;
  const pairs = generations.flatMap((name) => [
    ...Object.entries(pairTexts(`${name}-cluster`, authorities[name]?.cluster)),
    ...Object.entries(pairTexts(`${name}-clients`, authorities[name]?.clients)),
  ]);
  return { ...Object.fromEntries(pairs), ...pairTexts('operator', operator), since, request };
}

/** The certificates of all generations of one authority, the oldest first. */
export const trustedOf = ({ previous, current, next }: Authorities, which: keyof Generation): string =>
  [previous, current, next].map((generation) => generation?.[which].certificate ?? '').join('');

export const dayMs = 86_400_000;
/** A client that keeps its key store until it restarts has a third of this time for that. */
const certificateLifeMs = 365 * dayMs;
/** Other machines may have a clock that is late. */
const clockSkewMs = 3_600_000;

export interface Issuing {
  readonly cryptography: OperatorCryptography;
  readonly clock: Clock;
}

export type Subject = Omit<CertificateRequest, 'validFrom' | 'validUntil'>;

export const validity = (
  now: WallMs,
  lifeMs: number,
): Pick<CertificateRequest, 'validFrom' | 'validUntil'> => ({
  validFrom: wallMs(now - clockSkewMs),
  validUntil: wallMs(now + lifeMs),
});

/** Returns `present` while it has the names of `subject`, is signed by `authority`, and has a third of its life left. Else a new pair. */
export async function keptCertificate(
  { cryptography, clock }: Issuing,
  subject: Subject,
  { authority, present }: { readonly authority: KeyPair; readonly present: KeyPair | undefined },
): Promise<KeyPair> {
  const now = clock.wall();
  const facts = present && cryptography.inspect(present);
  const isGood =
    facts?.commonName === subject.commonName &&
    subject.alternativeNames.every((name) => facts.hasName(name)) &&
    facts.isSignedBy(authority.certificate) &&
    facts.validUntil - now > certificateLifeMs / 3;
  if (present !== undefined && isGood) return present;
  return cryptography.issue({ ...subject, ...validity(now, certificateLifeMs) }, authority);
}

export interface ClientSubject {
  readonly name: string;
  readonly uri?: string;
  readonly present?: KeyPair | undefined;
}

/** Keeps the certificate of a client, as `keptCertificate` does. Returns undefined while the cluster has no authority. */
export async function clientCertificate(
  deps: Issuing & { readonly kubernetes: Kubernetes },
  cluster: BrokerCluster,
  { name, uri, present }: ClientSubject,
): Promise<KeyPair | undefined> {
  const authorities = authoritiesIn(await deps.kubernetes.get<Secret>(secrets, authorityKey(keyOf(cluster))));
  if (authorities === undefined) return undefined;
  const subject: Subject = {
    commonName: name,
    alternativeNames: uri === undefined ? [] : [uri],
    usages: ['client'],
  };
  return keptCertificate(deps, subject, { authority: authorities.current.clients, present });
}
