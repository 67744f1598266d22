/** Reads the answer for one partition of a response. Records can be read only from uncompressed batches. */
import { AbortedFilter } from '../../../client/aborted.ts';
import { splitBatches } from '../../../client/batch-decoder.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import type { FetchResponsePartition } from '../../../common/protocol/generated/fetch.ts';
import { type BatchHeader, batchBytes, batchHeader } from '../../../common/protocol/record-batch.ts';
import { batchPayload, decodeRecords, type KafkaRecord } from '../../../common/protocol/record.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import { recordBuffers } from '../../../common/protocol/writer.ts';

/** A stored batch, as a fetch returned it. */
export interface ReadBatch {
  readonly bytes: Uint8Array;
  readonly header: BatchHeader;
}

/** The offset of the first written record, or the name of the error code. */
export const offsetOrError = (answer: {
  readonly errorCode: number;
  readonly baseOffset: number;
}): number | string => (answer.errorCode === 0 ? answer.baseOffset : errorName(answer.errorCode));

/** The records as one byte array. */
export function recordBytes(answer: FetchResponsePartition): Uint8Array {
  const { records } = answer;
  if (records === null) return new Uint8Array(0);
  return records instanceof Uint8Array ? records : new Uint8Array(Buffer.concat(recordBuffers(records)));
}

/** The complete batches. */
export function batchesOf(answer: FetchResponsePartition): ReadBatch[] {
  const bytes = recordBytes(answer);
  const batches: ReadBatch[] = [];
  for (let at = 0; at + 61 <= bytes.length; at += batchBytes(bytes, at)) {
    const end = at + batchBytes(bytes, at);
    if (end > bytes.length) break;
    const own = bytes.slice(at, end);
    batches.push({ bytes: own, header: batchHeader(own, 0) });
  }
  return batches;
}

export const recordsIn = ({ header, bytes }: ReadBatch): KafkaRecord[] => [
  ...decodeRecords(header, batchPayload(bytes, 0, bytes.length)),
];

/** The offset after the last complete batch. */
export function offsetAfter(answer: FetchResponsePartition): number | undefined {
  const last = batchesOf(answer).at(-1)?.header;
  return last && last.baseOffset + last.lastOffsetDelta + 1;
}

type Fetched = Pick<FetchResponsePartition, 'records'> &
  Partial<Pick<FetchResponsePartition, 'abortedTransactions'>>;

/** The batches that a consumer shows: no markers, and none of the transactions that the answer names as aborted. Checks checksums. */
export function shownBatches({ records, abortedTransactions }: Fetched): ReadBatch[] {
  const filter = new AbortedFilter(abortedTransactions ?? []);
  return splitBatches(wholeRecordBytes(records), 'a partition', crc32c).filter((batch) =>
    filter.accepts(batch),
  );
}

/** The values of `shownBatches`, as text. */
export const shownValues = (answer: Fetched): string[] =>
  shownBatches(answer)
    .flatMap(recordsIn)
    .map(({ value }) => Buffer.from(value!).toString());
