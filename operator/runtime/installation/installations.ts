/**
 * Decides which installation of the operator reconciles a namespace: the oldest one that watches it. The Lease identifies an
 * installation. It exists until the uninstall, also while no operator runs. So an upgrade or an outage of one operator does not
 * move its namespaces to another one.
 */
import { installationLabel, namespacesAnnotation } from '../../api/v1alpha1/group.ts';
import { type KubeObject, keyOf, keyText, type ObjectKey } from '../kubernetes.ts';

export interface Installation {
  readonly lease: ObjectKey;
  /** RFC 3339 in UTC, as the API server writes it. Alphabetical order is chronological order. */
  readonly created: string;
  /** Watched namespaces; empty means all. */
  readonly namespaces: readonly string[];
}

/**
 * Returns the installations, oldest first; those of the same second are sorted by name. Leases without the installation label are
 * skipped.
 */
export function installationsOf(leases: readonly KubeObject[]): readonly Installation[] {
  const order = ({ created, lease }: Installation): string => `${created} ${keyText(lease)}`;
  return leases
    .filter(({ metadata }) => metadata.labels?.[installationLabel] !== undefined)
    .map((lease) => ({
      lease: keyOf(lease),
      created: lease.metadata.creationTimestamp ?? '',
      namespaces: (lease.metadata.annotations?.[namespacesAnnotation] ?? '').split(',').filter(Boolean),
    }))
    .toSorted((left, right) => (order(left) < order(right) ? -1 : 1));
}

/** Returns the other installation that reconciles `namespace`. Undefined if the installation with the Lease `own` does, or none. */
export function otherOwnerOf(
  namespace: string,
  own: ObjectKey,
  installations: readonly Installation[],
): Installation | undefined {
  const owner = installations.find(
    ({ namespaces }) => namespaces.length === 0 || namespaces.includes(namespace),
  );
  return owner === undefined || keyText(owner.lease) === keyText(own) ? undefined : owner;
}

/** Names an installation in messages. */
export const installationWords = ({ namespace, name }: ObjectKey): string =>
  `the operator in namespace ${namespace} (Lease ${name})`;
