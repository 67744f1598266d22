/** Old producers and groups use three brokers, and the leader of their partitions is killed. No acknowledged record is lost. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../../support/until.ts';
import { oldClient } from './drivers.ts';
import { OldFixture, type PrintedRecord, skip } from './fixture.ts';

const place = ({ partition, offset, key }: PrintedRecord): string => `${partition} ${offset} ${key}`;

test('old producers and groups go on after the death of the leader', { skip }, async (context) => {
  const fixture = await OldFixture.startThree();
  context.after(() => fixture.remove());
  const topic = await fixture.createTopic('orders', 3);
  const partitions = 3;
  const producers = [
    await fixture.startDriver(oldClient('java-0.9.0.1'), 'produce', { topic, partitions, codec: 'gzip' }),
    await fixture.startDriver(oldClient('sarama-0.10.0.0'), 'produce', {
      topic,
      partitions,
      codec: 'snappy',
    }),
  ];
  const groups = ['java-0.10.0.1', 'sarama-0.10.2.0'];
  const members = await Promise.all(
    groups.map((group) => fixture.startDriver(oldClient(group), 'member', { topic, group })),
  );
  const untilAllAdvance = async (): Promise<void> => {
    for (const program of [...producers, ...members]) {
      const wanted = program.lines.length + 100;
      await program.until('100 more records', () => program.lines.length >= wanted);
    }
  };

  await untilAllAdvance();
  await fixture.brokers.at(-1)!.kill();
  await until(
    'each partition has a new leader',
    async () => {
      const route = await fixture.admin.routeWhenReady(topic);
      return route.partitions.every(({ leaderId }) => leaderId === 1 || leaderId === 2);
    },
    { pauseMs: 200 },
  );
  await untilAllAdvance();
  for (const producer of producers) await producer.finish();

  // These producers are not idempotent, so the log may also have a record twice.
  const stored = new Set((await fixture.readWithKcat(topic)).map(place));
  for (const producer of producers) {
    const lost = producer
      .linesWith<PrintedRecord>('key')
      .map(place)
      .filter((one) => !stored.has(one));
    assert.deepEqual(lost, []);
  }
  for (const member of members) {
    const read = (): Set<string> => new Set(member.linesWith<PrintedRecord>('value').map(place));
    await member.until('the member reads all records', () => read().isSupersetOf(stored));
    assert.deepEqual(read(), stored);
  }
  await fixture.assertOldRequests('java-0.9.0.1', ['Produce']);
  await fixture.assertOldRequests('sarama-0.10.2.0', ['Fetch']);
});
