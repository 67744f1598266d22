/**
 * Creates the authorities of a cluster, and replaces them without downtime: on request, or two years before they expire.
 *
 * 1. `Trusting`: new authorities are trusted, and the old ones still sign.
 * 2. `Signing`: the new ones sign, and the old ones are still trusted.
 *
 * Each phase lasts for `authorityOverlapSeconds`, in which clients must load their new files. It ends only when a handshake with each
 * broker proves that the broker has loaded its own.
 */
import { replaceAuthorityAnnotation } from '../../api/v1alpha1/group.ts';
import { overlapSecondsDefault } from '../../api/v1alpha1/security.ts';
import {
  type Authorities,
  dayMs,
  type Generation,
  type Issuing,
  keptCertificate,
  type Subject,
  trustedOf,
  validity,
} from '../../runtime/authority.ts';
import type { KeyPair } from '../../runtime/cryptography.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { parseRfc3339, rfc3339 } from '../../runtime/rfc3339.ts';
import type { TlsIdentity } from '../broker-admin.ts';
import * as names from '../objects/names.ts';

const authorityLifeMs = 3650 * dayMs;
const replacedBeforeMs = 730 * dayMs;

const operatorSubject: Subject = {
  commonName: names.operatorSubject,
  organization: names.organization,
  alternativeNames: [],
  usages: ['client'],
};

export interface ReplacementDependencies extends Issuing {
  /** Resolves with true if all brokers complete a handshake with a client that has this identity. */
  allAccept(identity: TlsIdentity): Promise<boolean>;
}

async function newGeneration({ cryptography, clock }: Issuing): Promise<Generation> {
  // Clients look up an authority by its name, so two generations must not share one.
  const id = cryptography.randomText().replaceAll(/[-_]/g, '').slice(0, 8);
  const create = (kind: keyof Generation): Promise<KeyPair> =>
    cryptography.issue({
      commonName: `Caudal ${kind} authority ${id}`,
      alternativeNames: [],
      usages: ['authority'],
      ...validity(clock.wall(), authorityLifeMs),
    });
  return { cluster: await create('cluster'), clients: await create('clients') };
}

async function nextPhase(
  deps: ReplacementDependencies,
  { metadata, spec }: BrokerCluster,
  present: Authorities | undefined,
): Promise<Authorities> {
  const now = deps.clock.wall();
  const since = rfc3339(now);
  const request = metadata.annotations?.[replaceAuthorityAnnotation] ?? '';
  const facts = present && deps.cryptography.inspect(present.current.cluster);
  if (present === undefined || facts === undefined)
    return { current: await newGeneration(deps), since, request };
  const { current, next, previous } = present;
  if (next === undefined && previous === undefined) {
    const isDue =
      (request !== '' && request !== present.request) || facts.validUntil - now < replacedBeforeMs;
    return isDue ? { ...present, next: await newGeneration(deps), since, request } : present;
  }
  const overlapMs = 1000 * (spec.security?.authorityOverlapSeconds ?? overlapSecondsDefault);
  if (now - (parseRfc3339(present.since) ?? 0) < overlapMs) return present;
  const after: Authorities =
    next === undefined
      ? { ...present, previous: undefined, since }
      : { ...present, current: next, next: undefined, previous: current, since };
  // The handshakes use the certificate and the trust that the operator would have in the next phase.
  const { operator } = await withOperator(deps, after);
  const isSafe = await deps.allAccept({ ...operator, trusted: trustedOf(after, 'cluster') });
  return isSafe ? { ...after, operator } : present;
}

const withOperator = async (
  deps: Issuing,
  authorities: Authorities,
): Promise<Authorities & { operator: KeyPair }> => ({
  ...authorities,
  operator: await keptCertificate(deps, operatorSubject, {
    authority: authorities.current.cluster,
    present: authorities.operator,
  }),
});

/** Returns the authorities that the cluster should have now. */
export const wantedAuthorities = async (
  deps: ReplacementDependencies,
  cluster: BrokerCluster,
  present: Authorities | undefined,
): Promise<Authorities> => withOperator(deps, await nextPhase(deps, cluster, present));
