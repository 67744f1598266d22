/**
 * The brokers name the resource that owns a topic, a subject, a group or a user. If that resource is missing, another one waits before it takes over.
 * The resources of a namespace or a folder are deleted and applied in any order. Without the wait, a resource that was refused would apply
 * its spec in the moment in which it is alone. A new operator begins the wait again.
 */
import type { Clock } from '../../../common/port/clock.ts';
import { keyOf, keyText, type KubeObject, type ObjectKey } from '../kubernetes.ts';

const ownerWaitMs = 30_000;

export const ownerWaitWords = (owner: string, thing: string): string =>
  `${owner} has managed the ${thing}, and may be applied again. If it does not within ${ownerWaitMs / 1000} seconds, this resource takes over.`;

export class OwnerWaits {
  readonly #clock: Clock;
  /** By the key of the resource that waits. */
  readonly #waits = new Map<string, { readonly subject: string; readonly endMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The first call for a resource and an owner begins the wait. Returns 0 when it is over. */
  remainingMs(resource: KubeObject, owner: string): number {
    const key = keyText(keyOf(resource));
    const subject = `${resource.metadata.uid} ${owner}`;
    const nowMs = this.#clock.monotonic();
    if (this.#waits.get(key)?.subject !== subject)
      this.#waits.set(key, { subject, endMs: nowMs + ownerWaitMs });
    return Math.max(0, this.#waits.get(key)!.endMs - nowMs);
  }

  /** The owner is back, the resource is the owner itself, or it is deleted. */
  forget(key: ObjectKey): void {
    this.#waits.delete(keyText(key));
  }
}
