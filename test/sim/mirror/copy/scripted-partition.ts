/** Replaces the log that a mirror sees in its source cluster, so that a story can serve batches that no Caudal broker would. */
import { earliestTimestamp, latestTimestamp } from '../../../../client/offsets.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type FetchRequest,
  type FetchResponse,
  fetchResponsePartition,
  type FetchResponsePartition,
} from '../../../../common/protocol/generated/fetch.ts';
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../../common/protocol/generated/list-offsets.ts';
import {
  batchBaseOffset,
  batchLastOffset,
  batchMaxTimestamp,
} from '../../../../common/protocol/record-batch.ts';
import { type BatchFields, batchOf } from '../../../support/wire/batch.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';
import type { WatchedLink } from '../watched-link.ts';

/** A batch whose values are the offsets of its records. */
export const batchAt = (baseOffset: number, count = 1, fields: BatchFields = {}): Uint8Array =>
  batchOf(
    Array.from({ length: count }, (_, at) => fixedRecord(`key-${baseOffset + at}`, `${baseOffset + at}`)),
    { baseOffset, leaderEpoch: 0, ...fields },
  );

/** It answers like Kafka, for each partition that the mirror asks for. */
export class ScriptedPartition {
  batches: Uint8Array[] = [];
  start = 0;
  highWatermark = 0;
  /** The offsets above the high watermark that the leader has not committed. */
  uncommitted = 0;
  /** True: fetches get no records and no error, as when they wait for a bucket. */
  withholds = false;
  lastStableOffset = -1;
  /** Transactions of one record. A fetch of that record tells of it. */
  readonly aborted: { producerId: number; firstOffset: number }[] = [];

  constructor(link: WatchedLink) {
    link.changes.set('Fetch', (response: FetchResponse, request: FetchRequest) => {
      response.sessionId = 0;
      response.responses = request.topics.map(({ topic, topicId, partitions }) => ({
        topic,
        topicId,
        partitions: partitions.map(({ partition, fetchOffset }) => this.#fetch(partition, fetchOffset)),
      }));
    });
    link.changes.set('ListOffsets', (response: ListOffsetsResponse, request: ListOffsetsRequest) => {
      Object.assign(
        response.topics[0]!.partitions[0]!,
        this.#lookUp(Number(request.topics[0]!.partitions[0]!.timestamp)),
      );
    });
  }

  /** The partition then ends after the last of the batches. */
  add(...batches: readonly Uint8Array[]): void {
    this.batches.push(...batches);
    this.highWatermark = batchLastOffset(batches.at(-1)!, 0) + 1;
  }

  #fetch(partitionIndex: number, offset: number): FetchResponsePartition {
    const { start, highWatermark } = this;
    if (offset < start || offset > highWatermark + this.uncommitted)
      return fetchResponsePartition({
        partitionIndex,
        errorCode: errorCode.OFFSET_OUT_OF_RANGE,
        highWatermark: -1,
        logStartOffset: -1,
      });
    const isServed = !this.withholds && offset < highWatermark;
    const records = Buffer.concat(
      this.batches.filter((batch) => isServed && batchLastOffset(batch, 0) >= offset),
    );
    return fetchResponsePartition({
      partitionIndex,
      highWatermark,
      logStartOffset: start,
      lastStableOffset: this.lastStableOffset,
      abortedTransactions: this.aborted.filter(({ firstOffset }) => firstOffset === offset),
      records,
    });
  }

  #lookUp(timestamp: number): { readonly offset: number; readonly timestamp: number } {
    if (timestamp === earliestTimestamp) return { offset: this.start, timestamp: -1 };
    if (timestamp === latestTimestamp) return { offset: this.highWatermark, timestamp: -1 };
    const batch = this.batches.find((one) => batchMaxTimestamp(one, 0) >= timestamp);
    if (batch === undefined) return { offset: -1, timestamp: -1 };
    return { offset: batchBaseOffset(batch, 0), timestamp: batchMaxTimestamp(batch, 0) };
  }
}
