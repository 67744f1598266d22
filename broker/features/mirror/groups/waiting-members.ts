// Holds the joins of groups that want to read the topics of one mirror, and runs the checks of the source cluster that answer them.
// `broker/features/mirror/rules/groups/group-start.ts` has the states of a group, and decides on each answer.
//
// A group has one check at a time. A join that arrives during a check is queued for the next one, because the running check may have read
// the source cluster before this member's last commit there. A member that is told to wait sends its join again.
//
// See `docs/internals/mirror.md#groups`.

import { assert } from '../../../../common/base/assert.ts';
import type { SurveyMirrorResponseGroup } from '../../../../common/protocol/generated/survey-mirror.ts';
import {
  afterCheck,
  awaitsCheck,
  givesUpOnSource,
  type GroupStart,
  haveLeftMirror,
  isHeldBack,
  mayJoin,
  needsNoCheck,
  sourceMembersOf,
  type StartCheck,
  verdictAtTimeout,
  verdictOfCheck,
} from '../rules/groups/group-start.ts';
import { mayHaveCopiedOffsets } from './copied-groups.ts';
import type { GroupCopyDependencies } from './group-copy-dependencies.ts';
import type { GroupSource } from './group-source.ts';
import { checkStart } from './start-check.ts';
import type { JoinVerdict } from '../../../core/group/join-verdict.ts';

interface HeldJoin {
  /** Empty for a member without a subscription. */
  readonly topics: readonly string[];
  /** Only the first answer counts. */
  readonly answer: (verdict: JoinVerdict) => void;
  /** A join that has timed out still gets its check, so that its retry can use the result. */
  isAnswered: boolean;
}

type CheckActivity =
  | { readonly kind: 'idle' }
  /** Joins are queued, but the next check is not due yet. */
  | { readonly kind: 'pausing' }
  | { readonly kind: 'checking'; readonly joins: readonly HeldJoin[] };

interface WaitingGroup {
  state: GroupStart;
  activity: CheckActivity;
  /** The joins that wait for the next check. */
  queued: HeldJoin[];
  /** The topics of the running check, or else of the last one. */
  topics: ReadonlySet<string>;
  lastJoinMs: number;
}

/** A join is answered after this time, also if its check is not complete. */
const holdMsMax = 1_500;
/** A group without joins for this time no longer waits. Clients retry within seconds. */
const forgetMs = 15_000;

export class WaitingMembers {
  readonly #dependencies: GroupCopyDependencies;
  readonly #source: GroupSource;
  readonly #groups = new Map<string, WaitingGroup>();

  constructor(dependencies: GroupCopyDependencies, source: GroupSource) {
    this.#dependencies = dependencies;
    this.#source = source;
  }

  judge(groupId: string, topics: readonly string[]): Promise<JoinVerdict> {
    const { clock } = this.#dependencies;
    const { tasks } = this.#source;
    if (tasks.isStopped) return Promise.resolve(awaitsCheck);
    const group = this.#groups.get(groupId) ?? newWaitingGroup();
    this.#groups.set(groupId, group);
    group.lastJoinMs = clock.monotonic();
    if (needsNoCheck(group.state, topics, group.lastJoinMs)) return Promise.resolve(mayJoin);
    return new Promise((resolve) => {
      const timer = tasks.after(holdMsMax, () =>
        join.answer(this.#givesUpOnSource(groupId, group) ? mayJoin : verdictAtTimeout(group.state)),
      );
      const join: HeldJoin = {
        topics,
        isAnswered: false,
        answer(verdict) {
          join.isAnswered = true;
          timer.cancel();
          resolve(verdict);
        },
      };
      group.queued.push(join);
      if (group.activity.kind === 'idle') tasks.run(() => this.#checkQueued(groupId, group));
    });
  }

  /** Tells the descriptions of the group and of the mirror whether members are held back. It starts no check. */
  lastVerdict(groupId: string): JoinVerdict {
    const group = this.#groups.get(groupId);
    return group === undefined || this.#givesUpOnSource(groupId, group)
      ? mayJoin
      : verdictOfCheck(group.state);
  }

  *reports(): Iterable<SurveyMirrorResponseGroup> {
    for (const [groupId, { topics, state }] of this.#groups) {
      const verdict = this.lastVerdict(groupId);
      if (verdict.kind === 'wait' && this.#source.covers(groupId))
        yield {
          groupId,
          state: 'waiting',
          message: verdict.reason,
          sourceMembers: sourceMembersOf(state),
          topics: [...topics].sort(),
        };
    }
  }

  /** Admits the members whose topics are all promoted or stopped. */
  onTopicsChanged(): void {
    if (this.#groups.size === 0) return;
    const followed = this.#source.topics();
    for (const [groupId, group] of this.#groups) {
      const joins = joinsOf(group);
      const admitted = joins.filter(({ topics }) => haveLeftMirror(topics, followed));
      for (const join of admitted) join.answer(mayJoin);
      if (admitted.length === joins.length && haveLeftMirror([...group.topics], followed))
        this.#groups.delete(groupId);
    }
  }

  /** Call it periodically. */
  forgetIdle(): void {
    const now = this.#dependencies.clock.monotonic();
    for (const [groupId, { activity, lastJoinMs }] of this.#groups)
      if (activity.kind === 'idle' && now - lastJoinMs > forgetMs) this.#groups.delete(groupId);
  }

  /** The members retry, and are then judged by the new settings. */
  close(): void {
    for (const group of this.#groups.values()) for (const join of joinsOf(group)) join.answer(awaitsCheck);
    this.#groups.clear();
  }

  #givesUpOnSource(groupId: string, { state }: WaitingGroup): boolean {
    const { clock, groups } = this.#dependencies;
    return givesUpOnSource(state, {
      groupId,
      contact: this.#source.contact,
      now: clock.monotonic(),
      waitMs: this.#source.settings.groupsWaitMs,
      mayHaveCopiedOffsets: () => mayHaveCopiedOffsets(groups.machineOf(groupId), groupId),
    });
  }

  async #checkQueued(groupId: string, group: WaitingGroup): Promise<void> {
    const { clock } = this.#dependencies;
    while (group.queued.length > 0 && this.#groups.get(groupId) === group) {
      group.activity = { kind: 'pausing' };
      const pauseMs = isHeldBack(group.state) ? group.state.nextCheckMs - clock.monotonic() : 0;
      if (pauseMs > 0 && !(await this.#source.tasks.sleep(pauseMs))) break;
      const joins = group.queued.splice(0);
      group.activity = { kind: 'checking', joins };
      group.topics = new Set(joins.flatMap(({ topics }) => topics));
      const check = await checkStart(this.#dependencies, this.#source, groupId, group.topics);
      if (this.#groups.get(groupId) === group) this.#answerJoins(groupId, group, check);
    }
    assert(
      joinsOf(group).every(({ isAnswered }) => isAnswered),
      'the checks of a group end only when each join is answered',
    );
    group.activity = { kind: 'idle' };
  }

  #answerJoins(groupId: string, group: WaitingGroup, check: StartCheck): void {
    const { activity, topics, state: before } = group;
    assert(activity.kind === 'checking', 'a group has one check at a time');
    const now = this.#dependencies.clock.monotonic();
    const isLate = activity.joins.some(({ isAnswered }) => isAnswered);
    group.state = afterCheck(before, check, { now, topics, isLate, waitingGroups: this.#groups.size });
    const givesUp = this.#givesUpOnSource(groupId, group);
    this.#log(groupId, before, group.state, givesUp);
    if (group.state.kind === 'passed-late') {
      // The retries of the joins that have timed out may be queued already.
      for (const join of group.queued) if (needsNoCheck(group.state, join.topics, now)) join.answer(mayJoin);
      group.queued = group.queued.filter(({ isAnswered }) => !isAnswered);
    }
    for (const join of activity.joins) join.answer(givesUp ? mayJoin : verdictOfCheck(group.state));
  }

  #log(group: string, before: GroupStart, after: GroupStart, givesUp: boolean): void {
    const { logger } = this.#dependencies;
    const fields = {
      mirror: this.#source.mirror.name,
      group,
      reason: isHeldBack(after) ? after.reason : undefined,
    };
    if (givesUp)
      logger.warn(
        'a group starts at its copied offsets, because the source cluster does not answer for it',
        fields,
      );
    else if (!isHeldBack(before) && isHeldBack(after))
      logger.info('the members of a group wait for a mirror', fields);
    else if (isHeldBack(before) && !isHeldBack(after))
      logger.info('a group has moved here from the source cluster', fields);
  }
}

const joinsOf = ({ activity, queued }: WaitingGroup): readonly HeldJoin[] =>
  activity.kind === 'checking' ? [...activity.joins, ...queued] : queued;

const newWaitingGroup = (): WaitingGroup => ({
  state: { kind: 'unchecked' },
  activity: { kind: 'idle' },
  queued: [],
  topics: new Set(),
  lastJoinMs: -Infinity,
});
