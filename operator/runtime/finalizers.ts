/** The finalizer that delays the deletion of a resource until its data in the brokers is cleaned up. */
import type { WallMs } from '../../common/base/brand.ts';
import { finalizer } from '../api/v1alpha1/group.ts';
import { KubeError, type Kubernetes, keyOf, type KubeObject, type ResourceType } from './kubernetes.ts';
import { parseRfc3339 } from './rfc3339.ts';

/** Default time that a deletion waits for brokers that do not answer. */
export const deletionDeadlineMsDefault = 600_000;

/**
 * Time since the deletion of a resource was requested. Without a valid deletion time it is 0, so that a deadline never passes too
 * early.
 */
export const deletingMs = ({ metadata }: KubeObject, now: WallMs): number =>
  now - (parseRfc3339(metadata.deletionTimestamp ?? '') ?? now);

export const isProtected = ({ metadata }: KubeObject): boolean =>
  metadata.finalizers?.includes(finalizer) === true;

/**
 * Adds the finalizer. Must be called before anything is created in the brokers. Returns the updated resource; rejects with Conflict
 * if `object` is stale.
 */
export async function protect<T extends KubeObject>(
  kubernetes: Kubernetes,
  type: ResourceType,
  object: T,
): Promise<T> {
  if (isProtected(object)) return object;
  return withFinalizers({ kubernetes, type, object }, [...(object.metadata.finalizers ?? []), finalizer]);
}

/**
 * Removes the finalizer, when nothing is left in the brokers or they can no longer be asked. Returns the updated resource, or
 * undefined if it or its kind no longer exists.
 *
 * Rejects with Conflict if `object` is stale. Also rejects if the permission is missing (403): the permission may come back, and
 * the finalizer must not be forgotten.
 */
export async function release<T extends KubeObject>(
  kubernetes: Kubernetes,
  type: ResourceType,
  object: T,
): Promise<T | undefined> {
  if (!isProtected(object)) return object;
  const others = (object.metadata.finalizers ?? []).filter((name) => name !== finalizer);
  try {
    return await withFinalizers({ kubernetes, type, object }, others);
  } catch (error) {
    if (error instanceof KubeError && error.status === 404) return undefined;
    throw error;
  }
}

interface Held<T> {
  readonly kubernetes: Kubernetes;
  readonly type: ResourceType;
  readonly object: T;
}

/**
 * The patch contains `uid` and `resourceVersion`, so it changes neither another resource with the same name nor a newer version.
 */
async function withFinalizers<T extends KubeObject>(
  { kubernetes, type, object }: Held<T>,
  finalizers: readonly string[],
): Promise<T> {
  const { uid, resourceVersion } = object.metadata;
  const patch = { metadata: { uid, resourceVersion, finalizers } };
  const { metadata } = await kubernetes.patch<T>(type, keyOf(object), patch);
  return { ...object, metadata };
}
