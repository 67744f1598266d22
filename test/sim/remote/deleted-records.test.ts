/** Records that DeleteRecords has removed also leave the files of restore points. */
import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { keysIn, loseAll, restore, served, takePoint } from './restore-fixture.ts';
import { scenario } from './tiered-fixture.ts';

scenario(
  'a point writes the file with the new log start again, and reuses the later files',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await cluster.create(orders, [1], { 'min.insync.replicas': '1' });
    for (const bytes of [600_000, 0]) {
      await fixture.write(2, bytes);
      await takePoint(fixture);
    }
    const filesWith = (value: string): string[] =>
      keysIn(fixture, 'copies').filter((key) => Buffer.from(bucket.objects.get(key)!).includes(value));
    const later = filesWith('value-3');
    await fixture.deleteBefore(1);
    for (let count = 0; count < 3; count++) await takePoint(fixture);
    await fixture.sleep(5_000);
    assert.deepEqual(
      [filesWith('value-0'), filesWith('value-1').length, filesWith('value-3')],
      [[], 1, later],
    );
    loseAll(fixture);
    await restore(fixture);
    assert.deepEqual(await served(fixture), fixture.values.slice(1));
  },
);
