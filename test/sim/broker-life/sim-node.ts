/** A simulated machine with a broker, which follows the shared metadata with a small delay. Faults end its process, or silence it. */
import { brokerId, type BrokerId, offset, type Offset } from '../../../common/base/brand.ts';
import { MetadataDelta } from '../../../broker/core/metadata/delta.ts';
import type { MetadataRecord } from '../../../broker/core/metadata/metadata-record.ts';
import { RegistrationError } from '../../../broker/host/membership/broker-lifecycle.ts';
import type { CommitLog } from '../../../broker/host/metadata-log/commit-log.ts';
import { MetadataLogError } from '../../../broker/host/metadata-log/metadata-log-error.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { restoreIsr } from './isr-restoration.ts';
import { controllerPort, hostOf, NodeProcess } from './node-process.ts';
import type { MetadataNode, SharedMetadata } from './shared-metadata.ts';
import { SimulatedController } from './simulated-controller.ts';

const newsMsMax = 5;
const commitMsMax = 3;

export class SimNode implements MetadataNode {
  readonly id: BrokerId;
  readonly machine: SimMachine;
  readonly #world: SimWorld;
  readonly #shared: SharedMetadata;
  process: NodeProcess | undefined;
  #local: SimulatedController | undefined;
  isStopping = false;
  silence: { readonly fromMs: number; readonly untilMs: number } = { fromMs: -Infinity, untilMs: -Infinity };
  diedAt: number = -Infinity;
  hasPower = true;
  #isFollowing = false;

  constructor(world: SimWorld, shared: SharedMetadata, id: number) {
    this.id = brokerId(id);
    this.#world = world;
    this.#shared = shared;
    this.machine = world.machine(hostOf(id));
    shared.nodes.push(this);
    this.start(true);
  }

  get isReachable(): boolean {
    return this.process !== undefined && this.silence.untilMs !== Infinity;
  }

  get appliedOffset(): number {
    return this.process?.metadata.image().lastContainedOffset ?? -1;
  }

  /** Starts a process with all metadata that is committed now. */
  start(wasClean: boolean): void {
    const { machine, id } = this;
    const local = new SimulatedController(id, this.#shared.image, machine.clock);
    const process = new NodeProcess({ id, machine, metadata: local.metadata, local });
    this.process = process;
    this.#local = local;
    this.isStopping = false;
    this.hasPower = true;
    this.#isFollowing = false;
    process.metadata.subscribe((latest) => this.#world.watch(restoreIsr(id, latest, process.controller)));
    const { leader } = this.#shared;
    if (leader !== undefined) this.onElection(leader);
    const serving = process.listen().then(() => process.serve(wasClean));
    const served = serving.catch((error: unknown) => {
      if (!(error instanceof RegistrationError) || !this.isStopping) throw error;
    });
    this.#world.watch(served);
  }

  /** Commits while this node leads and reaches a majority. */
  #log(): CommitLog {
    const shared = this.#shared;
    const { term } = shared;
    const { timers } = this.machine.ports;
    const pause = (): Promise<void> =>
      new Promise((resolve) => void timers.after(this.#world.prng.below(commitMsMax), resolve));
    return {
      get endOffset(): Offset {
        return shared.endOffset;
      },
      append: async (records: readonly MetadataRecord[]) => {
        do {
          await pause();
          if (shared.term !== term) throw new MetadataLogError('not-leader', 'another node leads');
        } while (!this.isReachable || !shared.hasMajority);
        shared.commit(records);
        await pause();
        if (shared.term !== term) throw new MetadataLogError('leadership-lost', 'another node leads now');
      },
      maybeSnapshot: async () => undefined,
      close: async () => undefined,
    };
  }

  /** Another node leads, or this one. The news reach this node when it can be reached. */
  onElection(leader: MetadataNode): void {
    const local = this.#local;
    const sessions = this.process?.controller.sessions;
    this.#later(() => {
      if (this.#shared.leader !== leader || local === undefined) return;
      local.leader = { id: leader.id, host: hostOf(leader.id), port: controllerPort };
      if (local.isHere) {
        local.resign();
        sessions?.end();
      }
      if (leader !== this) return this.follow();
      this.#apply(local);
      local.lead(this.#log(), (error) => this.#world.fail(error));
      sessions?.begin();
    });
  }

  /** Calls back soon, or when the silence of this node has ended. */
  #later(callback: () => void): void {
    const { timers } = this.machine.ports;
    timers.after(this.#world.prng.below(newsMsMax), () =>
      this.isReachable ? callback() : this.#later(callback),
    );
  }

  follow(): void {
    const local = this.#local;
    if (this.#isFollowing || local === undefined) return;
    this.#isFollowing = true;
    this.#later(() => {
      this.#isFollowing = false;
      // The controller publishes its own records.
      if (!local.isHere) this.#apply(local);
    });
  }

  #apply({ metadata }: SimulatedController): void {
    for (const { baseOffset, records } of this.#shared.batches) {
      if (baseOffset <= metadata.image().lastContainedOffset) continue;
      const delta = new MetadataDelta(metadata.image());
      for (const [at, record] of records.entries()) delta.apply(record, offset(baseOffset + at));
      metadata.publish(delta.toImage(), delta);
    }
  }

  // Faults

  kill(): void {
    this.process = undefined;
    this.#local = undefined;
    this.diedAt = this.#world.timers.nowMs;
    this.machine.kill();
  }

  cutPower(): void {
    this.process = undefined;
    this.#local = undefined;
    this.diedAt = this.#world.timers.nowMs;
    this.hasPower = false;
    this.machine.cutPower();
  }

  /** Nobody hears this node until `endSilence`. */
  beginSilence(): void {
    this.silence = { fromMs: this.#world.timers.nowMs, untilMs: Infinity };
  }

  endSilence(): void {
    this.silence = { ...this.silence, untilMs: this.#world.timers.nowMs };
  }
}
