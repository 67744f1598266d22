/** The Lease object (coordination.k8s.io/v1) for leader election: how a candidate acquires, renews and releases it. */
import type { WallMs } from '../../common/base/brand.ts';
import { installationLabel, namespacesAnnotation } from '../api/v1alpha1/group.ts';
import type { KubeObject, ObjectKey, ObjectMeta } from '../runtime/kubernetes.ts';
import { rfc3339Micro } from '../runtime/rfc3339.ts';
import { leases } from '../runtime/resources.ts';

export interface LeaseSpec {
  /** Empty or missing: nobody holds the lease. */
  readonly holderIdentity?: string;
  readonly leaseDurationSeconds?: number;
  readonly acquireTime?: string;
  readonly renewTime?: string;
  /** Number of holder changes. */
  readonly leaseTransitions?: number;
}

export interface Lease extends KubeObject {
  readonly spec?: LeaseSpec;
}

export interface Claim {
  readonly identity: string;
  readonly durationMs: number;
  readonly now: WallMs;
  /**
   * Namespaces that the new holder watches; empty means all. Omitted in a renewal: an upgrade of the chart may have changed the
   * annotation since.
   */
  readonly namespaces?: readonly string[];
}

export const holderOf = ({ spec }: Lease): string => spec?.holderIdentity ?? '';

/** Adds the label and annotation from which other installations read the watched namespaces. */
const described = (metadata: ObjectMeta, namespaces: readonly string[]): ObjectMeta => ({
  ...metadata,
  labels: { ...metadata.labels, [installationLabel]: '' },
  annotations: { ...metadata.annotations, [namespacesAnnotation]: namespaces.join(',') },
});

/** Returns the lease as acquired or renewed by `identity`. */
export function claimed(lease: Lease, { identity, durationMs, now, namespaces }: Claim): Lease {
  const { spec = {}, metadata } = lease;
  const time = rfc3339Micro(now);
  const isNew = holderOf(lease) !== identity;
  const transitions = spec.leaseTransitions ?? 0;
  return {
    ...lease,
    metadata: namespaces === undefined ? metadata : described(metadata, namespaces),
    spec: {
      holderIdentity: identity,
      leaseDurationSeconds: Math.ceil(durationMs / 1000),
      acquireTime: isNew ? time : (spec.acquireTime ?? time),
      renewTime: time,
      leaseTransitions: isNew && spec.renewTime !== undefined ? transitions + 1 : transitions,
    },
  };
}

/** Returns the lease without a holder, so that the next operator can acquire it at once. */
export function released(lease: Lease, now: WallMs): Lease {
  return {
    ...lease,
    spec: { ...lease.spec, holderIdentity: '', leaseDurationSeconds: 1, renewTime: rfc3339Micro(now) },
  };
}

export const emptyLease = ({ namespace, name }: ObjectKey): Lease => ({
  apiVersion: leases.apiVersion,
  kind: leases.kind,
  metadata: { namespace, name },
});
