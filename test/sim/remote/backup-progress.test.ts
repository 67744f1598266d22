// The progress that a client sees while a restore point is written, and while a topic is restored.

import assert from 'node:assert/strict';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';
import { backupProgress } from '../../../client/admin/restore-points.ts';
import { restoreTopic } from '../../../client/admin/topic-restore.ts';
import type { BackupProgress } from '../../../common/admin-api/backup-progress.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { takePoint } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

type Sighting = BackupProgress & { readonly realLeftMs: number };

const records = 60;
const recordBytes = 800_000;
const bytesPerSecond = 1_000_000;

const progressOf = ({ admin }: TieredFixture): Promise<BackupProgress[]> =>
  backupProgress(admin.client, [1, 2, 3]);

/** Asks each second until `work` has ended. */
async function watch(fixture: TieredFixture, work: Promise<unknown>): Promise<Sighting[]> {
  const { clock } = fixture.cluster.world.machine('10.0.0.21').ports;
  const seen: { readonly progress: BackupProgress; readonly atMs: number }[] = [];
  let endMs: number | undefined;
  const ended = work.finally(() => (endMs = clock.monotonic()));
  for (const isRunning = (): boolean => endMs === undefined; isRunning(); await fixture.sleep(1_000))
    for (const progress of await progressOf(fixture)) seen.push({ progress, atMs: clock.monotonic() });
  await ended;
  assert.deepEqual(await progressOf(fixture), []);
  const done = seen.map(({ progress }) => progress.done);
  assert.deepEqual(
    done,
    done.toSorted((left, right) => left - right),
  );
  return seen.map(({ progress, atMs }) => ({ ...progress, realLeftMs: endMs! - atMs }));
}

function assertNear(value: number | undefined, expected: number, tolerance: number): void {
  assert.ok(Math.abs(value! - expected) <= tolerance, `${value} is not near ${expected}`);
}

/** A tiered object has a sixteenth of the memory limit. */
function withSmallObjects({ cluster }: TieredFixture): void {
  const { limits } = budgetTable({ ...ampleLimits, memoryBytes: 128 << 20 });
  for (const id of [1, 2, 3]) cluster.machine(id).budgetTable = { ...budgetTable(ampleLimits), limits };
}

for (const [what, configs] of [
  ['an untiered', {}],
  ['a tiered', tiered],
] as const)
  scenario(
    `a slow point of ${what} topic shows its bytes, its rate and its remaining time`,
    async (fixture) => {
      const { cluster, admin } = fixture;
      await cluster.create(orders, 1, configs);
      await admin.set('broker', 'remote.log.manager.copy.max.bytes.per.second', bytesPerSecond);
      await fixture.write(records, recordBytes);
      const point = takePoint(fixture);
      const seen = await watch(fixture, point);
      const middle = seen[Math.floor(seen.length / 2)]!;
      assert.deepEqual([middle.kind, middle.name], ['point', String((await point).number)]);
      // One file or object of 8 MiB can be in the bucket before the first report.
      assertNear(middle.total, records * recordBytes, 9e6);
      assertNear(middle.perSecond, bytesPerSecond, 0.4 * bytesPerSecond);
      assertNear(middle.remainingMs, middle.realLeftMs, 20_000);
      for (const { done, total, realLeftMs } of seen)
        if (done > 1e6 && realLeftMs > 20_000)
          assert.ok(done < total, `no byte is left ${realLeftMs} ms before the end`);
    },
    withSmallObjects,
  );

scenario('a point reports no copied bytes for a partition whose leader has failed', async (fixture) => {
  const { cluster, admin } = fixture;
  await cluster.create(orders, 1);
  await admin.set('broker', 'remote.log.manager.copy.max.bytes.per.second', bytesPerSecond);
  await fixture.write(records, recordBytes);
  const watched = watch(fixture, takePoint(fixture));
  await fixture.sleep(5_000);
  cluster.kill(fixture.leader);
  for (const { done, realLeftMs } of await watched)
    if (realLeftMs > 30_000) assert.ok(done < 0.7 * records * recordBytes, `${done} bytes count as copied`);
});

scenario('a slow restore of a topic shows its offsets, its rate and its remaining time', async (fixture) => {
  const { cluster, admin } = fixture;
  await cluster.create(orders, 1);
  await fixture.write(records, recordBytes);
  await takePoint(fixture);
  fixture.bucket.bytesPerMs = bytesPerSecond / 1_000;
  const seen = await watch(fixture, restoreTopic(admin.client, { topic: orders, as: 'copy' }));
  const middle = seen[Math.floor(seen.length / 2)]!;
  assert.deepEqual([middle.kind, middle.name, middle.total], ['topic', 'copy', records]);
  assertNear(middle.perSecond, records / seen.length, 1);
  assertNear(middle.remainingMs, middle.realLeftMs, 20_000);
});
