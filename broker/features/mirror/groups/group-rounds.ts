// Copies the offsets of one mirror periodically, for the groups that this broker coordinates, and remembers the state of each group.
//
// Each time, it lists the groups of the source cluster, and copies the offsets of those that are due, chunk
// by chunk. The states are for `caudal mirror describe`, warnings and metrics. `waiting-members.ts` asks the
// source cluster itself before a member joins.
//
// See `docs/internals/mirror.md#groups`.

import type { KafkaClientError } from '../../../../client/errors.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { expiryTime } from '../../../../common/port/clock.ts';
import type { SurveyMirrorResponseGroup } from '../../../../common/protocol/generated/survey-mirror.ts';
import type { MirrorProblem } from '../../../../common/protocol/mirror/mirror-problem.ts';
import { isOverdue } from '../rules/groups/offset-copy.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { mirrorGroupStateOf } from '../rules/groups/group-state.ts';
import {
  type GroupHistory,
  groupsOfRound,
  groupsPerRound,
  pauseAfterRound,
} from '../rules/groups/round-plan.ts';
import { sourceProblem } from '../source/source-problem.ts';
import { forEachCopiedOffset } from './copied-groups.ts';
import { activeMachines, type GroupCopyDependencies } from './group-copy-dependencies.ts';
import type { GroupSource } from './group-source.ts';
import { chunksOf, copyGroups, type GroupCopy } from './offset-copier.ts';
import {
  clientErrorIn,
  isListedAsShare,
  type SourceCoordinators,
  type SourceListing,
} from './source-coordinators.ts';
import type { GroupQuestion } from './source-groups.ts';
import { localUse } from '../rules/groups/started-topics.ts';

interface GroupTrack extends GroupHistory {
  readonly report: SurveyMirrorResponseGroup;
}

/** The pause while the mirror has no topic to copy, or this broker coordinates no groups. */
const idleMs = 500;

export class GroupRounds {
  /** Why the last round may have missed groups. */
  problem: MirrorProblem | undefined;
  readonly #dependencies: GroupCopyDependencies;
  readonly #source: GroupSource;
  readonly #tracks = new Map<string, GroupTrack>();

  constructor(dependencies: GroupCopyDependencies, source: GroupSource) {
    this.#dependencies = dependencies;
    this.#source = source;
    source.tasks.repeat(0, () => this.#run());
  }

  /** Leaves out the groups that have nothing to do with the topics of the mirror. */
  *reports(): Iterable<SurveyMirrorResponseGroup> {
    for (const { report } of this.#tracks.values())
      if ((report.topics.length > 0 || report.state === 'on-both') && this.#source.covers(report.groupId))
        yield report;
  }

  async #run(): Promise<number> {
    const { clock } = this.#dependencies;
    const source = this.#source;
    const beganMs = clock.monotonic();
    const topics = source.topics(({ mirror }) => mirror?.phase !== 'paused');
    const isIdle = topics.size === 0 || activeMachines(this.#dependencies).length === 0;
    if (isIdle) this.#forget();
    else this.problem = await this.#round(topics);
    return isIdle ? idleMs : pauseAfterRound(source.settings.syncIntervalMs, beganMs, clock.monotonic());
  }

  #forget(): void {
    this.problem = undefined;
    this.#tracks.clear();
    this.#source.contact.forget();
    if (this.#source.topics().size === 0) this.#source.disconnect();
  }

  async #round(topics: ReadonlyMap<string, TopicImage>): Promise<MirrorProblem | undefined> {
    const source = this.#source;
    const beganMs = this.#dependencies.clock.monotonic();
    try {
      const coordinators = await source.coordinators();
      const listing = await coordinators.list();
      source.contact.onAnswer();
      if (listing.gap === undefined) source.contact.onCompleteListing(listing.groups);
      const error = await this.#copy(coordinators, listing, topics);
      const cause = listing.gap ?? error;
      return cause && sourceProblem(cause);
    } catch (error) {
      source.contact.onFailure(beganMs);
      for (const groupId of this.#tracks.keys()) this.#record(groupId, clientErrorIn(error));
      return sourceProblem(error);
    }
  }

  /** Resolves to the first error of a group that a retry does not end, such as a missing right. */
  async #copy(
    coordinators: SourceCoordinators,
    listing: SourceListing,
    topics: ReadonlyMap<string, TopicImage>,
  ): Promise<KafkaClientError | undefined> {
    const source = this.#source;
    const overdue = await this.#overdueTopics(topics);
    const known = new Set([...listing.groups.keys(), ...overdue.keys()]);
    // A group that is missing from an incomplete listing may still exist.
    if (listing.gap !== undefined) for (const groupId of this.#tracks.keys()) known.add(groupId);
    const groupIds = [...known].filter((groupId) => source.covers(groupId));
    for (const groupId of new Set(this.#tracks.keys()).difference(new Set(groupIds)))
      this.#tracks.delete(groupId);
    const groupsMax = groupsPerRound(source.settings.syncIntervalMs, listing);
    const due = groupsOfRound(groupIds, (groupId) => this.#tracks.get(groupId), groupsMax);
    const questionOf = (groupId: string): GroupQuestion => {
      const isEmpty = listing.groups.get(groupId)?.groupState === 'Empty';
      const knownMembers = isEmpty ? { members: 0, isShare: isListedAsShare(listing, groupId) } : undefined;
      return { groupId, knownMembers, namedTopics: [...(overdue.get(groupId) ?? [])] };
    };
    let lasting: KafkaClientError | undefined;
    for (const chunk of chunksOf(due)) {
      if (source.tasks.isStopped) break;
      const order = { questions: chunk.map(questionOf), topics, needsStable: false };
      for (const [groupId, copy] of await copyGroups(this.#dependencies, coordinators, order)) {
        this.#record(groupId, copy);
        if (copy instanceof Error && !copy.retriable) lasting ??= copy;
      }
      await this.#dependencies.timers.budget.nextSlice();
    }
    return lasting;
  }

  /**
   * Finds the copied offsets that the source cluster has not confirmed for the retention time. The round asks for them by name, because only
   * an explicit answer may remove them.
   */
  async #overdueTopics(topics: ReadonlyMap<string, TopicImage>): Promise<Map<string, Set<TopicImage>>> {
    const { timers, clock, config } = this.#dependencies;
    const retention = { offsetsRetentionMs: config().offsetsRetentionMinutes * 60_000 };
    const now = expiryTime(clock);
    const byId = new Map<TopicId, TopicImage>(topics.values().map((topic) => [topic.id, topic]));
    const overdue = new Map<string, Set<TopicImage>>();
    await forEachCopiedOffset(timers, activeMachines(this.#dependencies), (groupId, _, value) => {
      const topic = isOverdue(retention, value, now) ? byId.get(value.topicId) : undefined;
      if (topic !== undefined)
        overdue.set(groupId, (overdue.get(groupId) ?? new Set<TopicImage>()).add(topic));
    });
    return overdue;
  }

  #record(groupId: string, copy: GroupCopy | KafkaClientError): void {
    const { clock, logger } = this.#dependencies;
    const before = this.#tracks.get(groupId)?.report;
    const report: SurveyMirrorResponseGroup =
      copy instanceof Error
        ? {
            groupId,
            state: 'unknown',
            message: sourceProblem(copy).message,
            sourceMembers: -1,
            topics: before?.topics ?? [],
          }
        : this.#reportOf(groupId, copy);
    const hasChanged = !(copy instanceof Error) && copy.hasChanged;
    this.#tracks.set(groupId, { askedMs: clock.monotonic(), hasChanged, report });
    if (report.state === 'on-both' && before?.state !== 'on-both')
      logger.warn('a group has members here and in the source cluster, so records may be processed twice', {
        mirror: this.#source.mirror.name,
        group: groupId,
      });
  }

  #reportOf(groupId: string, { sourceMembers, topics }: GroupCopy): SurveyMirrorResponseGroup {
    const machine = this.#dependencies.groups.machineOf(groupId);
    const local = machine && localUse(machine.view, groupId, topics);
    const facts = { sourceMembers, runsHere: false, hasLocalCommits: false, ...local };
    return { groupId, sourceMembers, topics: [...topics], ...mirrorGroupStateOf(facts) };
  }
}
