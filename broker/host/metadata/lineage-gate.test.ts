// Tests which nodes a node serves, and which of them it reports.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../../common/port/logger.ts';
import { LineageGate } from './lineage-gate.ts';

const restored = '100:a:-1:0;';
const recovered = `${restored}200:b:5:50;`;

function gateOf(lineage: string | undefined, epoch = 1, endOffset = 1, hasLeader = true): LineageGate {
  const gate = new LineageGate(silentLogger, () => hasLeader);
  gate.update('cluster', lineage, { epoch, endOffset });
  return gate;
}

const serves = (own: LineageGate, peer: LineageGate, fetchesMetadata = true): boolean =>
  own.refusal(peer.stamp!, 'address', fetchesMetadata) === undefined;

test('a node from before a recovery may only fetch metadata, and only if it knows no later change', () => {
  const own = gateOf(recovered, 1_005, 60);
  assert.equal(serves(own, gateOf(restored, 5, 50)), true);
  assert.equal(serves(own, gateOf(restored, 4, 70)), true);
  assert.equal(serves(own, gateOf(restored, 5, 50), false), false);
  assert.equal(serves(own, gateOf(restored, 5, 51)), false);
  assert.equal(serves(own, gateOf(restored, 6, 40)), false);
  assert.equal(serves(gateOf(restored, 5, 50), own), false);
});

test('two restores or two recoveries refuse each other, and only the older node reports a problem', () => {
  for (const lineage of ['', '90:c:-1:0;', `${restored}190:c:5:50;`]) {
    const newer = gateOf(recovered);
    const older = gateOf(lineage);
    newer.onRefused(older.refusal(newer.stamp!, 'newer', true)!, 'older');
    older.onRefused(newer.refusal(older.stamp!, 'older', true)!, 'newer');
    assert.equal(newer.problem, undefined);
    assert.match(older.problem!, /^this node is from before a recovery of the quorum, so newer refuses it/);
  }
});

test('an empty node learns an epoch only by its own fetch, from a node that has a leader', () => {
  const empty = gateOf(undefined, 0, 0);
  assert.equal(serves(gateOf(restored), empty), true);
  assert.equal(serves(gateOf('', 9, 9, false), empty), false);
  assert.equal(serves(empty, gateOf(''), false), false);
});

test('a node keeps its chosen lineage while it replays the records before it', () => {
  const gate = gateOf(undefined);
  gate.expect(recovered);
  gate.update('cluster', restored, { epoch: 1, endOffset: 2 });
  assert.equal(gate.lineage, recovered);
});
