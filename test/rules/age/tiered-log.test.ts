/** The requests of a tiered partition do not follow the number of its objects. */
import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { bucketLimits } from '../../../broker/limits.ts';
import { createLongLog, hourMs, managerOf, restartLeader } from '../../sim/remote/long-log-fixture.ts';
import { TieredFixture } from '../../sim/remote/tiered-fixture.ts';

/** Pages of the partition's keys, unless a name says otherwise. */
interface Costs {
  beforeUpload: number;
  forLatePuts: number;
  forThreeExpired: number;
  forSourceStart: number;
  forThousandDeletions: number;
  expiredObjectsLeft: number;
}

async function play(fixture: TieredFixture, count: number): Promise<Costs> {
  const { cluster, bucket, admin } = fixture;
  const prefix = await createLongLog(fixture, count);
  let pages = 0;
  let beforeUpload: number | undefined;
  bucket.onRequest = (operation, key) => {
    if (operation === 'list' && key === prefix) pages++;
    if (operation === 'put' && key.startsWith(prefix)) beforeUpload ??= pages;
  };
  const pagesOf = async (work: () => Promise<void>): Promise<number> => {
    pages = 0;
    await work();
    return pages;
  };
  /** Resolves when retention and its deletions have come to rest. */
  const expire = async (objects: number): Promise<void> => {
    await admin.set('topic', 'retention.ms', (count - objects + 0.5) * hourMs);
    for (let left = Infinity; bucket.generated.count < left; await fixture.sleep(14_000))
      left = bucket.generated.count;
  };
  await restartLeader(fixture);
  await fixture.write(1);
  managerOf(fixture).hurry(count + 1);
  await fixture.untilRemote(3);
  const forLatePuts = await pagesOf(() => fixture.sleep(bucketLimits.lateRequestMs + 2_000));
  const forThreeExpired = await pagesOf(async () => {
    await fixture.deleteBefore(3);
    await cluster.until(() => bucket.generated.count === count - 3);
  });
  const expired = count / 2 + 7;
  const forThousandDeletions = (await pagesOf(() => expire(expired))) / (count / 2_000);
  const expiredObjectsLeft = bucket.generated.count - (count - expired);
  const forSourceStart = await pagesOf(() =>
    cluster.broker(3).tiered!.noteSourceStart(cluster.replica(3).leader!, expired + 3),
  );
  return {
    beforeUpload: beforeUpload!,
    forLatePuts,
    forThreeExpired,
    forSourceStart,
    forThousandDeletions,
    expiredObjectsLeft,
  };
}

async function costsOf(count: number): Promise<Costs> {
  const fixture = new TieredFixture(1);
  // The election that has brought the objects is soon long ago.
  fixture.cluster.settings.push('caudal.kept.records.ms=1');
  fixture.bucket.latencyMs = 4;
  let costs: Costs | undefined;
  await fixture.cluster.world.run(async () => {
    await fixture.cluster.startAll();
    costs = await play(fixture, count);
  });
  return costs!;
}

const { lateRequestMs } = bucketLimits;
let small: Costs;
let large: Costs;
before(async () => {
  Object.assign(bucketLimits, { lateRequestMs: 12_000 });
  small = await costsOf(2_000);
  large = await costsOf(16_000);
  Object.assign(bucketLimits, { lateRequestMs });
});

for (const [cost, work] of [
  ['beforeUpload', 'the first upload of a new leader'],
  ['forLatePuts', 'the search for late puts'],
  ['forThreeExpired', 'the deletion of three objects'],
  ['forThousandDeletions', 'each thousand of many deletions'],
  ['forSourceStart', 'a move of the start by a mirror'],
] as const)
  test(`${work} lists no more pages in a log that is 8 times as long`, (context) => {
    context.diagnostic(`${small[cost]} and ${large[cost]} pages`);
    assert.ok(small[cost] > 0 && large[cost] <= small[cost]);
  });

test('retention deletes exactly the expired objects', () => {
  assert.deepEqual([small.expiredObjectsLeft, large.expiredObjectsLeft], [0, 0]);
});
