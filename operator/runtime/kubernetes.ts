/**
 * The interface of the controllers to the API server, for writes and for reads that must be up to date. All other reads use the
 * stores (`store.ts`), which reflectors fill. Names follow the Kubernetes API conventions.
 */

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
  readonly blockOwnerDeletion?: boolean;
}

export interface ObjectMeta {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly creationTimestamp?: string;
  /** Set when the deletion was requested. The object exists until its finalizers are removed. */
  readonly deletionTimestamp?: string;
  /** For a pod, `deletionTimestamp` is so many seconds after the request. */
  readonly deletionGracePeriodSeconds?: number;
  readonly finalizers?: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly OwnerReference[];
}

export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
}

/** A kind and its path in the API. */
export interface ResourceType {
  /** `v1`, `apps/v1`, `caudal.dev/v1alpha1`. */
  readonly apiVersion: string;
  readonly kind: string;
  /** Lower-case plural, as in the path. */
  readonly plural: string;
  readonly namespaced: boolean;
}

/** Identifies an object of a kind. `namespace` is empty for cluster-scoped kinds. */
export interface ObjectKey {
  readonly namespace: string;
  readonly name: string;
}

/** Formats a key as `namespace/name`, for logs and queues. */
export const keyText = ({ namespace, name }: ObjectKey): string =>
  namespace === '' ? name : `${namespace}/${name}`;

export const keyOf = ({ metadata }: KubeObject): ObjectKey => ({
  namespace: metadata.namespace ?? '',
  name: metadata.name,
});

/** An error response of the API server, or a failed connection to it. */
export class KubeError extends Error {
  override readonly name = 'KubeError';
  /** HTTP status; 0 if there was no response. */
  readonly status: number;
  /**
   * The `reason` of the Status object in the response: `NotFound`, `Conflict`, `Forbidden`, `Invalid`, ... Empty if there is none.
   */
  readonly reason: string;
  /** The Retry-After of the response; undefined if it has none. */
  readonly retryAfterMs: number | undefined;

  constructor(status: number, reason: string, message: string, retryAfterMs?: number) {
    super(message);
    this.status = status;
    this.reason = reason;
    this.retryAfterMs = retryAfterMs;
  }
}

/**
 * True if the object or its kind no longer exists, or may no longer be read. During a deletion all three mean that nothing is left
 * to do.
 */
export const isGone = (error: unknown): boolean =>
  error instanceof KubeError && (error.status === 404 || error.status === 403 || error.status === 410);

export const isConflict = (error: unknown): boolean => error instanceof KubeError && error.status === 409;

export interface DeleteOptions {
  /** Precondition: an object with the same name but another uid is not deleted. */
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly propagation?: 'Foreground' | 'Background' | 'Orphan';
  readonly gracePeriodSeconds?: number;
}

export interface Kubernetes {
  /**
   * Reads from the API server, not from a store. Returns undefined if the object does not exist. This and all other methods reject
   * with KubeError.
   */
  get<T extends KubeObject>(type: ResourceType, key: ObjectKey): Promise<T | undefined>;
  /** Server-side apply with the operator's field manager and `force`: it takes ownership of all fields in `object`. */
  apply<T extends KubeObject>(type: ResourceType, object: T): Promise<T>;
  /** Like `apply`, but stores nothing. Rejects with the error that `apply` would get, also from quotas and policies. */
  dryRun<T extends KubeObject>(type: ResourceType, object: T): Promise<T>;
  /** Server-side apply of the `status` subresource, with its own field manager. */
  applyStatus<T extends KubeObject>(type: ResourceType, object: T): Promise<T>;
  /**
   * JSON merge patch (RFC 7386). If the patch contains a stale `resourceVersion`, it is rejected with Conflict. Finalizers are
   * changed in this way.
   */
  patch<T extends KubeObject>(type: ResourceType, key: ObjectKey, patch: object): Promise<T>;
  /** Sets the replicas of a workload through its `scale` subresource. */
  scale(type: ResourceType, key: ObjectKey, replicas: number): Promise<void>;
  /** Resolves also if the object does not exist. */
  delete(type: ResourceType, key: ObjectKey, options?: DeleteOptions): Promise<void>;
}

/** Records events (events.k8s.io/v1) and aggregates repeated ones into series. Calls return at once and never fail. */
export interface EventRecorder {
  normal(object: KubeObject, reason: string, message: string): void;
  warning(object: KubeObject, reason: string, message: string): void;
}
