// The offsets up to which the groups in `caudal.retention.keep.for` allow retention. An object serves one pass of retention, and asks
// about each group and each disk once.
//
// See `docs/internals/protection.md#retention`.

import type { BrokerId } from '../../../common/base/brand.ts';
import { isRetired } from '../../core/metadata/feature-records/fold.ts';
import { firstHeldOffset, type GroupHold } from './rules/expiry-rules.ts';
import { freeShareMin, isNearlyFull } from '../../log/space-margin.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { describeLogDirsApi } from '../../../common/protocol/generated/describe-log-dirs.ts';
import {
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestGroup,
} from '../../../common/protocol/generated/offset-fetch.ts';
import { CoordinatorRefusal } from '../../host/coordinator/held-answers.ts';
import { offsetsTopicName, shareStateTopicName } from '../../host/coordinator/internal-topics.ts';
import type { HostedTopic } from '../../host/replication/hosting/hosted-topics.ts';
import { summaryOf } from '../share-groups/group/start-offsets.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';

export interface HoldWarning {
  readonly topic: string;
  readonly group: string;
  readonly reason: Exclude<GroupHold, number>;
}

/** By `topic id/partition`. */
type GroupOffsets = ReadonlyMap<string, number>;

export class RetentionHolds {
  /** One for each topic and group. */
  readonly warnings: Map<string, HoldWarning> = new Map();
  readonly #dependencies: ReaderDependencies;
  readonly #offsets = new Map<string, GroupOffsets | 'coordinator-away'>();
  readonly #isFull = new Map<BrokerId, boolean>();

  constructor(dependencies: ReaderDependencies) {
    this.#dependencies = dependencies;
  }

  /** Returns the first offset that a named group still needs, or Infinity. A full disk ends the hold only if the deletion `freesDisk`. */
  async heldFrom(topic: HostedTopic, partition: number, freesDisk = true): Promise<number> {
    let from = Infinity;
    if (isRetired(topic.image, partition)) return from;
    for (const group of topic.config.caudalRetentionKeepFor) {
      const held = await this.#holdOf(group, topic, partition, freesDisk);
      if (typeof held === 'string')
        this.warnings.set(`${topic.name}/${group}`, { topic: topic.name, group, reason: held });
      from = Math.min(from, firstHeldOffset(held));
    }
    return from;
  }

  async #holdOf(
    group: string,
    topic: HostedTopic,
    partition: number,
    freesDisk: boolean,
  ): Promise<GroupHold> {
    if (freesDisk && (await this.lacksSpace(topic, partition))) return 'disk-full';
    if (!this.#offsets.has(group)) this.#offsets.set(group, await this.#askOffsets(group));
    const offsets = this.#offsets.get(group)!;
    if (offsets === 'coordinator-away') return offsets;
    const offset =
      offsets.size > 0
        ? (offsets.get(`${topic.id}/${partition}`) ?? -1)
        : await this.#askStartOffset(group, topic, partition);
    if (offset === 'coordinator-away') return offset;
    return offset < 0 ? 'no-commits' : offset;
  }

  /** A group without committed offsets may be a share group. */
  async #askStartOffset(
    groupId: string,
    { id: topicId }: HostedTopic,
    partition: number,
  ): Promise<number | 'coordinator-away'> {
    if (!this.#dependencies.metadata.image().topics.visibleByName.has(shareStateTopicName)) return -1;
    const summary = await summaryOf(this.#dependencies, { groupId, topicId, partition });
    if (summary.errorCode === errorCode.NONE) return summary.startOffset;
    // Otherwise each partition of the group would wait in this pass.
    this.#offsets.set(groupId, 'coordinator-away');
    return 'coordinator-away';
  }

  /** True if the disk of a replica is nearly full. */
  async lacksSpace({ image }: HostedTopic, partition: number): Promise<boolean> {
    const replicas = image.partitions[partition]?.replicas ?? [];
    for (const id of replicas) if (!this.#isFull.has(id)) this.#isFull.set(id, await this.#askIsFull(id));
    return replicas.some((id) => this.#isFull.get(id) === true);
  }

  async #askIsFull(id: BrokerId): Promise<boolean> {
    const { brokerId, calls, replicas } = this.#dependencies;
    // Kept records go first, and at a higher limit of free space (`../../host/kept-upkeep.ts`).
    if (id === brokerId) return !replicas.store.kept.goesFirst && isNearlyFull(replicas.store);
    const { results = [] } = (await calls.askOther(id, describeLogDirsApi, { topics: [] })) ?? {};
    return results.some(
      ({ usableBytes, totalBytes }) => totalBytes > 0 && usableBytes < freeShareMin * totalBytes,
    );
  }

  async #askOffsets(groupId: string): Promise<GroupOffsets | 'coordinator-away'> {
    const { brokerId, calls, groups, metadata } = this.#dependencies;
    const offsets = new Map<string, number>();
    const shard = metadata.image().topics.visibleByName.get(offsetsTopicName)?.partitions[
      groups.partitionOf(groupId)!
    ];
    if (shard === undefined) return offsets;
    if (shard.leader === brokerId) {
      const answer = await groups.ask(groupId, 'fetchOffsets', { groupId, topics: null });
      if (answer instanceof CoordinatorRefusal) return 'coordinator-away';
      for (const { topicId, partitions } of answer.topics)
        for (const { partition, offset } of partitions)
          offsets.set(`${topicId}/${partition}`, Number(offset));
      return offsets;
    }
    const request = offsetFetchRequest({ groups: [offsetFetchRequestGroup({ groupId, topics: null })] });
    const answer = (await calls.askOther(shard.leader, offsetFetchApi, request))?.groups[0];
    if (answer?.errorCode !== errorCode.NONE) return 'coordinator-away';
    for (const { topicId, partitions } of answer.topics)
      for (const one of partitions)
        offsets.set(`${topicId}/${one.partitionIndex}`, Number(one.committedOffset));
    return offsets;
  }
}
