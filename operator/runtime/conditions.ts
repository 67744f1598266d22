/**
 * Merges the new conditions of a resource into its existing ones:
 * - `lastTransitionTime` changes only when the status of the condition changes.
 * - A condition that the controller no longer reports is removed.
 * - The default condition of a new resource has no `observedGeneration`, so its time is ignored.
 */
import type { Condition, NewCondition } from '../api/v1alpha1/conditions.ts';

/**
 * Below the limit of the schema. The API server would reject the whole status for one longer message, and messages may contain text
 * of other programs.
 */
const messageLengthMax = 32_000;

export interface MergeContext {
  /** The `metadata.generation` that was reconciled. */
  readonly generation: number;
  /** Current time in RFC 3339 format. */
  readonly now: string;
}

export type UndatedCondition = Pick<Condition, 'type' | 'status' | 'reason' | 'message'>;

/** Controllers call `timedConditions`, which also ends waits. */
export function mergeConditions(
  before: readonly Condition[] | undefined,
  newConditions: readonly UndatedCondition[],
  { generation, now }: MergeContext,
): Condition[] {
  return newConditions.map((condition) => {
    const last = before?.find(
      (each) => each.type === condition.type && each.observedGeneration !== undefined,
    );
    const lastTransitionTime = last?.status === condition.status ? last.lastTransitionTime : now;
    const message = condition.message.slice(0, messageLengthMax);
    const { type, status, reason } = condition;
    return { type, status, reason, message, observedGeneration: generation, lastTransitionTime };
  });
}

export const conditionOf = (
  conditions: readonly Condition[] | undefined,
  type: NewCondition['type'],
): Condition | undefined => conditions?.find((condition) => condition.type === type);
