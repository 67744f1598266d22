/** A log that is rebuilt from objects starts after a gap that a deletion has left, and before a gap that is damage. */
import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { eraseAndElect } from './election-fixture.ts';
import { exported, withBucket } from './invalid-fixture.ts';
import { loseAll, restore, takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** The point and one object have the offsets 0 and 1. */
async function begin(fixture: TieredFixture): Promise<void> {
  await fixture.cluster.create(orders, [3], { ...tiered, 'file.delete.delay.ms': '60000' });
  await fixture.writeObjects(1, 3);
  await takePoint(fixture);
}

/** The start passes the offsets 2 and 3 before their upload. */
async function deleteBeforeUpload(fixture: TieredFixture): Promise<void> {
  await begin(fixture);
  fixture.bucket.refusal = 'throttled';
  await fixture.write(2);
  await fixture.deleteBefore(4);
  fixture.bucket.heal();
  await fixture.writeObjects(1, 3);
  assert.equal(fixture.keys.length, 2);
}

async function removeSecondObject(fixture: TieredFixture): Promise<void> {
  await begin(fixture);
  await fixture.writeObjects(2, 3);
  fixture.bucket.objects.delete(fixture.keys[1]!);
}

/** Each one resolves to the new leader. */
const rebuilds: Record<string, (fixture: TieredFixture) => Promise<number>> = {
  'a restore': async (fixture) => {
    loseAll(fixture);
    await restore(fixture, [4]);
    return 4;
  },
  'an unclean election': async (fixture) => {
    await eraseAndElect(fixture, 3);
    await fixture.untilLeads(3);
    return 3;
  },
};

for (const [name, rebuild] of Object.entries(rebuilds)) {
  scenario(`${name} starts after records that were deleted before their upload`, async (fixture) => {
    await deleteBeforeUpload(fixture);
    const id = await rebuild(fixture);
    assert.equal(fixture.cluster.log(id).logStartOffset, 4);
    await fixture.assertWhole(id, 4);
  });

  scenario(`${name} starts after a gap that follows a kept object`, async (fixture) => {
    await removeSecondObject(fixture);
    const { topicId } = fixture.cluster.log(3);
    const sinceMs = fixture.cluster.machine(3).ports.clock.wall();
    const note = {
      firstEpoch: 0,
      endEpoch: 1,
      offset: 0,
      removed: { reason: 'source-start', end: 2 },
    } as const;
    await withBucket(fixture, (run, clusterId) =>
      run.invalidationsOf(clusterId).write({ ...note, topicId, index: 0, topic: orders, sinceMs }, 600_000),
    );
    const id = await rebuild(fixture);
    assert.equal(fixture.cluster.log(id).logStartOffset, 4);
    assert.deepEqual(await exported(fixture), fixture.values.slice(0, 2));
  });

  scenario(`${name} does not skip the records before a lost object`, async (fixture) => {
    await removeSecondObject(fixture);
    const { logStartOffset, logEndOffset } = fixture.cluster.log(await rebuild(fixture));
    assert.deepEqual([logStartOffset, logEndOffset], [0, 6]);
  });
}

scenario('a restored cluster keeps the records of its point that lie before the gap', async (fixture) => {
  await deleteBeforeUpload(fixture);
  loseAll(fixture);
  await restore(fixture, [4]);
  await fixture.sleep(150_000);
  assert.deepEqual(await exported(fixture), fixture.values.slice(0, 2));
});
