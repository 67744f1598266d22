// Selects the groups whose offsets one round copies. The limit protects the source cluster, which needs one request for each group before
// Kafka 3.0. If there are more groups, they take turns, and those that commit get more turns.

export interface GroupHistory {
  readonly askedMs: number;
  /** True if the last copy changed an offset. */
  readonly hasChanged: boolean;
}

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
