/** A generated bucket is compared with one that stores the same objects. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pointId } from '../../../broker/features/bucket/rules/point-key.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import type { ObjectQuery } from '../../../common/port/object-store.ts';
import { objectSeries, pointFileSeries } from './generated-logs.ts';
import { SimWorld } from './sim-world.ts';

const log = { clusterId: 'c', topicId: zeroUuid, count: 9, startOffset: 10, leaderEpoch: 0, timeOf: Number };
const all = [2, 10, 1].flatMap((index) => [
  objectSeries({ ...log, index }),
  pointFileSeries({ ...log, index }, (file) => pointId('', file)),
]);
const queries: ObjectQuery[] = [
  { prefix: '', keysMax: 4 },
  { prefix: `c/${zeroUuid}/`, groupsFolders: true, keysMax: 1 },
  { prefix: all[0]!.prefix, startAfter: all[0]!.listed(2).key },
];

async function answersOf(isGenerated: boolean): Promise<unknown[]> {
  const world = new SimWorld(1);
  const bucket = world.addBucket();
  for (const series of all)
    if (isGenerated) bucket.generated.add(series);
    else for (let at = 0; at < series.count; at++) bucket.objects.set(series.listed(at).key, series.body(at));
  const store = bucket.open(world.timers);
  const body = new Uint8Array(70);
  const answers: unknown[] = [body];
  await world.run(async () => {
    await store.delete(all[0]!.listed(4).key);
    await store.put(all[1]!.listed(4).key, [], 0);
    await store.get(all[2]!.listed(4).key, 1, body);
    for (const query of queries)
      for (let page = await store.list(query); ; page = await store.list({ ...query, page: page.next })) {
        answers.push(page);
        if (page.next === undefined) break;
      }
  });
  return answers;
}

test('generated objects are listed, read, overwritten and deleted like stored ones', async () => {
  assert.deepEqual(await answersOf(true), await answersOf(false));
});
