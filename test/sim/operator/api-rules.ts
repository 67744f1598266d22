/**
 * Rules by which the simulated API server rejects updates of Kubernetes' built-in kinds, as far as the controllers depend on them: changes of immutable
 * fields, and claims that shrink. The rules for our own kinds are in admission.ts. Pure; a rejection is returned as its message.
 */
import { isDeepStrictEqual } from 'node:util';

import type { PersistentVolumeClaim } from '../../../operator/broker-cluster/objects/objects.ts';
import type { KubeObject } from '../../../operator/runtime/kubernetes.ts';

/** The mutable fields of each kind's spec. In kinds that are not listed, all fields are mutable. */
const changeable: Readonly<Record<string, readonly string[]>> = {
  StatefulSet: [
    'replicas',
    'ordinals',
    'template',
    'updateStrategy',
    'revisionHistoryLimit',
    'persistentVolumeClaimRetentionPolicy',
    'minReadySeconds',
  ],
  PersistentVolumeClaim: ['resources', 'volumeName', 'volumeAttributesClassName'],
};

type Spec = Readonly<Record<string, unknown>>;

const specOf = (object: KubeObject): Spec => (object as { readonly spec?: Spec }).spec ?? {};

const suffixes: Readonly<Record<string, number>> = {
  '': 1,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
};

/** Parses a Kubernetes quantity. Supports the suffixes that tests use. */
export function bytesOf(quantity: unknown): number {
  const [, digits = '0', suffix = ''] = /^([0-9.]+)([kMGT]i?|Ki)?$/.exec(String(quantity)) ?? [];
  return Number(digits) * (suffixes[suffix] ?? Number.NaN);
}

const requestOf = (spec: Spec): number =>
  bytesOf((spec['resources'] as { readonly requests?: { readonly storage?: unknown } })?.requests?.storage);

/** The message of the Invalid error; undefined if the update is accepted. */
export function changeProblem(before: KubeObject, after: KubeObject): string | undefined {
  const allowed = changeable[before.kind];
  if (allowed === undefined) return undefined;
  const old = specOf(before);
  const wanted = specOf(after);
  const changed = [...new Set([...Object.keys(old), ...Object.keys(wanted)])].filter(
    (field) => !isDeepStrictEqual(old[field], wanted[field]),
  );
  const fixed = changed.filter((field) => !allowed.includes(field));
  if (fixed.length > 0) {
    return `${before.kind} "${before.metadata.name}" is invalid: spec: Forbidden: updates to ${fixed.join(', ')} are forbidden`;
  }
  if (before.kind !== 'PersistentVolumeClaim' || requestOf(wanted) >= requestOf(old)) return undefined;
  const capacity = (before as PersistentVolumeClaim).status?.capacity?.['storage'];
  if (capacity === undefined || requestOf(wanted) <= bytesOf(capacity)) {
    return `PersistentVolumeClaim "${before.metadata.name}" is invalid: spec.resources.requests.storage: Forbidden: field can not be less than status.capacity`;
  }
  return undefined;
}
