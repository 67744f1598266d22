/**
 * Keeps the Secrets of a cluster: admin tokens, and with security also authorities and certificates. It runs before the plan, since pods
 * cannot start without them. An authority is stored before anything that it has signed.
 *
 * No watch reports changes of these objects. They are read in each reconciliation of a cluster that is not ready, else every five minutes.
 */
import type { StringMap } from '../../api/schema.ts';
import type { SecurityStatus } from '../../api/v1alpha1/security.ts';
import {
  type Authorities,
  authoritiesIn,
  authorityKey,
  authorityTexts,
  type Issuing,
} from '../../runtime/authority.ts';
import { conditionOf } from '../../runtime/conditions.ts';
import {
  isGone,
  KubeError,
  keyOf,
  type Kubernetes,
  type KubeObject,
  type ObjectKey,
  type ObjectMeta,
  type ResourceType,
} from '../../runtime/kubernetes.ts';
import type { ObjectCache } from '../../runtime/object-cache.ts';
import { type BrokerCluster, certificates, secrets } from '../../runtime/resources.ts';
import { refreshMounts, type Secret, secretWith, textsOf } from '../../runtime/secrets.ts';
import { stalled, type Summary, working } from '../../runtime/summary.ts';
import { tokenTexts } from './admin-tokens.ts';
import { asRefusal } from '../applying.ts';
import { wantedAuthorities } from './authority-replacement.ts';
import type { BrokerAdmin, TlsIdentity } from '../broker-admin.ts';
import { certificateFiles, listenerNames, trustedIn } from './broker-certificates.ts';
import { type Certificate, certificateFor, type Issued, issuedIn } from './cert-manager.ts';
import { listenerFilesIn, ownCertificates } from './own-certificates.ts';
import { nameTaken, objectsRefused } from '../status/cluster-summary.ts';
import { differs, withFingerprint } from '../plan/drift.ts';
import { addressOf } from '../fact-gathering.ts';
import type { GatheredFacts, KeptSecrets } from '../facts.ts';
import { fingerprintOf } from '../objects/fingerprint.ts';
import * as names from '../objects/names.ts';
import { isForeign, isOwned, kindAndName } from '../ownership.ts';

export interface KeeperDependencies extends Issuing {
  readonly kubernetes: Kubernetes;
  readonly cache: ObjectCache;
  readonly admin: BrokerAdmin;
}

/** A little less than the interval of reconciliations without a change. */
const steadyAgeMs = 290_000;
/** Annotation of the Secret with the certificates: the cluster has a Certificate of cert-manager. */
const issuerAnnotation = 'caudal.dev/issuer';

/** The reason why the Secrets cannot be kept now. */
class Obstacle extends Error {
  readonly summary: Summary;
  constructor(summary: Summary) {
    super(summary.message);
    this.summary = summary;
  }
}

function trustOf(
  { current, next, previous }: Authorities,
  files: StringMap,
): NonNullable<KeptSecrets['trust']> {
  const replacement: SecurityStatus['replacement'] = next ? 'Trusting' : previous && 'Signing';
  return {
    trustedCertificates: trustedIn(files),
    authority: fingerprintOf(current.clients.certificate),
    ...(replacement === undefined ? {} : { replacement }),
  };
}

/** The work of one reconciliation. */
class SecretKeeper {
  readonly #deps: KeeperDependencies;
  readonly #cluster: BrokerCluster;
  readonly #facts: GatheredFacts;
  readonly #ageMsMax: number;

  constructor(deps: KeeperDependencies, cluster: BrokerCluster, facts: GatheredFacts) {
    this.#deps = deps;
    this.#cluster = cluster;
    this.#facts = facts;
    const { metadata, status } = cluster;
    const isReady = conditionOf(status?.conditions, 'Ready')?.status === 'True';
    this.#ageMsMax = isReady && status?.observedGeneration === metadata.generation ? steadyAgeMs : 0;
  }

  async keep(): Promise<KeptSecrets> {
    const cluster = this.#cluster;
    const key = keyOf(cluster);
    const tokens = await this.#own<Secret>(secrets, names.tokensKey(key));
    // A paused cluster still needs its Secrets in the cache, for the identity of the operator.
    if (!cluster.spec.paused) {
      const texts = tokenTexts(this.#deps.cryptography, textsOf(tokens));
      if (await this.#writeSecret(tokens, names.tokensKey(key), texts)) await this.#refreshMounts();
    }
    if (this.#facts.nodeTls === undefined) return {};
    const stored = await this.#own<Secret>(secrets, authorityKey(key));
    if (cluster.spec.paused) return {};
    const deps = { ...this.#deps, allAccept: (identity: TlsIdentity) => this.#allAccept(identity) };
    const authorities = await wantedAuthorities(deps, cluster, authoritiesIn(stored));
    await this.#writeSecret(stored, authorityKey(key), authorityTexts(authorities));
    return this.#keepCertificates(authorities);
  }

  async #keepCertificates(authorities: Authorities): Promise<KeptSecrets> {
    const cluster = this.#cluster;
    const key = names.certificatesKey(keyOf(cluster));
    const stored = await this.#own<Secret>(secrets, key);
    const hosts = listenerNames(cluster, this.#facts);
    const issued = await this.#issued(hosts);
    if (issued === undefined && stored?.metadata.annotations?.[issuerAnnotation] !== undefined)
      await this.#deleteCertificate();
    const sources = {
      cluster,
      authorities,
      present: textsOf(stored),
      listenerNames: hosts,
      issued: issued?.identity,
    };
    const common = await certificateFiles(this.#deps, sources);
    const own = await ownCertificates(this.#deps, {
      cluster,
      places: this.#facts,
      present: sources.present,
      common,
    });
    // Until the cluster is ready, a broker may start with former settings, and then needs their files.
    const former = this.#ageMsMax === steadyAgeMs ? {} : listenerFilesIn(sources.present);
    const files = { ...former, ...common, ...own.files };
    const annotations = issued === undefined ? {} : { [issuerAnnotation]: 'true' };
    if (await this.#writeSecret(stored, key, files, annotations)) await this.#refreshMounts();
    return {
      trust: trustOf(authorities, files),
      ownTrust: own.trust,
      problem: own.problem ?? issued?.problem,
    };
  }

  /** Returns undefined if the cluster needs nothing from cert-manager. Its problems do not stop the other work on the cluster. */
  async #issued(hosts: readonly string[]): Promise<Issued | undefined> {
    const issuerRef = this.#cluster.spec.security?.issuerRef;
    if (issuerRef === undefined || hosts.length === 0) return undefined;
    const key = names.issuedKey(keyOf(this.#cluster));
    try {
      const present = await this.#own<Certificate>(certificates, key);
      const certificate = await this.#write(
        certificates,
        present,
        certificateFor(this.#cluster, issuerRef, hosts),
      );
      const secret = await this.#deps.cache.get<Secret>(secrets, key, this.#ageMsMax);
      return issuedIn(this.#deps, { certificate, secret }, hosts);
    } catch (error) {
      if (error instanceof Obstacle) return { identity: 'pending', problem: error.summary };
      if (!(error instanceof KubeError && error.status === 404)) throw error;
      const message =
        'Kubernetes does not know the kind Certificate. Install cert-manager, or remove spec.security.issuerRef.';
      return { identity: 'pending', problem: stalled('NoCertManager', message) };
    }
  }

  async #deleteCertificate(): Promise<void> {
    const { cache, kubernetes } = this.#deps;
    const key = names.issuedKey(keyOf(this.#cluster));
    try {
      const present = await cache.get(certificates, key, 0);
      if (present !== undefined && !isForeign(present, this.#cluster))
        await kubernetes.delete(certificates, key);
    } catch (error) {
      if (!isGone(error)) throw error;
    }
    cache.forget(certificates, key);
  }

  async #allAccept(identity: TlsIdentity): Promise<boolean> {
    const { brokers, members } = this.#facts;
    if (this.#cluster.spec.replicas > 0 && brokers.length < members.length) return false;
    const answers = brokers.map(async ({ pod }) => {
      const address = addressOf(this.#cluster, pod);
      return address?.usesTls === true && this.#deps.admin.accepts(address, identity);
    });
    return (await Promise.all(answers)).every(Boolean);
  }

  #refreshMounts(): Promise<void> {
    return refreshMounts(
      this.#deps,
      this.#facts.brokers.map(({ pod }) => pod),
    );
  }

  /** Reads an object whose name the cluster needs. */
  async #own<T extends KubeObject>(type: ResourceType, key: ObjectKey): Promise<T | undefined> {
    const object = await orObstacle(
      `${type.kind} ${key.name}`,
      this.#deps.cache.get<T>(type, key, this.#ageMsMax),
    );
    if (object !== undefined && isForeign(object, this.#cluster))
      throw new Obstacle(nameTaken([kindAndName(object)]));
    return object;
  }

  /** A change of the owner may need the permission to delete Secrets. So an orphaned Secret is used, but stays without an owner. */
  #metadataOf(present: Secret | undefined, name: string): ObjectMeta {
    const metadata = names.metadataFor(this.#cluster, name);
    if (present === undefined || isOwned(present, this.#cluster)) return metadata;
    if (present.metadata.ownerReferences?.some(({ kind }) => kind === this.#cluster.kind) === true)
      throw new Obstacle(
        working('Creating', `The brokers start when Kubernetes has deleted the former Secret ${name}.`),
      );
    const { ownerReferences: _owners, ...withoutOwner } = metadata;
    return withoutOwner;
  }

  /** Returns true if the Secret has changed. */
  async #writeSecret(
    present: Secret | undefined,
    { name }: ObjectKey,
    texts: StringMap,
    annotations: StringMap = {},
  ): Promise<boolean> {
    const filled = Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== ''));
    const wanted = secretWith({ ...this.#metadataOf(present, name), annotations }, filled);
    const result = await this.#write(secrets, present, wanted);
    return result.metadata.resourceVersion !== present?.metadata.resourceVersion;
  }

  async #write<T extends KubeObject>(type: ResourceType, present: T | undefined, object: T): Promise<T> {
    const wanted = withFingerprint(object);
    if (present !== undefined && !differs(present, wanted)) return present;
    return orObstacle(kindAndName(wanted), this.#deps.cache.apply(type, wanted));
  }
}

async function orObstacle<T>(object: string, request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (error) {
    throw new Obstacle(objectsRefused([asRefusal(object, error)]));
  }
}

/** Rejects with KubeError if a retry may help. */
export async function keepSecrets(
  deps: KeeperDependencies,
  cluster: BrokerCluster,
  facts: GatheredFacts,
): Promise<KeptSecrets> {
  try {
    return await new SecretKeeper(deps, cluster, facts).keep();
  } catch (error) {
    if (!(error instanceof Obstacle)) throw error;
    return { obstacle: error.summary };
  }
}

/** Removes the objects of a deleted cluster from the cache. */
export function forgetSecrets(cache: ObjectCache, cluster: ObjectKey): void {
  for (const keyFor of [names.tokensKey, authorityKey, names.certificatesKey, names.issuedKey])
    cache.forget(secrets, keyFor(cluster));
  cache.forget(certificates, names.issuedKey(cluster));
}
