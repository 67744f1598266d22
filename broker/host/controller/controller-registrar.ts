// Registers this controller with the active one (KIP-919). It repeats the request until the registration is in the metadata, and sends it
// again if another process with this id has registered meanwhile.
//
// Older releases of Caudal cannot read the record. So it is written only when the cluster has a level of `metadata.version`.

import type { Uuid } from '../../../common/base/brand.ts';
import { type SecurityProtocol, securityProtocols } from '../../../common/base/security-protocol.ts';
import {
  controllerFeatures,
  metadataVersion,
  sourceFilesFeature,
  termFeature,
} from '../../core/metadata/features.ts';
import { reservationFeature } from '../../core/metadata/feature-records/schemas-topic.ts';
import { controllerIn } from '../../core/metadata/keyed-records.ts';
import type { Voter } from '../../core/raft/voter-set.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import {
  controllerRegistrationRequest,
  controllerRegistrationRequestFeature,
  controllerRegistrationRequestListener,
} from '../../../common/protocol/generated/controller-registration.ts';
import { type ControllerGate, ProposalError } from './controller-gate.ts';
import type { MetadataView } from '../metadata/metadata-view.ts';

export interface ControllerRegistrarOptions {
  readonly tasks: Tasks;
  readonly metadata: MetadataView;
  readonly controller: ControllerGate;
  readonly self: Voter;
  readonly protocolOf: (listener: string) => SecurityProtocol;
  /** Identifies this process. */
  readonly incarnationId: Uuid;
  /** Brokers wait for the terms of a controller that has a bucket. */
  readonly hasBucket: boolean;
  readonly hasSourceFiles: boolean;
}

const retryMs = 1_000;

export class ControllerRegistrar {
  readonly #options: ControllerRegistrarOptions;
  #isRunning = false;

  constructor(options: ControllerRegistrarOptions) {
    this.#options = options;
  }

  start(): void {
    this.#options.metadata.subscribe(() => this.#refresh());
  }

  #isDone(): boolean {
    const { tasks, metadata, self, incarnationId } = this.#options;
    const { features, keyed } = metadata.image();
    if (tasks.isStopped || !features.has(metadataVersion)) return true;
    return controllerIn(keyed, self.id)?.incarnationId === incarnationId;
  }

  #refresh(): void {
    if (this.#isRunning || this.#isDone()) return;
    this.#isRunning = true;
    this.#options.tasks.run(() => this.#register());
  }

  async #register(): Promise<void> {
    const { tasks, controller, self, incarnationId, protocolOf, hasBucket, hasSourceFiles } = this.#options;
    const request = controllerRegistrationRequest({
      controllerId: self.id,
      incarnationId,
      listeners: self.endpoints.map((endpoint) =>
        controllerRegistrationRequestListener({
          ...endpoint,
          securityProtocol: securityProtocols.indexOf(protocolOf(endpoint.name)),
        }),
      ),
      features: [
        ...controllerFeatures,
        ...(hasBucket ? [termFeature] : []),
        ...(hasSourceFiles ? [sourceFilesFeature] : []),
        reservationFeature,
      ].map((feature) => controllerRegistrationRequestFeature({ ...feature })),
    });
    while (!this.#isDone()) {
      try {
        await controller.propose('registerController', request);
      } catch (error) {
        if (!(error instanceof ProposalError)) throw error;
      }
      // The metadata of this node may arrive a little later.
      await tasks.sleep(retryMs);
    }
    this.#isRunning = false;
  }
}
