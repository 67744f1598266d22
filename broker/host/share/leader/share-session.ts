// The share session of one member on this broker: its epoch, the partitions that it fetches from, and those where it may hold locks.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { SharePartitionKey, StateResult } from '../../../core/share/state/share-state.ts';
import { LedSharePartition } from './led-share-partition.ts';
import type { SharePartitions } from './share-partitions.ts';

export interface SessionPartition {
  readonly key: SharePartitionKey;
  led: LedSharePartition | undefined;
  /** The error code in the last response. Undefined before the first one. */
  toldCode: number | undefined;
}

const epochMax = 2 ** 31 - 1;

export const partitionId = (topicId: TopicId, partition: number): string => `${topicId}:${partition}`;

export class ShareSession {
  readonly groupId: string;
  /** Identifies the session, and owns its locks. */
  readonly owner: string;
  /** The epoch of the next request. */
  epoch = 0;
  /** The connection that has opened it. */
  connectionId = -1;
  /** From the settings of the group. Undefined after they have changed. */
  lockDurationMs: number | undefined;
  /** In the order in which the next fetch reads them. */
  readonly partitions: Map<string, SessionPartition> = new Map();
  /** Ends the current fetch. It acquires no more records. */
  cancelFetch: (() => void) | undefined;
  isClosed = false;
  /** Includes partitions that the member has left. */
  readonly #visited = new Map<string, LedSharePartition>();

  constructor(groupId: string, owner: string) {
    this.groupId = groupId;
    this.owner = owner;
  }

  advanceEpoch(): void {
    this.epoch = this.epoch === epochMax ? 1 : this.epoch + 1;
  }

  add(topicId: TopicId, partition: number): void {
    const id = partitionId(topicId, partition);
    const key = { groupId: this.groupId, topicId, partition };
    if (!this.partitions.has(id)) this.partitions.set(id, { key, led: undefined, toldCode: undefined });
  }

  forget(id: string): void {
    this.partitions.get(id)?.led?.detach(this.owner);
    this.partitions.delete(id);
    const locks = this.#visited.get(id)?.loaded?.partition.locksOf(this.owner) ?? 0;
    if (locks === 0) this.#visited.delete(id);
  }

  forgetAll(): void {
    this.cancelFetch?.();
    for (const id of this.partitions.keys()) this.forget(id);
  }

  /** Makes the member one of those that share the partition. Returns the reason if this broker does not lead it. */
  join(one: SessionPartition, partitions: SharePartitions): LedSharePartition | StateResult {
    if (one.led !== undefined && one.led.error === undefined) return one.led;
    const led = partitions.open(one.key);
    one.led = led instanceof LedSharePartition ? led : undefined;
    if (one.led === undefined) return led;
    one.led.attach(this.owner);
    this.#visited.set(partitionId(one.key.topicId, one.key.partition), one.led);
    return led;
  }

  /** The member may not read the partition at the moment, so it needs no share of the locks. */
  leave(one: SessionPartition): void {
    one.led?.detach(this.owner);
    one.led = undefined;
  }

  /** The partition has delivered records, so the next fetch reads it last. */
  onServed(one: SessionPartition): void {
    const id = partitionId(one.key.topicId, one.key.partition);
    if (this.partitions.get(id) !== one) return;
    this.partitions.delete(id);
    this.partitions.set(id, one);
  }

  /** Releases the records of the member. `isLost`: the member has not asked for it. */
  close(isLost: boolean): void {
    this.isClosed = true;
    this.forgetAll();
    for (const led of this.#visited.values()) led.loaded?.releaseAll(this.owner, isLost);
    this.#visited.clear();
  }
}
