// Tests what a node without data does with the answers of its peers. test/sim/formation tests the same with real requests and faults.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Uuid } from '../../../common/base/brand.ts';
import type { ReplicaKey } from '../../core/raft/voter-set.ts';
import {
  type Answers,
  type FormationRules,
  type FormationStep,
  nextStep,
  type NodeStatus,
  statusWithoutData,
} from './formation-decision.ts';

const keyOf = (id: number, folder = 'first'): ReplicaKey => ({ id, directoryId: `${folder}-${id}` as Uuid });
const three = [1, 2, 3].map((id) => keyOf(id));

/** A node that has met all of `met`. */
const node = (id: number, fields: Partial<NodeStatus> = {}): NodeStatus => ({
  ...keyOf(id),
  clusterId: undefined,
  hasMetAll: true,
  met: three,
  ...fields,
});

const answersOf = (...answers: readonly (NodeStatus | 'silent' | undefined)[]): Answers =>
  new Map(answers.map((answer, index) => [`host-${index + 1}:9093`, answer]));

const rules: FormationRules = { clusterId: undefined, mayFound: true, hasExisted: false };
const allMet = answersOf(node(1), node(2), node(3));

test('the node with the lowest id founds a cluster when all nodes have met', () => {
  assert.deepEqual(nextStep(keyOf(1), allMet, rules), { kind: 'found' });
  assert.match(reasonOf(nextStep(keyOf(2), allMet, rules)), /node 1 founds the cluster/);
  assert.match(reasonOf(nextStep(keyOf(1), allMet, { ...rules, mayFound: false })), /no controller/);
});

test('nodes that have lost the data of their cluster do not found it again', () => {
  const lost = { ...rules, clusterId: 'theirs', hasExisted: true };
  assert.match(
    reasonOf(nextStep(keyOf(1), allMet, lost), true),
    /no node of the list has data of cluster theirs/,
  );
  assert.match(
    reasonOf(nextStep(keyOf(1), answersOf(node(1), 'silent', node(3)), lost)),
    /no answer from host-2/,
  );
  const survivor = answersOf(node(1), node(2, { clusterId: 'theirs' }), node(3));
  assert.deepEqual(nextStep(keyOf(1), survivor, lost), { kind: 'join', clusterId: 'theirs' });
});

test('a node without peers founds a cluster of its own', () =>
  assert.deepEqual(nextStep(keyOf(7), answersOf(), rules), { kind: 'found' }));

test('the list may lack the node itself', () => {
  const met = [keyOf(2), keyOf(1)];
  const answers = answersOf(node(2, { met }));
  assert.deepEqual(nextStep(keyOf(1), answers, rules), { kind: 'found' });
  assert.deepEqual(statusWithoutData(keyOf(1), answers), node(1, { met: [keyOf(1), node(2, { met })] }));
});

test('a node joins the cluster of a peer when each peer has answered or failed', () => {
  const member = node(2, { clusterId: 'theirs' });
  assert.deepEqual(nextStep(keyOf(1), answersOf('silent', member), rules), {
    kind: 'join',
    clusterId: 'theirs',
  });
  assert.match(reasonOf(nextStep(keyOf(1), answersOf(undefined, member), rules)), /still asked/);
});

function reasonOf(step: FormationStep, isProblem = false): string {
  assert.equal(step.kind, 'ask');
  assert.equal(step.isProblem, isProblem, step.reason);
  return step.reason;
}

const waits: readonly (readonly [string, Answers, RegExp])[] = [
  ['a peer is silent', answersOf(node(1), 'silent', node(3)), /no answer from host-2:9093$/],
  [
    'a peer has not met all',
    answersOf(node(1), node(2), node(3, { hasMetAll: false })),
    /node 3 .*has not met all/,
  ],
  [
    'a peer has met a node before it was erased',
    answersOf(node(1), node(2), node(3, { met: [keyOf(1), keyOf(2, 'erased'), keyOf(3)] })),
    /node 3 .*has not met all/,
  ],
];
for (const [condition, answers, message] of waits)
  test(`there is no cluster while ${condition}`, () =>
    assert.match(reasonOf(nextStep(keyOf(1), answers, rules)), message));

const problems: readonly (readonly [string, Answers, RegExp, Partial<FormationRules>?])[] = [
  [
    'two peers belong to different clusters',
    answersOf(node(1), node(2, { clusterId: 'a' }), node(3, { clusterId: 'b' })),
    /host-2:9093 belongs to cluster a, and the node at host-3:9093 to cluster b/,
  ],
  [
    'the peers belong to another cluster than the expected one',
    answersOf(node(1), node(2, { clusterId: 'a' })),
    /cluster a, but this node is for cluster b/,
    { clusterId: 'b' },
  ],
  ['another node has the same id', answersOf(node(1, keyOf(1, 'other'))), /host-1:9093 also has the id 1/],
  ['two peers have the same id', answersOf(node(2), node(2, keyOf(2, 'other'))), /two nodes with the id 2/],
  [
    'two addresses lead to one node',
    answersOf(node(1), node(1), node(2)),
    /host-1:9093 and host-2:9093 are both of node 1/,
  ],
  [
    'a peer has another list',
    answersOf(node(1), node(2), node(3, { met: [keyOf(2), keyOf(3)] })),
    /node 3 at host-3:9093 has another list of peers: it has met the nodes 2, 3, this node has met 1, 2, 3/,
  ],
];
for (const [condition, answers, message, own] of problems)
  test(`reports a problem if ${condition}`, () =>
    assert.match(reasonOf(nextStep(keyOf(1), answers, { ...rules, ...own }), true), message));
