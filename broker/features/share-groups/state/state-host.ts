// Loads the code of the share coordinator and of the `StateRouter` on demand: at the first operation on share state, or as soon
// as `__share_group_state` exists. So a broker without share groups never loads it.

import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import type { StateCommand, StateOperation, StateResponse } from '../rules/state/share-state.ts';
import { shareStateTopicName } from '../../../host/coordinator/internal-topics.ts';
import { type OnDemand, onDemand } from '../../../host/on-demand.ts';
import type { IsWanted, ShareStates } from '../share-states.ts';
import type { ShareCoordinator, ShareCoordinatorOptions } from './share-coordinator.ts';
import type { StateRouter, StateRouterOptions } from './state-router.ts';

interface Loaded {
  readonly coordinator: ShareCoordinator;
  readonly router: StateRouter;
}

export class ShareStateHost {
  readonly #options: ShareCoordinatorOptions & StateRouterOptions;
  readonly #feature: OnDemand<Loaded>;

  /**
   * The operations for callers on this broker. The router sends each one to the broker that coordinates its share partition.
   */
  readonly states: ShareStates = {
    initialize: (command, isWanted) => this.#call('initialize', command, isWanted),
    read: (command, isWanted) => this.#call('read', command, isWanted),
    write: (command, isWanted) => this.#call('write', command, isWanted),
    delete: (key, isWanted) => this.#call('delete', key, isWanted),
    readSummary: (key, isWanted) => this.#call('readSummary', key, isWanted),
  };

  constructor(options: ShareCoordinatorOptions & StateRouterOptions) {
    this.#options = options;
    this.#feature = onDemand({
      importCode: () => Promise.all([import('./share-coordinator.ts'), import('./state-router.ts')]),
      create([own, routing]) {
        const coordinator = new own.ShareCoordinator(options);
        return { coordinator, router: new routing.StateRouter(options, coordinator) };
      },
      stop({ coordinator, router }) {
        router.stop();
        coordinator.stop();
      },
    });
  }

  /** Call it when the replicas are ready. */
  start(): void {
    if (this.#options.metadata.image().topics.visibleByName.has(shareStateTopicName))
      this.#feature.loadInBackground(this.#options);
  }

  async #call<Name extends StateOperation>(
    name: Name,
    command: StateCommand<Name>,
    isWanted: IsWanted | undefined,
  ): Promise<StateResponse<Name>> {
    return (this.#feature.loaded ?? (await this.#feature.load())).router.call(name, command, isWanted);
  }

  async coordinator(): Promise<ShareCoordinator> {
    return (await this.#feature.load()).coordinator;
  }

  /** The share coordinator if it is loaded, for metrics. Unlike `coordinator`, this does not start the load. */
  get loaded(): ShareCoordinator | undefined {
    return this.#feature.loaded?.coordinator;
  }

  /** Call it after `ReplicaManager` has applied the same delta. */
  onMetadata(delta: MetadataDelta): void {
    const { loaded } = this.#feature;
    if (loaded === undefined) return this.start();
    loaded.coordinator.onMetadata(delta);
    loaded.router.onMetadata(delta);
  }

  /** Called when this broker starts to lead a partition some time after the metadata said so, because its replica was not ready. */
  onLateLeader(topic: string): void {
    if (topic === shareStateTopicName) this.loaded?.reconcile();
  }

  stop(): void {
    this.#feature.stop();
  }
}
