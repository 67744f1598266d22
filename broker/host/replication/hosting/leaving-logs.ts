// Drops the logs that leave this broker: those of moved or removed partitions, and those of deleted topics.
// A partition may return, but gets no new log until the drop entry of its old one is durable in the write-ahead log.

import type { TopicId } from '../../../../common/base/brand.ts';
import { hiddenName } from '../../../../common/protocol/hidden-name.ts';
import type { RemovalReason } from '../../../core/removal/reasons.ts';
import type { DamagedPartitions } from '../../../log/damaged-partitions.ts';
import type { LogStore, PartitionIdentity } from '../../../log/log-store.ts';
import type { StoredPartition } from '../../../log/stored-partition.ts';
import type { Replica } from '../replica.ts';
import type { ReplicaRoles, ReplicaRolesOptions } from '../replica-roles.ts';
import type { SlicedWork } from '../sliced-work.ts';

export interface LeavingOptions extends Pick<ReplicaRolesOptions, 'lastCopies'> {
  readonly store: LogStore;
  readonly damaged: DamagedPartitions;
  /** True if this topic was deleted to make room for a new one, so that its records must be kept. */
  readonly isReplaced: (topicId: TopicId) => boolean;
}

export class LeavingLogs {
  readonly #options: LeavingOptions;
  readonly #roles: Pick<ReplicaRoles, 'end'>;
  readonly #work: SlicedWork;
  readonly #pending = new Set<string>();

  constructor(options: LeavingOptions, roles: Pick<ReplicaRoles, 'end'>, work: SlicedWork) {
    this.#options = options;
    this.#roles = roles;
    this.#work = work;
  }

  has(topicId: TopicId, partition: number): boolean {
    return this.#pending.has(`${topicId}/${partition}`);
  }

  /** Returns the function that ends the wait. */
  #begin({ topicId, partition }: PartitionIdentity, onLeft: () => void): () => void {
    const key = `${topicId}/${partition}`;
    this.#pending.add(key);
    return () => {
      this.#pending.delete(key);
      onLeft();
    };
  }

  /** The reason may change while the log waits: after a loss, it may have the last copy of records. At `onLeft`, a log that is reused is still open. */
  dropReplica(replica: Replica, reasonNow: () => RemovalReason, onLeft: () => void): void {
    const { stored } = replica;
    const onDropped = this.#begin(stored.log, onLeft);
    this.#roles.end(replica);
    const { store, lastCopies } = this.#options;
    const drop = (): void => store.drop(stored, reasonNow(), onDropped);
    const waiting = reasonNow() === 'other-replica' ? lastCopies?.untilReplaced(stored.log) : undefined;
    if (waiting === undefined) return this.#work.run(drop, stored.log.segments.length);
    store.leaving.add(stored);
    void waiting.then((verdict) => {
      const end = (): void => {
        store.leaving.delete(stored);
        // Its topic may have been deleted meanwhile.
        if (stored.log.closed || verdict === 'reuse') onDropped();
        else drop();
      };
      // The metadata could change before a later step, and nothing would own the log then.
      if (verdict === 'reuse') end();
      else this.#work.run(end, stored.log.segments.length);
    });
  }

  dropTopic(id: TopicId, replicas: readonly (Replica | undefined)[], keepsFolders: boolean): void {
    const { store, damaged } = this.#options;
    damaged.removeIf(({ topicId }) => topicId === id);
    const isReplaced = this.#options.isReplaced(id);
    const drop = (stored: StoredPartition): void => {
      if (!isReplaced) return store.drop(stored, 'topic-deleted', undefined, keepsFolders);
      // The new topic needs the name while the records of this one are being kept.
      store.rename(new Map([[stored, hiddenName(stored.log.topic, id)]]));
      if (!store.leaving.has(stored)) store.drop(stored, 'topic-replaced', () => void store.folders.run());
    };
    for (const replica of replicas) {
      if (replica === undefined) continue;
      this.#work.run(() => {
        drop(replica.stored);
        this.#roles.end(replica);
      }, replica.stored.log.segments.length);
    }
    this.#work.run(() => {
      for (const stored of store.leaving) if (stored.log.topicId === id && !stored.log.closed) drop(stored);
    });
  }
}
