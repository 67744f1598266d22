/**
 * Reads objects by name and remembers them, for kinds that the operator does not watch. It may not list Secrets, and the kinds of
 * cert-manager may not exist. Callers remove the entries of deleted clusters.
 */
import type { MonotonicMs } from '../../common/base/brand.ts';
import type { Clock } from '../../common/port/clock.ts';
import {
  keyOf,
  keyText,
  type Kubernetes,
  type KubeObject,
  type ObjectKey,
  type ResourceType,
} from './kubernetes.ts';

interface Entry {
  readonly at: MonotonicMs;
  readonly object: Promise<KubeObject | undefined>;
}

const placeOf = ({ kind }: ResourceType, key: ObjectKey): string => `${kind} ${keyText(key)}`;

export class ObjectCache {
  readonly #kubernetes: Kubernetes;
  readonly #clock: Clock;
  readonly #entries = new Map<string, Entry>();

  constructor({ kubernetes, clock }: { readonly kubernetes: Kubernetes; readonly clock: Clock }) {
    this.#kubernetes = kubernetes;
    this.#clock = clock;
  }

  /** Asks the API server unless the last answer is younger than `ageMsMax`. Rejects with KubeError. */
  get<T extends KubeObject>(type: ResourceType, key: ObjectKey, ageMsMax: number): Promise<T | undefined> {
    const known = this.#entries.get(placeOf(type, key));
    if (known !== undefined && this.#clock.monotonic() - known.at < ageMsMax)
      return known.object as Promise<T | undefined>;
    return this.#remember(placeOf(type, key), this.#kubernetes.get<T>(type, key));
  }

  /** Server-side apply. Rejects with KubeError. */
  apply<T extends KubeObject>(type: ResourceType, object: T): Promise<T> {
    return this.#remember(placeOf(type, keyOf(object)), this.#kubernetes.apply(type, object));
  }

  forget(type: ResourceType, key: ObjectKey): void {
    this.#entries.delete(placeOf(type, key));
  }

  /** A failure is not remembered: a write may have succeeded all the same. */
  async #remember<T extends KubeObject | undefined>(place: string, object: Promise<T>): Promise<T> {
    const entry = { at: this.#clock.monotonic(), object };
    this.#entries.set(place, entry);
    try {
      return await object;
    } catch (error) {
      if (this.#entries.get(place) === entry) this.#entries.delete(place);
      throw error;
    }
  }
}
