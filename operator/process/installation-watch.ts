/**
 * Prevents two installations of the operator from reconciling the same namespace. It watches the Leases of all installations and
 * hides the namespaces that an older installation reconciles. A BrokerCluster in a hidden namespace gets an Event that names that
 * installation.
 */
import type { Logger } from '../../common/port/logger.ts';
import type { Timers } from '../../common/port/timers.ts';
import {
  type Installation,
  installationsOf,
  installationWords,
  otherOwnerOf,
} from '../runtime/installation/installations.ts';
import type { EventRecorder, KubeObject, ObjectKey } from '../runtime/kubernetes.ts';
import { allNamespaces, ObjectStore, type StoreSet } from '../runtime/object-store.ts';
import { brokerClusters, leases } from '../runtime/resources.ts';
import { childSignal, sleep } from '../runtime/waiting.ts';

/** If the operator may not read the Leases of other namespaces, it starts after this time as if it were the only installation. */
const unreadableMs = 10_000;

export interface InstallationWatchDeps {
  readonly stores: StoreSet;
  readonly events: EventRecorder;
  readonly timers: Timers;
  readonly logger: Logger;
}

export class InstallationWatch {
  /** Leases of all installations, in all namespaces. */
  readonly store: ObjectStore = new ObjectStore(leases, [allNamespaces]);
  readonly #deps: InstallationWatchDeps;
  readonly #own: ObjectKey;
  #known = '[]';

  /** `own`: the Lease of this installation. */
  constructor(deps: InstallationWatchDeps, own: ObjectKey) {
    this.#deps = deps;
    this.#own = own;
    this.store.subscribe(() => this.#updateHidden());
  }

  /** Resolves when the namespaces of other installations are known, or after a timeout. Never rejects. */
  async whenKnown(signal: AbortSignal): Promise<void> {
    const { timers, logger } = this.#deps;
    const wait = childSignal(signal);
    await Promise.race([this.store.whenSynced(), sleep(timers, unreadableMs, wait.signal)]);
    wait.abort(new Error('known'));
    wait.release();
    if (!this.store.synced && !signal.aborted)
      logger.warn('Leases of other installations cannot be read: namespace conflicts go undetected');
  }

  /** Updates the hidden namespaces. Renewals of a Lease have no effect here. */
  #updateHidden(): void {
    const installations = installationsOf(this.store.list());
    const text = JSON.stringify(installations);
    if (text === this.#known) return;
    this.#known = text;
    const { stores, logger } = this.#deps;
    logger.info('Installations of the operator, oldest first', { installations });
    stores.hide({
      isHidden: (namespace) =>
        namespace !== '' && otherOwnerOf(namespace, this.#own, installations) !== undefined,
      onHidden: (object) => this.#recordOwner(object, installations),
    });
  }

  #recordOwner(object: KubeObject, installations: readonly Installation[]): void {
    if (object.kind !== brokerClusters.kind) return;
    const owner = otherOwnerOf(object.metadata.namespace ?? '', this.#own, installations);
    if (owner === undefined) return;
    const message =
      `This cluster belongs to ${installationWords(owner.lease)}, which watches the namespace and was installed first; ` +
      `${installationWords(this.#own)} changes nothing here.`;
    this.#deps.events.normal(object, 'OtherInstallation', message);
  }
}
