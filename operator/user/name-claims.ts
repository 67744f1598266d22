/**
 * Users of different namespaces may want the same principal in a cluster. The first one gets it, and keeps it until it is revoked. The claim
 * is `status.principal`, and the brokers have a copy (`owner.ts`). It is also kept in memory, for two reasons:
 * - The store shows a new status only after a while.
 * - The owner of a User can remove its finalizer. The User then disappears without having been revoked.
 */
import { clusterKeyOf } from '../runtime/cluster-lookup.ts';
import type { OwnerWaits } from '../runtime/conflicts/owner-wait.ts';
import { keyOf, keyText, type ObjectKey } from '../runtime/kubernetes.ts';
import type { User } from '../runtime/resources.ts';
import type { Store } from '../runtime/store.ts';
import { principalOf } from './identity.ts';

const claimOf = (user: User): string => `${keyText(clusterKeyOf(user))} ${principalOf(user)}`;

export class NameClaims {
  readonly waits: OwnerWaits;
  readonly #store: Store<User>;
  /** By the key of the resource. */
  readonly #holders = new Map<string, User>();

  constructor(store: Store<User>, waits: OwnerWaits) {
    this.waits = waits;
    this.#store = store;
  }

  holderAt(key: ObjectKey): User | undefined {
    return this.#holders.get(keyText(key));
  }

  /** Returns false if another User has the principal. */
  take(user: User): boolean {
    const { name, uid } = user.metadata;
    const stored = this.#store.list().filter(({ status }) => status?.principal !== undefined);
    const isTaken = [...stored, ...this.#holders.values()].some(
      (other) =>
        other.metadata.name === name && other.metadata.uid !== uid && claimOf(other) === claimOf(user),
    );
    if (!isTaken) this.keep(user);
    return !isTaken;
  }

  keep(user: User): void {
    this.#holders.set(keyText(keyOf(user)), user);
  }

  release(user: User): void {
    this.#holders.delete(keyText(keyOf(user)));
  }
}
