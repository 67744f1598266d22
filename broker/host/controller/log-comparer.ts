// Compares the logs of the running replicas for automatic unclean elections, on the active controller only. A partition with several such
// replicas stays without a leader until they have answered. The controller then elects (`core/controller/automatic-election.ts`).
// The election also waits for a replica that is starting: the node that restores a quorum registers later.

import type { BrokerId, TopicId } from '../../../common/base/brand.ts';
import type { Loop, Tasks } from '../../../common/flow/tasks.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { describeReplicaApi } from '../../../common/protocol/generated/describe-replica.ts';
import type { ConfigCache } from '../../core/config/config-cache.ts';
import type { ComparedLogs, ReplicaReach } from '../../core/controller/automatic-election.ts';
import { featureRules } from '../../core/controller/feature-rules.ts';
import { automaticCandidates, hasStartingReplica } from '../../core/controller/partition-change.ts';
import { noLeader } from '../../core/metadata/partition-image.ts';
import { storedTopic, storedTopics, type TopicImage } from '../../core/metadata/topics.ts';
import { processInParallel } from '../../../common/flow/parallel-work.ts';
import type { BrokerPorts } from '../../ports.ts';
import type { BrokerCalls } from '../broker-calls.ts';
import type { MetadataView } from '../metadata/metadata-view.ts';
import { type ControllerGate, ProposalError } from './controller-gate.ts';

export interface LogComparerOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly tasks: Tasks;
  /** The committed metadata of this node. */
  readonly metadata: MetadataView;
  readonly configs: ConfigCache;
  /** The controller of this node. */
  readonly controller: ControllerGate;
  readonly calls: BrokerCalls;
  readonly answersInQuorum: (id: BrokerId) => boolean;
}

interface Election {
  readonly topic: TopicImage;
  readonly index: number;
  readonly candidates: readonly BrokerId[];
}

/** Each broker with this level of `caudal.api.version` has DescribeReplica. */
const apiLevel = 3;
/** A replica that does not answer for this time loses the election. The broker of a dead one is fenced before. */
const patienceMs = 20_000;
/** Time for a starting replica to open its logs and to register. */
const startPatienceMs = 10_000;
const retryMs = 500;
const electionsInFlight = 32;

const hasLeaderless = ({ partitions }: TopicImage): boolean =>
  partitions.some(({ leader }) => leader === noLeader);

/** A replica whose log is unknown or unreadable. It ranks below an empty one. */
const nothingOn = (broker: BrokerId): ReplicaReach => ({ broker, leaderEpoch: -1, endOffset: -1 });

export class LogComparer {
  readonly #options: LogComparerOptions;
  /** The topics that have a partition without a leader. Defined while this node is the active controller. */
  #leaderless: Set<TopicId> | undefined;
  /** The time at which each election began to wait, by topic id, partition and leader epoch. */
  #waitingSince = new Map<string, number>();
  #leadership: Tasks | undefined;
  #comparisons: Loop | undefined;

  constructor(options: LogComparerOptions) {
    this.#options = options;
    options.metadata.subscribe((image, delta) => {
      if (this.#leaderless === undefined) return;
      for (const id of delta.topics.changed.keys()) {
        const topic = storedTopic(image.topics, id);
        if (topic !== undefined && hasLeaderless(topic)) this.#leaderless.add(id);
      }
      // While an election waits, the loop runs by itself.
      if (this.#leaderless.size > 0 && this.#waitingSince.size === 0) this.#comparisons?.wake();
    });
  }

  begin(): void {
    const topics = storedTopics(this.#options.metadata.image().topics);
    this.#leaderless = new Set(topics.filter(hasLeaderless).map(({ id }) => id));
    this.#waitingSince = new Map();
    this.#leadership = this.#options.tasks.child('log comparer');
    this.#comparisons = this.#leadership.repeat(this.#leaderless.size > 0 ? 0 : Infinity, () =>
      this.#compare(),
    );
  }

  end(): void {
    this.#leaderless = undefined;
    this.#leadership?.cancel();
  }

  close(): void {
    this.end();
    this.#options.calls.close();
  }

  #dueElections(leaderless: Set<TopicId>): Election[] {
    const { metadata, configs } = this.#options;
    const image = metadata.image();
    return [...leaderless].flatMap((id) => {
      const topic = storedTopic(image.topics, id);
      if (topic === undefined || !hasLeaderless(topic)) {
        leaderless.delete(id);
        return [];
      }
      const config = configs.topicConfig(image, topic.name);
      return topic.partitions.flatMap((partition, index) => {
        if (!featureRules.electsUncleanly(config, topic, index, partition)) return [];
        const candidates = partition.leader === noLeader ? automaticCandidates(partition, image.brokers) : [];
        return candidates.length === 0 ? [] : [{ topic, index, candidates }];
      });
    });
  }

  async #compare(): Promise<number> {
    const { ports, controller, metadata, answersInQuorum } = this.#options;
    const elections = this.#dueElections(this.#leaderless!);
    const earlier = this.#waitingSince;
    const waitingSince = new Map<string, number>();
    this.#waitingSince = waitingSince;
    if (elections.length === 0) return Infinity;
    const comparisons: ComparedLogs[] = [];
    const silent = new Set<BrokerId>();
    await processInParallel(
      elections,
      () => electionsInFlight,
      async (election) => {
        const { topic, index, candidates } = election;
        const partition = topic.partitions[index]!;
        const { leaderEpoch } = partition;
        const key = `${topic.id} ${index} ${leaderEpoch}`;
        const since = earlier.get(key) ?? ports.clock.monotonic();
        waitingSince.set(key, since);
        const isStarting = hasStartingReplica(partition, {
          brokers: metadata.image().brokers,
          answersInQuorum,
        });
        if (isStarting && ports.clock.monotonic() - since < startPatienceMs) return;
        const answers = candidates.length === 1 ? [] : await this.#askAll(election, silent);
        if (answers.includes(undefined) && ports.clock.monotonic() - since < patienceMs) return;
        const replicas = candidates.map((broker, at) => answers[at] ?? nothingOn(broker));
        comparisons.push({ topicId: topic.id, index, leaderEpoch, replicas });
      },
    );
    try {
      if (comparisons.length > 0) await controller.propose('electLongestLogs', comparisons);
    } catch (error) {
      if (!(error instanceof ProposalError)) throw error;
      ports.logger.warn('unclean leader elections are delayed', { reason: error.message });
    }
    return retryMs;
  }

  /** `silent` has the brokers that have not answered in this round. They are not asked again, so that each costs one timeout. */
  #askAll(
    { topic, index, candidates }: Election,
    silent: Set<BrokerId>,
  ): Promise<(ReplicaReach | undefined)[]> {
    const { calls } = this.#options;
    // The log on a broker of Apache Kafka cannot be compared. All logs then count as equal.
    if (candidates.some((id) => calls.lacksOwnApis(id, apiLevel)))
      return Promise.resolve(candidates.map(nothingOn));
    const ask = async (broker: BrokerId): Promise<ReplicaReach | undefined> => {
      if (silent.has(broker)) return undefined;
      const answer = await calls.askOther(broker, describeReplicaApi, {
        topic: topic.name,
        partition: index,
        plansGap: false,
      });
      if (answer === undefined) silent.add(broker);
      if (answer?.errorCode === errorCode.KAFKA_STORAGE_ERROR) return nothingOn(broker);
      if (answer?.errorCode !== errorCode.NONE) return undefined;
      return { broker, leaderEpoch: answer.leaderEpoch, endOffset: answer.endOffset };
    };
    return Promise.all(candidates.map(ask));
  }
}
