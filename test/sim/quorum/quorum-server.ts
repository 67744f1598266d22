/** A simulated machine with a node of the metadata quorum: the log on its disk, and its requests over Kafka's protocol. */
import type { Offset, Uuid } from '../../../common/base/brand.ts';
import type { Voter } from '../../../broker/core/raft/voter-set.ts';
import { encodeMetadataBatch } from '../../../broker/host/metadata-log/metadata-batch.ts';
import { topicRecord } from '../../../common/protocol/generated/record/topic-record.ts';
import { MetadataLogError } from '../../../broker/host/metadata-log/metadata-log-error.ts';
import { Violation } from '../../support/violation.ts';
import { withPowerCutAsIoError } from '../metadata/dead-disk.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { type QuorumSettings, type RunningNode, startQuorumNode } from './start-quorum-node.ts';

const folder = '/__cluster_metadata-0';
const port = 9093;

export const voterAt = (id: number): Voter => ({
  id,
  directoryId: `directory-of-node-${String(id).padStart(3, '0')}A` as Uuid,
  endpoints: [{ name: 'CONTROLLER', host: `10.0.0.${id}`, port }],
});

export class QuorumServer {
  readonly machine: SimMachine;
  /** Another one after the disk was replaced. */
  self: Voter;
  readonly #world: SimWorld;
  readonly #settings: QuorumSettings;
  running: RunningNode | undefined;
  #disks = 0;

  constructor(world: SimWorld, id: number, settings: QuorumSettings) {
    this.#world = world;
    this.self = voterAt(id);
    this.machine = world.machine(`10.0.0.${id}`);
    this.#settings = settings;
    this.start();
  }

  /** Starts the node as the process of the machine. */
  start(): void {
    const { disk } = this.machine;
    const starting = this.#start().catch((error: unknown) => {
      if (disk.isDead) return;
      // No fault of this simulation changes durable bytes.
      if (error instanceof MetadataLogError && error.problem === 'corrupt')
        throw new Violation(`node ${this.self.id} has lost durable bytes: ${error.message}`);
      throw error;
    });
    this.#world.watch(starting);
  }

  async #start(): Promise<void> {
    const { ports, disk: simulated, address } = this.machine;
    this.running = await startQuorumNode({
      ...this.#settings,
      ports: { ...ports, disk: withPowerCutAsIoError(simulated) },
      folder,
      self: this.self,
      listen: { host: address, port },
      onError: (error) => {
        if (!simulated.isDead) this.#world.fail(error);
      },
    });
    const { log, node } = this.running;
    if (log.snapshot !== undefined && node.raft.voters.size === 0)
      throw new Violation(`node ${this.self.id} has a snapshot, but knows no voters`);
  }

  kill(): void {
    this.running = undefined;
    this.machine.kill();
  }

  cutPower(): void {
    this.running = undefined;
    this.machine.cutPower();
  }

  /** Replaces the disk by an empty one, and starts the node. */
  replaceDisk(): void {
    this.kill();
    this.machine.disk.removeDirectory(folder);
    const disk = String(++this.#disks).padStart(3, '0');
    this.self = { ...this.self, directoryId: `${disk}${this.self.directoryId.slice(3)}` as Uuid };
    this.start();
  }

  /** Proposes a topic with this name as the leader. Resolves with its offset once it is committed. */
  propose(name: string): Promise<Offset> {
    const { node } = this.running!;
    const value = topicRecord({ name, topicId: `${name.padEnd(21, '-')}A` as Uuid });
    return node.append((place) =>
      encodeMetadataBatch([{ type: 'TopicRecord', value }], place, this.machine.ports.crc32c),
    );
  }
}
