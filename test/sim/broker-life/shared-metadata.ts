/**
 * The committed metadata of a simulated cluster, instead of a quorum of real nodes. It elects a leader among the nodes that can reach each
 * other, and commits while a majority can. It checks each change of a broker's state:
 * - a broker is fenced only if it is dead, stops, or was silent for three seconds
 * - a broker becomes active only when it has applied the last change of its registration
 */
import { type BrokerId, offset, type Offset } from '../../../common/base/brand.ts';
import { MetadataDelta } from '../../../broker/core/metadata/delta.ts';
import { emptyImage, type MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { MetadataRecord } from '../../../broker/core/metadata/metadata-record.ts';
import { Violation } from '../../support/violation.ts';
import type { SimWorld } from '../world/sim-world.ts';

/** Pauses that are shorter must fence nobody. */
export const harmlessSilenceMs = 3_000;
/** The command that fences a broker may have waited for the log. */
const lateMs = 2_000;
const checkMs = 50;
const electionMs = { afterDeath: 500, afterSilence: 2_000 } as const;

/** A node, as far as its metadata is concerned. */
export interface MetadataNode {
  readonly id: BrokerId;
  readonly process: { readonly life: { readonly brokerEpoch: number } } | undefined;
  /** True if its process runs and other nodes hear it. */
  readonly isReachable: boolean;
  readonly isStopping: boolean;
  /** The last time during which nobody heard this node. */
  readonly silence: { readonly fromMs: number; readonly untilMs: number };
  readonly appliedOffset: number;
  /** There are new records. */
  follow(): void;
  onElection(leader: MetadataNode): void;
}

export class SharedMetadata {
  readonly #world: SimWorld;
  readonly nodes: MetadataNode[] = [];
  readonly batches: { readonly baseOffset: Offset; readonly records: readonly MetadataRecord[] }[] = [];
  readonly #changedAt = new Map<number, Offset>();
  image: MetadataImage = emptyImage;
  endOffset: Offset = offset(0);
  leader: MetadataNode | undefined;
  term = 0;
  /** Since then, a reachable node leads a majority. Infinity if there is none. */
  servesSince: number = Infinity;
  #leaderlessSince = 0;
  #onCommit: (() => void)[] = [];

  constructor(world: SimWorld) {
    this.#world = world;
    world.watch(this.#lead());
  }

  get hasMajority(): boolean {
    return 2 * this.nodes.filter(({ isReachable }) => isReachable).length > this.nodes.length;
  }

  async #lead(): Promise<never> {
    for (;;) {
      await this.#world.sleep(checkMs);
      const now = this.#world.timers.nowMs;
      if (this.leader?.isReachable === true && this.hasMajority) {
        this.#leaderlessSince = now;
        this.servesSince = Math.min(this.servesSince, now);
        continue;
      }
      this.servesSince = Infinity;
      const waitMs = this.leader?.process !== undefined ? electionMs.afterSilence : electionMs.afterDeath;
      if (!this.hasMajority || now - this.#leaderlessSince < waitMs) continue;
      this.elect(this.#world.prng.pick(this.nodes.filter(({ isReachable }) => isReachable)));
    }
  }

  elect(node: MetadataNode): void {
    if (node === this.leader) return;
    this.leader = node;
    this.term++;
    this.servesSince = Infinity;
    for (const one of this.nodes) one.onElection(node);
  }

  commit(records: readonly MetadataRecord[]): Offset {
    const baseOffset = this.endOffset;
    const delta = new MetadataDelta(this.image);
    for (const record of records) {
      this.#check(record);
      delta.apply(record, this.endOffset);
      this.endOffset = offset(this.endOffset + 1);
    }
    this.image = delta.toImage();
    for (const id of delta.brokers.changed.keys()) this.#changedAt.set(id, this.image.lastContainedOffset);
    this.batches.push({ baseOffset, records });
    for (const node of this.nodes) node.follow();
    for (const callback of this.#onCommit.splice(0)) this.#world.timers.after(0, callback);
    return baseOffset;
  }

  /** Resolves before the controller can answer the command. */
  nextCommit(): Promise<void> {
    return new Promise((resolve) => void this.#onCommit.push(resolve));
  }

  #check({ type, value }: MetadataRecord): void {
    if (type !== 'BrokerRegistrationChangeRecord') return;
    const node = this.nodes.find(({ id }) => id === value.brokerId)!;
    if (this.image.brokers.get(node.id)?.epoch !== value.brokerEpoch) this.#fail('a wrong broker epoch');
    if (value.fenced === 1 && !this.#mayBeFenced(node, value.brokerEpoch))
      this.#fail(`broker ${node.id} is fenced, but healthy`);
    if (value.fenced === -1 && node.appliedOffset < (this.#changedAt.get(node.id) ?? 0))
      this.#fail(`broker ${node.id} is active with old metadata`);
  }

  #fail(message: string): void {
    this.#world.fail(new Violation(message));
  }

  #mayBeFenced({ process, isStopping, silence }: MetadataNode, brokerEpoch: number): boolean {
    const now = this.#world.timers.nowMs;
    // A new process may not be registered yet.
    if (process?.life.brokerEpoch !== brokerEpoch || isStopping) return true;
    const { fromMs, untilMs } = silence;
    return Math.min(now, untilMs) - fromMs >= harmlessSilenceMs && now - untilMs < lateMs;
  }
}
