/**
 * Applies the objects of clusters and handles two special cases:
 * - The API server rejects an object, because of an invalid template, a used port, a quota or a policy. The reason is reported to
 *   the user; the reconciliation does not fail.
 * - An admission webhook or policy changes an object. The result counts as the wanted state; otherwise the operator would apply the
 *   object forever.
 *
 * The state in memory only saves requests. After a restart it costs one request per object.
 */
import { wholeOf } from '../runtime/kept-fields.ts';
import { KubeError, type Kubernetes, type KubeObject, type ResourceType } from '../runtime/kubernetes.ts';
import { differs } from './plan/drift.ts';
import { fingerprintOf } from './objects/fingerprint.ts';
import * as names from './objects/names.ts';
import { kindAndName } from './ownership.ts';

/** The reason why the API server rejected an object. */
export interface Refusal {
  /** Formatted as `Kind name`. */
  readonly object: string;
  /** `spec`: the object is invalid. `policy`: a quota, a policy or missing permissions prevent it, which may change. */
  readonly by: 'spec' | 'policy';
  /** The message of the API server. */
  readonly message: string;
}

/** Causes of a rejection, by HTTP status. */
const causes: Readonly<Record<number, Refusal['by']>> = { 400: 'spec', 403: 'policy', 422: 'spec' };

/** Undefined for an error that fails the reconciliation. */
function causeOf({ status, message }: KubeError): Refusal['by'] | undefined {
  // A webhook chooses its own status. One that does not answer gives 500, and so does a field that Kubernetes does not know.
  if (/admission webhook .* denied|failed calling webhook/.test(message)) return 'policy';
  return message.includes('failed to create typed patch object') ? 'spec' : causes[status];
}

/** Throws `error` again if it is no rejection. */
export function asRefusal(object: string, error: unknown): Refusal {
  const by = error instanceof KubeError ? causeOf(error) : undefined;
  if (by === undefined) throw error;
  return { object, by, message: (error as KubeError).message };
}

interface Admitted {
  /** Fingerprint of the applied object. */
  readonly applied: string;
  /** Fingerprint of the resulting object. */
  readonly result: string;
}

/** Returns a fingerprint of the fields that users or programs may set, without the status and the metadata of the server. */
function contentFingerprint(object: KubeObject): string {
  const {
    metadata,
    status: _status,
    ...rest
  } = wholeOf(object) as KubeObject & { readonly status?: unknown };
  const { labels, annotations, ownerReferences } = metadata;
  return fingerprintOf({ ...rest, labels, annotations, ownerReferences });
}

const appliedFingerprint = ({ metadata }: KubeObject): string =>
  metadata.annotations?.[names.appliedAnnotation] ?? '';

export class Applier {
  readonly #kubernetes: Kubernetes;
  /** Objects that admission has changed, by namespace, kind and name. Bounded, since deleted clusters are removed. */
  readonly #admitted = new Map<string, Admitted>();
  /** Fingerprints of the last rejected objects, by the same keys. */
  readonly #refused = new Map<string, string>();

  constructor(kubernetes: Kubernetes) {
    this.#kubernetes = kubernetes;
  }

  /** Applies `wanted`, which must be `marked`. Returns the reason if the API server rejects it; other errors reject. */
  async apply(type: ResourceType, wanted: KubeObject): Promise<Refusal | undefined> {
    try {
      const response = await this.#kubernetes.apply(type, wanted);
      if (differs(response, wanted))
        this.#admitted.set(objectId(wanted), {
          applied: appliedFingerprint(wanted),
          result: contentFingerprint(response),
        });
      else this.#admitted.delete(objectId(wanted));
      this.#refused.delete(objectId(wanted));
      return undefined;
    } catch (error) {
      const refusal = asRefusal(kindAndName(wanted), error);
      this.#refused.set(objectId(wanted), appliedFingerprint(wanted));
      return refusal;
    }
  }

  /** Returns true if the existing object differs both from `wanted` and from the result of applying it. */
  readonly differs = (live: KubeObject | undefined, wanted: KubeObject): boolean => {
    if (!differs(live, wanted)) return false;
    const admitted = this.#admitted.get(objectId(wanted));
    return (
      live === undefined ||
      admitted?.applied !== appliedFingerprint(wanted) ||
      admitted.result !== contentFingerprint(live)
    );
  };

  /** Returns true if the same version of the object was rejected the last time. */
  wasRefused(wanted: KubeObject): boolean {
    return this.#refused.get(objectId(wanted)) === appliedFingerprint(wanted);
  }

  /** Removes the state of all objects of a cluster. */
  forget(namespace: string, cluster: string): void {
    for (const known of [this.#admitted, this.#refused])
      for (const place of known.keys()) {
        const name = place.slice(place.indexOf(' ') + 1);
        if (!place.startsWith(`${namespace}/`)) continue;
        if (name === cluster || name.startsWith(`${cluster}-`)) known.delete(place);
      }
  }
}

const objectId = (object: KubeObject): string => `${object.metadata.namespace ?? ''}/${kindAndName(object)}`;
