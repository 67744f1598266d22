// The memory of compaction follows the memory limit, and its writes follow the changes. Neither follows the
// number of keys in a log.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OffsetMap } from '../../../broker/log/cleaner/offset-map.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import { CompactionFixture } from '../../sim/log/compaction-fixture.ts';
import { startBroker } from '../../sim/world/sim-broker.ts';
import { SimClient } from '../../sim/world/sim-client.ts';
import { SimWorld } from '../../sim/world/sim-world.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';

const keyed = (key: number): KafkaRecord =>
  record('value', { key: Buffer.from(String(1e6 + key)), timestamp: 1000 });
const tenKeys = (first: number): Uint8Array =>
  batchOf(Array.from({ length: 10 }, (_, index) => keyed(first + index)));

/** Returns the bytes that compaction writes after a clean log of `keys` keys has got ten keys from `first` on. */
async function writtenBytes(keys: number, segmentBytes: number, first: number): Promise<number> {
  const fixture = await CompactionFixture.open({ config: { segmentBytes } });
  for (let key = 0; key < keys; key += 10) await fixture.append(tenKeys(key));
  await fixture.clean();
  const before = fixture.cleaner.statistics.bytesWritten;
  await fixture.append(tenKeys(first));
  assert.equal(await fixture.clean(), 1);
  const written = Array.from({ length: keys + 10 }, (_, offset) => offset);
  assert.deepEqual(
    (await fixture.records()).map(({ offset }) => offset),
    written.filter((offset) => offset >= keys || offset < first || offset >= first + 10),
  );
  return fixture.cleaner.statistics.bytesWritten - before;
}

test('compaction writes only the segment that loses records', async () => {
  const segmentBytes = 10 * tenKeys(0).length;
  const few = await writtenBytes(500, segmentBytes, 255);
  const many = await writtenBytes(4_000, segmentBytes, 255);
  assert.ok(few > 0 && many === few, `${few} and ${many} bytes`);
});

test('compaction does not copy a large segment only to merge a small one into it', async () => {
  assert.deepEqual(
    [await writtenBytes(500, 1 << 17, 500), await writtenBytes(4_000, 1 << 17, 4_000)],
    [0, 0],
  );
});

test('small segments that lose no record are still merged', async () => {
  const fixture = await CompactionFixture.open({ config: { segmentBytes: 1 << 15 } });
  for (let key = 0; key < 1_000; key += 10) {
    await fixture.append(tenKeys(key));
    await fixture.clean();
    assert.ok(fixture.log.segments.length <= 7, `${fixture.log.segments.length} segments`);
  }
  assert.equal((await fixture.records()).length, 1_000);
});

/** Returns the keys of the first pass of a broker with 16 KiB for compaction. */
async function keysInMap(keys: number, more: readonly string[] = []): Promise<number> {
  const world = new SimWorld(1);
  const machine = world.machine('10.0.0.1');
  const pass = Promise.withResolvers<number>();
  machine.budgetTable = budgetTable(ampleLimits, { compaction: 16 << 10 });
  machine.logger = {
    ...silentLogger,
    info: (message, fields) => {
      if (message === 'log compacted') pass.resolve(Number(fields?.['cleanedOffset']));
    },
  };
  machine.kill();
  return world.run(async () => {
    const settings = ['log.cleanup.policy=compact', 'log.cleaner.max.compaction.lag.ms=1000', ...more];
    await startBroker(machine, { settings });
    const client = new SimClient(world.machine('10.0.0.2'), machine);
    const producer = await client.cluster.retry(() => client.producer('table'));
    for (let key = 0; key < keys; key++)
      await producer.send(0, { ...keyed(key), timestamp: machine.clock.wall() });
    await producer.flush();
    return pass.promise;
  });
}

test('the map of keys follows the memory limit, unless its size is set', async () => {
  assert.equal(await keysInMap(8_000), await keysInMap(1_000));
  assert.equal(await keysInMap(8_000, ['log.cleaner.dedupe.buffer.size=134217728']), 8_000);
});

test('the map of keys frees its tables without a garbage collection', () => {
  const map = new OffsetMap({ slots: 1 << 20, loadFactor: 0.9, key: [1, 2, 3, 4] });
  Array.from(map.makeRoom(1 << 20));
  const before = process.memoryUsage().arrayBuffers;
  map.release();
  assert.ok(before - process.memoryUsage().arrayBuffers > 23 << 20);
});
