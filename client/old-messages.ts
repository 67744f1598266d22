/** Reads the formats 0 and 1, which Kafka serves unchanged from topics that had an old `message.format.version`. */
import { type Compression, compressionCodec } from '../common/port/compression.ts';
import { noTimestamp } from '../common/protocol/old-formats/message-cursor.ts';
import { firstEntryOf, type MessageRun, recordsOfRun } from '../common/protocol/old-formats/message-run.ts';
import { compressedValue } from '../common/protocol/old-formats/message-set.ts';
import type { KafkaRecord } from '../common/protocol/record.ts';
import type { BatchHeader } from '../common/protocol/record-batch.ts';

/**
 * Describes a run of messages as a batch. Only its offsets and attributes are known. A wrapper does not show its first offset, so its
 * base offset is `wrapperStart`, and its records may begin later.
 */
export function headerOfRun(run: MessageRun, wrapperStart: number): BatchHeader {
  const baseOffset = run.firstOffset ?? Math.min(wrapperStart, run.lastOffset);
  return {
    baseOffset,
    leaderEpoch: -1,
    attributes: run.attributes,
    lastOffsetDelta: run.lastOffset - baseOffset,
    baseTimestamp: noTimestamp,
    maxTimestamp: noTimestamp,
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    recordsCount: -1,
  };
}

/** Returns the records in the bytes of a run. Rejects with ProtocolError and DecompressionError. */
export async function openRun(
  run: Uint8Array,
  compression: Compression,
  payloadBytesMax: number,
): Promise<KafkaRecord[]> {
  const entry = firstEntryOf(run);
  if (entry.codec === compressionCodec.none) return recordsOfRun(entry, undefined);
  return recordsOfRun(
    entry,
    await compression.decompress(entry.codec, compressedValue(entry), payloadBytesMax),
  );
}
