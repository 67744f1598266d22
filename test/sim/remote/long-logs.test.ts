/** A leader lists only the ends of a long log. It still notices other histories and missing objects. */
import assert from 'node:assert/strict';
import {
  PartitionSaver,
  type SaverContext,
} from '../../../broker/features/backups/points/partition-saver.ts';
import { invalidationKey } from '../../../broker/features/bucket/rules/invalidation.ts';
import { objectKey, parseObjectKey } from '../../../broker/features/bucket/rules/object-key.ts';
import { listingLimits } from '../../../broker/features/bucket/rules/listing-limits.ts';
import { eraseAndElect } from './election-fixture.ts';
import { createLongLog, managerOf, restartLeader } from './long-log-fixture.ts';
import { scenario, type TieredFixture } from './tiered-fixture.ts';

const count = 200;

function longScenario(title: string, play: (fixture: TieredFixture, prefix: string) => Promise<void>): void {
  scenario(
    title,
    async (fixture) => {
      const { pageKeys } = listingLimits;
      Object.assign(listingLimits, { pageKeys: 10 });
      try {
        const prefix = await createLongLog(fixture, count);
        await restartLeader(fixture);
        await fixture.cluster.until(() => managerOf(fixture).summary !== undefined);
        await play(fixture, prefix);
      } finally {
        Object.assign(listingLimits, { pageKeys });
      }
    },
    ({ cluster }) => cluster.settings.push('caudal.kept.records.ms=1'),
  );
}

const keyAt = ({ bucket }: TieredFixture, prefix: string, offset: number): string =>
  [...bucket.generated.list(prefix)][offset]!.key;

/** A later leader has uploaded this offset. In the middle of the log, it has written an invalidation first. */
function addLaterHistory(fixture: TieredFixture, prefix: string, offset: number): void {
  const { cluster, bucket } = fixture;
  const object = parseObjectKey(prefix, keyAt(fixture, prefix, offset))!;
  bucket.objects.set(objectKey(prefix, { ...object, leaderEpoch: 50 }), new Uint8Array(1));
  if (offset !== count / 2) return;
  const { identity, store } = cluster.broker(3).storage;
  const sinceMs = Math.floor(store.context.clock.wall());
  const note = { firstEpoch: 0, endEpoch: 50, offset, sinceMs, untilMs: sinceMs, crc: 0 };
  const key = invalidationKey(identity.clusterId, { ...note, topicId: cluster.log(3).topicId, index: 0 });
  bucket.objects.set(key, new Uint8Array(0));
}

for (const offset of [1, count / 2, count - 1])
  longScenario(
    `an object of a later leader at offset ${offset} stops deletions and uploads`,
    async (fixture, prefix) => {
      addLaterHistory(fixture, prefix, offset);
      await fixture.deleteBefore(3);
      await fixture.sleep(15_000);
      assert.equal(fixture.bucket.generated.count, count);
      await restartLeader(fixture);
      await fixture.write(1);
      managerOf(fixture).hurry(count + 1);
      await fixture.sleep(5_000);
      assert.equal(fixture.keys.length, 1);
    },
  );

longScenario(
  'a new leader uploads during its first listing, but drops segments only after it',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    bucket.latencyMs = 700;
    await restartLeader(fixture);
    await fixture.write(1);
    assert.equal(await managerOf(fixture).untilUploaded(count + 1), true);
    await fixture.sleep(5_000);
    assert.deepEqual([managerOf(fixture).summary, cluster.log(3).localStartOffset], [undefined, count]);
    await fixture.untilRemote(3);
    assert.equal(fixture.keys.length, 1);
    await fixture.assertWhole(3, count);
  },
);

longScenario(
  'a deletion of several pages finds a missing object at the new start',
  async (fixture, prefix) => {
    const { cluster, bucket } = fixture;
    bucket.generated.delete(keyAt(fixture, prefix, 36));
    await fixture.deleteBefore(35);
    await cluster.until(() => bucket.generated.count === count - 36);
    assert.deepEqual(managerOf(fixture).gaps, [{ from: 36, end: 37 }]);
  },
);

longScenario('an elected replica passes more than a page of damaged objects', async (fixture, prefix) => {
  const { cluster, bucket } = fixture;
  for (const { key, bytes } of [...bucket.generated.list(prefix)].slice(-12)) {
    bucket.generated.delete(key);
    bucket.objects.set(key, new Uint8Array(bytes));
  }
  await eraseAndElect(fixture, 3);
  await fixture.untilLeads(3);
  assert.deepEqual([cluster.log(3).logStartOffset, cluster.log(3).logEndOffset], [0, count - 12]);
});

scenario('a listing with a short page forgets no object that is uploaded meanwhile', async (fixture) => {
  const { cluster, bucket } = fixture;
  const prefix = await createLongLog(fixture, 1_300);
  bucket.objects.set(`${keyAt(fixture, prefix, 5)}.bak`, new Uint8Array(1));
  bucket.latencyMs = 2_000;
  const requests: string[] = [];
  bucket.onRequest = (operation, key) => {
    if (key.startsWith(prefix)) requests.push(operation);
  };
  const manager = managerOf(fixture);
  const { summary } = manager;
  manager.place.damages.version++;
  await cluster.until(() => requests.includes('list'));
  await fixture.write(1);
  manager.hurry(1_301);
  await cluster.until(() => manager.summary !== summary && manager.uploaded!.end === 1_301);
  await fixture.sleep(5_000);
  assert.deepEqual([requests.filter((one) => one === 'put').length, manager.gaps], [1, []]);
});

longScenario(
  'a restore point notices a missing object while a new leader still lists',
  async (fixture, prefix) => {
    const { cluster, bucket } = fixture;
    bucket.generated.delete(keyAt(fixture, prefix, count / 2));
    bucket.latencyMs = 2_000;
    await restartLeader(fixture);
    const { tiered } = cluster.broker(3);
    const order = {
      ...managerOf(fixture).place,
      pointId: 'point',
      previous: undefined,
      outdatedBytes: 0,
      isWanted: () => true,
    };
    // All records are in objects, so a save writes no point file.
    const context: Partial<SaverContext> = { ports: cluster.machine(3).ports, tiered: tiered! };
    const save = (): Promise<string> =>
      new PartitionSaver(context as SaverContext, order).save().then(() => 'saved', String);
    const withoutLocalRecords = save();
    await fixture.write(1);
    assert.equal(managerOf(fixture).summary, undefined);
    const refusal = 'SaveError: the bucket lacks its offsets 100 to 100';
    assert.deepEqual(await Promise.all([withoutLocalRecords, save()]), [refusal, refusal]);
  },
);
