// One partition of `__share_group_state` that this broker leads. The shard connects its `ShareStateMachine` to the log.
//
// The topic is not compacted, so the shard *prunes* the log itself. It writes a new snapshot of each share partition, also of an
// idle one. When these are committed, it deletes the records before them. So the length of the log, and the time of a load,
// depend on the size of the state and not on its age.

import type { Offset, WallMs } from '../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { DiskError } from '../../../../common/port/disk.ts';
import { batchBaseOffset } from '../../../../common/protocol/record-batch.ts';
import { Writer } from '../../../../common/protocol/writer.ts';
import type { SharePartitionKey } from '../rules/state/share-state.ts';
import {
  ShareStateMachine,
  type StateCommands,
  type StateMachineConfig,
} from '../rules/state/state-machine.ts';
import {
  readStateRecord,
  type StateRecord,
  writeStateKey,
  writeStateValue,
} from '../rules/state/state-records.ts';
import { shareStateLimits } from '../../../limits.ts';
import type { LogStore } from '../../../log/log-store.ts';
import {
  CoordinatorBatchReader,
  encodeBatches,
  type RecordFormat,
} from '../../../host/coordinator/coordinator-batch.ts';
import {
  type BatchReplay,
  CoordinatorShard,
  type ShardDependencies,
} from '../../../host/coordinator/coordinator-shard.ts';
import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import { LogMemory, type StoredMemory } from '../../../budget/stored-memory.ts';

export interface StateShardDependencies extends ShardDependencies {
  readonly store: Pick<LogStore, 'append' | 'deleteRecordsBefore'>;
  readonly memory: StoredMemory;
  readonly config: StateMachineConfig;
  readonly commitTimeoutMs: number;
}

const format: RecordFormat<StateRecord> = {
  writeKey: writeStateKey,
  writeValue: writeStateValue,
  read: readStateRecord,
  // True if the decoded record keeps no reference to the buffer of its batch, so that the buffer can be reused. That
  // holds for an update. A snapshot (key type 0) has unknown tagged fields, which may point into the buffer.
  isCopied: (bytes, keyStart) => bytes[keyStart + 1] !== 0,
  // Each record is valid without the records after it, so a large write may be split into batches anywhere.
  mayEndBatch: () => true,
};

export class StateShard extends CoordinatorShard<ShareStateMachine, StateCommands, StateRecord> {
  /**
   * The probe is a record without effect. A broker that may have been replaced writes it before it answers a read,
   * because its commit proves that this broker still leads. This tombstone deletes nothing: no group has an empty id.
   */
  protected override readonly probe: StateRecord = {
    type: 'snapshot',
    key: { groupId: '', topicId: zeroUuid, partition: 0 },
    value: null,
  };
  protected override readonly memory: LogMemory;
  readonly #dependencies: StateShardDependencies;
  readonly #writer = new Writer(512);
  #isPruning = false;

  constructor(partition: PartitionLeader, dependencies: StateShardDependencies) {
    super(partition, dependencies, dependencies.commitTimeoutMs);
    this.#dependencies = dependencies;
    this.memory = new LogMemory(dependencies.memory);
  }

  protected override newMachine(): ShareStateMachine {
    return new ShareStateMachine(this.#dependencies.config, this.memory.resize);
  }

  protected override replayInto(machine: ShareStateMachine): BatchReplay {
    const batches = new CoordinatorBatchReader(format, this.#dependencies.compression);
    return (bytes, start) => {
      const offset = batchBaseOffset(bytes, start) as Offset;
      return batches.read(bytes, start, (record) => machine.apply(record, offset));
    };
  }

  /**
   * Removes the state of missing topics. This broker became the leader by a later metadata change than any that an earlier
   * coordinator knew. So a topic that is missing here was deleted, and is not just too new for this broker.
   */
  protected override onLoaded(): void {
    this.removeOrphans();
  }

  protected override encode(records: readonly StateRecord[], now: WallMs): readonly Uint8Array[] {
    return encodeBatches(records, now, format, { crc32c: this.#dependencies.crc32c, writer: this.#writer });
  }

  protected override apply(
    machine: ShareStateMachine,
    _name: keyof StateCommands,
    records: readonly StateRecord[],
  ): void {
    for (const record of records) machine.apply(record, this.partition.stored.log.logEndOffset);
  }

  /** Number of records that a load would read. */
  get logRecords(): number {
    const { logStartOffset, logEndOffset } = this.partition.stored.log;
    return logEndOffset - logStartOffset;
  }

  /**
   * Deletes the state of partitions that no longer exist: for those, the command `rewrite` writes a tombstone instead
   * of a snapshot. If that fails, the next periodic `sweep` does it.
   */
  removeOrphans(): void {
    const { machine } = this;
    const orphans = machine?.keys().filter((key) => !machine.exists(key)) ?? [];
    if (orphans.length > 0) void this.ask('rewrite', orphans);
  }

  /** `CoordinatorShards` calls this periodically. It removes the state of partitions that no longer exist. */
  sweep(): void {
    this.removeOrphans();
    this.pruneAbove(0);
  }

  /** Prunes the log if it has more records than two per share partition plus `spareRecords`. */
  pruneAbove(spareRecords: number): void {
    const { machine } = this;
    if (machine === undefined || this.#isPruning || this.logRecords <= 2 * machine.size + spareRecords)
      return;
    this.#isPruning = true;
    void this.#prune(machine.keys()).finally(() => (this.#isPruning = false));
  }

  /** Writes new snapshots, and deletes the records before them. If a snapshot fails, nothing is deleted. */
  async #prune(keys: readonly SharePartitionKey[]): Promise<void> {
    const { snapshotsPerBatch } = shareStateLimits;
    const { stored } = this.partition;
    for (let from = 0; from < keys.length; from += snapshotsPerBatch)
      if ((await this.ask('rewrite', keys.slice(from, from + snapshotsPerBatch))) !== null) return;
    // Like every response of a shard, this one waits until all earlier records are committed, including the new snapshots.
    const first = await this.ask('firstNeeded', stored.log.logEndOffset);
    if (first instanceof CoordinatorRefusal || this.state !== 'active' || stored.log.closed) return;
    try {
      await this.#dependencies.store.deleteRecordsBefore(stored, first, 'compaction');
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      const { topic, partition } = stored.log;
      this.#dependencies.logger.warn('pruning of share state failed', {
        topic,
        partition,
        reason: error.message,
      });
    }
  }
}
