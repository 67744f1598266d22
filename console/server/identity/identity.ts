/** A Kafka identity with its client. What the console has learned with these rights is kept here, so no other identity sees it. */
import { setMaxListeners } from 'node:events';

import type { Cluster } from '../../../client/cluster.ts';
import type { RegistryConnection, RegistryFinder } from '../schemas/connection.ts';
import type { ProviderLogin } from './provider-login.ts';

export class Identity {
  /** The name of the user. It is undefined on a cluster without sign-in, where all callers share one identity. */
  readonly user: string | undefined;
  /** The tokens of a single sign-on. */
  readonly login: ProviderLogin | undefined;
  readonly cluster: Cluster;
  /** Creates another client with these rights, for long fetches that would delay other requests. The caller closes it. */
  readonly newCluster: () => Cluster;
  readonly #end = new AbortController();
  /** Timers and loops of a state must stop at this signal. */
  readonly ended: AbortSignal = this.#end.signal;
  readonly #states = new Map<unknown, unknown>();
  readonly #registryFinder: RegistryFinder | undefined;

  constructor(
    user: string | undefined,
    newCluster: () => Cluster,
    registryFinder?: RegistryFinder,
    login?: ProviderLogin,
  ) {
    this.login = login;
    this.#registryFinder = registryFinder;
    this.user = user;
    this.newCluster = newCluster;
    // Each open request listens to this signal, so the number of listeners can be high.
    setMaxListeners(0, this.ended);
    this.cluster = this.lastingCluster();
  }

  /**
   * Creates another client, which closes with this identity. A request that is still in flight after that gets a closed client, because an
   * open connection would keep the process from exiting.
   */
  lastingCluster(): Cluster {
    const cluster = this.newCluster();
    if (this.ended.aborted) cluster.close();
    else this.ended.addEventListener('abort', () => cluster.close());
    return cluster;
  }

  /** Calls `create` once for this identity, and then returns that result. The function is the key, so it must be a constant. */
  state<T>(create: (identity: Identity) => T): T {
    if (!this.#states.has(create)) this.#states.set(create, create(this));
    return this.#states.get(create) as T;
  }

  /** Returns the schema registry with the rights of this identity, or undefined if there is none. */
  async registry(): Promise<RegistryConnection | undefined> {
    return this.#registryFinder?.find(this.cluster);
  }

  close(): void {
    this.#end.abort();
  }
}
