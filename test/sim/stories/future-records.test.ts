/** The clock of the broker bounds the age of a segment. So a record that is dated ahead delays neither retention nor compaction. */
import assert from 'node:assert/strict';
import { record } from '../../support/wire/batch.ts';
import { type Actors, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const withFrequentChecks = scenarioWith('log.retention.check.interval.ms=200', 'log.cleaner.backoff.ms=200');
const halfAnHourMs = 1_800_000;

/** Writes a record to broker 2 that is dated `aheadMs` after its clock. */
async function write({ cluster, client }: Actors, value: string, aheadMs: number): Promise<void> {
  const timestamp = cluster.machine(2).clock.wall() + aheadMs;
  await client.at(2).append(orders, [record(value, { key: Buffer.from('key'), timestamp })]);
}

async function restart({ cluster }: Actors): Promise<void> {
  cluster.kill(2);
  await cluster.start([2]);
  await cluster.until(() => cluster.replica(2).leader !== undefined);
}

for (const [dates, firstMs, laterMs] of [
  ['the first record is dated ahead', halfAnHourMs, 0],
  ['all records are dated ahead', halfAnHourMs, halfAnHourMs],
  ['later records are dated back', 0, -halfAnHourMs],
] as const)
  withFrequentChecks(`a segment rolls once per segment.ms if ${dates}`, async (actors) => {
    const { cluster } = actors;
    await cluster.create(orders, [2], { 'segment.ms': '1000' });
    for (let count = 0; count < 5; count++) {
      await write(actors, 'value', count === 0 ? firstMs : laterMs);
      await cluster.world.sleep(300);
    }
    assert.deepEqual(
      cluster.log(2).segments.map(({ baseOffset }) => baseOffset),
      [0, 4],
    );
  });

for (const restarts of [false, true]) {
  const when = restarts ? ', also after a crash' : '';

  withFrequentChecks(
    `a record that is dated ahead expires retention.ms after its write${when}`,
    async (actors) => {
      const { cluster } = actors;
      await cluster.create(orders, [2], { 'retention.ms': '20000' });
      await write(actors, 'ahead', halfAnHourMs);
      const writtenAt = cluster.nowMs;
      if (restarts) await restart(actors);
      await cluster.world.sleep(writtenAt + 19_000 - cluster.nowMs);
      assert.equal(cluster.log(2).logStartOffset, 0);
      await cluster.world.sleep(10_000);
      assert.equal(cluster.log(2).logStartOffset, 1);
    },
  );

  withFrequentChecks(
    `a record that is dated ahead is compacted within max.compaction.lag.ms${when}`,
    async (actors) => {
      const { cluster } = actors;
      await cluster.create(orders, [2], {
        'cleanup.policy': 'compact',
        'min.cleanable.dirty.ratio': '1',
        'min.compaction.lag.ms': '1000',
        'max.compaction.lag.ms': '10000',
      });
      await write(actors, 'ahead', halfAnHourMs);
      await write(actors, 'newer', 0);
      if (restarts) await restart(actors);
      await cluster.world.sleep(12_000);
      assert.deepEqual(await cluster.values(2), ['newer']);
    },
  );
}

withFrequentChecks(
  'a clock that was a day behind at the write does not make a record expire early',
  async (actors) => {
    const { cluster } = actors;
    await actors.admin.set('broker', 'caudal.health.enable', 'false');
    await cluster.create(orders, [2, 3], { 'retention.ms': String(halfAnHourMs) });
    cluster.machine(3).clock.skewMs = -48 * halfAnHourMs;
    await write(actors, 'value', 0);
    cluster.machine(3).clock.skewMs = 0;
    await actors.admin.move([3, 2]);
    await cluster.world.sleep(5_000);
    assert.equal(cluster.log(3).logStartOffset, 0);
  },
);
