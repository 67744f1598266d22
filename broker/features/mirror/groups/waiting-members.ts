// Decides when the members of a group may join here, for the topics of one mirror.
//
// A join waits for a *check* of the source cluster that begins after it. The member may join if the group has no members there, and its
// final offsets are committed here. So a rolling restart moves a group, and no record is read twice.
//
// While the source cluster does not answer for the group, members wait for `caudal.groups.wait.ms`, and then start at the copied offsets.
// So a standby can be read. A group that the source cluster has never listed, and that has no copied offsets, starts at once then.

import { sleep } from '../../../../common/port/timers.ts';
import type { SurveyMirrorResponseGroup } from '../../../../common/protocol/generated/survey-mirror.ts';
import { isCopied } from '../../../core/group/offsets/copied-mark.ts';
import { sourceProblem } from '../source/source-problem.ts';
import type { GroupCopyDependencies } from './group-copy-dependencies.ts';
import type { GroupSource } from './group-source.ts';
import { checkStart, type StartCheck } from './start-check.ts';
import type { MemberWait } from '../../../host/coordinator/member-gate.ts';

interface HeldJoin {
  /** Empty for a member without a subscription. */
  readonly topics: readonly string[];
  readonly answer: (reason: string | undefined) => void;
  isAnswered: boolean;
}

interface WaitingGroup {
  /** The joins that wait for the next check, and those that wait for the running one. */
  next: HeldJoin[];
  current: HeldJoin[];
  isChecking: boolean;
  lastJoinMs: number;
  nextCheckMs: number;
  topics: ReadonlySet<string>;
  last: StartCheck | undefined;
  /** The time since which all checks have failed. */
  failingSinceMs: number | undefined;
  /** A check that succeeded after its joins were answered is valid for their retries, for a short time. */
  permit: { readonly topics: ReadonlySet<string>; readonly untilMs: number } | undefined;
}

/** A join is answered after this time, also if its check is not complete. */
const holdMsMax = 1_500;
const permitMs = 3_000;
/** The time between two checks of a group. It grows with the number of waiting groups, to protect the source cluster. */
const checkPauseMs = 500;
const checkPauseMsPerGroup = 5;
/** A group without joins for this time no longer waits. Clients retry within seconds. */
const forgetMs = 15_000;

const unanswered = 'The source cluster has not yet answered whether the group has members there.';

export class WaitingMembers {
  readonly #dependencies: GroupCopyDependencies;
  readonly #source: GroupSource;
  readonly #groups = new Map<string, WaitingGroup>();

  constructor(dependencies: GroupCopyDependencies, source: GroupSource) {
    this.#dependencies = dependencies;
    this.#source = source;
  }

  judge(groupId: string, topics: readonly string[]): MemberWait {
    const { clock, timers } = this.#dependencies;
    const group = this.#groups.get(groupId) ?? newWaitingGroup();
    this.#groups.set(groupId, group);
    group.lastJoinMs = clock.monotonic();
    if (isPermitted(group, topics, group.lastJoinMs)) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const timer = timers.after(holdMsMax, () =>
        join.answer(this.#startsUnchecked(groupId, group) ? undefined : (group.last?.reason ?? unanswered)),
      );
      const join: HeldJoin = {
        topics,
        isAnswered: false,
        answer(reason) {
          join.isAnswered = true;
          timer.cancel();
          resolve(reason);
        },
      };
      group.next.push(join);
      if (!group.isChecking) void this.#checkAll(groupId, group);
    });
  }

  waitReason(groupId: string): string | undefined {
    const group = this.#groups.get(groupId);
    if (group === undefined || this.#startsUnchecked(groupId, group)) return undefined;
    return group.last === undefined ? unanswered : group.last.reason;
  }

  *reports(): Iterable<SurveyMirrorResponseGroup> {
    for (const [groupId, { topics, last }] of this.#groups) {
      const message = this.waitReason(groupId);
      if (message !== undefined && this.#source.covers(groupId))
        yield {
          groupId,
          state: 'waiting',
          message,
          sourceMembers: last?.sourceMembers ?? -1,
          topics: [...topics].sort(),
        };
    }
  }

  /** Admits the members whose topics are all promoted or stopped. */
  onTopicsChanged(): void {
    if (this.#groups.size === 0) return;
    const followed = this.#source.topics();
    const isFree = (topics: readonly string[]): boolean =>
      topics.length === 0 ? followed.size === 0 : !topics.some((name) => followed.has(name));
    for (const [groupId, group] of this.#groups) {
      const joins = [...group.current, ...group.next];
      for (const join of joins) if (isFree(join.topics)) join.answer(undefined);
      if (isFree([...group.topics]) && joins.every(({ topics }) => isFree(topics)))
        this.#groups.delete(groupId);
    }
  }

  /** Call it periodically. */
  forgetIdle(): void {
    const now = this.#dependencies.clock.monotonic();
    for (const [groupId, group] of this.#groups)
      if (!group.isChecking && now - group.lastJoinMs > forgetMs) this.#groups.delete(groupId);
  }

  /** The members retry, and are then judged by the new settings. */
  close(): void {
    for (const group of this.#groups.values())
      for (const join of [...group.current, ...group.next]) join.answer(unanswered);
    this.#groups.clear();
  }

  /** True if the members no longer wait for a source cluster that does not answer. */
  #startsUnchecked(groupId: string, group: WaitingGroup): boolean {
    const { clock, groups } = this.#dependencies;
    const { silentSinceMs, listedGroups, settings } = this.#source;
    const sinceMs = Math.min(group.failingSinceMs ?? Infinity, silentSinceMs ?? Infinity);
    if (sinceMs === Infinity) return false;
    if (clock.monotonic() - sinceMs >= settings.groupsWaitMs) return true;
    if (listedGroups === undefined || listedGroups.has(groupId) || (group.last?.sourceMembers ?? 0) > 0)
      return false;
    const machine = groups.machineOf(groupId);
    if (machine === undefined || machine.shareGroup(groupId)?.topics.copied !== undefined) return false;
    return !machine
      .committed(groupId)
      .values()
      .some((offsets) => offsets.values().some(isCopied));
  }

  async #checkAll(groupId: string, group: WaitingGroup): Promise<void> {
    const { clock, timers } = this.#dependencies;
    group.isChecking = true;
    while (group.next.length > 0 && this.#groups.get(groupId) === group) {
      const pauseMs = group.nextCheckMs - clock.monotonic();
      if (pauseMs > 0) await sleep(timers, pauseMs);
      group.current = group.next;
      group.next = [];
      group.topics = new Set(group.current.flatMap(({ topics }) => topics));
      const check = await this.#check(groupId, group);
      if (this.#groups.get(groupId) === group) this.#conclude(groupId, group, check);
    }
    group.isChecking = false;
  }

  async #check(groupId: string, group: WaitingGroup): Promise<StartCheck> {
    const beganMs = this.#dependencies.clock.monotonic();
    try {
      const check = await checkStart(this.#dependencies, this.#source, groupId, group.topics);
      group.failingSinceMs = undefined;
      this.#source.silentSinceMs = undefined;
      return check;
    } catch (error) {
      group.failingSinceMs ??= beganMs;
      const reason = `The group may have members in the source cluster. ${sourceProblem(error).message}`;
      return { sourceMembers: group.last?.sourceMembers ?? -1, reason };
    }
  }

  #conclude(groupId: string, group: WaitingGroup, check: StartCheck): void {
    const { clock, logger } = this.#dependencies;
    const now = clock.monotonic();
    const fields = { mirror: this.#source.mirror.name, group: groupId, reason: check.reason };
    const wasWaiting = group.last?.reason !== undefined;
    group.last = check;
    const isUnchecked = this.#startsUnchecked(groupId, group);
    if (isUnchecked)
      logger.warn(
        'a group starts at its copied offsets, because the source cluster does not answer for it',
        fields,
      );
    else if (check.reason !== undefined && !wasWaiting)
      logger.info('the members of a group wait for a mirror', fields);
    else if (check.reason === undefined && wasWaiting)
      logger.info('a group has moved here from the source cluster', fields);
    if (check.reason !== undefined)
      group.nextCheckMs = now + Math.max(checkPauseMs, checkPauseMsPerGroup * this.#groups.size);
    const isLate = check.reason === undefined && group.current.some(({ isAnswered }) => isAnswered);
    group.permit = isLate ? { topics: group.topics, untilMs: now + permitMs } : undefined;
    for (const join of group.next) if (isPermitted(group, join.topics, now)) join.answer(undefined);
    if (isLate) group.next = group.next.filter(({ isAnswered }) => !isAnswered);
    for (const join of group.current.splice(0)) join.answer(isUnchecked ? undefined : check.reason);
  }
}

const isPermitted = ({ permit }: WaitingGroup, topics: readonly string[], now: number): boolean =>
  permit !== undefined && now < permit.untilMs && topics.every((name) => permit.topics.has(name));

const newWaitingGroup = (): WaitingGroup => ({
  next: [],
  current: [],
  isChecking: false,
  lastJoinMs: -Infinity,
  nextCheckMs: -Infinity,
  topics: new Set(),
  last: undefined,
  failingSinceMs: undefined,
  permit: undefined,
});
