// The share session of one member on this broker: its epoch, the partitions that it fetches from, and those where it may hold locks.

import type { TopicId } from '../../../../common/base/brand.ts';
import type { SharePartitionKey, StateResult } from '../rules/state/share-state.ts';
import { SharePartitionLeader } from './share-partition-leader.ts';
import type { SharePartitionRegistry } from './share-partition-registry.ts';
import type { SessionEnd } from '../rules/partition/delivery-tracker.ts';
import { type ClientKey, unknownClient } from '../../../budget/client-key.ts';

export interface SessionPartition {
  readonly key: SharePartitionKey;
  /** The share partition that the member has joined. Undefined before the first fetch, and while the member cannot fetch from it. */
  led: SharePartitionLeader | undefined;
  /** The error code of this partition after the last fetch. Undefined before the first one. */
  lastErrorCode: number | undefined;
}

const epochMax = 2 ** 31 - 1;

export const partitionId = (topicId: TopicId, partition: number): string => `${topicId}:${partition}`;

export class ShareSession {
  readonly groupId: string;
  /** Identifies the session by principal, group and member id. It is also the owner name of the member's locks. */
  readonly owner: string;
  /** The epoch of the next request. */
  epoch = 0;
  /** The connection that has opened the session. The session ends when it closes. */
  connectionId = -1;
  /** The cached lock duration of the group, for responses. Undefined after the settings may have changed. */
  lockDurationMs: number | undefined;
  /** The partitions of the session by `partitionId`, in the order in which the next fetch reads them. */
  readonly partitions: Map<string, SessionPartition> = new Map();
  /** Ends the pending fetch of this session, if there is one. */
  cancelFetch: (() => void) | undefined;
  isClosed = false;
  /** The account in the budget, and the amount that it holds for this session. */
  client: ClientKey = unknownClient;
  chargedBytes = 0;
  /** The partitions in which the member may hold locks, including those that it has left. `close` releases these locks. */
  readonly #visited = new Map<string, SharePartitionLeader>();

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
    if (!this.partitions.has(id)) this.partitions.set(id, { key, led: undefined, lastErrorCode: undefined });
  }

  /** Removes a partition from the session. The member keeps its locks there, and can still acknowledge them. */
  forget(id: string): void {
    this.partitions.get(id)?.led?.detach(this.owner);
    this.partitions.delete(id);
    const locks = this.#visited.get(id)?.driver?.tracker.locksOf(this.owner) ?? 0;
    if (locks === 0) this.#visited.delete(id);
  }

  forgetAll(): void {
    this.cancelFetch?.();
    for (const id of this.partitions.keys()) this.forget(id);
  }

  /**
   * Makes the member one of those that share the partition. Returns the reason if this broker does not lead it. `one.led.error`
   * is set when that leader object has ended, so a new one is opened then.
   */
  join(one: SessionPartition, partitions: SharePartitionRegistry): SharePartitionLeader | StateResult {
    if (one.led !== undefined && one.led.error === undefined) return one.led;
    const led = partitions.open(one.key, this.client);
    one.led = led instanceof SharePartitionLeader ? led : undefined;
    if (one.led === undefined) return led;
    one.led.attach(this.owner);
    this.#visited.set(partitionId(one.key.topicId, one.key.partition), one.led);
    return led;
  }

  /** Undoes `join` for a member that is not authorized to read the topic, so that it takes no share of the lock limit. */
  leave(one: SessionPartition): void {
    one.led?.detach(this.owner);
    one.led = undefined;
  }

  /** Moves a partition that has delivered records to the end of the order, so that it cannot starve the others. */
  onServed(one: SessionPartition): void {
    const id = partitionId(one.key.topicId, one.key.partition);
    if (this.partitions.get(id) !== one) return;
    this.partitions.delete(id);
    this.partitions.set(id, one);
  }

  /** Releases the member's locks. */
  close(reason: SessionEnd): void {
    this.isClosed = true;
    this.forgetAll();
    for (const led of this.#visited.values()) led.driver?.releaseAll(this.owner, reason);
    this.#visited.clear();
  }
}
