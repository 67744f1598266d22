/**
 * Checks the certificates and authorities that the user gives to listeners, and copies them into the Secret that the brokers mount:
 *
 * - `listener-NAME.crt`, `listener-NAME.key`: the server certificate. `listener-NAME-ca.crt` has the authorities that clients must trust.
 * - `listener-NAME-given.crt`: the user's authorities for clients. `listener-NAME-clients.crt` also has those of Users.
 *
 * Invariants: each file that the settings name exists, and a wrong or missing Secret never replaces a file that works. So brokers can
 * always start. A listener begins with the common certificate.
 */
import type { StringMap } from '../../api/schema.ts';
import {
  authoritiesLengthMax,
  type CertificateSecretRef,
  type ClientCaSecretRef,
  type ListenerSpec,
} from '../../api/v1alpha1/listener.ts';
import { type Issuing, pairIn, pairTexts } from '../../runtime/authority.ts';
import type { KeyPair } from '../../runtime/cryptography.ts';
import { keyOf, type Kubernetes } from '../../runtime/kubernetes.ts';
import { type BrokerCluster, secrets } from '../../runtime/resources.ts';
import { rfc3339 } from '../../runtime/rfc3339.ts';
import { type Secret, textsOf } from '../../runtime/secrets.ts';
import { stalled, type Summary } from '../../runtime/summary.ts';
import type { TlsIdentity } from '../broker-admin.ts';
import { listenerFile } from '../objects/names.ts';
import { type Places, requiredNames, trustedIn } from './broker-certificates.ts';

interface SecretReading extends Issuing {
  readonly kubernetes: Kubernetes;
}

export interface OwnSources {
  readonly cluster: BrokerCluster;
  readonly places: Places;
  /** The files that the brokers have now. */
  readonly present: StringMap;
  /** The files of broker-certificates.ts. */
  readonly common: StringMap;
}

export interface OwnCertificates {
  readonly files: StringMap;
  /** The authorities that clients must trust, by the name of the listener. */
  readonly trust: ReadonlyMap<string, string>;
  readonly problem: Summary | undefined;
}

interface CheckedValue<T> {
  readonly value: T;
  /** Completes a sentence that begins with the name of the Secret. */
  readonly flaw?: string;
}

const missingSecret = 'does not exist';
const shownNamesMax = 5;

export const listenerFilesIn = (files: StringMap): StringMap =>
  Object.fromEntries(Object.entries(files).filter(([name]) => name.startsWith(listenerFile(''))));

async function readTexts(
  { kubernetes }: SecretReading,
  cluster: BrokerCluster,
  name: string,
): Promise<ReadonlyMap<string, string> | undefined> {
  const secret = await kubernetes.get<Secret>(secrets, { ...keyOf(cluster), name });
  return secret && new Map(Object.entries(textsOf(secret)));
}

function certificatesAt(
  { cryptography }: Issuing,
  texts: ReadonlyMap<string, string>,
  key: string,
): CheckedValue<string> {
  const value = cryptography.certificatesIn(texts.get(key) ?? '');
  if (value === undefined)
    return { value: '', flaw: `has no valid certificates in PEM under the key ${key}` };
  if (value.length <= authoritiesLengthMax) return { value };
  return {
    value: '',
    flaw: `has more than ${authoritiesLengthMax} bytes of certificates under the key ${key}`,
  };
}

/** Returns the flaw if no client could use the certificate. */
function identityIn(
  deps: Issuing,
  texts: ReadonlyMap<string, string>,
  ref: CertificateSecretRef,
): TlsIdentity | string {
  const { cryptography, clock } = deps;
  const chain = certificatesAt(deps, texts, ref.certificate);
  const trusted = texts.get('ca.crt') ? certificatesAt(deps, texts, 'ca.crt') : undefined;
  const flaw = chain.flaw ?? trusted?.flaw;
  if (flaw !== undefined) return flaw;
  const pair = { certificate: chain.value, key: texts.get(ref.key) ?? '' };
  const facts = cryptography.inspect(pair);
  if (facts === undefined)
    return `lacks the private key of its first certificate under the key ${ref.key}, in PEM and without a password`;
  if (!cryptography.canServe(pair)) return 'has a key or a signature that is too weak for TLS';
  if (trusted !== undefined && !cryptography.leadsTo(chain.value, trusted.value))
    return `has no authority of its certificate under the key ca.crt, or lacks an intermediate one under the key ${ref.certificate}`;
  if (facts.validUntil <= clock.wall())
    return `has a certificate that expired at ${rfc3339(facts.validUntil)}`;
  if (facts.validFrom > clock.wall())
    return `has a certificate that is not valid before ${rfc3339(facts.validFrom)}`;
  return { ...pair, trusted: trusted?.value ?? '' };
}

/** Returns the hosts at which clients would reject the certificate. */
function uncovered(
  { cryptography, clock }: Issuing,
  pair: KeyPair,
  hosts: readonly string[],
): readonly string[] {
  const facts = cryptography.inspect(pair);
  if (facts === undefined || facts.validUntil <= clock.wall()) return hosts;
  return hosts.filter((host) => !facts.hasName(host) && !facts.hasName(host.replace(/^[^.]+\./, '*.')));
}

async function serverIdentity(
  deps: SecretReading,
  { cluster, places, present, common }: OwnSources,
  listener: ListenerSpec,
  ref: CertificateSecretRef,
): Promise<CheckedValue<TlsIdentity>> {
  const file = listenerFile(listener.name);
  const copied = pairIn(present, file);
  const inUse = copied
    ? { ...copied, trusted: present[`${file}-ca.crt`] ?? '' }
    : { ...pairIn(common, 'listeners')!, trusted: trustedIn(common) };
  const texts = await readTexts(deps, cluster, ref.name);
  const given = texts === undefined ? missingSecret : identityIn(deps, texts, ref);
  if (typeof given === 'string') return { value: inUse, flaw: given };
  const hosts = requiredNames(cluster, listener, places).map((host) => host.toLowerCase());
  const missing = uncovered(deps, given, hosts);
  if (missing.length === 0) return { value: given };
  // A name that both certificates lack, such as that of a new broker, must not hold up a renewal.
  const isWorse = uncovered(deps, inUse, missing).length < missing.length;
  return {
    value: isWorse ? inUse : given,
    flaw: `has a certificate that is not valid for ${missing.slice(0, shownNamesMax).join(', ')}`,
  };
}

async function clientAuthorities(
  deps: SecretReading,
  cluster: BrokerCluster,
  { name, key }: ClientCaSecretRef,
): Promise<CheckedValue<string>> {
  const texts = await readTexts(deps, cluster, name);
  return texts === undefined ? { value: '', flaw: missingSecret } : certificatesAt(deps, texts, key);
}

/** Reads the Secrets each time, because no watch reports a renewal. Rejects with KubeError. */
export async function ownCertificates(deps: SecretReading, sources: OwnSources): Promise<OwnCertificates> {
  const { cluster, present, common } = sources;
  const files: Record<string, string> = {};
  const trust = new Map<string, string>();
  const flaws: string[] = [];
  for (const listener of cluster.spec.listeners) {
    const { name, certificateSecretRef: server, clientCaSecretRef: clients } = listener;
    const file = listenerFile(name);
    if (server !== undefined) {
      const { value, flaw } = await serverIdentity(deps, sources, listener, server);
      Object.assign(files, pairTexts(file, value), { [`${file}-ca.crt`]: value.trusted });
      trust.set(name, value.trusted);
      if (flaw !== undefined) flaws.push(`Secret ${server.name} of listener ${name} ${flaw}.`);
    }
    if (clients !== undefined) {
      const { value, flaw } = await clientAuthorities(deps, cluster, clients);
      const given = flaw === undefined ? value : (present[`${file}-given.crt`] ?? '');
      files[`${file}-given.crt`] = given;
      files[`${file}-clients.crt`] = given + (common['clients-ca.crt'] ?? '');
      if (flaw !== undefined) flaws.push(`Secret ${clients.name} of listener ${name} ${flaw}.`);
    }
  }
  const message = `${flaws.join(' ')} Create or correct the Secret. Until then, the listener keeps its last usable certificates.`;
  return { files, trust, problem: flaws.length === 0 ? undefined : stalled('InvalidCertificate', message) };
}
