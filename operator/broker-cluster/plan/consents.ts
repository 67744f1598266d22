/**
 * The values with which the annotations `begin-anew` and `restore-from-bucket` answer one loss. A value is used up as soon as a broker has
 * data of the cluster, and the next loss needs another one. So an annotation that stays on the resource, or that Git sets again, does nothing.
 *
 * The operator may not remove an annotation of a BrokerCluster. It stores the used value wherever it stores the cluster id: in the status,
 * on the StatefulSets and on the claims. Any of them can be lost with the volumes.
 */
import { beginAnewAnnotation, restoreAnnotation } from '../../api/v1alpha1/group.ts';
import type { KubeObject } from '../../runtime/kubernetes.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { fingerprintOf } from '../objects/fingerprint.ts';
import { beganAnewAnnotation, restoredAnnotation } from '../objects/names.ts';

/** For each annotation of the user, the annotation of StatefulSets and claims that has its used value. */
export const usedMarks: Readonly<Record<string, string>> = {
  [beginAnewAnnotation]: beganAnewAnnotation,
  [restoreAnnotation]: restoredAnnotation,
};

export interface Consent {
  /** The last value that is used up. */
  readonly used: string | undefined;
  /** The value that answers the present loss, or the next one. */
  readonly next: string;
  /** The annotation has the value `next`. */
  readonly isGiven: boolean;
}

function usedValues({ status }: BrokerCluster, holders: readonly KubeObject[], name: string): string[] {
  const marks = holders.map(({ metadata }) => metadata.annotations?.[usedMarks[name]!]);
  return [status?.usedAnnotations?.[name], ...marks].filter((value) => value !== undefined);
}

/** The first value is the cluster id. If the cluster keeps its id, `ID.2` and `ID.3` follow. */
export function consentToBeginAnew(
  cluster: BrokerCluster,
  holders: readonly KubeObject[],
  clusterId: string,
): Consent {
  const valueOf = (number: number): string => (number === 1 ? clusterId : `${clusterId}.${number}`);
  const numbers = usedValues(cluster, holders, beginAnewAnnotation).flatMap((value) => {
    const number = value === clusterId ? 1 : Number(value.slice(clusterId.length + 1));
    return Number.isInteger(number) && valueOf(number) === value ? [number] : [];
  });
  const last = Math.max(0, ...numbers);
  const next = valueOf(last + 1);
  const isGiven = cluster.metadata.annotations?.[beginAnewAnnotation] === next;
  return { used: last === 0 ? undefined : valueOf(last), next, isGiven };
}

/** Each value depends on the one before, and on the uid of the resource. */
export function consentToRestore(cluster: BrokerCluster, holders: readonly KubeObject[]): Consent {
  const asked = cluster.metadata.annotations?.[restoreAnnotation];
  const values = usedValues(cluster, holders, restoreAnnotation);
  // The holders get a new value one after the other.
  const used = values.find((value) => value === asked) ?? values[0];
  const next = fingerprintOf([cluster.metadata.uid, used ?? '']);
  return { used, next, isGiven: asked === next };
}
