// The share coordinator of this broker. It has a `StateShard` for each partition of `__share_group_state` that this broker leads.

import type { Tasks } from '../../../../common/flow/tasks.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import {
  coordinatorKeyOf,
  type SharePartitionKey,
  type StateCommand,
  stateFailure,
  type StateOperation,
  type StateResponse,
} from '../rules/state/share-state.ts';
import { shareStateLimits } from '../../../limits.ts';
import type { ShardDependencies } from '../../../host/coordinator/coordinator-shard.ts';
import { CoordinatorShards } from '../../../host/coordinator/coordinator-shards.ts';
import { DeadlineClock } from '../../../host/deadline-clock.ts';
import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { shareStateTopicName } from '../../../host/coordinator/internal-topics.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import type { StateRequest, StateResults } from './state-apis.ts';
import { StateShard, type StateShardDependencies } from './state-shard.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import type { Budgets } from '../../../budget/budgets.ts';
import { StoredMemory } from '../../../budget/stored-memory.ts';

export interface ShareCoordinatorOptions extends Omit<ShardDependencies, 'store' | 'scheduleFlush' | 'time'> {
  readonly budgets: Budgets;
  readonly tasks: Tasks;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly replicas: ReplicaManager;
  readonly config: () => BrokerConfig;
  /** Called periodically while records wait for their dead letters. A new leader does not know of them until it loads the state. */
  readonly onWaitingDeadLetters: (keys: readonly SharePartitionKey[]) => void;
}

export class ShareCoordinator {
  readonly #shards: CoordinatorShards<StateShard>;

  constructor(options: ShareCoordinatorOptions) {
    const { metadata, replicas, clock, timers, config } = options;
    const dependencies: StateShardDependencies = {
      ...options,
      memory: new StoredMemory(options.budgets, 'shares'),
      store: replicas.store,
      scheduleFlush: () => replicas.scheduleFlush(),
      // Share state has no deadlines, so this clock gets an empty list of things to time.
      time: new DeadlineClock(clock, timers, () => []),
      commitTimeoutMs: config().shareCoordinatorWriteTimeoutMs,
      config: {
        updatesPerSnapshot: config().shareCoordinatorSnapshotUpdateRecordsPerSnapshot,
        leaderEpochOf: (topicId, partition) =>
          storedTopic(metadata.image().topics, topicId)?.partitions[partition]?.leaderEpoch,
      },
    };
    this.#shards = new CoordinatorShards({
      topicName: shareStateTopicName,
      metadata,
      replicas,
      shardFor: (partition) => new StateShard(partition, dependencies),
      memory: dependencies.memory,
      tasks: options.tasks,
      sweepIntervalMs: () => shareStateLimits.pruneIntervalMs,
    });
    this.#shards.start();
    options.tasks.repeat(shareStateLimits.deadLetterReminderMs, () => {
      const keys = [...this.shards()].flatMap(({ machine }) => machine?.archiving() ?? []);
      if (keys.length > 0) options.onWaitingDeadLetters(keys);
      return shareStateLimits.deadLetterReminderMs;
    });
  }

  /**
   * Runs one operation, and resolves when its result is committed. If another broker coordinates the key, the result is
   * NOT_COORDINATOR.
   */
  async ask<Name extends StateOperation>(
    name: Name,
    command: StateCommand<Name>,
  ): Promise<StateResponse<Name>> {
    const shard = this.#shards.of(coordinatorKeyOf(command));
    if (shard instanceof CoordinatorRefusal) return stateFailure(shard.errorCode);
    // A shard that still replays its log runs the operation after that load.
    const answer = await shard.afterLoad(() => shard.ask<StateOperation>(name, command));
    if (answer instanceof CoordinatorRefusal) return stateFailure(answer.errorCode);
    // The topic is not compacted. If the log has grown too long, the shard writes new snapshots and deletes the older records.
    if (answer.errorCode === errorCode.NONE) shard.pruneAbove(shareStateLimits.spareRecordsMax);
    return answer;
  }

  /** Executes the request of another broker. */
  async answer<Name extends StateOperation>(
    name: Name,
    { groupId, topics }: StateRequest<Name>,
  ): Promise<StateResults<Name>> {
    const results = topics.map(async ({ topicId, partitions }) => {
      const answers = partitions.map(async (fields) => {
        const command = { ...fields, groupId, topicId } as StateCommand<Name>;
        return { ...(await this.ask(name, command)), partition: fields.partition };
      });
      return { topicId, partitions: await Promise.all(answers) };
    });
    return { results: await Promise.all(results) };
  }

  /** Call it after `ReplicaManager` has applied the same delta. */
  onMetadata(delta: MetadataDelta): void {
    this.#shards.onMetadata(delta);
    const { deleted, changed } = delta.topics;
    const hasShrunk = changed
      .values()
      .some(({ before, after }) => after.partitions.length < (before?.partitions.length ?? 0));
    // Removes the state of partitions that no longer exist.
    if (deleted.size > 0 || hasShrunk) for (const shard of this.shards()) shard.removeOrphans();
  }

  /** Loads the partitions of `__share_group_state` that this broker leads now, and closes the shards of the others. */
  reconcile(): void {
    this.#shards.reconcile();
  }

  /** For metrics and tests. */
  shards(): IterableIterator<StateShard> {
    return this.#shards.all();
  }

  stop(): void {
    this.#shards.close();
  }
}
