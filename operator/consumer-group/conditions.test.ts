// The conditions of a ConsumerGroup: unknown is reported as Unknown, problems of the user as Stalled, and a lag near its limit does
// not flap.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { ConsumerGroupSpec } from '../api/v1alpha1/consumer-group.ts';
import { conditionsOf, laggingCondition, type Outcome, withStableMessages } from './conditions.ts';

const spec: ConsumerGroupSpec = { clusterRef: { name: 'main' }, deletionPolicy: 'Retain', paused: false };
const group = { metadata: { namespace: 'shop', name: 'payments' }, spec };
const facts = { found: true, state: 'Stable', members: [], partitions: [] };

test('each outcome has its conditions and reason', () => {
  const table: readonly (readonly [Outcome, string])[] = [
    [{ kind: 'told', facts }, 'Ready=True Reconciling=False Stalled=False Reconciled'],
    [
      { kind: 'told', facts: { ...facts, found: false } },
      'Ready=True Reconciling=False Stalled=False NoGroupYet',
    ],
    [{ kind: 'told', facts, working: 'Later.' }, 'Ready=False Reconciling=True Stalled=False Updating'],
    [
      { kind: 'unavailable', why: 'It loads.' },
      'Ready=Unknown Reconciling=True Stalled=False BrokerUnavailable',
    ],
    [
      { kind: 'cluster', availability: 'missing' },
      'Ready=False Reconciling=True Stalled=False ClusterNotFound',
    ],
    [
      { kind: 'cluster', availability: 'deleting' },
      'Ready=False Reconciling=False Stalled=False ClusterDeleting',
    ],
    [{ kind: 'cluster', availability: 'off' }, 'Ready=False Reconciling=False Stalled=False ClusterOff'],
    [
      { kind: 'cluster', availability: 'starting' },
      'Ready=Unknown Reconciling=True Stalled=False ClusterNotReady',
    ],
    [
      { kind: 'refused', what: 'InvalidConfig', words: 'no' },
      'Ready=False Reconciling=False Stalled=True InvalidConfig',
    ],
    [{ kind: 'conflict', other: 'g' }, 'Ready=False Reconciling=False Stalled=True Conflict'],
    [{ kind: 'deletion-blocked' }, 'Ready=False Reconciling=True Stalled=False DeletionBlocked'],
    [{ kind: 'deletion-refused', words: 'no' }, 'Ready=False Reconciling=True Stalled=False DeletionRefused'],
  ];
  for (const [outcome, expected] of table) {
    const newConditions = conditionsOf(outcome, group);
    const told = newConditions.map(({ type, status }) => `${type}=${status}`).join(' ');
    assert.equal(`${told} ${newConditions[0]?.reason}`, expected);
    for (const { message } of newConditions) assert.match(message, /\.$/);
  }
  const paused = conditionsOf({ kind: 'told', facts }, { ...group, spec: { ...spec, paused: true } });
  assert.deepEqual(paused.at(-1)?.type, 'Paused');
});

test('Lagging exists only with maxLag, is Unknown for an unknown lag, and does not flap near the limit', () => {
  const limited = { ...spec, maxLag: 100 };
  const before = (status: 'True' | 'False') => [
    { type: 'Lagging', status, reason: 'x', message: '', lastTransitionTime: '2026-01-01T00:00:00Z' },
  ];
  assert.equal(laggingCondition(spec, { records: 5 }, undefined), undefined);
  assert.equal(laggingCondition(limited, undefined, before('True'))?.status, 'Unknown');
  assert.equal(laggingCondition(limited, { bytes: 1 }, undefined)?.status, 'Unknown');
  assert.equal(laggingCondition(limited, { records: 100 }, undefined)?.status, 'False');
  assert.equal(laggingCondition(limited, { records: 101 }, undefined)?.status, 'True');
  assert.equal(laggingCondition(limited, { records: 91 }, before('True'))?.status, 'True');
  assert.equal(laggingCondition(limited, { records: 90 }, before('True'))?.status, 'False');
  assert.equal(laggingCondition(limited, { records: 91 }, before('False'))?.status, 'False');
  assert.equal(laggingCondition({ ...spec, maxLag: 0 }, { records: 0 }, before('True'))?.status, 'False');
});

test('a continuing failure keeps its first message, so that the status is written once', () => {
  const first = conditionsOf({ kind: 'unavailable', why: 'Refused.' }, group);
  const before = first.map((condition) => ({ ...condition, lastTransitionTime: '2026-01-01T00:00:00Z' }));
  assert.deepEqual(
    withStableMessages(conditionsOf({ kind: 'unavailable', why: 'Timed out.' }, group), before),
    first,
  );
  const told = conditionsOf({ kind: 'told', facts }, group);
  assert.deepEqual(withStableMessages(told, before), told);
});

test('the message of a missing cluster names the namespace in which it is missing', () => {
  const [ready] = conditionsOf({ kind: 'cluster', availability: 'missing' }, group);
  assert.match(ready!.message, /does not exist in namespace shop\. Create it/);
});
