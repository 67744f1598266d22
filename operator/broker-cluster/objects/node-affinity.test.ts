// Terms of a node affinity mean what they mean to the scheduler of Kubernetes.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { matchesTerms, requiredTermsOf, withRequirement } from './node-affinity.ts';
import type { Node, NodeRequirement } from './objects.ts';

const node: Node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n', labels: { cores: '8' } } };
const zone: NodeRequirement = { key: 'zone', operator: 'In', values: ['a'] };
const requiring = (nodeSelectorTerms: unknown) => ({
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
});

test('each operator compares a label of the node, also a missing one', () => {
  const matching = (key: string, value: string): string =>
    ['In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt', 'Unknown']
      .filter((operator) => matchesTerms(node, [{ matchExpressions: [{ key, operator, values: [value] }] }]))
      .join(' ');
  assert.equal(matching('cores', '8'), 'In Exists');
  assert.equal(matching('cores', '4'), 'NotIn Exists Gt');
  assert.equal(matching('cores', '16'), 'NotIn Exists Lt');
  assert.equal(matching('disks', '8'), 'NotIn DoesNotExist');
});

test('a node must match all requirements of one term, and an empty term matches no node', () => {
  const named = { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n'] }] };
  assert.equal(matchesTerms(node, [{ matchExpressions: [zone] }, named]), true);
  assert.equal(matchesTerms(node, [{ matchExpressions: [zone], ...named }]), false);
  assert.equal(matchesTerms(node, [{}]), false);
  assert.deepEqual(requiredTermsOf(withRequirement(requiring([{}, named]), zone)), [
    {},
    { ...named, matchExpressions: [zone] },
  ]);
});

test('terms of the wrong type in a template cause no exception', () => {
  for (const terms of [null, 'a', [null], [{ matchExpressions: 5 }], [{ matchExpressions: [{ values: 1 }] }]])
    assert.equal(matchesTerms(node, requiredTermsOf(withRequirement(requiring(terms), zone))), false);
});
