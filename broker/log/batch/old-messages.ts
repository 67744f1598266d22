// Converts the messages of the formats 0 and 1 in a log of Apache Kafka to record batches, for an import or a follower. Offsets and their
// gaps, timestamps and their type, keys, values and the codec stay the same. Records of format 0 get the timestamp -1: they have none.

import type { Crc32c } from '../../../common/port/checksum.ts';
import {
  type Compression,
  type CompressionCodec,
  compressionCodec,
} from '../../../common/port/compression.ts';
import {
  firstEntryOf,
  type MessageRun,
  recordsOfRun,
} from '../../../common/protocol/old-formats/message-run.ts';
import { compressedValue } from '../../../common/protocol/old-formats/message-set.ts';
import {
  encodeRecords,
  exactTimestamp,
  headerFor,
  type KafkaRecord,
} from '../../../common/protocol/record.ts';
import { attribute, buildBatch, crcStart, setBatchCrc } from '../../../common/protocol/record-batch.ts';

/** Limit for one entry of a segment, and for a compressed message after decompression. It bounds the memory of a conversion. */
export const entryBytesMax: number = 128 << 20;
/** An estimate of the bytes that a record needs besides its key and value. */
const recordOverheadBytes = 12;
const offsetDeltaMax = 2 ** 31 - 1;

export interface ConversionPorts {
  readonly crc32c: Crc32c;
  readonly compression: Compression;
}

export interface GroupingRules {
  /** Old messages have no leader epoch, but a batch needs one. */
  readonly epochFor: (offset: number) => number;
  /** Uncompressed messages are joined to batches of about this size. With 0, each gets its own batch. */
  readonly joinedBytesMax: number;
}

/** Divides records into those that can share a batch. A batch has one leader epoch, and one append time. */
function groupsOf(
  records: readonly KafkaRecord[],
  { attributes }: MessageRun,
  { epochFor, joinedBytesMax }: GroupingRules,
): KafkaRecord[][] {
  const bytesMax = (attributes & attribute.codecMask) === compressionCodec.none ? joinedBytesMax : Infinity;
  const hasAppendTime = (attributes & attribute.logAppendTime) !== 0;
  const fitsTo = (first: KafkaRecord, record: KafkaRecord): boolean =>
    record.offset - first.offset <= offsetDeltaMax &&
    epochFor(record.offset) === epochFor(first.offset) &&
    (!hasAppendTime || exactTimestamp(record) === exactTimestamp(first));
  const groups: KafkaRecord[][] = [];
  let bytes = 0;
  for (const record of records) {
    const recordBytes = recordOverheadBytes + (record.key?.length ?? 0) + (record.value?.length ?? 0);
    const group = groups.at(-1);
    if (group !== undefined && bytes + recordBytes <= bytesMax && fitsTo(group[0]!, record)) {
      group.push(record);
      bytes += recordBytes;
    } else {
      groups.push([record]);
      bytes = recordBytes;
    }
  }
  return groups;
}

/** Rejects with MessageSetError and DecompressionError. */
export async function convertRun(
  run: MessageRun,
  rules: GroupingRules,
  { crc32c, compression }: ConversionPorts,
): Promise<Uint8Array[]> {
  const { attributes } = run;
  const codec = (attributes & attribute.codecMask) as CompressionCodec;
  const isCompressed = codec !== compressionCodec.none;
  const entry = firstEntryOf(run.bytes);
  const messages = isCompressed
    ? await compression.decompress(codec, compressedValue(entry), entryBytesMax)
    : undefined;
  const batches: Uint8Array[] = [];
  for (const records of groupsOf(recordsOfRun(entry, messages), run, rules)) {
    const header = { ...headerFor(records), attributes, leaderEpoch: rules.epochFor(records[0]!.offset) };
    const plain = encodeRecords(records, { offset: header.baseOffset, timestamp: header.baseTimestamp });
    const batch = buildBatch(header, isCompressed ? await compression.compress(codec, plain) : plain);
    setBatchCrc(batch, 0, crc32c(batch, crcStart, batch.length));
    batches.push(batch);
  }
  return batches;
}
