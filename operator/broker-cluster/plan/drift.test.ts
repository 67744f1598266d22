// Differences between an existing and a wanted object, and changes by the API server that do not count.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { KubeObject } from '../../runtime/kubernetes.ts';
import { differs, withFingerprint } from './drift.ts';
import { appliedAnnotation } from '../objects/names.ts';

const wanted = withFingerprint({
  apiVersion: 'v1',
  kind: 'Thing',
  metadata: { name: 'a', labels: { x: '1' } },
  spec: {
    cpu: '0.5',
    memory: 1_073_741_824,
    none: {},
    items: [
      { name: 'one', port: 1 },
      { name: 'two', port: 2 },
    ],
    words: ['a', 'b'],
    flag: false,
  },
});

const live = (): typeof wanted => structuredClone(wanted);

test('additional fields, another order of named items and another notation of quantities are no difference', () => {
  assert.equal(differs(wanted, wanted), false);
  const other = {
    ...live(),
    metadata: { ...live().metadata, uid: 'x', labels: { x: '1', y: '2' } },
    spec: {
      cpu: '500m',
      memory: '1Gi',
      items: [
        { name: 'two', port: 2, protocol: 'TCP' },
        { name: 'added', port: 9 },
        { name: 'one', port: 1 },
      ],
      words: ['a', 'b'],
      flag: false,
      added: true,
    },
    status: {},
  };
  assert.equal(differs(other, wanted), false);
});

test('a missing object, a changed field and a field that is no longer wanted are a difference', () => {
  assert.equal(differs(undefined, wanted), true);
  const changes: ((spec: Record<string, unknown>) => void)[] = [
    (spec) => (spec['cpu'] = '600m'),
    (spec) => (spec['words'] = ['a', 'b', 'c']),
    (spec) => (spec['words'] = ['b', 'a']),
    (spec) => (spec['items'] = [{ name: 'one', port: 1 }]),
    (spec) => (spec['flag'] = true),
    (spec) => delete spec['flag'],
  ];
  for (const change of changes) {
    const other = live();
    change(other.spec);
    assert.equal(differs(other, wanted), true, change.toString());
  }
  const fewer: KubeObject = withFingerprint({
    ...live(),
    metadata: { name: 'a' },
    spec: { ...live().spec, words: undefined },
  });
  assert.equal(differs(live(), fewer), true, 'a field that is no longer wanted');
  assert.match(fewer.metadata.annotations?.[appliedAnnotation] ?? '', /^[0-9a-f]{10}$/);
});
