/** Reads a partition like a consumer with read_committed: up to the last stable offset, without aborted transactions. */
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import { openBatch } from '../../../client/batch-decoder.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Consumer } from '../../../client/consumer.ts';
import { earliestTimestamp, latestTimestamp, listOffsets } from '../../../client/offsets.ts';

export async function committedRecords(
  cluster: Cluster,
  topic: string,
  partition: number,
): Promise<KafkaRecord[]> {
  const query = { topic, partitions: [partition], timestamp: latestTimestamp, readCommitted: true };
  const end = (await listOffsets(cluster, query)).get(partition) ?? 0;
  const start = (await listOffsets(cluster, { ...query, timestamp: earliestTimestamp })).get(partition) ?? 0;
  const route = await cluster.routeWhenReady(topic);
  const consumer = new Consumer(cluster, route, { crc32c, maxWaitMs: 100, readCommitted: true });
  const records: KafkaRecord[] = [];
  for await (const { batch } of consumer.batches([{ partition, start, end }]))
    records.push(...(await openBatch(batch, topic, nodeCompression)));
  return records;
}

export async function committedValues(cluster: Cluster, topic: string, partition: number): Promise<string[]> {
  const records = await committedRecords(cluster, topic, partition);
  return records.map(({ value }) => Buffer.from(value ?? []).toString());
}
