/** A log that is rebuilt from objects starts after a gap that a deletion has left, and before a gap that is damage. */
import assert from 'node:assert/strict';
import { bucketLimits } from '../../../broker/limits.ts';
import { destroyKept } from '../../../client/kept/kept-destroy.ts';
import { listKept } from '../../../client/kept/kept-list.ts';
import { ObjectStoreError } from '../../../common/port/object-store.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { eraseAndElect, startLeaderless } from './election-fixture.ts';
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

/** After `earlier` objects, one is kept because an election has lost the second of its two records. Two more follow. */
async function beginWithKeptObject(fixture: TieredFixture, earlier = 0): Promise<void> {
  const { cluster, admin, bucket } = fixture;
  await admin.set('broker', 'caudal.remote.election.wait.ms', 2_000);
  await cluster.create(orders, [2, 3], { ...tiered, 'min.insync.replicas': '1' });
  await fixture.writeObjects(earlier, 2, 3);
  await takePoint(fixture);
  bucket.refusal = 'throttled';
  await fixture.write(1);
  await cluster.stop(3);
  await fixture.write(1);
  bucket.heal();
  await fixture.untilRemote(2);
  assert.equal(fixture.keys.length, earlier + 1);
  cluster.kill(2);
  bucket.refusal = 'unavailable';
  await startLeaderless(fixture, 3);
  await admin.elect('unclean');
  await fixture.untilLeads(3);
  bucket.heal();
  await cluster.start([2]);
  await cluster.untilWhole();
  await fixture.writeObjects(2, 2, 3);
}

async function beginWithStuckObject(fixture: TieredFixture, count: number): Promise<void> {
  await fixture.cluster.create(orders, [3, 2], { ...tiered, 'min.insync.replicas': '1' });
  await fixture.writeObjects(count, 2, 3);
  refuseFirstDeletion(fixture);
}

function refuseFirstDeletion(fixture: TieredFixture): void {
  const [first] = fixture.keys;
  fixture.bucket.onRequest = (operation, key) => {
    if (operation === 'delete' && key === first) throw new ObjectStoreError('unavailable', 'try later');
  };
}

function refuseNotes({ bucket }: TieredFixture): void {
  bucket.onRequest = (operation, key) => {
    if (operation === 'put' && key.includes('/invalidations/')) throw new ObjectStoreError('other', 'full');
  };
}

const notesIn = ({ bucket }: TieredFixture): string[] =>
  bucket.keys().filter((key) => key.includes('/invalidations/'));

/** The first put of the first object times out. It takes effect when the second object is deleted. */
async function beginWithLatePut(fixture: TieredFixture): Promise<void> {
  const { cluster, bucket } = fixture;
  await cluster.create(orders, [3, 2], { ...tiered, 'min.insync.replicas': '1' });
  await takePoint(fixture);
  bucket.onRequest = (operation, key) => {
    if (operation !== 'put' || !key.includes(cluster.log(3).topicId) || key.includes('/copies/')) return;
    bucket.onRequest = () => {};
    throw new ObjectStoreError('unavailable', 'the put has timed out');
  };
  await fixture.writeObjects(3, 2, 3);
  const [first, second] = fixture.keys;
  const bytes = bucket.objects.get(first!)!;
  bucket.onRequest = (operation, key) => {
    if (operation === 'delete' && key === second) bucket.objects.set(first!, bytes);
  };
}

/** A note keeps offset 0, as if the source of a mirror had deleted it. So the object of 0 and 1 stays. */
async function beginWithKeptHead(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  await cluster.create(orders, [3, 2], { ...tiered, 'min.insync.replicas': '1' });
  await fixture.writeObjects(3, 2, 3);
  const { topicId } = cluster.log(3);
  const sinceMs = cluster.machine(3).ports.clock.wall();
  const note = {
    firstEpoch: 0,
    endEpoch: 1,
    offset: 0,
    removed: { reason: 'source-start', end: 1 },
  } as const;
  await withBucket(fixture, (run, clusterId) =>
    run.invalidationsOf(clusterId).write({ ...note, topicId, index: 0, topic: orders, sinceMs }, 600_000),
  );
}

const leftovers: Record<string, (fixture: TieredFixture) => Promise<void>> = {
  'a kept object': beginWithKeptObject,
  'a kept object in a full bucket': (fixture) =>
    beginWithKeptObject(fixture).then(() => refuseNotes(fixture)),
  'an object whose first record is kept': beginWithKeptHead,
  'the object of a late put': beginWithLatePut,
  'the first of 3 objects': (fixture) => beginWithStuckObject(fixture, 3),
  'the first of 11 objects': (fixture) => beginWithStuckObject(fixture, 11),
};

const rebuildsFromOldStart: typeof rebuilds = {
  ...rebuilds,
  'an unclean election': async (fixture) => {
    fixture.cluster.kill(3);
    await startLeaderless(fixture, 2);
    await fixture.admin.client.retry(() => fixture.admin.elect('unclean'));
    await fixture.untilLeads(2);
    return 2;
  },
};

for (const [leftover, prepare] of Object.entries(leftovers))
  for (const [name, rebuild] of Object.entries(rebuildsFromOldStart))
    scenario(
      `${name} has no gap if a deletion has left ${leftover}, and no upload has followed`,
      async (fixture) => {
        const { cluster } = fixture;
        await prepare(fixture);
        await takePoint(fixture);
        await cluster.stop(2);
        const start = fixture.values.length - 2;
        await fixture.deleteBefore(start);
        await fixture.sleep(10_000);
        if (leftover.endsWith('full bucket')) fixture.bucket.onRequest = () => {};
        const id = await rebuild(fixture);
        await fixture.sleep(10_000);
        const { logStartOffset } = cluster.log(id);
        assert.deepEqual(cluster.broker(id).tiered!.objectManagerOf(cluster.replica(id).leader!)!.gaps, []);
        assert.ok(logStartOffset <= start);
        await fixture.assertWhole(id, logStartOffset);
      },
    );

/** An hour would take too long. */
function withShortDelays(title: string, play: (fixture: TieredFixture) => Promise<void>): void {
  scenario(title, async (fixture) => {
    const { lateRequestMs } = bucketLimits;
    Object.assign(bucketLimits, { lateRequestMs: 20_000 });
    await play(fixture).finally(() => Object.assign(bucketLimits, { lateRequestMs }));
  });
}

scenario(
  'a bucket at its quota loses its expired objects after an empty note, and uploads go on',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(10, 3);
    bucket.quotaBytes = bucket.objects.values().reduce((sum, { length }) => sum + length, 0);
    await fixture.write(2);
    await fixture.sleep(5_000);
    assert.equal(fixture.keys.length, 10);
    await fixture.deleteBefore(20);
    await fixture.sleep(30_000);
    const noteSizes = notesIn(fixture).map((key) => bucket.objects.get(key)!.length);
    assert.deepEqual([fixture.keys.length, noteSizes], [1, [0]]);
    await fixture.untilRemote(3);
    await fixture.assertWhole(3, 20);
  },
);

withShortDelays(
  'a bucket that fails each put keeps its expired objects until it takes the note',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await cluster.create(orders, [3], tiered);
    await fixture.writeObjects(3, 3);
    bucket.onRequest = (operation) => {
      if (operation === 'put') throw new ObjectStoreError('unavailable', 'insufficient storage');
    };
    await fixture.sleep(20_000);
    await fixture.deleteBefore(4);
    await fixture.sleep(30_000);
    assert.equal(fixture.keys.length, 3);
    assert.equal(cluster.warnings.filter((line) => line.includes('raise its quota')).length, 1);
    bucket.onRequest = () => {};
    await fixture.sleep(65_000);
    assert.deepEqual([fixture.keys.length, notesIn(fixture).length], [1, 1]);
  },
);

const endsOfKeeping: Record<string, (fixture: TieredFixture) => Promise<unknown>> = {
  'is destroyed': async ({ admin: { client } }) => destroyKept(client, (await listKept(client)).entries),
  expires: ({ admin }) => admin.set('broker', 'caudal.kept.records.ms', 1_000),
};

for (const [name, end] of Object.entries(endsOfKeeping))
  scenario(
    `a restore has no gap if a kept object around the start ${name} before an older one`,
    async (fixture) => {
      await beginWithKeptObject(fixture, 1);
      await takePoint(fixture);
      refuseFirstDeletion(fixture);
      await fixture.deleteBefore(3);
      await fixture.sleep(5_000);
      await end(fixture);
      await fixture.cluster.until(() => fixture.keys.length === 3);
      loseAll(fixture);
      await restore(fixture, [4]);
      assert.equal(fixture.cluster.log(4).logStartOffset, 3);
    },
  );

withShortDelays('the object of a late put is deleted, and one note stays', async (fixture) => {
  await beginWithLatePut(fixture);
  await fixture.deleteBefore(4);
  await fixture.sleep(15_000);
  await fixture.deleteBefore(6);
  await fixture.sleep(15_000);
  assert.deepEqual([fixture.keys, notesIn(fixture).length], [[], 1]);
});

withShortDelays('the note of a deletion that a restore has undone expires', async (fixture) => {
  await fixture.admin.set('broker', 'caudal.kept.records.ms', 1_000);
  await beginWithStuckObject(fixture, 2);
  await takePoint(fixture);
  await fixture.deleteBefore(2);
  await fixture.cluster.until(() => notesIn(fixture).length === 1);
  const note = notesIn(fixture)[0]!;
  loseAll(fixture);
  await restore(fixture);
  await fixture.sleep(20_000);
  await takePoint(fixture);
  await fixture.sleep(2_000);
  assert.ok(!notesIn(fixture).includes(note));
});

/** The point and the stopped broker 2 have the start 0, and three objects. */
async function beginWithOldStart(fixture: TieredFixture): Promise<void> {
  await fixture.cluster.create(orders, [3, 2], { ...tiered, 'min.insync.replicas': '1' });
  await fixture.writeObjects(3, 2, 3);
  await takePoint(fixture);
  await fixture.cluster.stop(2);
}

for (const [name, rebuild] of Object.entries(rebuildsFromOldStart)) {
  withShortDelays(`${name} has no gap after a late put that its leader did not expect`, async (fixture) => {
    const { cluster, bucket, admin } = fixture;
    await admin.set('broker', 'caudal.kept.records.ms', 1_000);
    await beginWithOldStart(fixture);
    const first = fixture.keys[0]!;
    const bytes = bucket.objects.get(first)!;
    await fixture.deleteBefore(4);
    await fixture.sleep(40_000);
    // The review after this point deletes the notes whose period has ended.
    if (name !== 'a restore') await takePoint(fixture);
    await fixture.sleep(2_000);
    bucket.objects.set(first, bytes);
    const id = await rebuild(fixture);
    await fixture.sleep(10_000);
    assert.equal(cluster.log(id).logStartOffset, 4);
    await fixture.assertWhole(id, 4);
  });

  withShortDelays(`a deletion that arrives after ${name} moves the start`, async (fixture) => {
    const { cluster, bucket } = fixture;
    await beginWithOldStart(fixture);
    const { keys } = fixture;
    bucket.onRequest = (operation, key) => {
      if (operation === 'delete' && keys.includes(key))
        throw new ObjectStoreError('unavailable', 'timed out');
    };
    await fixture.deleteBefore(4);
    await fixture.sleep(15_000);
    const id = await rebuild(fixture);
    await fixture.assertWhole(id);
    bucket.objects.delete(keys[1]!);
    await fixture.sleep(30_000);
    assert.equal(cluster.log(id).logStartOffset, 4);
    await fixture.assertWhole(id, 4);
  });
}
