/** Work that must list all objects of a partition does not hold their keys. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { eraseAndElect } from '../../sim/remote/election-fixture.ts';
import { createLongLog } from '../../sim/remote/long-log-fixture.ts';
import { loseAll, restore, takePoint } from '../../sim/remote/restore-fixture.ts';
import { TieredFixture } from '../../sim/remote/tiered-fixture.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/** Resolves to the growth of the heap for each key, from page 2 to page 16 of the next listing of `prefix`. */
async function bytesPerKey(
  { bucket }: TieredFixture,
  prefix: string,
  work: () => Promise<void>,
): Promise<number> {
  const heaps: number[] = [];
  let pages = 0;
  bucket.onRequest = (operation, key) => {
    if (operation !== 'list' || key !== prefix || ![2, 16].includes(pages++)) return;
    collect();
    heaps.push(process.memoryUsage().heapUsed);
  };
  await work();
  assert.equal(heaps.length, 2);
  return Math.round((heaps[1]! - heaps[0]!) / 14_000);
}

test('an unclean election and the deletion of a restored topic hold no memory for each object', async (context) => {
  const fixture = new TieredFixture(1);
  const { cluster, admin } = fixture;
  cluster.settings.push('log.segment.delete.delay.ms=1000', 'caudal.topic.undelete.ms=0');
  await cluster.world.run(async () => {
    await cluster.startAll();
    const prefix = await createLongLog(fixture, 16_500);
    const election = await bytesPerKey(fixture, prefix, async () => {
      await eraseAndElect(fixture, 3);
      await fixture.untilLeads(3);
    });
    await takePoint(fixture);
    loseAll(fixture);
    await restore(fixture);
    const notes = (): string[] => fixture.bucket.keys().filter((key) => key.includes('other-owner'));
    const deletion = await bytesPerKey(fixture, prefix.replace(/0\/$/, ''), async () => {
      await admin.deleteTopic();
      while (notes().length === 0) await fixture.sleep(1_000);
    });
    context.diagnostic(`election: ${election} bytes, deletion: ${deletion} bytes`);
    assert.match(notes().join(), /^[^,]*\/0-\d+-0-[^,]*-other-owner-16500$/);
    assert.ok(election < 100 && deletion < 100);
  });
});
