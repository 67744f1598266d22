// Layouts that no story can bring about: those of release 0.2.0, of brokers that are behind, and of a faulty source.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TopicId, WallMs } from '../../../../../common/base/brand.ts';
import type { Fold } from '../../../../../common/protocol/fold.ts';
import {
  topicFold,
  topicFoldIndexHistory,
} from '../../../../../common/protocol/generated/record/topic-fold.ts';
import {
  topicMirrorRecord,
  topicMirrorRecordPartition,
} from '../../../../../common/protocol/generated/record/topic-mirror-record.ts';
import { surveyMirrorResponsePartition } from '../../../../../common/protocol/generated/survey-mirror.ts';
import { decodeTopicMirror, encodeTopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import { withLayout, withOwnFold } from '../controller/sync/followed-layout.ts';
import { firstLeaderEpochOf } from '../../../../core/metadata/feature-records/fold.ts';
import type { PartitionImage } from '../../../../core/metadata/partition-image.ts';
import { leaderEpochJump } from '../../../../core/metadata/feature-records/restore-state.ts';
import type { TopicOfMirror } from '../control/mirror-reports.ts';
import { isPlausibleFold, type LayoutPlan, planLayout } from './layout-plan.ts';

const id = 'AAAAAAAAAAAAAAAAAAAAAg' as TopicId;

/** A copy with two partitions that knows no fold. */
const copy: TopicOfMirror = {
  name: 'orders',
  id,
  partitions: [0, 1].map(() => ({ leaderEpoch: 7, partitionEpoch: 0 }) as PartitionImage),
  mirror: {
    ...topicMirrorRecord({ partitions: [0, 1].map(() => topicMirrorRecordPartition({})) }),
    phase: 'copying',
  },
};

/** A fold from two partitions to one. Partition 1 has ended at offset 30. */
function foldIn(phase: Fold['phase'], fields: Partial<Fold> = {}): Fold {
  const history = [0, phase === 'drain' ? 0 : 30].map((startOffset) =>
    topicFoldIndexHistory({ startOffset }),
  );
  const revision = ['drain', 'gone', 'done'].indexOf(phase) + 3;
  return {
    ...topicFold({ from: 2, to: 1, cuts: [10], ends: [30], copies: true, revision, history }),
    ...fields,
    phase,
  };
}

/** Partition 0 of the source ends at offset 40. */
function plan(
  topic: TopicOfMirror,
  fold: Fold | undefined,
  { count = 1, ends = [40, 30], epoch = 0, lossAtMs = -1 } = {},
): LayoutPlan {
  const leaderEpochs = Array.from({ length: count }, () => epoch);
  const reports = ends.map((endOffset) => surveyMirrorResponsePartition({ endOffset, isChecked: true }));
  const source = { name: 'orders', topicId: id, leaderEpochs, replicationFactor: 1, fold, lossAtMs };
  return planLayout(topic, source, { reports, sourceEnds: [40, 50] });
}

function after(topic: TopicOfMirror, planned: LayoutPlan): TopicOfMirror {
  assert.equal(planned.kind, 'change');
  return withLayout(topic, planned);
}

test('a copy that release 0.2.0 has taken through a fold and a growth keeps its partitions and records', () => {
  const topic = after(copy, plan(copy, foldIn('done'), { count: 2, ends: [5, 45] }));
  assert.deepEqual([topic.mirror.fold, topic.partitions], [undefined, copy.partitions]);
  assert.equal(plan(topic, foldIn('done'), { count: 2 }).kind, 'same');
});

test('a copy keeps the keys of a closed partition after a loss of its source, whatever the time of that loss is', () => {
  const topic = { ...copy, mirror: { ...copy.mirror, copyBeganAtMs: 2_000 } };
  const lossEpochs = [-1, 1_000, 3_000].map(
    (lossAtMs) => after(topic, plan(topic, foldIn('done'), { lossAtMs })).fold!.history[1]!.lossEpoch,
  );
  assert.deepEqual(lossEpochs, [-1, 8, 8]);
});

test('a closed partition with more offsets than its source ever had is not removed', () => {
  assert.equal(plan(copy, foldIn('done'), { ends: [40, 31] }).kind, 'lost');
});

test('an older fold changes nothing, unless the leader epochs show a restore', () => {
  const topic = after(copy, plan(copy, foldIn('gone')));
  for (const older of [foldIn('drain'), undefined]) {
    assert.equal(plan(topic, older, { count: 2 }).kind, 'unknown');
    assert.equal(plan(topic, older, { count: 2, epoch: leaderEpochJump }).kind, 'lost');
  }
});

test('a broker that does not know a growth yet takes no partition from the copy', () => {
  const topic = after(copy, plan(copy, foldIn('done'), { count: 2 }));
  assert.equal(plan(topic, foldIn('done'), { ends: [40, 30] }).kind, 'lacks-partitions');
});

test('after a missed fold, a failover takes all records since the end of the copy for newer ones', () => {
  const topic = after(copy, plan(copy, foldIn('done', { id: 2 }), { ends: [4, 30] }));
  assert.deepEqual(topic.mirror.fold?.cuts, [4]);
});

test('a followed fold has no effect once release 0.2.0 has ended the copy', () => {
  const { mirror } = after(copy, plan(copy, foldIn('gone')));
  assert.equal(decodeTopicMirror(encodeTopicMirror(mirror)).fold?.phase, 'gone');
  const partitions = mirror.partitions.map((one) => ({ ...one, resetOffset: 40 }));
  assert.equal(
    decodeTopicMirror(encodeTopicMirror({ ...mirror, phase: 'stopped', partitions })).fold,
    undefined,
  );
});

test('release 0.2.0 may add a removed partition again in any leader epoch, and does not take its log for a stale one', () => {
  const stored = ({ fold }: TopicOfMirror): number => fold!.history[1]!.firstLeaderEpoch;
  const removed = after(copy, plan(copy, foldIn('done')));
  assert.deepEqual([removed.partitions.length, stored(removed), firstLeaderEpochOf(removed, 1)], [1, 0, 8]);
  assert.equal(stored(after(removed, plan(removed, foldIn('done'), { count: 2 }))), 8);
  const partitions = [topicMirrorRecordPartition({ resetOffset: 40 })];
  assert.equal(
    stored(withOwnFold({ ...removed, mirror: { ...removed.mirror, partitions } }, 0 as WallMs)),
    8,
  );
});

test('a fold that no controller writes is not plausible', () => {
  assert.ok(isPlausibleFold(foldIn('drain'), 2, 100));
  assert.ok(!isPlausibleFold(foldIn('drain'), 3, 100));
  const emptiesAll = [30, 30].map((startOffset) => topicFoldIndexHistory({ startOffset }));
  for (const fields of [{ to: 0 }, { from: 1_000 }, { cuts: [] }, { id: 2 ** 60 }, { history: emptiesAll }])
    assert.ok(!isPlausibleFold(foldIn('drain', fields), 2, 100), JSON.stringify(fields));
});
