// Tests that groups learn of an unclean election which the controller has not noted as a loss.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { MonotonicMs, TopicId } from '../../../../common/base/brand.ts';
import { partitionChangeRecord } from '../../../../common/protocol/generated/record/partition-change-record.ts';
import { partitionRecord } from '../../../../common/protocol/generated/record/partition-record.ts';
import { lossesFields } from '../../../../common/protocol/history/possible-losses.ts';
import { partitionFromRecord } from '../../../core/metadata/partition-image.ts';
import { TopicDelta } from '../../../core/metadata/topics-delta.ts';
import { UnnotedElections } from './unnoted-elections.ts';

const id = 't'.padEnd(22, 'A') as TopicId;

function election(fields: Parameters<typeof partitionChangeRecord>[0]): TopicDelta {
  const partitions = [partitionFromRecord(partitionRecord({ leader: -1, leaderEpoch: 1 }))];
  const change = new TopicDelta('t', id, { name: 't', id, partitions });
  change.change(partitionChangeRecord({ topicId: id, partitionId: 0, leader: 2, ...fields }));
  return change;
}

test('an unclean election of an older controller counts as a loss for ten minutes', () => {
  let now = 1_000;
  const elections = new UnnotedElections({ monotonic: () => now as MonotonicMs });
  const loss = { leaderEpoch: 2, atMs: now, offset: -1 };
  assert.equal(elections.notice(election({})), false, 'a clean election');
  assert.equal(elections.notice(election({ leaderRecoveryState: 1, ...lossesFields([loss]) })), false);
  const change = election({ leaderRecoveryState: 1 });
  assert.equal(elections.notice(change), true);
  assert.deepEqual(elections.partitionsOf(change.after)[0]!.losses, [loss]);
  now += 600_001;
  assert.equal(elections.partitionsOf(change.after)[0]!.losses, undefined);
});
