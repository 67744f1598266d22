// A Mirror after its promotion: stranded records, early failbacks, restores, and files that are applied again.

import assert from 'node:assert/strict';

import { applyCuts, fenceTopics } from '../../../client/admin/cuts/mirror-cuts.ts';
import { alterMirror } from '../../../client/admin/mirrors.ts';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { mirrorStory, type TwoClusters } from '../mirror/two-clusters.ts';
import { restoring } from '../remote/restore-fixture.ts';
import { MirrorFixture } from './mirror-fixture.ts';

const quick = { config: { 'caudal.promote.quiet.ms': 0, 'caudal.sync.interval.ms': 1000 } };
const failover = { ...quick, promotion: { type: 'Failover' } } as const;

async function copying(clusters: TwoClusters): Promise<MirrorFixture> {
  await clusters.source.create('orders', 1);
  await clusters.source.client.produce('orders', ['a', 'b']);
  const operator = new MirrorFixture(clusters);
  operator.put(quick);
  await operator.becomes('True CaughtUp', 'CaughtUp');
  return operator;
}

mirrorStory(
  'records that reach the source after a promotion get a condition and one warning',
  async (clusters) => {
    const operator = await copying(clusters);
    operator.put({ ...quick, promotion: { type: 'Planned' } });
    await operator.becomes('True Ended');
    await clusters.source.client.produce('orders', ['c', 'd', 'e']);
    const message = await operator.becomes('False StrandedRecords', 'CaughtUp');
    assert.match(message, /orders has grown by 3 offsets.*--from offset:2 .*caudal produce orders/);
    assert.equal(operator.condition('Ready'), 'False StrandedRecords');
    assert.equal(operator.condition('Promoted'), 'True AsAsked');
    await operator.run(31_000);
    const warnings = operator.events.recorded.filter(({ reason }) => reason === 'StrandedRecords');
    assert.deepEqual(
      warnings.map((event) => [event.type, event.message]),
      [['Warning', message]],
    );
  },
);

mirrorStory(
  'the first-day file after a finished move says what a deletion of the topic destroys',
  async (clusters) => {
    const operator = await copying(clusters);
    operator.put({ ...failover, deletionPolicy: 'Delete' });
    await operator.becomes('True Ended');
    operator.remove();
    await operator.run(2_000);
    await clusters.target.client.produce('orders', ['only here']);
    operator.put(quick);
    const message = await operator.becomes('False TopicsLeftOut');
    assert.match(message, /destroys its records, which may exist nowhere else/);
    assert.match(message, /If the move is over, delete this resource/);
  },
);

for (const isCut of [false, true])
  mirrorStory(
    `a failback that is ${isCut ? 'copying' : 'fenced'} before the operator has seen its failover end is not failed over`,
    async (clusters) => {
      const { target } = clusters;
      const operator = await copying(clusters);
      operator.fails = () => operator.orders.includes('stop');
      operator.put(failover);
      await operator.run(3_000);
      assert.deepEqual(await operator.phases(), { orders: 'stopped' });
      const failback = { name: 'old', purpose: 'failback', topics: ['orders'] } as const;
      const plan = await fenceTopics(target.cluster, failback);
      if (isCut) await applyCuts(target.cluster, failback, plan);
      operator.fails = () => false;
      await operator.run(20_000);
      assert.deepEqual(await operator.phases(), { orders: isCut ? 'copying' : 'cutting' });
      assert.equal(operator.condition('Promoted'), 'False PromotionOutdated');
      operator.put({ ...quick, promotion: { type: 'Failover', id: 'again' } });
      await operator.becomes('True AsAsked', 'Promoted');
    },
  );

for (const isAppliedAgain of [false, true])
  mirrorStory(
    `a failover that is newer than the restore point does not run again for a ${isAppliedAgain ? 'new' : 'surviving'} resource`,
    async (clusters) => {
      const { source, target } = clusters;
      const operator = await copying(clusters);
      await takeRestorePoint(target.cluster);
      await source.client.produce('orders', ['c']);
      await operator.run(2_000);
      operator.put(failover);
      await operator.becomes('True AsAsked', 'Promoted');
      target.erase(1);
      await target.startWith(1, [restoring]);
      if (isAppliedAgain) {
        operator.remove();
        operator.put(failover);
      }
      await operator.run(20_000);
      assert.deepEqual(await operator.phases(), { orders: 'paused' });
      assert.equal(operator.condition('Promoted'), 'False PromotionUnconfirmed');
      await alterMirror(target.cluster, { name: 'old', action: 'resume' });
      await operator.run(16_000);
      operator.put({ ...quick, promotion: { type: 'Failover', id: 'again' } });
      await operator.becomes('True AsAsked', 'Promoted');
      assert.deepEqual(await target.client.read('orders'), ['a', 'b', 'c']);
    },
    { target: { hasBucket: true } },
  );

mirrorStory(
  'a new resource with a failover fails over in a cluster that was never restored',
  async (clusters) => {
    const operator = await copying(clusters);
    operator.remove();
    operator.put(failover);
    await operator.becomes('True AsAsked', 'Promoted');
  },
);
