// Registers the only broker of a cluster in its metadata, so that clients can find it. Brokers of a larger cluster have a
// BrokerLifecycle instead.
//
// `advertised.listeners` may change while the broker runs, since addresses of load balancers and nodes are often known late. The
// broker then registers again with the same incarnation id, so that no leader epoch changes.

import type { BrokerId, Uuid } from '../../../common/base/brand.ts';
import type { BrokerEndpoint } from '../../core/metadata/brokers.ts';
import type { ListenerAddress } from '../../core/config/listener-config.ts';
import type { Loop, Tasks } from '../../../common/flow/tasks.ts';
import type { BrokerPorts } from '../../ports.ts';
import {
  type AdvertisedAddresses,
  advertisedEndpoints,
  areSameEndpoints,
  endpointsText,
} from './advertised-endpoints.ts';
import type { BrokerMembership } from './broker-membership.ts';
import { type ControllerGate, ProposalError } from '../controller/controller-gate.ts';
import type { ConfigValues } from '../../core/metadata/configs.ts';
import type { MetadataView } from '../metadata/metadata-view.ts';
import { ownFeatures } from './own-features.ts';
import type { ShortenedLogs } from '../../core/controller/brokers/shortened-logs.ts';

export interface RegistrationOptions extends AdvertisedAddresses {
  readonly ports: BrokerPorts;
  readonly tasks: Tasks;
  readonly metadata: MetadataView;
  readonly controller: ControllerGate;
  readonly brokerId: BrokerId;
  readonly staticConfigs: ConfigValues;
  /** Id of the data folder. */
  readonly directoryId: Uuid;
}

/** Back-off after the metadata log has rejected a registration. */
const retryDelayMs = 1_000;

export class Registration implements BrokerMembership {
  /** There is no other broker. */
  readonly mayBeReplaced = false;
  readonly #options: RegistrationOptions;
  readonly #incarnationId;
  readonly #tasks: Tasks;
  readonly #changes: Loop;
  #listeners: readonly ListenerAddress[] = [];
  #epoch = -1;

  constructor(options: RegistrationOptions) {
    this.#options = options;
    this.#tasks = options.tasks.child('membership');
    this.#changes = this.#tasks.repeat(Infinity, () => this.#registerChanges());
    this.#incarnationId = options.ports.random.uuid();
  }

  /** -1 before the first registration. */
  get brokerEpoch(): number {
    return this.#epoch;
  }

  /** Registers for the first time in this process. Rejects with ProposalError. */
  async begin(
    listeners: readonly ListenerAddress[],
    cleanShutdown: boolean,
    shortened?: ShortenedLogs,
  ): Promise<void> {
    this.#listeners = listeners;
    await this.#register(cleanShutdown, shortened);
  }

  async #register(cleanShutdown: boolean, shortened?: ShortenedLogs): Promise<void> {
    const { brokerId, directoryId, controller, config, staticConfigs } = this.#options;
    const { brokerEpoch } = await controller.propose('registerBroker', {
      brokerId,
      incarnationId: this.#incarnationId,
      endpoints: this.#endpoints(),
      features: ownFeatures(config(), staticConfigs),
      rack: config().brokerRack,
      logDirs: [directoryId],
      cleanShutdown,
      shortened,
    });
    this.#epoch = brokerEpoch;
  }

  #endpoints(): BrokerEndpoint[] {
    return advertisedEndpoints(this.#listeners, this.#options);
  }

  /** Called after configurations have changed. Registers again if the advertised addresses differ. */
  refresh(): void {
    if (this.#epoch >= 0 && !this.#isRegistered()) this.#changes.wake();
  }

  async #registerChanges(): Promise<number> {
    const { logger } = this.#options.ports;
    if (this.#isRegistered()) return Infinity;
    try {
      await this.#register(true);
      logger.info('advertised addresses changed', { listeners: endpointsText(this.#endpoints()) });
      return 0;
    } catch (error) {
      if (!(error instanceof ProposalError)) throw error;
      if (error.reason === 'closed') return Infinity;
      logger.warn('changed advertised addresses are not registered yet', {
        reason: error.message,
        retryInMs: retryDelayMs,
      });
      return retryDelayMs;
    }
  }

  #isRegistered(): boolean {
    const { metadata, brokerId } = this.#options;
    const registered = metadata.image().brokers.get(brokerId)?.endpoints ?? [];
    return areSameEndpoints(this.#endpoints(), registered);
  }

  /** No other broker can lead. */
  onDiskState(): void {}

  /** No other broker can take over. */
  async shutDown(): Promise<void> {
    this.stop();
  }

  stop(): void {
    this.#tasks.cancel();
  }
}
