/** Finds the timestamp of the first record at or after an offset. */
import type { Crc32c } from '../common/port/checksum.ts';
import type { Compression } from '../common/port/compression.ts';
import { errorCode } from '../common/protocol/error-codes.ts';
import { openBatch, splitBatches } from './batch-decoder.ts';
import type { Cluster } from './cluster.ts';
import { sendFetch } from './fetch-request.ts';
import type { TopicRoute } from './route.ts';

/** Maximum number of batches that are read. Batches of a compacted log can be empty, and control batches have no data. */
const batchesMax = 16;
/** Byte limit of the Fetch request. It is smaller than any batch, so the response has exactly one. */
const oneBatchBytes = 1;

export interface RecordPlace {
  readonly route: TopicRoute;
  readonly partition: number;
  readonly offset: number;
}

export interface Codecs {
  readonly crc32c: Crc32c;
  readonly compression: Compression;
}

/** Returns milliseconds since the epoch. Undefined if the first `batchesMax` batches have no such record, or it has no timestamp. */
export async function recordTime(
  cluster: Cluster,
  { route, partition, offset }: RecordPlace,
  { crc32c, compression }: Codecs,
): Promise<number | undefined> {
  const leaderId = route.partitions.find((one) => one.partition === partition)?.leaderId ?? -1;
  if (leaderId < 0) return undefined;
  const name = `${route.topic}-${partition}`;
  let next = offset;
  for (let tries = 0; tries < batchesMax; tries++) {
    const positions = new Map([[partition, next]]);
    const target = { leaderId, route, positions, maxWaitMs: 0, readCommitted: false };
    const [answer] = await sendFetch(cluster, { ...target, partitionBytesMax: oneBatchBytes });
    if (answer === undefined || answer.errorCode !== errorCode.NONE) return undefined;
    const [batch] = splitBatches(answer.records, name, crc32c);
    if (batch === undefined) return undefined;
    if (!batch.isControl) {
      for (const record of await openBatch(batch, name, compression))
        if (record.offset >= offset) return record.timestamp < 0 ? undefined : record.timestamp;
    }
    next = batch.lastOffset + 1;
  }
  return undefined;
}
