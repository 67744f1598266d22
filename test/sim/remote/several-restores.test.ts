// A person goes back and forth between the points of several histories. Each record that nobody has deleted is in the log, or is kept.

import assert from 'node:assert/strict';
import { takeRestorePoint } from '../../../client/admin/restore-points.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { exported } from './invalid-fixture.ts';
import { takeOver } from './owner-fixture.ts';
import { clientOf, loseAll, restore, restoring, served } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** Writes the values, and resolves to the number of a point that has them. */
async function save(fixture: TieredFixture, values: readonly string[], start = 0): Promise<number> {
  const client = clientOf(fixture);
  for (const value of values) await client.produce(orders, [value]);
  if (start > 0) await fixture.deleteBefore(start);
  return (await takeRestorePoint(client.cluster)).number;
}

async function goTo(fixture: TieredFixture, point: number): Promise<void> {
  loseAll(fixture);
  await restore(fixture, [1, 2, 3], `${restoring}@${point}`);
}

/** Makes the histories `a0 b1 b2` and `a0 a1 c2 c3`. The second one runs, and has deleted its records below `start`. */
async function branch(
  fixture: TieredFixture,
  start: number,
  uploads = false,
): Promise<{ b: number; c: number }> {
  await fixture.cluster.create(orders, 1);
  const a = await save(fixture, ['a0']);
  const later = await save(fixture, ['a1']);
  await goTo(fixture, a);
  if (uploads)
    for (const [name, value] of Object.entries(tiered)) await fixture.admin.set('topic', name, value);
  for (const value of ['b1', 'b2']) {
    await clientOf(fixture).produce(orders, [value]);
    if (uploads) await fixture.untilRemote(1, 2, 3);
  }
  const b = await save(fixture, []);
  await goTo(fixture, later);
  return { b, c: await save(fixture, ['c2', 'c3'], start) };
}

async function assertWhole(fixture: TieredFixture, start: number): Promise<void> {
  const log = ['a0', 'a1', 'c2', 'c3'];
  assert.deepEqual(await served(fixture), log.slice(start));
  const deleted = log.slice(0, start);
  const kept = (await exported(fixture)).filter((value) => !deleted.includes(value));
  assert.deepEqual(kept, ['b1', 'b2']);
}

for (const start of [0, 3, 4])
  scenario(
    `a return to a log that starts at ${start} keeps the records of the other history`,
    async (fixture) => {
      const points = await branch(fixture, start);
      await goTo(fixture, points.b);
      await goTo(fixture, points.c);
      await assertWhole(fixture, start);
      await save(fixture, []);
      await assertWhole(fixture, start);
    },
  );

for (const uploads of [false, true])
  scenario(
    `a cluster that takes its bucket back keeps the ${uploads ? 'objects' : 'point files'} that the other one had restored`,
    async (fixture) => {
      const { b } = await branch(fixture, 3, uploads);
      await takeOver(fixture, [`${restoring}@${b}`]);
      await takeRestorePoint(clientOf(fixture).cluster, true);
      await assertWhole(fixture, 3);
    },
  );

scenario('a return keeps the objects of the other history', async (fixture) => {
  const { b, c } = await branch(fixture, 3, true);
  await goTo(fixture, b);
  await goTo(fixture, c);
  await fixture.sleep(10_000);
  await assertWhole(fixture, 3);
});
