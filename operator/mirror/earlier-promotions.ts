/**
 * Recognizes a `spec.promotion` that may have run already, although the memory of the mirror does not have it as done. Running it again
 * would end a copy that somebody needs. Pure.
 */
import type { MirrorPromotion, MirrorStatus } from '../api/v1alpha1/mirror.ts';
import type { MirrorResource } from '../runtime/resources.ts';
import { stalled, type Summary } from '../runtime/summary.ts';
import { type ObservedMirror, takesWrites } from './admin.ts';
import { memoryIn, promotionKey } from './memory.ts';

export type PromotionMarks = Pick<MirrorStatus, 'inheritedPromotion' | 'donePromotion'>;

/** The marks stay while the spec has the same promotion. `mirror` is undefined if the brokers have not described it. */
export function promotionMarks({ spec, status }: MirrorResource, mirror?: ObservedMirror): PromotionMarks {
  if (spec.promotion === undefined) return {};
  const key = promotionKey(spec.promotion);
  const isInherited = status?.observedGeneration === undefined || status.inheritedPromotion === key;
  const isDone =
    status?.donePromotion === key || (mirror !== undefined && memoryIn(mirror).promotion === key);
  return { ...(isInherited && { inheritedPromotion: key }), ...(isDone && { donePromotion: key }) };
}

export const unconfirmedSummary: Summary = stalled(
  'PromotionUnconfirmed',
  'The cluster was restored, and spec.promotion may be from before the restore. To go on copying, remove it. To promote now, change its id: a failover then gives up the records that are not copied.',
);

export const outdatedSummary: Summary = stalled(
  'PromotionOutdated',
  'spec.promotion was carried out, and its topics are mirrored again. Remove it, or change its id to promote them again: a failover then gives up the records that are not copied.',
);

export const lastFailbackAtMs = ({ topics }: ObservedMirror): number =>
  topics.reduce((last, { failbackAtMs }) => Math.max(last, failbackAtMs ?? -1), -1);

/** True if a failback has taken a topic of the promotion since the operator began that promotion. */
export function hasFailedBack(mirror: ObservedMirror, promotion: MirrorPromotion): boolean {
  const { begun } = memoryIn(mirror);
  if (begun?.promotion !== promotionKey(promotion)) return false;
  const names = new Set(mirror.topics.map(({ name }) => name));
  // Only brokers can match a pattern, so it counts for all topics.
  const maySelect = (name: string): boolean =>
    promotion.topics?.some((item) => item === name || !names.has(item)) ?? true;
  return mirror.topics.some(
    (topic) =>
      !takesWrites(topic) && (topic.failbackAtMs ?? -1) > begun.lastFailbackAtMs && maySelect(topic.name),
  );
}
