/**
 * Plans the next step from the partitions of a topic to `spec.partitions`: a growth, a fold, or its undo. Pure.
 *
 * A topic has one fold and one order barrier at a time. A change that must wait for them is reported in `waitsFor`, not as a problem.
 */
import { divisorsBelow } from '../../common/base/divisors.ts';
import {
  type BarrierState,
  barrierConfig,
  barrierStateOf,
  outcomeConfig,
} from '../../common/base/order-barrier.ts';
import type { Topic } from '../runtime/resources.ts';
import { parseRfc3339 } from '../runtime/rfc3339.ts';
import type { FoldForecast, FoldToForecast, ObservedFold, ObservedTopic } from './admin.ts';
import { wantedConfig } from './configuration.ts';
import type { Problem } from './reasons.ts';

export type PartitionAction =
  | { readonly kind: 'grow'; readonly from: number; readonly to: number }
  | { readonly kind: 'fold'; readonly from: number; readonly to: number }
  /** Changes `drainUntil` of the running fold. */
  | { readonly kind: 'reschedule'; readonly to: number }
  | { readonly kind: 'unfold'; readonly from: number; readonly to: number };

export interface PartitionPlan {
  readonly action?: PartitionAction;
  readonly problem?: Problem;
  /** The reason why the next step must wait for the brokers. */
  readonly waitsFor?: string;
}

export const barrierOf = ({ overrides }: ObservedTopic): BarrierState | undefined =>
  barrierStateOf(overrides.get(barrierConfig), overrides.get(outcomeConfig));

export const drainUntilMsOf = ({ spec }: Topic): number => parseRfc3339(spec.fold?.drainUntil ?? '') ?? -1;

const isDraining = ({ phase }: ObservedFold): boolean => phase === 'Fold' || phase === 'Drain';

/** Returns the fold whose effects the status should predict: the running one, or the one that the spec asks for. */
export function foldToForecast(
  topic: Topic,
  { partitions, fold }: ObservedTopic,
): FoldToForecast | undefined {
  const from = partitions.length;
  const to = fold?.to ?? topic.spec.partitions;
  if (fold === undefined ? !divisorsBelow(from).includes(to) : !isDraining(fold)) return undefined;
  const drainUntilMs = to === topic.spec.partitions ? drainUntilMsOf(topic) : (fold?.drainUntilMs ?? -1);
  return { from, to, drainUntilMs, isRunning: fold !== undefined, configs: wantedConfig(topic) };
}

/**
 * The highest `spec.partitions` since the topic last had fewer. The operator folds a topic only if the resource had asked for all its
 * partitions. Otherwise a fold would begin when a resource with the default of 1 adopts a topic, or when another tool adds partitions.
 */
export const askedPartitionsOf = ({ spec, status }: Topic, present: number): number =>
  Math.max(spec.partitions, Math.min(status?.askedPartitions ?? 0, present));

export function partitionPlanOf(
  topic: Topic,
  observed: ObservedTopic,
  forecast?: FoldForecast,
): PartitionPlan {
  const plan = nextStep(topic, observed, forecast);
  const { action } = plan;
  const ordering = wantedConfig(topic).get('caudal.ordering') ?? observed.overrides.get('caudal.ordering');
  if (action === undefined || action.kind === 'reschedule' || ordering !== 'strict') return plan;
  return barrierOf(observed)?.state === 'holding'
    ? { waitsFor: 'the order barrier of the last change' }
    : plan;
}

function nextStep(topic: Topic, observed: ObservedTopic, forecast: FoldForecast | undefined): PartitionPlan {
  const { fold } = observed;
  const from = observed.partitions.length;
  const to = topic.spec.partitions;
  if (fold !== undefined && isDraining(fold)) return stepWhileDraining(topic, fold);
  if (to === from) return {};
  if (to > from)
    return fold?.phase === 'Gone' && to < fold.from ? endOf(fold) : { action: { kind: 'grow', from, to } };
  if (from % to !== 0) return notADivisor(from, to);
  if (askedPartitionsOf(topic, from) < from) {
    const message = `The topic has ${from} partitions, which this resource has not asked for. Set partitions to ${from}. To fold the topic, lower it afterwards.`;
    return { problem: { reason: 'PartitionsCannotShrink', message } };
  }
  if (fold !== undefined) return endOf(fold);
  const problem = forecast && foldProblem(topic, forecast);
  return problem === undefined ? { action: { kind: 'fold', from, to } } : { problem };
}

function stepWhileDraining(topic: Topic, fold: ObservedFold): PartitionPlan {
  const wanted = topic.spec.partitions;
  const { from, to } = fold;
  if (wanted === to) {
    const isRight = drainUntilMsOf(topic) === fold.drainUntilMs && !fold.wantsUndo;
    return isRight ? {} : { action: { kind: 'reschedule', to } };
  }
  if (wanted >= from && fold.isReversible && !fold.wantsUndo)
    return { action: { kind: 'unfold', from: to, to: from } };
  return wanted < to && to % wanted !== 0 ? notADivisor(to, wanted) : endOf(fold);
}

const endOf = ({ from, to }: ObservedFold): PartitionPlan => ({
  waitsFor: `the end of the fold from ${from} to ${to} partitions`,
});

function notADivisor(from: number, to: number): PartitionPlan {
  const message = `${from} partitions cannot fold to ${to}. Set partitions to ${divisorsBelow(from).join(', ')}, or to ${from} or more.`;
  return { problem: { reason: 'PartitionsCannotShrink', message } };
}

function foldProblem(topic: Topic, { goneAtMs, groups, nowMs }: FoldForecast): Problem | undefined {
  const drainUntilMs = drainUntilMsOf(topic);
  if (goneAtMs === Infinity) {
    const message =
      'The closed partitions would never be empty, because retention is unlimited. Set fold.drainUntil to the date at which their records may be deleted.';
    return { reason: 'FoldNeedsDate', message };
  }
  if (drainUntilMs >= 0 && drainUntilMs <= nowMs) {
    const message =
      'fold.drainUntil is in the past, so records would be deleted at once. Set a later date, or remove it.';
    return { reason: 'FoldNeedsDate', message };
  }
  const approved = topic.spec.fold?.approvedGroups ?? [];
  const missing = groups.filter(({ groupId, isStreams }) => isStreams && !approved.includes(groupId));
  if (missing.length === 0) return undefined;
  const names = missing.slice(0, 10).map(({ groupId }) => groupId.slice(0, 255));
  const message = `Kafka Streams uses this topic, and its stores and joins belong to a partition. To fold anyway, add to fold.approvedGroups: ${names.join(', ')}.`;
  return { reason: 'FoldNeedsApproval', message };
}
