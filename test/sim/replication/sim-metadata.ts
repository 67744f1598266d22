/**
 * The metadata of a simulated cluster: a real controller outside of the brokers. Each process of a broker has a link to it, which is
 * slow, loses responses, and can be cut. Images arrive in order, but each with its own delay.
 */
import assert from 'node:assert/strict';
import { type BrokerId, offset } from '../../../common/base/brand.ts';
import type { Prng } from '../../../common/base/prng.ts';
import {
  Controller,
  type ControllerCommandName,
  type ControllerCommands,
  type ImageUpdate,
} from '../../../broker/core/controller/controller.ts';
import { MetadataDelta } from '../../../broker/core/metadata/delta.ts';
import { emptyImage, type MetadataImage } from '../../../broker/core/metadata/image.ts';
import { type ControllerGate, ProposalError } from '../../../broker/host/controller/controller-gate.ts';
import { MetadataPublisher } from '../../../broker/host/metadata/metadata-view.ts';
import { sleep, type Timers } from '../../../common/port/timers.ts';
import { now } from '../metadata/images.ts';
import type { SimWorld } from '../world/sim-world.ts';

const sessionMs = 1_000;
const delayMsMax = 20;

/**
 * `cut`: the controller gets nothing from a broker, and the broker gets nothing from the controller. `silent`: the broker gets nothing,
 * but its requests are processed.
 */
export type ControllerFault = 'cut' | 'silent';

export class SimMetadata {
  readonly world: SimWorld;
  readonly prng: Prng;
  readonly #controller = new Controller({ brokerId: 1 as BrokerId, staticConfigs: new Map() }, emptyImage);
  readonly updates: ImageUpdate[] = [{ image: emptyImage, delta: new MetadataDelta(emptyImage) }];
  /** Time of the last heartbeat. */
  readonly #heartbeats = new Map<BrokerId, number>();

  constructor(world: SimWorld) {
    this.world = world;
    this.prng = world.prng.fork();
    this.#endSessions();
  }

  get image(): MetadataImage {
    return this.updates.at(-1)!.image;
  }

  decide<Name extends ControllerCommandName>(
    name: Name,
    command: ControllerCommands[Name]['command'],
  ): ControllerCommands[Name]['response'] {
    const { records, response } = this.#controller.decide(name, command, now);
    let next = this.image.lastContainedOffset + 1;
    for (const record of records) this.#controller.apply(record, offset(next++));
    if (records.length > 0) this.updates.push(this.#controller.takeUpdate());
    return response;
  }

  /** The session of a broker begins or continues. */
  onHeartbeat(broker: BrokerId): void {
    this.#heartbeats.set(broker, this.world.timers.nowMs);
  }

  #endSessions(): void {
    const { nowMs } = this.world.timers;
    const brokers = [...this.image.brokers.values()]
      .filter(({ id, fenced }) => !fenced && nowMs - (this.#heartbeats.get(id) ?? 0) > sessionMs)
      .map(({ id, epoch }) => ({ brokerId: id, brokerEpoch: epoch }));
    if (brokers.length > 0) this.decide('fenceBrokers', { brokers });
    this.world.timers.after(100, () => this.#endSessions());
  }
}

/** The connection of one broker process to the metadata. */
export class MetadataLink implements ControllerGate {
  readonly #metadata: SimMetadata;
  readonly #timers: Timers;
  readonly #fault: () => ControllerFault | undefined;
  readonly view: MetadataPublisher;
  /** Number of published updates. */
  position: number;

  /** A process begins with an image that may be old, but not older than the one that its predecessor had. */
  constructor(
    metadata: SimMetadata,
    timers: Timers,
    fault: () => ControllerFault | undefined,
    former: MetadataLink | undefined,
  ) {
    this.#metadata = metadata;
    this.#timers = timers;
    this.#fault = fault;
    this.position = metadata.prng.between(former?.position ?? 0, metadata.updates.length - 1);
    this.view = new MetadataPublisher(metadata.updates[this.position]!.image);
  }

  /** From now on, newer images are published. */
  begin(): void {
    const { prng, updates } = this.#metadata;
    this.#timers.after(prng.below(delayMsMax), () => {
      const update = this.#fault() === undefined ? updates[this.position + 1] : undefined;
      if (update !== undefined) {
        this.position++;
        this.view.publish(update.image, update.delta);
      }
      this.begin();
    });
  }

  async propose<Name extends ControllerCommandName>(
    name: Name,
    command: ControllerCommands[Name]['command'],
  ): Promise<ControllerCommands[Name]['response']> {
    const { prng, world } = this.#metadata;
    // The request arrives even if the process ends after sending it.
    await world.sleep(prng.below(delayMsMax));
    if (this.#fault() === 'cut') {
      await this.#pause(500);
      throw new ProposalError('log-unavailable', 'the controller does not answer');
    }
    const response = this.#metadata.decide(name, command);
    do await this.#pause(prng.below(delayMsMax));
    while (this.#fault() !== undefined);
    assert(response !== undefined);
    if (name === 'alterPartition' && prng.chance(0.2)) throw new Error('the response was lost');
    return response;
  }

  #pause(ms: number): Promise<void> {
    return sleep(this.#timers, ms);
  }
}
