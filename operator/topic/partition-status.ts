/** The part of the status of a Topic about changes of its partitions. Pure. */
import type { WallMs } from '../../common/base/brand.ts';
import { divisorsBelow } from '../../common/base/divisors.ts';
import type { FoldStatus, OrderingStatus } from '../api/v1alpha1/topic-partitions.ts';
import type { TopicStatus } from '../api/v1alpha1/topic.ts';
import type { Topic } from '../runtime/resources.ts';
import { rfc3339 } from '../runtime/rfc3339.ts';
import type { FoldForecast, ObservedTopic } from './admin.ts';
import { barrierOf } from './partition-plan.ts';

/** Limits of the schema. */
const itemsMax = 100;
const minuteMs = 60_000;
const year9999Ms = 253_370_764_800_000;

/** Whole minutes, so that each new record does not change the status. */
function dateOf(ms: number, { nowMs }: FoldForecast): string {
  if (ms > year9999Ms) return 'never';
  return ms <= nowMs ? 'soon' : rfc3339((Math.ceil(ms / minuteMs) * minuteMs) as WallMs);
}

function foldStatus(topic: Topic, observed: ObservedTopic, forecast?: FoldForecast): FoldStatus | undefined {
  const planned = { phase: 'Planned', from: observed.partitions.length, to: topic.spec.partitions } as const;
  const { phase, from, to } = observed.fold ?? planned;
  if (forecast === undefined) return observed.fold && { phase, from, to };
  return {
    phase,
    from,
    to,
    goneAt: dateOf(forecast.goneAtMs, forecast),
    closed: forecast.closed
      .slice(0, itemsMax)
      .map(({ partition, emptyAtMs }) => ({ partition, emptyAt: dateOf(emptyAtMs, forecast) })),
    groups: forecast.groups.slice(0, itemsMax).map(({ groupId }) => groupId.slice(0, 255)),
  };
}

function orderingStatus(observed: ObservedTopic): OrderingStatus | undefined {
  const barrier = barrierOf(observed);
  if (barrier === undefined) return undefined;
  const { from, to, reason } = barrier;
  const state = ({ holding: 'Holding', kept: 'Kept', 'given-up': 'GivenUp' } as const)[barrier.state];
  return { state, from, to, ...(reason !== '' && { reason }) };
}

export function partitionStatusOf(
  topic: Topic,
  observed: ObservedTopic,
  forecast: FoldForecast | undefined,
): Partial<TopicStatus> {
  const fold = foldStatus(topic, observed, forecast);
  const ordering = orderingStatus(observed);
  const divisors = divisorsBelow(observed.partitions.length).slice(0, itemsMax);
  return {
    ...(divisors.length > 0 && { foldableTo: divisors }),
    ...(fold && { fold }),
    ...(ordering && { ordering }),
  };
}
