/** The controller of a simulated node, which leads when the shared metadata says so. */
import type { BrokerId } from '../../../common/base/brand.ts';
import type {
  ControllerCommandName,
  ControllerCommands,
} from '../../../broker/core/controller/controller.ts';
import type { MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { ActiveController } from '../../../broker/host/controller/active-controller.ts';
import type { CommitLog } from '../../../broker/host/metadata-log/commit-log.ts';
import { ControllerHost } from '../../../broker/host/controller/controller-host.ts';
import { type ControllerGate, ProposalError } from '../../../broker/host/controller/controller-gate.ts';
import { MetadataPublisher } from '../../../broker/host/metadata/metadata-view.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { Endpoint } from '../../../common/port/network.ts';

export class SimulatedController implements ActiveController, ControllerGate {
  readonly metadata: MetadataPublisher;
  readonly #brokerId: BrokerId;
  readonly #clock: Clock;
  #host: ControllerHost | undefined;
  /** The controller endpoint of the leader, as this node knows it. */
  leader: (Endpoint & { readonly id: BrokerId }) | undefined;

  constructor(brokerId: BrokerId, image: MetadataImage, clock: Clock) {
    this.metadata = new MetadataPublisher(image);
    this.#brokerId = brokerId;
    this.#clock = clock;
  }

  get isHere(): boolean {
    return this.#host !== undefined;
  }

  get confirmedAt(): number | undefined {
    return this.isHere ? this.#clock.monotonic() : undefined;
  }

  get leaderId(): number | undefined {
    return this.leader?.id;
  }

  endpoint(): Endpoint | undefined {
    return this.leader;
  }

  reportFailure(): void {
    // An election comes by itself.
  }

  async propose<Name extends ControllerCommandName>(
    name: Name,
    command: ControllerCommands[Name]['command'],
  ): Promise<ControllerCommands[Name]['response']> {
    if (this.#host === undefined) throw new ProposalError('not-controller', 'another node leads');
    return this.#host.propose(name, command);
  }

  /** This node is the active controller from now on. It has all committed metadata. */
  lead(log: CommitLog, onFatal: (error: Error) => void): void {
    const { metadata: publisher } = this;
    const owner = { brokerId: this.#brokerId, staticConfigs: new Map<string, string>() };
    this.#host = new ControllerHost({ log, publisher, owner, clock: this.#clock, onFatal });
  }

  resign(): void {
    this.#host = undefined;
  }
}
