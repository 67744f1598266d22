// Raises `caudal.remote.version` before the first upload. The controller refuses while a node of the cluster cannot read objects.
//
// `caudal.remote.version` is a feature level in the metadata of the cluster, like Kafka's `metadata.version`.
// UpdateFeatures upgrades it to 1. No broker uploads before that.

import type { BucketProblem } from '../../../common/admin-api/bucket-status.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '../../../common/protocol/generated/update-features.ts';
import { remoteVersion } from '../../core/metadata/features.ts';
import type { BrokerPorts } from '../../ports.ts';
import { type ControllerGate, ProposalError } from '../../host/controller/controller-gate.ts';
import type { MetadataView } from '../../host/metadata/metadata-view.ts';
import type { WritePermission } from './rules/bucket-access.ts';

export interface BucketFeatureOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly controller: ControllerGate;
  /** Returns the node ids of the voters of the controller quorum. */
  readonly voterIds: () => readonly number[];
}

const retryMs = 10_000;

export class BucketFeature {
  /** The controller's last refusal, while topics wait for the feature. */
  problem: BucketProblem | undefined;
  readonly #options: BucketFeatureOptions;
  /**
   * The time of the next request to the controller: -Infinity before the first one, and Infinity while one is in
   * flight.
   */
  #askAt = -Infinity;

  constructor(options: BucketFeatureOptions) {
    this.#options = options;
  }

  get isRaised(): boolean {
    return this.#options.metadata.image().features.has(remoteVersion);
  }

  /**
   * Asks the controller to raise the feature if a topic waits for it. `topics` returns the topics that want to upload.
   */
  check(topics: () => readonly string[]): void {
    const waiting = this.isRaised ? [] : topics();
    if (waiting.length === 0) this.problem = undefined;
    else if (this.#options.ports.clock.monotonic() >= this.#askAt) void this.#raise(waiting);
  }

  async #raise(topics: readonly string[]): Promise<void> {
    const { ports } = this.#options;
    if (this.#askAt === -Infinity) {
      const fields = { topics: topics.slice(0, 20).join(), count: topics.length };
      ports.logger.warn(
        'remote.storage.enable takes effect: these topics begin to upload to the bucket',
        fields,
      );
    }
    this.#askAt = Infinity;
    try {
      const permission = await this.raiseNow();
      if (permission.kind === 'granted') return;
      const message = permission.reason;
      if (this.problem === undefined)
        ports.logger.warn('tiered topics cannot upload yet', { reason: message });
      this.problem = { reason: 'feature', message, since: this.problem?.since ?? ports.clock.wall() };
    } catch (error) {
      if (!(error instanceof ProposalError)) throw error;
    } finally {
      this.#askAt = ports.clock.monotonic() + retryMs;
    }
  }

  /** Rejects with ProposalError. */
  async raiseNow(): Promise<WritePermission> {
    if (this.isRaised) return { kind: 'granted' };
    const { controller, voterIds } = this.#options;
    const featureUpdates = [
      updateFeaturesRequestFeatureUpdate({ feature: remoteVersion, maxVersionLevel: 1 }),
    ];
    const command = { ...updateFeaturesRequest({ featureUpdates }), voterIds: voterIds() };
    const { errorCode: code, errorMessage } = await controller.propose('updateFeatures', command);
    if (code === errorCode.NONE) return { kind: 'granted' };
    const reason = `Uploads need ${remoteVersion} on all nodes. ${errorMessage ?? `Error code ${code}.`}`;
    return { kind: 'refused', reason };
  }
}
