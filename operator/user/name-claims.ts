/**
 * Users of different namespaces may want the same principal in a cluster. The first one gets it, and keeps it until it is revoked. The claim
 * is `status.principal`. It is also kept in memory, because the store shows a new status only after a while.
 */
import { clusterKeyOf, usersOf } from '../runtime/cluster-lookup.ts';
import { keyText } from '../runtime/kubernetes.ts';
import type { User } from '../runtime/resources.ts';
import type { Store } from '../runtime/store.ts';
import { principalOf } from './identity.ts';

const claimOf = (user: User): string => `${keyText(clusterKeyOf(user))} ${principalOf(user)}`;

export class NameClaims {
  readonly #store: Store<User>;
  /** The uid of the last User that has made each claim. */
  readonly #holders = new Map<string, string | undefined>();

  constructor(store: Store<User>) {
    this.#store = store;
  }

  /** Returns false if another User has the principal. */
  take(user: User): boolean {
    const claim = claimOf(user);
    const isTaken = usersOf(this.#store, clusterKeyOf(user)).some(
      (other) =>
        other.metadata.uid !== user.metadata.uid &&
        claimOf(other) === claim &&
        (other.status?.principal !== undefined || other.metadata.uid === this.#holders.get(claim)),
    );
    if (!isTaken) this.#holders.set(claim, user.metadata.uid);
    return !isTaken;
  }

  release(user: User): void {
    if (this.#holders.get(claimOf(user)) === user.metadata.uid) this.#holders.delete(claimOf(user));
  }
}
