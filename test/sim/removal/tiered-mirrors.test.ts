/** The start of a mirror's source passes records that only the bucket of the copy has. They are kept records from that moment on. */
import assert from 'node:assert/strict';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { describeMirror } from '../../../client/admin/mirrors.ts';
import { deleteRecords } from '../../../client/admin/repair/record-deletion.ts';
import { exportKept } from '../../../client/kept/kept-export.ts';
import { listKept } from '../../../client/kept/kept-list.ts';
import { type CopyStory, copyStory } from '../mirror/copy/copy-story.ts';
import { failOver } from '../mirror/log/steps.ts';
import { tiered } from '../remote/tiered-fixture.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const periodMs = 120_000;
const frequentChecks = ['log.retention.check.interval.ms=1000', 'log.segment.delete.delay.ms=1000'];
const withBuckets = {
  source: { hasBucket: true, settings: frequentChecks },
  target: {
    hasBucket: true,
    settings: [
      ...frequentChecks,
      `caudal.kept.records.ms=${periodMs}`,
      'caudal.remote.interval.ms=10000',
      'caudal.remote.deleted.topics.ms=0',
    ],
  },
};

/** Each list of values becomes one batch and one object of the copy, and leaves its disk. */
async function copyObjects(
  story: CopyStory,
  objects: readonly (readonly string[])[],
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { source, target } = story;
  await source.create(orders, 1, { ...tiered, ...configs });
  await story.create();
  for (const values of objects) {
    await story.write(values);
    const end = source.log(1).logEndOffset;
    await target.eventually('the records have left the disk', () => target.log(1).localStartOffset === end);
  }
}

/** The offsets of each entry, and the values in the export. */
async function kept({ target }: CopyStory): Promise<[string[], string]> {
  const { entries, gaps } = await listKept(target.cluster);
  assert.deepEqual(gaps, []);
  const { crc32c, compression } = target.machine(1).ports;
  const values: string[] = [];
  for await (const part of exportKept({ cluster: target.cluster, crc32c, compression }, entries))
    values.push(part.kind === 'gap' ? part.problem : Buffer.from(part.record.value!).toString());
  return [entries.map((one) => `${one.reason} ${one.startOffset}..${one.endOffset}`), values.join()];
}

const keysOf = ({ target }: CopyStory, form: RegExp): string[] =>
  target.bucket!.keys().filter((key) => form.test(key));
const objectKey = /\/0\/\d{20}-\d{20}-/;
const noteKey = /-source-start-/;

async function followDeletion(story: CopyStory, offset: number): Promise<void> {
  await story.deleteBefore(offset);
  await story.untilStart(offset);
}

copyStory(
  'records up to the middle of an object are listed and exported at once, and until the end of their period',
  async (story) => {
    await copyObjects(story, [
      ['a', 'b', 'c'],
      ['d', 'e', 'f'],
    ]);
    await followDeletion(story, 1);
    assert.deepEqual(await kept(story), [['source-start 0..1'], 'a']);
    await followDeletion(story, 2);
    assert.deepEqual(await kept(story), [['source-start 0..2'], 'a,b']);
    await followDeletion(story, 4);
    assert.deepEqual(await kept(story), [['source-start 0..4'], 'a,b,c,d']);
    await followDeletion(story, 5);
    await story.sleep(periodMs - 10_000);
    assert.deepEqual(await kept(story), [['source-start 0..3', 'source-start 3..5'], 'a,b,c,d,e']);
    assert.equal(keysOf(story, noteKey).length, 2, 'the notes of one object have replaced each other');
    await story.sleep(40_000);
    assert.deepEqual([await kept(story), keysOf(story, objectKey).length], [[[], ''], 1]);
  },
  withBuckets,
);

for (const removal of ['DeleteRecords', 'the deletion of the topic'])
  copyStory(
    `objects keep the records that the source has deleted through a failover and ${removal}`,
    async (story) => {
      const { cluster } = story.target;
      await copyObjects(story, [['a'], ['b', 'c']]);
      await followDeletion(story, 2);
      await failOver(story.clusters);
      if (removal === 'DeleteRecords')
        await deleteRecords(cluster, await cluster.route(orders), { partition: 0, first: 2, last: 2 });
      else await deleteTopics(cluster, [orders]);
      await story.sleep(periodMs - 20_000);
      assert.deepEqual(await kept(story), [['source-start 0..2'], 'a,b']);
      await story.sleep(2 * periodMs);
      assert.deepEqual(await kept(story), [[], '']);
    },
    withBuckets,
  );

copyStory(
  'the start of a copy waits for the end of an outage of its bucket, and new records do not',
  async (story) => {
    const { target } = story;
    await copyObjects(story, [['a', 'b']]);
    target.bucket!.refusal = 'unavailable';
    await story.deleteBefore(1);
    await story.write(['c']);
    await story.sleep(20_000);
    assert.deepEqual([target.log(1).logStartOffset, target.log(1).logEndOffset], [0, 3]);
    const described = async (): Promise<string> =>
      JSON.stringify(await describeMirror(target.cluster, 'old'));
    assert.match(await described(), /cannot-write.*The bucket/);
    target.bucket!.heal();
    await story.untilStart(1);
    await target.eventually('the problem ends', async () => !(await described()).includes('cannot-write'));
    assert.deepEqual(await kept(story), [['source-start 0..1'], 'a']);
  },
  withBuckets,
);

copyStory(
  'a copy follows the retention of its source without a note, also if it has started during an outage of its bucket',
  async (story) => {
    const { target } = story;
    await copyObjects(story, [['a', 'b']], { 'retention.ms': '20000', 'segment.ms': '1000' });
    await story.untilStart(2);
    await story.write(['c']);
    await target.eventually('the record has left the disk', () => target.log(1).localStartOffset === 3);
    target.bucket!.refusal = 'unavailable';
    await story.write(['d']);
    await story.untilEnd(4);
    await target.stop(1);
    await target.start([1]);
    await story.sleep(2_000);
    await story.write(['e']);
    await story.untilStart(5);
    assert.deepEqual(keysOf(story, noteKey), []);
  },
  withBuckets,
);

copyStory(
  'a note does not hold back an object that retention.bytes has expired',
  async (story) => {
    const large = (value: string): string => value.padEnd(10_000, '.');
    await copyObjects(story, [['a', 'b']], { 'retention.bytes': '15000' });
    await followDeletion(story, 1);
    for (const value of ['c', 'd']) {
      await story.write([large(value)]);
      await story.sleep(5_000);
    }
    await story.untilStart(2);
    await story.sleep(20_000);
    assert.deepEqual(await kept(story), [[], '']);
  },
  withBuckets,
);
