/** The source cluster folds a mirrored topic, and the copy ends during or after that fold. */
import assert from 'node:assert/strict';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import type { FetchResponse } from '../../../../common/protocol/generated/fetch.ts';
import { restoring } from '../../remote/restore-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { assertEqual, cut, grow, leave, recovery, stateOf, untilCopied } from '../cut/cut-steps.ts';
import { MirrorSide } from '../mirror-side.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import {
  assertHealthy,
  beginStandby,
  compacted,
  entriesOf,
  fold,
  mirrorOf,
  plain,
  put,
  quickRetention,
  tableOf,
  topicOf,
  untilListed,
  untilPhase,
} from './fold-steps.ts';
import { assertNothingKept, keptOn } from '../../removal/kept-values.ts';

/** Fails over, and returns the table when the standby has finished the fold. */
async function tableAfterFailover({ source, target, world }: TwoClusters): Promise<string[][]> {
  source.kill(1);
  await leave(target, 'stop');
  await world.sleep(5_000);
  return tableOf(target);
}

/** From now on, the mirror gets no records of partition 0, as on a slow link. The result ends that. */
function starveTarget(clusters: TwoClusters): { starve(): void; feed(): void } {
  const { changes } = clusters.watchLink();
  const withhold = ({ responses }: FetchResponse): void => {
    for (const answer of responses.flatMap(({ partitions }) => partitions))
      if (answer.partitionIndex === 0) answer.records = new Uint8Array(0);
  };
  return { starve: () => changes.set('Fetch', withhold), feed: () => changes.delete('Fetch') };
}

const warningsOf = async (side: MirrorSide, action: 'promote' | 'stop'): Promise<string[]> =>
  (await alterMirror(side.cluster, { name: 'other', action, validateOnly: true })).warnings.map(
    ({ cause, message }) => `${cause}: ${message}`,
  );

mirrorStory(
  'a failover keeps the keys that the source has copied, but the standby has not',
  async (clusters) => {
    const { source, world } = clusters;
    const link = starveTarget(clusters);
    await beginStandby(clusters, compacted);
    link.starve();
    await fold(source, 1);
    await untilPhase(source, 'done');
    await world.sleep(10_000);
    assert.deepEqual(await tableAfterFailover(clusters), [['a=old', 'b=old', 'c=old', 'd=old']]);
  },
  { target: { brokers: 3, settings: ['default.replication.factor=3'] } },
);

mirrorStory(
  'a source of release 0.2.0, which marks no fetch, takes no key from its standby',
  async (clusters) => {
    const { source, world } = clusters;
    const { changes } = clusters.watchLink();
    let isSlow = false;
    changes.set('Fetch', ({ responses }: FetchResponse) => {
      for (const answer of responses.flatMap(({ partitions }) => partitions)) {
        delete answer.unknownTags;
        if (isSlow && answer.partitionIndex === 0) answer.records = new Uint8Array(0);
      }
    });
    await beginStandby(clusters, compacted, { 'caudal.sync.interval.ms': '600000' });
    isSlow = true;
    await fold(source, 1);
    await untilPhase(source, 'gone');
    await world.sleep(3_000);
    assert.deepEqual(await tableAfterFailover(clusters), [['a=old', 'b=old', 'c=old', 'd=old']]);
  },
);

for (const afterMs of [0, 1_200, 2_400])
  mirrorStory(
    `a failover ${afterMs} ms after a folded write gives each key one partition`,
    async (clusters) => {
      const { source, target, world } = clusters;
      await beginStandby(clusters, compacted, { 'caudal.sync.interval.ms': '600000' });
      await fold(source, 1);
      await untilPhase(source, 'drain');
      await put(source, 1, 'b=new', 'c=');
      await world.sleep(afterMs);
      source.kill(1);
      await leave(target, 'stop');
      const copied = (await entriesOf(target))[0]!;
      await put(target, 1, 'd=here');
      await world.sleep(5_000);
      const b = copied.includes('b=new') ? 'b=new' : 'b=old';
      const c = copied.includes('c=') ? [] : ['c=old'];
      assert.deepEqual((await tableOf(target)).flat(), ['a=old', b, ...c, 'd=here']);
      if (afterMs > 2_000)
        assert.deepEqual([b, c], ['b=new', []], 'the copy does not wait for the next pass');
    },
  );

mirrorStory(
  'a key that is deleted after the fold stays deleted, although the standby compacts',
  async (clusters) => {
    const { source, target, world } = clusters;
    const { changes } = clusters.watchLink();
    const eager = { 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0', 'delete.retention.ms': '60000' };
    await beginStandby(clusters, { ...compacted, ...eager });
    target.kill(1);
    await fold(source, 1);
    await untilPhase(source, 'gone');
    await put(source, 0, 'b=', 'c=new');
    await world.sleep(2_000);
    await put(source, 0, 'a=new');
    // The standby gets all records, but never learns that they are all.
    changes.set('ListOffsets', (response: { topics: unknown[] }) => (response.topics = []));
    await target.start([1]);
    await target.eventually(
      'the target is copied',
      () => target.leader()?.highWatermark === source.leader()!.highWatermark,
    );
    for (let round = 0; round < 5; round++) {
      await put(source, 0, 'a=new');
      await world.sleep(30_000);
    }
    assert.equal(stateOf(target)!.fold?.phase, 'drain');
    assert.deepEqual(await tableAfterFailover(clusters), [['a=new', 'c=new', 'd=old']]);
  },
);

mirrorStory('a standby follows a fold, and a growth after it, and can then be promoted', async (clusters) => {
  const { source, target } = clusters;
  await beginStandby(clusters, compacted);
  await fold(source, 1);
  await untilListed(target, 1);
  assert.equal(topicOf(target).partitions.length, 2, 'producers of the source may still write to both');
  await assertHealthy(target);
  await assertEqual(target, source);
  await target.eventually('the partition is removed', () => topicOf(target).partitions.length === 1);
  assertNothingKept(target);
  await grow(source, 3);
  await put(source, 1, 'e=new');
  await put(source, 2, 'f=new');
  await assertEqual(target, source);
  await assertHealthy(target);
  assert.deepEqual(await warningsOf(target, 'promote'), []);
  await leave(target, 'promote');
  assert.deepEqual(await tableOf(target), [['a=old', 'b=old', 'c=old', 'd=old'], ['e=new'], ['f=new']]);
});

async function missFoldAndGrowth({ source, target }: TwoClusters): Promise<void> {
  target.kill(1);
  await fold(source, 1);
  await untilPhase(source, 'done');
  await put(source, 0, 'b=new', 'c=');
  await grow(source, 2);
  await put(source, 1, 'e=new');
}

mirrorStory('a standby that was down during a fold and a growth drops its old values', async (clusters) => {
  const { source, target } = clusters;
  await beginStandby(clusters, compacted);
  await missFoldAndGrowth(clusters);
  await target.start([1]);
  await assertEqual(target, source);
  await assertHealthy(target);
  await leave(target, 'stop');
  assert.deepEqual(await tableOf(target), [['a=old', 'b=new', 'd=old'], ['e=new']]);
});

mirrorStory('a standby that was down keeps its old values until it has the copied keys', async (clusters) => {
  const { target, world } = clusters;
  const link = starveTarget(clusters);
  await beginStandby(clusters, compacted);
  await missFoldAndGrowth(clusters);
  link.starve();
  await target.start([1]);
  await world.sleep(15_000);
  assert.deepEqual(await tableAfterFailover(clusters), [['a=old', 'b=old', 'c=old', 'd=old']]);
});

mirrorStory('a standby that has missed two folds ends with the partition of the source', async (clusters) => {
  const { source, target } = clusters;
  await source.create(orders, 4, compacted);
  for (const index of [0, 1, 2, 3]) await put(source, index, `k${index}=old`);
  await mirrorOf(target, source);
  await untilCopied(target, source);
  target.kill(1);
  for (const count of [2, 1]) {
    await fold(source, count);
    await untilPhase(source, 'done');
    await put(source, count - 1, `k3=${count}`);
  }
  await target.start([1]);
  await untilListed(target, 1);
  await assertHealthy(target);
  await leave(target, 'promote');
  assert.deepEqual(await tableOf(target), [['k0=old', 'k1=old', 'k2=old', 'k3=1']]);
});

mirrorStory('a first copy that begins during a fold gets each key', async (clusters) => {
  const { source, target } = clusters;
  await source.create(orders, 2, compacted);
  await put(source, 1, 'b=old', 'c=old');
  await fold(source, 1);
  await untilPhase(source, 'drain');
  await put(source, 1, 'b=new');
  await mirrorOf(target, source);
  await target.eventually('the topic exists', () => target.leader() !== undefined);
  await untilListed(target, 1);
  await assertHealthy(target);
  assert.deepEqual(await tableAfterFailover(clusters), [['b=new', 'c=old']]);
});

mirrorStory(
  'after a failover in the last phase, a producer with the old count still writes',
  async (clusters) => {
    const { source, target } = clusters;
    await beginStandby(clusters, compacted);
    await fold(source, 1);
    await untilListed(target, 1);
    await tableAfterFailover(clusters);
    assert.equal(typeof (await target.raw.write(1, 'x', { partition: 1, key: 'b' })), 'number');
    assert.deepEqual(await tableOf(target), [['a=old', 'b=x', 'c=old', 'd=old']]);
    await target.eventually('the fold ends', () => topicOf(target).partitions.length === 1);
  },
);

mirrorStory(
  'a promotion during a drain continues the fold, with its deadline',
  async (clusters) => {
    const { source, target } = clusters;
    await beginStandby(clusters, plain);
    await fold(source, 1, 40_000);
    await untilPhase(source, 'drain');
    await put(source, 1, 'b=folded');
    await assertEqual(target, source);
    await assertHealthy(target);
    const warnings = await warningsOf(target, 'promote');
    await leave(target, 'promote');
    await put(target, 1, 'b=here');
    assert.deepEqual(await entriesOf(target), [
      ['a=old', 'b=folded', 'b=here'],
      ['b=old', 'c=old', 'd=old'],
    ]);
    assert.match(warnings.join(), /^source-folding: .* from 2 to 1 .*deletes .* at the deadline/);
    await untilListed(target, 1);
  },
  quickRetention,
);

mirrorStory(
  'a fold that the source has undone is not finished by a failover',
  async (clusters) => {
    const { source, target, world } = clusters;
    await beginStandby(clusters, plain);
    await fold(source, 1, 20_000);
    await untilPhase(source, 'drain');
    await put(source, 1, 'b=folded');
    await untilCopied(target, source);
    await fold(source, 2);
    await put(source, 1, 'b=reopened');
    await untilCopied(target, source);
    await leave(target, 'stop');
    await put(target, 1, 'b=here');
    await world.sleep(25_000);
    assert.deepEqual((await entriesOf(target))[1], ['b=old', 'c=old', 'd=old', 'b=reopened', 'b=here']);
  },
  quickRetention,
);

mirrorStory(
  'records that the deadline of a fold deletes before they are copied count as lost',
  async (clusters) => {
    const { source, target } = clusters;
    await beginStandby(clusters, plain);
    target.kill(1);
    await put(source, 1, 'e=late', 'f=late');
    await fold(source, 1, 2_000);
    await untilPhase(source, 'done');
    await target.start([1]);
    await untilListed(target, 1);
    assert.equal((await describeMirror(target.cluster, 'other')).topics[0]!.lostOffsets, 2);
  },
  quickRetention,
);

mirrorStory(
  'a source that is restored to before its fold fails the copy, and a recovery replaces the topic',
  async (clusters) => {
    const { source, target } = clusters;
    await beginStandby(clusters, compacted);
    await takeRestorePoint(source.cluster);
    await fold(source, 1);
    await untilListed(target, 1);
    source.erase(1);
    await source.startWith(1, [restoring]);
    await target.eventually('the copy fails', () =>
      stateOf(target)!.partitions.some(({ failureMessage }) => /fold/.test(failureMessage)),
    );
    assert.deepEqual(await tableOf(target), [['a=old', 'b=old', 'c=old', 'd=old']]);
    await cut(target, recovery);
    await assertEqual(target, source);
    assert.deepEqual(await tableOf(target), [['a=old'], ['b=old', 'c=old', 'd=old']]);
  },
  { source: { hasBucket: true } },
);

mirrorStory(
  'each replica of a standby drops the old values, also one that was away',
  async (clusters) => {
    const { source, target } = clusters;
    await beginStandby(clusters, compacted);
    await target.stop(3);
    await fold(source, 1);
    await untilListed(target, 1);
    await untilPhase(source, 'done');
    await grow(source, 2);
    await put(source, 1, 'e=new');
    await assertEqual(target, source);
    await target.start([3]);
    await target.eventually('the replica is in sync', () => target.isInSync(orders));
    const { logStartOffset, logEndOffset } = target.log(3, orders, 1);
    assert.deepEqual([logStartOffset, logEndOffset], [3, 4]);
  },
  { target: { brokers: 3, settings: ['default.replication.factor=3'] } },
);

mirrorStory('a promotion waits for the key merge of the source', async (clusters) => {
  const { source, target } = clusters;
  const link = starveTarget(clusters);
  await beginStandby(clusters, compacted);
  link.starve();
  await fold(source, 1);
  await target.eventually('the fold blocks the promotion', async () =>
    (await describeMirror(target.cluster, 'other')).topics[0]!.blockers.some(
      ({ cause }) => cause === 'source-folding',
    ),
  );
  link.feed();
  await leave(target, 'promote');
  assert.deepEqual(await tableOf(target), [['a=old', 'b=old', 'c=old', 'd=old']]);
});

mirrorStory('the standby of a standby follows a fold too', async (clusters) => {
  const { source, target, world } = clusters;
  const third = new MirrorSide(world, '10.0.3', {});
  await third.startAll();
  await beginStandby(clusters, compacted);
  await mirrorOf(third, target);
  await untilCopied(third, target);
  await fold(source, 1);
  await untilPhase(source, 'done');
  await grow(source, 2);
  await put(source, 1, 'e=new');
  await assertEqual(third, source);
  await assertHealthy(third);
});

mirrorStory(
  'a standby keeps a closed partition whose source has lost keys before the fold',
  async (clusters) => {
    const { source, target } = clusters;
    await beginStandby(clusters, { ...compacted, 'caudal.fold.grace.ms': '600000' });
    await takeRestorePoint(source.cluster);
    await put(source, 1, 'e=lost');
    await untilCopied(target, source);
    target.kill(1);
    source.erase(1);
    await source.startWith(1, [restoring]);
    await put(source, 1, 'f=new');
    await fold(source, 1);
    await untilPhase(source, 'gone');
    await target.start([1]);
    await untilListed(target, 1);
    await assertEqual(target, source);
    await target.eventually('the lost key is kept', async () =>
      /lost/.test((await keptOn(target, 1)).join()),
    );
  },
  { source: { hasBucket: true } },
);

mirrorStory(
  'a power cut after a fold loses no copied key, and the standby keeps the closed partition because it cannot know that',
  async (clusters) => {
    const { source, target } = clusters;
    await beginStandby(clusters, { ...compacted, 'flush.mode': 'replicated' });
    target.kill(1);
    // The stop brings the first records to the disk.
    await source.stop(1);
    await source.start([1]);
    await source.eventually('the partitions have a leader', () => source.leader(orders, 1) !== undefined);
    await fold(source, 1);
    await untilPhase(source, 'done');
    source.cutPower(1);
    await source.start([1]);
    await target.start([1]);
    await untilListed(target, 1);
    await assertEqual(target, source);
    assert.deepEqual(await tableOf(source), [['a=old', 'b=old', 'c=old', 'd=old']]);
    await target.eventually('the keys are kept', async () =>
      /old,old,old/.test((await keptOn(target, 1)).join()),
    );
  },
);

for (const ending of ['hidden', 'reopened'])
  mirrorStory(
    `a standby that has lost the only disk of a hidden partition is promoted while that is ${ending}`,
    async (clusters) => {
      const { source, target, world } = clusters;
      await beginStandby(clusters, { ...compacted, 'caudal.fold.grace.ms': '600000' });
      await fold(source, 1);
      await untilListed(target, 1);
      const { replicas, leader } = topicOf(target).partitions[1]!;
      assert.deepEqual(replicas, [leader]);
      target.kill(leader);
      target.erase(leader);
      await target.start([leader]);
      await world.sleep(5_000);
      await assertHealthy(target);
      if (ending === 'reopened') {
        await grow(source, 2);
        await put(source, 1, 'e=new');
        await untilListed(target, 2);
        await untilCopied(target, source);
      }
      await assertEqual(target, source);
      await leave(target, 'promote');
      assert.equal(stateOf(target)!.phase, 'promoted');
      await put(target, 0, 'a=new');
    },
    { target: { brokers: 3, settings: ['default.replication.factor=1'] } },
  );
