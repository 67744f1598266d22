/** The memory of readers and uploads follows the memory limit of the broker. The test counts the bytes that the pool has given out. */
import assert from 'node:assert/strict';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import { nextOffsetOf } from '../../../broker/log/read/log-reader.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';
import { ampleLimits, budgetTable } from '../../../broker/budget/budget-table.ts';

const mib = 1 << 20;
/** A sixteenth of the usual 512 MiB, so that the test needs few records. */
const memoryBytesMax = 32 * mib;
const partitions = [0, 1, 2, 3];
const batches = 8;
const valueBytes = 120_000;
const readers = 50;

/** Returns a function that gives the highest use since this call. */
function watchPool({ cluster }: TieredFixture): () => number {
  const { pool } = cluster.broker(1).tiered!.buffers;
  const take = pool.take.bind(pool);
  const before = pool.usedBytes;
  let most = 0;
  pool.take = (bytes) => {
    const chunk = take(bytes);
    most = Math.max(most, pool.usedBytes - before);
    return chunk;
  };
  return () => most;
}

/** Asks for all partitions in each fetch, as a consumer does, until it has this number of records. */
async function readRecords({ client }: TieredFixture, count: number): Promise<void> {
  const offsets = partitions.map(() => 0);
  while (offsets.reduce((sum, offset) => sum + offset) < count) {
    const { responses } = await client.at(1).fetch(orders, { offsets, partitionMaxBytes: mib });
    for (const { partitionIndex, errorCode, records } of responses[0]!.partitions) {
      assert.equal(errorCode, 0);
      const bytes = wholeRecordBytes(records);
      if (bytes.length > 0) offsets[partitionIndex] = nextOffsetOf([bytes]);
    }
  }
}

async function fill(
  fixture: TieredFixture,
  topic: FoldingTopic,
  ofPartitions: readonly number[],
  count: number,
): Promise<void> {
  for (const partition of ofPartitions)
    for (let batch = 0; batch < count; batch++)
      assert.equal(await topic.send({ partition, value: 'v'.repeat(valueBytes) }), batch);
  await fixture.admin.set('topic', 'remote.storage.enable', 'true');
}

const untilUploaded = (
  { cluster }: TieredFixture,
  ofPartitions: readonly number[],
  count: number,
): Promise<void> =>
  cluster.until(() => ofPartitions.every((one) => cluster.log(1, orders, one).localStartOffset === count));

const oneReplica = { ...tiered, 'remote.storage.enable': 'false', 'min.insync.replicas': 1 };
const limitMemory = ({ cluster }: TieredFixture): void => {
  const { limits, shares } = budgetTable({ ...ampleLimits, memoryBytes: memoryBytesMax });
  // The other budgets stay large, so that they hide no fault of these two.
  const maxima = { uploads: shares.uploads.max, downloads: shares.downloads.max };
  cluster.machine(1).budgetTable = { ...budgetTable(ampleLimits, maxima), limits };
};

scenario(
  '50 readers of the bucket stay within their share of the memory limit, and all get their records',
  async (fixture) => {
    const topic = await FoldingTopic.create(
      fixture,
      partitions.map(() => [1]),
      oneReplica,
    );
    await fill(fixture, topic, partitions, batches);
    await untilUploaded(fixture, partitions, batches);
    const most = watchPool(fixture);
    const all = Array.from({ length: readers }, (_, at) =>
      readRecords(fixture, at === 0 ? partitions.length * batches : 3),
    );
    await Promise.all(all);
    // An eighth for downloads, a sixteenth for responses, and one small response for each reader.
    const bound = memoryBytesMax / 8 + memoryBytesMax / 16 + (readers * mib) / 4;
    assert.ok(most() > memoryBytesMax / 8 && most() <= bound, `${most()} bytes, and the bound is ${bound}`);
    await fixture.sleep(1_000);
    assert.equal(fixture.cluster.broker(1).tiered!.buffers.responseBytes, 0);
  },
  limitMemory,
);

scenario(
  'uploads stay within their share of the memory limit',
  async (fixture) => {
    const topic = await FoldingTopic.create(
      fixture,
      partitions.map(() => [1]),
      oneReplica,
    );
    fixture.bucket.latencyMs = 500;
    await fill(fixture, topic, partitions, 3 * batches);
    const most = watchPool(fixture);
    await untilUploaded(fixture, partitions, 3 * batches);
    assert.ok(most() > mib && most() <= memoryBytesMax / 8, `${most()} bytes`);
  },
  limitMemory,
);
