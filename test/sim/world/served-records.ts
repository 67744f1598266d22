/** Reads one replica like a consumer with read_committed. A follower answers such fetches too (KIP-392). */
import assert from 'node:assert/strict';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import type { PeerPorts } from '../../../common/peer/peer-connection.ts';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  fetchApi,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
} from '../../../common/protocol/generated/fetch.ts';
import { batchPayload, decodeRecords } from '../../../common/protocol/record.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import { AbortedFilter } from '../../../client/aborted.ts';
import { splitBatches } from '../../../client/batch-decoder.ts';
import { askBroker } from './sim-request.ts';

/** A key with its value, which is null in a tombstone. */
export type ServedRecord = readonly [key: string, value: string | null];

const textOf = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString('latin1');

/** Returns the records that the broker at `address` serves from its `replica`, up to the last stable offset. */
export async function servedRecords(
  ports: PeerPorts,
  address: string,
  { topic, partition, stored, lastStableOffset }: Replica,
): Promise<ServedRecord[]> {
  const records: ServedRecord[] = [];
  for (let fetchOffset: number = stored.log.logStartOffset; fetchOffset < lastStableOffset; ) {
    const partitions = [fetchRequestPartition({ partition, fetchOffset, partitionMaxBytes: 1_000_000 })];
    const request = fetchRequest({ isolationLevel: 1, topics: [fetchRequestTopic({ topic, partitions })] });
    const segment = stored.log.segments[stored.log.segmentIndexFor(fetchOffset)]!;
    const { responses } = await askBroker(ports, address, { api: fetchApi, version: 12, request });
    const response = responses[0]!.partitions[0]!;
    assert.equal(errorName(response.errorCode), 'NONE');
    const batches = splitBatches(wholeRecordBytes(response.records), topic, crc32c);
    // The response is empty if compaction replaces the segment during the read.
    if (batches.length === 0 && segment.removed) continue;
    assert.ok(batches.length > 0, `${address} serves nothing at offset ${fetchOffset}`);
    const filter = new AbortedFilter(response.abortedTransactions ?? []);
    for (const { header, bytes } of batches.filter((batch) => filter.accepts(batch)))
      for (const { key, value } of decodeRecords(header, batchPayload(bytes, 0, bytes.length)))
        records.push([textOf(key)!, textOf(value)]);
    fetchOffset = batches.at(-1)!.lastOffset + 1;
  }
  return records;
}

/** Returns the table that a consumer builds from the records: the newest value of each key that is not deleted. */
export function tableOf(records: readonly ServedRecord[]): Record<string, string> {
  const newest = [...new Map(records)];
  return Object.fromEntries(newest.filter((entry): entry is [string, string] => entry[1] !== null));
}
