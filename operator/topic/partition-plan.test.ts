// The next step to `spec.partitions`, in each phase of a fold.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { TopicSpec } from '../api/v1alpha1/topic.ts';
import type { FoldForecast, ObservedFold, ObservedPartition } from './admin.ts';
import { partitionPlanOf } from './partition-plan.ts';
import { exampleTopic } from './testing/example-topic.ts';

interface Given {
  readonly spec: Partial<TopicSpec>;
  readonly asked?: number;
  readonly fold?: Partial<ObservedFold>;
  readonly forecast?: Partial<FoldForecast>;
  readonly barrier?: string;
}

/** The topic has 12 partitions, or 4 when they are gone. */
function stepOf({ spec, asked = 12, fold, forecast, barrier = '' }: Given): string {
  const running = {
    phase: 'Drain',
    from: 12,
    to: 4,
    drainUntilMs: -1,
    isReversible: true,
    wantsUndo: false,
  } as const;
  const observed = {
    topicId: 'id',
    owner: '',
    partitions: Array.from({ length: fold?.phase === 'Gone' ? 4 : 12 }, () => ({}) as ObservedPartition),
    overrides: new Map([['caudal.ordering.barrier', barrier]]),
    ...(fold && { fold: { ...running, ...fold } }),
  };
  const topic = { ...exampleTopic({ spec }), status: { askedPartitions: asked } };
  const usual = { nowMs: Date.UTC(2030, 0), closed: [], goneAtMs: 0, effects: [], groups: [] };
  const { action, problem, waitsFor } = partitionPlanOf(topic, observed, { ...usual, ...forecast });
  return action === undefined
    ? (problem?.reason ?? (waitsFor ? 'waits' : 'nothing'))
    : `${action.kind} ${action.to}`;
}

const groups = [
  { groupId: 'counts', isStreams: true },
  { groupId: 'plain', isStreams: false },
];
const dated = (drainUntil: string): Partial<TopicSpec> => ({ partitions: 4, fold: { drainUntil } });

const cases: readonly (readonly [string, Given, string])[] = [
  ['a divisor', { spec: { partitions: 4 } }, 'fold 4'],
  ['another lower number', { spec: { partitions: 5 } }, 'PartitionsCannotShrink'],
  ['partitions that another tool has added', { spec: { partitions: 4 }, asked: 4 }, 'PartitionsCannotShrink'],
  ['unlimited retention', { spec: { partitions: 4 }, forecast: { goneAtMs: Infinity } }, 'FoldNeedsDate'],
  ['the date of an earlier fold', { spec: dated('2029-01-01T00:00:00Z') }, 'FoldNeedsDate'],
  ['a future date', { spec: dated('2031-01-01T00:00:00Z') }, 'fold 4'],
  ['Kafka Streams', { spec: { partitions: 4 }, forecast: { groups } }, 'FoldNeedsApproval'],
  [
    'an approval',
    { spec: { partitions: 4, fold: { approvedGroups: ['counts'] } }, forecast: { groups } },
    'fold 4',
  ],
  ['the number of the running fold', { spec: { partitions: 4 }, fold: {} }, 'nothing'],
  ['a new date for the running fold', { spec: dated('2029-01-01T00:00:00Z'), fold: {} }, 'reschedule 4'],
  ['the old number while draining', { spec: { partitions: 12 }, fold: {} }, 'unfold 12'],
  ['a higher number while draining', { spec: { partitions: 24 }, fold: {} }, 'unfold 12'],
  [
    'the old number of a compacted topic',
    { spec: { partitions: 12 }, fold: { isReversible: false } },
    'waits',
  ],
  ['a second fold while draining', { spec: { partitions: 2 }, fold: {} }, 'waits'],
  ['a second fold in the grace period', { spec: { partitions: 2 }, fold: { phase: 'Gone' } }, 'waits'],
  ['a small growth in the grace period', { spec: { partitions: 8 }, fold: { phase: 'Gone' } }, 'waits'],
  ['the old number in the grace period', { spec: { partitions: 12 }, fold: { phase: 'Gone' } }, 'grow 12'],
  ['a change during a barrier', { spec: { partitions: 24, ordering: 'strict' }, barrier: '1:6:12' }, 'waits'],
];

for (const [what, given, step] of cases)
  test(`the step for ${what} is: ${step}`, () => assert.equal(stepOf(given), step));
