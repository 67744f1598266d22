/**
 * Ends each wait: after its deadline, `Reconciling` becomes `Stalled`, with the same reason and with a cure.
 * The controller goes on as before, so the resource still recovers by itself.
 *
 * - The deadline is in `status.wait`, so a restart of the operator does not move it.
 * - Only a new state moves it: another reason, generation or `progress`. A return to a recent state does not,
 *   so a resource that goes in circles stalls too.
 * - Progress alone causes at most one write a minute.
 */
import type { WallMs } from '../../../common/base/brand.ts';
import {
  type Condition,
  type NewCondition,
  type Wait,
  waitStatesMax,
  type WaitStatus,
} from '../../api/v1alpha1/conditions.ts';
import { conditionOf, type MergeContext, mergeConditions } from '../conditions.ts';
import { done, type Result } from '../controller.ts';
import { parseRfc3339, rfc3339 } from '../rfc3339.ts';

export interface TimedStatus {
  readonly conditions?: readonly Condition[];
  readonly wait?: WaitStatus;
}

const progressEveryMs = 60_000;

const msOf = (time: string): number => parseRfc3339(time) ?? 0;

function shortHash(text: string): string {
  let hash = 0;
  for (const character of text) hash = (Math.imul(hash, 65_599) + character.codePointAt(0)!) >>> 0;
  return hash.toString(36);
}

function nextWait(
  before: WaitStatus | undefined,
  { reason, wait }: { readonly reason: string; readonly wait: Wait },
  { generation, now }: MergeContext,
): WaitStatus {
  const prefix = `${reason}/${generation}/`;
  const state = prefix + shortHash(wait.progress);
  const endFrom = (since: string): string => rfc3339((msOf(since) + wait.limitMs) as WallMs);
  // A time in the future is from a wrong clock.
  if (before === undefined || msOf(before.since) > msOf(now) + progressEveryMs)
    return { since: now, deadline: endFrom(now), states: [state] };
  const { since, deadline, states } = before;
  const isTooSoon = states.at(-1)?.startsWith(prefix) === true && msOf(now) - msOf(since) < progressEveryMs;
  if (isTooSoon || states.includes(state))
    return msOf(endFrom(since)) > msOf(deadline) ? { ...before, deadline: endFrom(since) } : before;
  return { since: now, deadline: endFrom(now), states: [...states, state].slice(-waitStatesMax) };
}

/** Returns the fields `conditions` and `wait` of the next status. */
export function timedConditions(
  before: TimedStatus | undefined,
  wanted: readonly NewCondition[],
  context: MergeContext,
): TimedStatus & { readonly conditions: readonly Condition[] } {
  const merged = (all: readonly NewCondition[]): Condition[] =>
    mergeConditions(before?.conditions, all, context);
  const work = wanted.find((condition) => 'wait' in condition);
  if (work === undefined) return { conditions: merged(wanted) };
  const wait = nextWait(before?.wait, work, context);
  if (msOf(context.now) < msOf(wait.deadline)) return { conditions: merged(wanted), wait };
  // Controllers keep the message of Ready stable during retries.
  const cause = (wanted.find(({ type }) => type === 'Ready') ?? work).message;
  const overdue = {
    reason: work.reason,
    message: `${cause} No progress since ${wait.since}. ${work.wait.cure}`,
  };
  const ended = wanted.map((condition): NewCondition => {
    if (condition.type === 'Reconciling') return { type: 'Reconciling', status: 'False', ...overdue };
    return condition.type === 'Stalled' ? { type: 'Stalled', status: 'True', ...overdue } : condition;
  });
  return { conditions: merged(ended), wait };
}

/** Returns true if progress would be recorded now. Until then, nobody needs to measure it. */
export const isProgressDue = (status: TimedStatus | undefined, now: WallMs): boolean =>
  status?.wait !== undefined && now - msOf(status.wait.since) >= progressEveryMs;

/** For a controller that keeps the other fields of the last status. */
export const withoutWait = <T extends TimedStatus>({ wait: _wait, ...rest }: T): Omit<T, 'wait'> => rest;

/** For a wait that only a watch would end. */
export function untilDeadline(status: TimedStatus | undefined, now: WallMs): Result {
  if (status?.wait === undefined || conditionOf(status.conditions, 'Stalled')?.status === 'True') return done;
  return { requeueAfterMs: Math.max(1_000, msOf(status.wait.deadline) - now) };
}
