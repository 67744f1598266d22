// Finds the share groups that are beyond the end of a log which has lost records. A share group goes back when its leader loads it. That
// happens now, so its lag is right at once. Consumer groups go back at their coordinators (`coordinator/losses/loss-follower.ts`).
//
// For example, a share group starts at offset 120, and an unclean election leaves a log that ends at 100. The group continues at 100.

import type { TopicId } from '../../../common/base/brand.ts';
import type { Loop, Tasks } from '../../../common/flow/tasks.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { DescribeTopicReadersResponseGroup as TopicReader } from '../../../common/protocol/generated/describe-topic-readers.ts';
import type { SharePartitionKey } from '../share-groups/rules/state/share-state.ts';
import type { BrokerPorts } from '../../ports.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';
import { describeTopicReaders } from './reader-lookup.ts';

export interface CutPartition {
  readonly partition: number;
  /** The end of the log when its leader began. */
  readonly endOffset: number;
  /** The first offset of the transactions that were open then. A group with read_committed goes back to it. */
  readonly openOffset: number;
}

export interface GroupsAheadOptions {
  readonly ports: Pick<BrokerPorts, 'logger'>;
  readonly tasks: Tasks;
  readonly readers: ReaderDependencies;
  /** Resolves to false if there is no such share partition. */
  readonly loadShares: (key: SharePartitionKey) => Promise<boolean>;
}

const retryMs = 1_000;

export class GroupsAhead {
  readonly #options: GroupsAheadOptions;
  readonly #pending = new Map<TopicId, CutPartition[]>();
  readonly #loop: Loop;

  constructor(options: GroupsAheadOptions) {
    this.#options = options;
    this.#loop = options.tasks.repeat(Infinity, () => this.#checkPending());
  }

  check(topicId: TopicId, cut: CutPartition): void {
    // The pass begins in a later turn, when the coordinators of this broker know the same metadata.
    if (this.#pending.size === 0) this.#loop.wake();
    const others = (this.#pending.get(topicId) ?? []).filter(({ partition }) => partition !== cut.partition);
    this.#pending.set(topicId, [...others, cut]);
  }

  /** Checks one topic at a time, and waits while a coordinator is away. */
  async #checkPending(): Promise<number> {
    const { tasks, readers } = this.#options;
    while (!tasks.isStopped && this.#pending.size > 0) {
      const topicId = this.#pending.keys().next().value!;
      const topic = readers.metadata.image().topics.visibleById.get(topicId)?.name ?? '';
      const { errorCode: code, groups } = await describeTopicReaders(readers, { topic, shards: [] });
      if (tasks.isStopped) break;
      if (code === errorCode.COORDINATOR_NOT_AVAILABLE) return retryMs;
      const cuts = this.#pending.get(topicId)!;
      this.#pending.delete(topicId);
      for (const cut of cuts)
        for (const group of groups) await this.#loadIfAhead({ topicId, topic }, cut, group);
    }
    return Infinity;
  }

  async #loadIfAhead(
    { topicId, topic }: { readonly topicId: TopicId; readonly topic: string },
    { partition, endOffset, openOffset }: CutPartition,
    { groupId, offsets }: TopicReader,
  ): Promise<void> {
    const { ports, tasks, loadShares } = this.#options;
    const offset = offsets[partition] ?? -1;
    if (offset <= Math.min(endOffset, openOffset) || tasks.isStopped) return;
    if (!(await loadShares({ groupId, topicId, partition })) || offset <= endOffset) return;
    const message =
      'a share group was beyond the end of a log that has lost records, and continues at that end';
    ports.logger.warn(message, { group: groupId, topic, partition, offset, endOffset });
  }
}
