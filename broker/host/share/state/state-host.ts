// Loads the code of the share coordinator and of the `StateRouter` on demand: at the first operation on share state, or as soon
// as `__share_group_state` exists. So a broker without share groups never loads it.

import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import type { StateCommand, StateOperation, StateResponse } from '../../../core/share/state/share-state.ts';
import { shareStateTopicName } from '../../coordinator/internal-topics.ts';
import type { IsWanted, ShareStates } from '../share-states.ts';
import type { ShareCoordinator, ShareCoordinatorOptions } from './share-coordinator.ts';
import type { StateRouter, StateRouterOptions } from './state-router.ts';

interface Loaded {
  readonly coordinator: ShareCoordinator;
  readonly router: StateRouter;
}

export class ShareStateHost {
  readonly #options: ShareCoordinatorOptions & StateRouterOptions;
  #loading: Promise<Loaded> | undefined;
  #loaded: Loaded | undefined;
  #isStopped = false;

  readonly states: ShareStates = {
    initialize: (command, isWanted) => this.#call('initialize', command, isWanted),
    read: (command, isWanted) => this.#call('read', command, isWanted),
    write: (command, isWanted) => this.#call('write', command, isWanted),
    delete: (key, isWanted) => this.#call('delete', key, isWanted),
    readSummary: (key, isWanted) => this.#call('readSummary', key, isWanted),
  };

  constructor(options: ShareCoordinatorOptions & StateRouterOptions) {
    this.#options = options;
  }

  /** Call it when the replicas are ready. */
  start(): void {
    if (this.#options.metadata.image().topics.visibleByName.has(shareStateTopicName)) void this.#load();
  }

  async #call<Name extends StateOperation>(
    name: Name,
    command: StateCommand<Name>,
    isWanted: IsWanted | undefined,
  ): Promise<StateResponse<Name>> {
    return (this.#loaded ?? (await this.#load())).router.call(name, command, isWanted);
  }

  async coordinator(): Promise<ShareCoordinator> {
    return (await this.#load()).coordinator;
  }

  /** The share coordinator if it is loaded, for metrics. Unlike `coordinator`, this does not start the load. */
  get loaded(): ShareCoordinator | undefined {
    return this.#loaded?.coordinator;
  }

  #load(): Promise<Loaded> {
    this.#loading ??= Promise.all([import('./share-coordinator.ts'), import('./state-router.ts')]).then(
      ([own, routing]) => {
        const coordinator = new own.ShareCoordinator(this.#options);
        this.#loaded = { coordinator, router: new routing.StateRouter(this.#options, coordinator) };
        if (this.#isStopped) this.stop();
        return this.#loaded;
      },
    );
    return this.#loading;
  }

  /** Call it after `ReplicaManager` has applied the same delta. */
  onMetadata(delta: MetadataDelta): void {
    if (this.#loaded === undefined) return this.start();
    this.#loaded.coordinator.onMetadata(delta);
    this.#loaded.router.onMetadata(delta);
  }

  /** Called when this broker starts to lead a partition some time after the metadata said so, because its replica was not ready. */
  onLateLeader(topic: string): void {
    if (topic === shareStateTopicName) this.loaded?.reconcile();
  }

  stop(): void {
    this.#isStopped = true;
    this.#loaded?.router.stop();
    this.#loaded?.coordinator.stop();
  }
}
