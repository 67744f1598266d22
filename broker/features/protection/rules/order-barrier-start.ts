// Starts the order barrier of a topic with `caudal.ordering=strict`, in the same batch that changes its number of partitions.
//
// New records wait for old ones in other partitions. Two changes are refused, because partitions would wait for each other: a number that
// is neither a multiple nor a divisor, and a change during the barrier of the one before.
//
// See `docs/internals/protection.md#order-barriers`.

import {
  barrierConfig,
  barrierStateOf,
  barrierText,
  type OrderBarrier,
} from '../../../../common/base/order-barrier.ts';
import { configRecord } from '../../../../common/protocol/generated/record/config-record.ts';
import { configResourceType } from '../../../core/metadata/configs.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { apiError, type ApiError } from '../../../core/controller/api-error.ts';
import type { ControllerView } from '../../../core/controller/controller-view.ts';

export function startOrderBarrier(
  { configs, image }: ControllerView,
  topic: string,
  barrier: OrderBarrier,
): MetadataRecord[] | ApiError {
  const config = configs.topicConfig(image, topic);
  if (config.caudalOrdering !== 'strict') return [];
  const { from, to } = barrier;
  if (Math.max(from, to) % Math.min(from, to) !== 0) {
    const message = `With caudal.ordering=strict, ${from} partitions can only grow to a multiple, such as ${from * Math.ceil(to / from)}.`;
    return apiError('INVALID_PARTITIONS', message);
  }
  const last = barrierStateOf(config.caudalOrderingBarrier, config.caudalOrderingOutcome);
  if (last?.state === 'holding') {
    const message = `The order barrier of the change from ${last.from} to ${last.to} partitions has not ended. Wait for it, or set caudal.ordering=bestEffort.`;
    return apiError('REASSIGNMENT_IN_PROGRESS', message);
  }
  const sinceMs = Math.max(Math.floor(barrier.sinceMs), (last?.sinceMs ?? 0) + 1);
  return [barrierRecord(topic, { from, to, sinceMs })];
}

export function barrierRecord(topic: string, barrier: OrderBarrier): MetadataRecord {
  const value = configRecord({
    resourceType: configResourceType.topic,
    resourceName: topic,
    name: barrierConfig,
    value: barrierText(barrier),
  });
  return { type: 'ConfigRecord', value };
}
