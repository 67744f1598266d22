// The order barrier of one topic on this broker. A fetch does not name its group, so the slowest group decides for all consumers.
//
// Each broker withholds the records of its own replicas, also as a follower. After a restart, it begins at the start of the logs again.
// The leader of partition 0 stores the outcome, which ends the barrier on all brokers. Without it, they release the records at the timeout.

import {
  type OrderBarrier,
  outcomeConfig,
  outcomeText,
  predecessorsOf,
} from '../../../common/base/order-barrier.ts';
import { configResourceType } from '../../core/metadata/configs.ts';
import { listedCount, presentFold } from '../../core/metadata/feature-records/fold.ts';
import { followsSource } from '../../core/metadata/feature-records/topic-mirror.ts';
import { HeldRecords, isReadUpTo, type UnreadRange } from './rules/held-records.ts';
import type { TimerHandle } from '../../../common/port/timers.ts';
import type { DescribeTopicReadersResponseGroup as TopicReader } from '../../../common/protocol/generated/describe-topic-readers.ts';
import { ProposalError } from '../../host/controller/controller-gate.ts';
import type { HostedTopic } from '../../host/replication/replica-manager.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';
import { readersOf } from './reader-lookup.ts';
import { unreadRanges } from './unread-records.ts';

const roundMs = 500;
/** A topic that a mirror has just created has no readers yet. The offsets of the source's groups arrive within this time. */
const firstOffsetsMs = 15_000;

export class TopicBarrier {
  readonly barrier: OrderBarrier;
  readonly #dependencies: ReaderDependencies;
  readonly #topic: HostedTopic;
  /** By partition. */
  readonly #held = new Map<number, HeldRecords>();
  /** The ends of the predecessors when all producers knew the change. The barrier ends when all groups have read them. */
  readonly #lastEnds = new Map<number, number>();
  #obstacle = 'the barrier was not checked in time';
  #timer: TimerHandle | undefined;
  #hasEnded = false;

  /** `isNew`: this process has seen the topic without the barrier. */
  constructor(dependencies: ReaderDependencies, topic: HostedTopic, barrier: OrderBarrier, isNew: boolean) {
    this.barrier = barrier;
    this.#dependencies = dependencies;
    this.#topic = topic;
    for (const partition of topic.image.partitions.keys()) {
      if (predecessorsOf(barrier, partition).length === 0) continue;
      const from = isNew ? this.#endBeforeChange(partition) : 0;
      this.#held.set(partition, new HeldRecords(from));
      dependencies.replicas.withhold(topic, partition, from);
    }
    this.#schedule(0);
  }

  /** Only a leader that has appended the last record itself knows that it is older than the change. */
  #endBeforeChange(partition: number): number {
    const leader = this.#topic.replicas[partition]?.leader;
    return leader?.hasAppended === true ? leader.stored.log.logEndOffset : 0;
  }

  /** Stops the rounds. The records stay withheld. */
  close(): void {
    this.#hasEnded = true;
    this.#timer?.cancel();
  }

  release(): void {
    for (const partition of this.#held.keys())
      this.#dependencies.replicas.withhold(this.#topic, partition, Infinity);
    this.#held.clear();
  }

  #schedule(waitMs: number): void {
    if (this.#hasEnded) return;
    const run = (): void => void this.#round().then(() => this.#schedule(roundMs));
    this.#timer = this.#dependencies.timers.after(waitMs, run);
  }

  async #round(): Promise<void> {
    const { caudalOrdering, caudalOrderingTimeoutMs: timeoutMs } = this.#topic.config;
    const { from, to, sinceMs } = this.barrier;
    const passedMs = this.#dependencies.clock.wall() - sinceMs;
    if (caudalOrdering !== 'strict' || passedMs >= timeoutMs) {
      this.release();
      return this.#storeOutcome(passedMs >= timeoutMs ? this.#obstacle : 'strict ordering was switched off');
    }
    if (this.#awaitsCopiedOffsets) return;
    // The brokers close partitions by themselves. But producers need time to notice more partitions.
    const isChangeComplete = to < from ? this.#areClosed : passedMs >= timeoutMs / 2;
    const mayEnd = this.#decides && isChangeComplete;
    const highWatermarks = new Map<number, number>();
    for (const [partition, held] of this.#held) {
      const highWatermark = this.#topic.replicas[partition]?.highWatermark ?? 0;
      if (highWatermark > held.from) highWatermarks.set(partition, highWatermark);
    }
    const waiting = [...(mayEnd ? this.#held : highWatermarks).keys()];
    const predecessors = new Set(waiting.flatMap((partition) => predecessorsOf(this.barrier, partition)));
    if (predecessors.size === 0) return;
    const readers = await this.#committingReaders();
    if (readers === undefined || this.#hasEnded) return;
    const positions = Array.from(predecessors, (partition) => ({
      partition,
      offset: readers.reduce((lowest, one) => Math.min(lowest, offsetOf(one, partition)), 2 ** 52),
    }));
    const unread = await unreadRanges(this.#dependencies, this.#topic, this.barrier, positions);
    if (this.#hasEnded) return;
    for (const [partition, highWatermark] of highWatermarks) this.#advance(partition, highWatermark, unread);
    if (!mayEnd) return;
    const obstacles = Array.from(predecessors, (one) => this.#obstacleIn(one, unread.get(one), readers));
    const obstacle = obstacles.find((one) => one !== undefined);
    if (obstacle === undefined) return this.#storeOutcome('');
    this.#obstacle = obstacle;
  }

  get #areClosed(): boolean {
    const { image } = this.#topic;
    const phase = presentFold(image)?.phase;
    // A mirror follows a fold only when that has closed its partitions.
    const isAwaited = followsSource(image) && phase !== 'drain' && listedCount(image) > this.barrier.to;
    return phase !== 'prepare' && phase !== 'fold' && !isAwaited;
  }

  get #awaitsCopiedOffsets(): boolean {
    const { image } = this.#topic;
    if (!followsSource(image)) return false;
    return this.#dependencies.clock.wall() < image.mirror!.copyBeganAtMs + firstOffsetsMs;
  }

  get #decides(): boolean {
    return this.#topic.image.partitions[0]?.leader === this.#dependencies.brokerId;
  }

  /** A group without members counts if it has committed recently. Its consumers may restart, or assign partitions themselves. */
  async #committingReaders(): Promise<TopicReader[] | undefined> {
    const readers = await readersOf(this.#dependencies, this.#topic.name);
    if (typeof readers === 'string') return void (this.#obstacle = readers);
    const recentMs = this.barrier.sinceMs - this.#topic.config.caudalOrderingTimeoutMs;
    return readers.filter(
      ({ isSubscribed, lastCommitMs }) => lastCommitMs >= 0 && (isSubscribed || lastCommitMs >= recentMs),
    );
  }

  #advance(partition: number, highWatermark: number, unread: ReadonlyMap<number, UnreadRange>): void {
    const ranges = predecessorsOf(this.barrier, partition).map((predecessor) => unread.get(predecessor));
    if (!ranges.every((range) => range !== undefined)) return;
    const held = this.#held.get(partition)!;
    held.advance(highWatermark, ranges);
    this.#dependencies.replicas.withhold(this.#topic, partition, held.from);
  }

  #obstacleIn(
    partition: number,
    range: UnreadRange | undefined,
    readers: readonly TopicReader[],
  ): string | undefined {
    if (range === undefined) return `the leader of partition ${partition} is not available`;
    const end = this.#lastEnds.get(partition) ?? range.endOffset;
    this.#lastEnds.set(partition, end);
    if (isReadUpTo(range, end)) return undefined;
    const slowest = readers.reduce((a, b) => (offsetOf(b, partition) < offsetOf(a, partition) ? b : a));
    return `group ${slowest.groupId.slice(0, 255)} has not committed offset ${end} of partition ${partition}`;
  }

  /** After a failure, the next round tries again. */
  async #storeOutcome(reason: string): Promise<void> {
    if (!this.#decides) return;
    const resource = { type: configResourceType.topic, name: this.#topic.name };
    const changes = [
      { name: outcomeConfig, operation: 'set' as const, value: outcomeText(this.barrier, reason) },
    ];
    const command = { resources: [{ resource, changes }], replace: false, validateOnly: false };
    await this.#dependencies.controller.propose('alterConfigs', command).catch((error: unknown) => {
      if (!(error instanceof ProposalError)) throw error;
    });
  }
}

const offsetOf = ({ offsets }: TopicReader, partition: number): number => offsets[partition] ?? -1;
