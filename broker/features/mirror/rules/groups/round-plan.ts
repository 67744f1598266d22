// Selects the groups whose offsets one round copies. The limit protects the source cluster, which needs one request for each group before
// Kafka 3.0. If there are more groups, they take turns, and those that commit get more turns.

export interface GroupHistory {
  readonly askedMs: number;
  /** True if the last copy changed an offset. */
  readonly hasChanged: boolean;
}

/** The groups for which one coordinator asks in a second, on average: with one request for each, and with many in one request. */
const singleGroupsPerSecond = 200;
const batchedGroupsPerSecond = 2_000;
/** A group whose offsets did not change lets the others go first for this time. */
const idleDelayMs = 30_000;

/** `historyOf` returns undefined for a group that was never asked for. These come first. */
export function groupsOfRound(
  groupIds: readonly string[],
  historyOf: (groupId: string) => GroupHistory | undefined,
  groupsMax: number,
): readonly string[] {
  if (groupIds.length <= groupsMax) return groupIds;
  const dueMsOf = (history: GroupHistory | undefined): number =>
    history === undefined
      ? Number.MIN_SAFE_INTEGER
      : history.askedMs + (history.hasChanged ? 0 : idleDelayMs);
  return groupIds
    .map((groupId) => ({ groupId, dueMs: dueMsOf(historyOf(groupId)) }))
    .sort((left, right) => left.dueMs - right.dueMs)
    .slice(0, groupsMax)
    .map(({ groupId }) => groupId);
}

export function groupsPerRound(
  syncIntervalMs: number,
  source: { readonly fetchesSeveralGroups: boolean },
): number {
  const perSecond = source.fetchesSeveralGroups ? batchedGroupsPerSecond : singleGroupsPerSecond;
  return Math.ceil((perSecond * syncIntervalMs) / 1_000);
}

/** A round that takes long still leaves the source cluster a pause. */
export const pauseAfterRound = (syncIntervalMs: number, beganMs: number, now: number): number =>
  Math.max(syncIntervalMs / 2, beganMs + syncIntervalMs - now);
