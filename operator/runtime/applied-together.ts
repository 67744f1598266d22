/**
 * The files of a folder are applied one after the other, and a tool may need a moment to create their Secrets. So a new resource waits for
 * the objects that it names, before it warns of them. Tools such as Argo CD stop waiting when Stalled is True.
 */
import type { WallMs } from '../../common/base/brand.ts';
import type { Condition } from '../api/v1alpha1/conditions.ts';
import { conditionOf } from './conditions.ts';
import type { KubeObject } from './kubernetes.ts';
import { parseRfc3339 } from './rfc3339.ts';
import type { Summary } from './summary.ts';

const graceMs = 60_000;
const missingReasons: ReadonlySet<string> = new Set(['ClusterNotFound', 'PasswordMissing', 'SecretMissing']);

export function isInGrace({ metadata }: KubeObject, now: WallMs): boolean {
  const createdAt = parseRfc3339(metadata.creationTimestamp ?? '');
  return createdAt !== undefined && now - createdAt < graceMs;
}

export function withGraceForMissing(summary: Summary, object: KubeObject, now: WallMs): Summary {
  return isInGrace(object, now) && missingReasons.has(summary.reason)
    ? { ...summary, kind: 'working', wait: { limitMs: graceMs, cure: 'Create it.', progress: '' } }
    : summary;
}

/** Returns the condition Stalled if it is true, and was not true for this reason `before`. */
export function newStall(
  conditions: readonly Condition[],
  before: readonly Condition[] | undefined,
): Condition | undefined {
  const stall = conditionOf(conditions, 'Stalled');
  const last = conditionOf(before, 'Stalled');
  return stall?.status === 'True' && (last?.status !== 'True' || last.reason !== stall.reason)
    ? stall
    : undefined;
}
