// Makes the groups of this broker follow the possible losses of their partitions (`core/group/losses/follow-losses.ts`). It finds the groups,
// asks the leaders where their logs were cut, and repeats that while a leader is away. It stores nothing: a new coordinator finds the same work.

import type { EpochEnd } from '../../../../common/base/history/position.ts';
import { backoffMs } from '../../../../common/base/backoff.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import type { Logger } from '../../../../common/port/logger.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import {
  type EpochQuestion,
  type FollowLossesCommand,
  questionsOf,
  type UncheckedPartition,
} from '../../../core/group/losses/follow-losses.ts';
import { lossesOf } from '../../../core/group/losses/history-mark.ts';
import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import type { MetadataView } from '../../metadata/metadata-view.ts';
import type { GroupShard } from '../group-shard.ts';
import { CoordinatorRefusal } from '../held-answers.ts';
import { LossAges } from './loss-ages.ts';
import { UnnotedElections } from './unnoted-elections.ts';

export interface LossFollowerOptions {
  readonly metadata: Pick<MetadataView, 'image'>;
  /** Resolves to undefined for each question whose leader does not answer. */
  readonly findEpochEnds: (questions: readonly EpochQuestion[]) => Promise<(EpochEnd | undefined)[]>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly tasks: Tasks;
  readonly logger: Logger;
}

/** The pause between two rounds doubles while they make no progress. */
const pauseMs = 50;
const pauseMsMax = 1_000;
const groupsPerRound = 200;

const keyOf = ({ topicId, partition, leaderEpoch, epoch, cut }: EpochQuestion): string =>
  `${topicId}/${partition}/${leaderEpoch}/${epoch}/${cut}`;

const lastEpochOf = (topic: TopicImage | undefined, index: number): number =>
  (topic && lossesOf(topic, index))?.at(-1)?.leaderEpoch ?? -1;

export class LossFollower {
  readonly elections: UnnotedElections;
  readonly ages: LossAges;
  readonly #options: LossFollowerOptions;
  /** The groups that may have unchecked offsets. A shard is here while its loop runs. */
  readonly #work = new Map<GroupShard, Set<string>>();
  /** A failover loads many shards, and they need not all visit each partition. */
  readonly #withoutLoss = new WeakSet<TopicImage>();

  constructor(options: LossFollowerOptions) {
    this.#options = options;
    this.elections = new UnnotedElections(options.clock);
    this.ages = new LossAges(options.clock);
  }

  onLoaded(shard: GroupShard): void {
    let hasLoss = false;
    for (const topic of this.#options.metadata.image().topics.visibleById.values())
      if (!this.#withoutLoss.has(topic) && this.#observeLosses(topic)) hasLoss = true;
    if (hasLoss) this.#checkAll(shard);
  }

  /** Starts the ages of the topic's losses. Returns true if it has any. */
  #observeLosses(topic: TopicImage): boolean {
    const known = { ...topic, partitions: this.elections.partitionsOf(topic) };
    let hasLoss = false;
    for (const index of topic.partitions.keys())
      for (const { leaderEpoch } of lossesOf(known, index) ?? []) {
        this.ages.observe(topic.id, index, leaderEpoch);
        hasLoss = true;
      }
    if (hasLoss) this.#withoutLoss.delete(topic);
    else this.#withoutLoss.add(topic);
    return hasLoss;
  }

  /** A topic may also have had its loss while it was deleted. */
  onMetadata({ topics, before }: MetadataDelta, shards: Iterable<GroupShard>): void {
    for (const topicId of topics.deleted.keys()) this.ages.forget(topicId);
    let hasNewLoss = false;
    for (const change of topics.changed.values()) {
      const { after } = change;
      const known = before.topics.visibleById.get(after.id);
      const isNew = (_: unknown, index: number): boolean =>
        lastEpochOf(after, index) > lastEpochOf(known, index);
      if (!this.elections.notice(change) && !after.partitions.some(isNew)) continue;
      this.#observeLosses(after);
      hasNewLoss = true;
    }
    if (hasNewLoss) for (const shard of shards) this.#checkAll(shard);
  }

  #checkAll(shard: GroupShard): void {
    this.check(shard, shard.machine?.groupIds() ?? []);
  }

  check(shard: GroupShard, groupIds: Iterable<string>): void {
    const running = this.#work.get(shard);
    const groups = running ?? new Set<string>();
    for (const groupId of groupIds) groups.add(groupId);
    if (running !== undefined) return;
    this.#work.set(shard, groups);
    this.#options.tasks.run(() => this.#run(shard, groups));
  }

  async #run(shard: GroupShard, groups: Set<string>): Promise<void> {
    const { tasks } = this.#options;
    // The caller may be in the middle of a decision.
    let waitMs = 0;
    for (let round = 0; groups.size > 0 && shard.state === 'active'; round++) {
      if (!(await tasks.sleep(waitMs))) break;
      const all = [...groups];
      groups.clear();
      for (let from = 0; from < all.length; from += groupsPerRound)
        for (const groupId of await this.#follow(shard, all.slice(from, from + groupsPerRound)))
          groups.add(groupId);
      waitMs = backoffMs(round, pauseMs, pauseMsMax);
    }
    this.#work.delete(shard);
  }

  /** An answer may lead to a further question. Each question is asked once. */
  async #askLeaders(partitions: readonly UncheckedPartition[]): Promise<FollowLossesCommand['endOf']> {
    const ends = new Map<string, EpochEnd | undefined>();
    const endOf = (question: EpochQuestion): EpochEnd | undefined => ends.get(keyOf(question));
    for (;;) {
      const open = partitions
        .flatMap((one) => questionsOf(one, endOf))
        .filter((one) => !ends.has(keyOf(one)));
      if (open.length === 0) return endOf;
      const questions = [...new Map(open.map((one) => [keyOf(one), one])).values()];
      const answers = await this.#options.findEpochEnds(questions);
      for (const [at, one] of questions.entries()) ends.set(keyOf(one), answers[at]);
    }
  }

  /** Resolves to the groups that still have unchecked offsets. */
  async #follow(shard: GroupShard, groupIds: readonly string[]): Promise<string[]> {
    const { timers, logger } = this.#options;
    if (timers.budget.isSpent()) await timers.budget.nextSlice();
    const uncheckedOf = (groupId: string) => shard.machine?.uncheckedPartitions(groupId) ?? [];
    const work = groupIds
      .map((groupId) => ({ groupId, partitions: uncheckedOf(groupId) }))
      .filter(({ partitions }) => partitions.length > 0);
    const all = work.flatMap(({ partitions }) => partitions);
    const asked = new Set(all.flatMap(({ offsets }) => offsets.map(({ value }) => value)));
    const endOf = await this.#askLeaders(all);
    const results = await Promise.all(
      work.map(({ groupId }) => shard.ask('followLosses', { groupId, endOf, asked })),
    );
    for (const lowered of results)
      for (const { group, topic, partition, from, to } of lowered instanceof CoordinatorRefusal
        ? []
        : lowered)
        logger.warn('a group was beyond the end of a log that has lost records, and continues at that end', {
          group,
          topic,
          partition,
          offset: from,
          endOffset: to,
        });
    return work.map(({ groupId }) => groupId).filter((groupId) => uncheckedOf(groupId).length > 0);
  }
}
