// Keeps the metrics of share groups without members up to date. A leader measures a share partition only while it is loaded, and
// only the group coordinator knows which share partitions exist. So the coordinator describes them all in periodic rounds, which
// makes their leaders load them.
//
// The answers are discarded, because only the load matters.

import type { BrokerId, TopicId } from '../../../../common/base/brand.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import { isPeerFailure } from '../../../../common/peer/peer-connection.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { describeSharePartitionsApi } from '../../../../common/protocol/generated/describe-share-partitions.ts';
import { each } from '../../../core/group/consumer/partitions.ts';
import type { ShareGroup } from '../rules/group/share-group.ts';
import { maxLevelOf, ownApisVersion, shareVersion } from '../../../core/metadata/features.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { SharePartitionKey } from '../rules/state/share-state.ts';
import { sharePartitionsShownMax } from '../../../limits.ts';
import type { BrokerPeers } from '../../../host/broker-peers.ts';
import type { CoordinatorHost } from '../../../host/coordinator/coordinator-host.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';

export interface QueueWatchOptions {
  readonly tasks: Tasks;
  readonly image: () => MetadataImage;
  readonly groups: Pick<CoordinatorHost, 'shards'>;
  readonly replicas: Pick<ReplicaManager, 'visibleTopicById'>;
  /** Undefined if this broker is a cluster of its own. */
  readonly peers: BrokerPeers | undefined;
  /** Describes a partition that this broker leads. Resolves to false after an error. */
  readonly describeHere: (key: SharePartitionKey) => Promise<boolean>;
}

/** The pause between two rounds. It is well below `shareLimits.idlePartitionMs`, after which a leader drops an unused share partition. */
const pauseMs = 30_000;
const timeoutMs = 10_000;

export class QueueWatch {
  readonly #options: QueueWatchOptions;
  /** Also true in the pause between two rounds. */
  #isWatching = false;
  /** Number of partitions that their leader did not describe in the last round. */
  unmeasured = 0;

  constructor(options: QueueWatchOptions) {
    this.#options = options;
  }

  /** Begins the rounds, which go on while this broker coordinates a share group. */
  start(): void {
    if (!this.#isWatching) this.#options.tasks.run(() => this.#watch());
  }

  stop(): void {
    this.#options.peers?.close();
  }

  async #watch(): Promise<void> {
    this.#isWatching = true;
    while (await this.#round()) if (!(await this.#options.tasks.sleep(pauseMs))) break;
    this.#isWatching = false;
  }

  /** Returns true if another round must follow. */
  async #round(): Promise<boolean> {
    const { groups, tasks } = this.#options;
    const all = [...groups.shards()].flatMap(({ machine }) => [...(machine?.shareGroups() ?? [])]);
    // Leaders that have failed to respond are skipped for the rest of the round. Otherwise each group would wait for the timeout
    // again.
    const silent = new Set<BrokerId>();
    let unmeasured = 0;
    for (const group of all) {
      unmeasured += await this.#describe(group, silent);
      if (tasks.isStopped) return false;
    }
    this.unmeasured = unmeasured;
    return all.length > 0;
  }

  /** Returns the number of partitions without a description. */
  async #describe({ groupId, topics }: ShareGroup, silent: Set<BrokerId>): Promise<number> {
    const { replicas, describeHere } = this.#options;
    // Metrics show at most `sharePartitionsShownMax` share partitions, so a round describes no more than that of one group.
    const places = Array.from(each(topics.initialized), ([topicId, partition]) => {
      const topic = replicas.visibleTopicById(topicId);
      const leaderId = topic?.image.partitions[partition]?.leader;
      return leaderId === undefined
        ? []
        : { topicId, partition, leaderId, isHere: topic!.replicas[partition]?.leader !== undefined };
    })
      .flat()
      .slice(0, sharePartitionsShownMax);
    const here = places
      .filter(({ isHere }) => isHere)
      .map(async ({ topicId, partition }) => Number(await describeHere({ groupId, topicId, partition })));
    const ledElsewhere = places.filter(({ isHere }) => !isHere);
    const byLeader = Map.groupBy(ledElsewhere, ({ leaderId }) => leaderId);
    const elsewhere = Array.from(byLeader, ([leaderId, led]) => this.#ask(leaderId, groupId, led, silent));
    const describedCounts = await Promise.all([...here, ...elsewhere]);
    return describedCounts.reduce((left, described) => left - described, places.length);
  }

  /** Returns the number of partitions that the leader has described. */
  async #ask(
    leaderId: BrokerId,
    groupId: string,
    partitions: { topicId: TopicId; partition: number }[],
    silent: Set<BrokerId>,
  ): Promise<number> {
    const { peers, image } = this.#options;
    const leader = image().brokers.get(leaderId);
    // Apache Kafka and older releases close the connection after a request that they do not know.
    const knowsApi =
      leader !== undefined &&
      [ownApisVersion, shareVersion].every((one) => maxLevelOf(leader.features, one) > 0);
    if (peers === undefined || !knowsApi || silent.has(leaderId)) return 0;
    try {
      const response = await peers.call(leaderId, describeSharePartitionsApi, {
        request: { groupId, partitions },
        timeoutMs,
      });
      return response.partitions.filter((one) => one.errorCode === errorCode.NONE).length;
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
      silent.add(leaderId);
      return 0;
    }
  }
}
