/**
 * The partitions and bytes with which a topic counts against the limits of its namespace. Pure.
 *
 * The operator cannot refuse a write. So a topic counts with the bytes that its retention allows, or with its size if that is larger.
 */
import type { Topic } from '../runtime/resources.ts';
import type { Observation, ObservedTopic } from './admin.ts';
import { wantedConfig } from './configuration.ts';
import { parseOwner } from './owner.ts';
import type { Action } from './plan.ts';

export interface Footprint {
  readonly partitions: number;
  /** Of one replica. */
  readonly bytes: number;
}

export interface TopicFootprint extends Footprint {
  /** The retention of the topic has no limit of bytes. */
  readonly isUnbounded: boolean;
}

export const noFootprint: TopicFootprint = { partitions: 0, bytes: 0, isUnbounded: false };

export const larger = (left: Footprint, right: Footprint): Footprint => ({
  partitions: Math.max(left.partitions, right.partitions),
  bytes: Math.max(left.bytes, right.bytes),
});

/** A topic belongs to the namespace of its owner, also after that resource is deleted. */
export const belongsTo = (namespace: string, observed: ObservedTopic | undefined): boolean =>
  parseOwner(observed?.owner ?? '')?.namespace === namespace;

function retainedBytes(config: ReadonlyMap<string, string>): number {
  const limit = (key: string): number => (Number(config.get(key)) >= 0 ? Number(config.get(key)) : Infinity);
  const keepsForGroups = (config.get('caudal.retention.keep.for') ?? '') !== '';
  return Math.max(limit('retention.bytes'), keepsForGroups ? limit('caudal.retention.keep.bytes') : 0);
}

const sizeOf = (observed: ObservedTopic | undefined): number =>
  (observed?.partitions ?? []).reduce(
    (sum, { sizeBytes, bucketOnlyBytes = 0 }) => sum + Math.max(sizeBytes, 0) + Math.max(bucketOnlyBytes, 0),
    0,
  );

function footprint(partitions: number, config: ReadonlyMap<string, string>, size: number): TopicFootprint {
  const each = retainedBytes(config);
  const isUnbounded = each === Infinity;
  return { partitions, bytes: isUnbounded ? size : Math.max(size, partitions * each), isUnbounded };
}

export const footprintIn = (namespace: string, observed: ObservedTopic | undefined): TopicFootprint =>
  observed !== undefined && belongsTo(namespace, observed)
    ? footprint(observed.partitions.length, observed.overrides, sizeOf(observed))
    : noFootprint;

/** A fold frees nothing here, because its closed partitions stay until they are drained. */
export function footprintAfter(
  topic: Topic,
  { topic: observed, deleted }: Observation,
  actions: readonly Action[],
): TopicFootprint {
  let partitions = observed?.partitions.length ?? 0;
  const config = new Map(observed?.overrides);
  for (const action of actions) {
    if (action.kind === 'create') return footprint(action.partitions, action.config, 0);
    if (action.kind === 'undelete') {
      // The brokers do not tell the settings of a deleted topic. The next plan gives it those of the spec.
      const kept = deleted?.topics.find(({ topicId }) => topicId === action.topicId);
      return footprint(kept?.partitions?.length ?? topic.spec.partitions, wantedConfig(topic), 0);
    }
    if (action.kind === 'grow') partitions = action.to;
    if (action.kind === 'configure') {
      for (const [key, value] of action.set) config.set(key, value);
      for (const key of action.unset) config.delete(key);
    }
  }
  return footprint(partitions, config, sizeOf(observed));
}
