// The registry of all share partitions that this broker leads. It has one `SharePartitionLeader` for each group and partition, and
// no delivery state of its own. An entry is created by the first request for it. It is removed when its leader epoch ends, when
// it is idle, or after a failed read or write of its state.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { type ShareSettings, shareSettingsOf } from '../rules/share-settings.ts';
import type { SharePartitionKey, StateResult } from '../rules/state/share-state.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import { SharePartitionLeader } from './share-partition-leader.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';
import { notLeader } from './stored-state.ts';
import type { ClientKey } from '../../../budget/client-key.ts';
import { shareLimits } from '../../../limits.ts';

const idOf = ({ groupId, topicId, partition }: SharePartitionKey): string =>
  `${topicId}:${partition}:${groupId}`;

const noMemory: StateResult = {
  errorCode: errorCode.SHARE_SESSION_LIMIT_REACHED,
  errorMessage: 'The budget for share groups has no room for a partition without members.',
};

export class SharePartitionRegistry {
  readonly #dependencies: ShareLeaderDependencies;
  readonly #partitions = new Map<string, SharePartitionLeader>();

  constructor(dependencies: ShareLeaderDependencies) {
    this.#dependencies = dependencies;
  }

  all(): MapIterator<SharePartitionLeader> {
    return this.#partitions.values();
  }

  settingsOf(groupId: string): ShareSettings {
    const { config, image } = this.#dependencies;
    return shareSettingsOf(config(), image(), groupId);
  }

  /** Returns the leader of the underlying partition, or the error for the client if this broker does not lead it. */
  leaderOf({ topicId, partition }: SharePartitionKey): PartitionLeader | StateResult {
    const { replicas } = this.#dependencies;
    const topic = replicas.visibleTopicById(topicId);
    if (topic === undefined) return { errorCode: errorCode.UNKNOWN_TOPIC_ID, errorMessage: null };
    const leader = replicas.leaderOf(topic, partition);
    if ('errorCode' in leader) return { errorCode: leader.errorCode, errorMessage: leader.message };
    return this.#dependencies.tasks.isStopped ? notLeader : leader;
  }

  get(key: SharePartitionKey): SharePartitionLeader | undefined {
    return this.#partitions.get(idOf(key));
  }

  /**
   * Returns the share partition, which is created if necessary, or the reason why this broker does not lead it. Only members name a
   * `client`. Metrics describe the partitions of all groups, so they must leave room for members.
   */
  open(key: SharePartitionKey, client?: ClientKey): SharePartitionLeader | StateResult {
    const leader = this.leaderOf(key);
    if ('errorCode' in leader) return leader;
    const id = idOf(key);
    let partition = this.#partitions.get(id);
    if (partition === undefined) {
      const budget = this.#dependencies.budgets.shares;
      if (client === undefined && budget.isTight) return noMemory;
      const bytes = shareLimits.ledPartitionBytes + key.groupId.length;
      const charged = budget.charge(bytes, client);
      const settings = this.settingsOf(key.groupId);
      const onEnd = (): void => {
        this.#partitions.delete(id);
        budget.release(bytes, charged);
      };
      partition = new SharePartitionLeader({
        dependencies: this.#dependencies,
        key,
        leader,
        settings,
        onEnd,
      });
      this.#partitions.set(id, partition);
    }
    return partition;
  }

  /** Applies the current settings of each group to its share partitions. */
  configure(): void {
    for (const [groupId, partitions] of Map.groupBy(this.all(), ({ key }) => key.groupId)) {
      const settings = this.settingsOf(groupId);
      for (const partition of partitions) partition.configure(settings);
    }
  }

  /** Call it when the tasks are cancelled. */
  close(): void {
    for (const partition of this.all()) partition.end(notLeader);
  }
}
