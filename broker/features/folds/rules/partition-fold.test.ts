// FoldPartitions, and the steps of a fold in the metadata.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture, directoryOf } from '../../../../test/sim/metadata/cluster-fixture.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import type { Fold } from '../../../../common/protocol/fold.ts';
import { foldPartitionsRequest } from '../../../../common/protocol/generated/fold-partitions.ts';
import {
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '../../../../common/protocol/generated/update-features.ts';
import { foldVersion, registeredFeatures, supportedFeatures } from '../../../core/metadata/features.ts';
import { replaceImage } from '../../../core/metadata/image-replacement.ts';
import { emptyImage, imageRecords } from '../../../core/metadata/image.ts';
import { nextFold } from './fold-phases.ts';

class FoldFixture extends ClusterFixture {
  constructor() {
    super(0);
    this.register(1, { features: registeredFeatures });
    this.heartbeat(1);
    this.create('t', [1]);
    this.grow(6);
  }

  get fold(): Fold {
    return this.image.topics.visibleByName.get('t')!.fold!;
  }

  grow(count: number): string {
    const topics = [{ name: 't', count, assignments: null }];
    return errorName(this.do('createPartitions', { topics, validateOnly: false })[0]!.errorCode);
  }

  ask(count: number, { name = 't', validateOnly = false } = {}): string {
    const request = foldPartitionsRequest({ name, count, validateOnly });
    return errorName(this.do('foldPartitions', { ...request, voterIds: [] }).errorCode);
  }

  /** Returns the fold after a survey in which all leaders are done. */
  next(): Fold {
    const reports = new Map(
      [0, 1, 2, 3, 4, 5].map((index) => [index, { index, isDone: true, offset: 9, bytes: 0 }]),
    );
    return nextFold(this.fold, { reports, writers: [], isAfterGrace: true, haveWritersLeft: true });
  }

  step(next: Fold = this.next()): string {
    this.do('stepFold', { topicId: this.topicId(), next });
    return this.fold.phase;
  }
}

test('a topic folds only to a lower divisor, and a dry run changes nothing', () => {
  const cluster = new FoldFixture();
  const before = cluster.image;
  for (const count of [-2, 0, 4, 6, 12])
    assert.equal(cluster.ask(count), 'INVALID_PARTITIONS', String(count));
  assert.equal(cluster.ask(2, { name: 'other' }), 'UNKNOWN_TOPIC_OR_PARTITION');
  assert.equal(cluster.ask(2, { validateOnly: true }), 'NONE');
  assert.equal(cluster.grow(2), 'INVALID_PARTITIONS');
  assert.equal(cluster.image, before);
});

test('a fold is refused while a broker without the feature is registered', () => {
  const cluster = new FoldFixture();
  cluster.register(2, { features: supportedFeatures });
  assert.equal(cluster.ask(2), 'UNSUPPORTED_VERSION');
  assert.equal(cluster.image.features.has(foldVersion), false);
});

test('after the first fold, a broker without the feature cannot join, and the feature stays', () => {
  const cluster = new FoldFixture();
  assert.equal(cluster.ask(2), 'NONE');
  assert.equal(
    errorName(cluster.register(2, { features: supportedFeatures }).errorCode),
    'UNSUPPORTED_VERSION',
  );
  const featureUpdates = [updateFeaturesRequestFeatureUpdate({ feature: foldVersion, allowDowngrade: true })];
  const refusal = cluster.do('updateFeatures', {
    ...updateFeaturesRequest({ featureUpdates }),
    voterIds: [],
  });
  assert.match(refusal.errorMessage!, /The topic t has folded/);
});

test('an undo in the phase fold waits for the ends of the closed partitions, and an older step has no effect', () => {
  const cluster = new FoldFixture();
  cluster.ask(2);
  assert.equal(cluster.step(), 'fold');
  const older = cluster.next();
  assert.deepEqual([cluster.ask(3), cluster.ask(6)], ['REASSIGNMENT_IN_PROGRESS', 'NONE']);
  assert.deepEqual([cluster.step(older), cluster.step(), cluster.step()], ['fold', 'undo', 'done']);
  assert.equal(cluster.image.topics.partitionCount, 6);
});

test('gone partitions return only together', () => {
  const cluster = new FoldFixture();
  cluster.ask(2);
  assert.deepEqual([cluster.step(), cluster.step(), cluster.step()], ['fold', 'drain', 'gone']);
  assert.deepEqual(
    [2, 4, 8].map((count) => cluster.grow(count)),
    ['INVALID_PARTITIONS', 'REASSIGNMENT_IN_PROGRESS', 'NONE'],
  );
  assert.deepEqual([cluster.fold.phase, cluster.image.topics.partitionCount], ['undo', 8]);
});

test('a copy of the cluster adds a removed partition in a higher leader epoch than its original', () => {
  const [original = 0, copy = 0] = [false, true].map((isCopy) => {
    const cluster = new FoldFixture();
    // The partition has a high epoch, as after a mirror.
    const lowestEpochs = new Map([[cluster.topicId(), new Map([[5, 2 ** 20]])]]);
    cluster.do('noteRestorePoint', { begun: 0, changes: {}, takeback: { generation: 0, lowestEpochs } });
    cluster.ask(2);
    while (cluster.step() !== 'done');
    if (isCopy) cluster.do('noteRestorePoint', { begun: 0, changes: {}, inheritance: [] });
    assert.equal(cluster.grow(6), 'NONE');
    return cluster.image.topics.visibleByName.get('t')!.partitions[5]!.leaderEpoch;
  });
  assert.equal(copy - original, 100);
});

test('a snapshot of each phase gives the same topic, also in place of an older image', () => {
  const cluster = new FoldFixture();
  const older = cluster.image;
  cluster.ask(2);
  while (cluster.fold.phase !== 'done') {
    cluster.step();
    const { image } = cluster;
    for (const before of [emptyImage, older]) {
      const { topics } = replaceImage(before, [...imageRecords(image)], image.lastContainedOffset).toImage();
      assert.deepEqual(topics.visibleByName.get('t'), image.topics.visibleByName.get('t'));
      assert.equal(topics.partitionCount, cluster.fold.phase === ('done' as string) ? 2 : 6);
    }
  }
});

test('after the loss of the last disk, only hidden partitions get a leader without an administrator', () => {
  for (const [phase, closedLeader] of [
    ['drain', -1],
    ['gone', 1],
  ] as const) {
    const cluster = new FoldFixture();
    cluster.ask(3);
    while (cluster.fold.phase !== phase) cluster.step();
    cluster.fence(1);
    cluster.register(1, { features: registeredFeatures, logDirs: [directoryOf(9)], cleanShutdown: false });
    cluster.heartbeat(1);
    const leaders = cluster.image.topics.visibleByName.get('t')!.partitions.map(({ leader }) => leader);
    assert.deepEqual(leaders, [-1, -1, -1, closedLeader, closedLeader, closedLeader], phase);
    const { partitions } = cluster.image.topics.visibleByName.get('t')!;
    assert.deepEqual(
      cluster.fold.history.map(({ firstLeaderEpoch }) => firstLeaderEpoch),
      partitions.map(({ leader, leaderEpoch }) => (leader < 0 ? 0 : leaderEpoch)),
      'only the elected partitions give up their older logs',
    );
  }
});
