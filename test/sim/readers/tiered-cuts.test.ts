/** A coordinator asks about a cut only after the records before it have left the disks, and their producers have expired. */
import assert from 'node:assert/strict';
import { oneInSync } from '../remote/kept-fixture.ts';
import { scenario, tiered } from '../remote/tiered-fixture.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { electOther } from './cut-log.ts';
import { ReadingGroup } from './reading-group.ts';

for (const [isReopened, aheadMs, expected, title] of [
  [true, 3_600_000, 0, 'repeats a reopened transaction, although the time of the loss is an hour ahead'],
  [false, 0, 2, 'without transactions goes back only to the cut'],
] as const)
  scenario(`after a cut that is in the bucket by now, a group ${title}`, async (fixture) => {
    const { cluster, admin } = fixture;
    const configs = { ...oneInSync, 'unclean.leader.election.enable': 'true' };
    const group = await ReadingGroup.start(fixture, configs, [1]);
    const producer = simProducer(admin.client, 'payments');
    let identity = await producer.init({ timeoutMs: 600_000 });
    const write = (value: string): Promise<unknown> =>
      isReopened ? producer.produce(identity, { topic: orders, value }) : fixture.write(1);
    await fixture.write(1);
    await write('first');
    await cluster.stop(2);
    if (isReopened) identity = await producer.end(identity, false);
    else await write('lost');
    await cluster.until(() => cluster.log(1).logEndOffset === 3);
    await group.commit(3);
    await electOther(fixture);
    await write('second');
    if (isReopened) await producer.end(identity, true);
    else await write('third');
    await cluster.until(() => cluster.replica(2).lastStableOffset === 4);
    for (const [key, value] of Object.entries(tiered)) await admin.set('topic', key, value);
    await fixture.untilRemote(2);
    await cluster.stop(2);
    cluster.machine(2).clock.skewMs -= aheadMs;
    await cluster.startWith(2, ['caudal.health.enable=false', 'producer.id.expiration.ms=1000']);
    await cluster.until(() => cluster.replica(2).leader !== undefined && cluster.log(2).producers.size === 0);
    await cluster.start([1]);
    assert.deepEqual(await group.offsets(), [expected]);
  });
