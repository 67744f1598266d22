// Partitions that are out of service because durable records are missing. The keys are folder names, the values are reasons.
//
// Each checkpoint stores the offset at which such a log should end. Otherwise a later start would mistake the remaining records for the
// whole log. If other brokers have all records, `replace` moves the damaged folder aside, so that the partition can be copied again.

import type { Checkpointer } from './checkpointer.ts';
import { setAside } from './files/folder-changes.ts';
import type { LogStore, PartitionIdentity } from './log-store.ts';
import { partitionFolderName } from './files/partition-folder.ts';

export interface Damage {
  readonly reason: string;
  /** Records from `start` to `end` were durable. */
  readonly start: number;
  readonly end: number;
}

/** No segment has this base offset, so a start scans the whole log. */
const unknownPosition = { segment: -1, position: 0, firstTimestamp: -1, epochs: [], snapshot: -1 };

export class DamagedPartitions extends Map<string, string> {
  readonly #store: LogStore;
  readonly #checkpointer: Checkpointer;

  constructor(store: LogStore, checkpointer: Checkpointer) {
    super();
    this.#store = store;
    this.#checkpointer = checkpointer;
  }

  mark({ topic, topicId, partition }: PartitionIdentity, { reason, start, end }: Damage): void {
    const name = partitionFolderName(topic, partition);
    this.set(name, reason);
    const walGroup = this.#store.wal.durableGroup;
    const place = { ...unknownPosition, offset: end, logStartOffset: start, walGroup };
    this.#checkpointer.kept.set(name, { topic, topicId, partition, ...place });
    this.#store.context.logger.error('partition is damaged below its recovery point', {
      partition: name,
      reason,
    });
  }

  /** The cluster does not need this copy. Resolves when the partition can be added again, without records. Rejects with DiskError. */
  async replace(identity: PartitionIdentity): Promise<void> {
    const name = partitionFolderName(identity.topic, identity.partition);
    setAside(this.#store.context, identity);
    this.#checkpointer.kept.delete(name);
    this.delete(name);
    await this.#store.forget(identity.topicId, identity.partition);
  }
}
