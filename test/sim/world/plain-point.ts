/** The codec of restore points as release 0.3.0 has it: in one piece, with an object for each file. Tests check the product against it. */
import {
  readSavedPartition,
  type SavedPartition,
  writeSavedPartition,
} from '../../../common/protocol/generated/record/saved-partition.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import {
  type MetadataRecord,
  readMetadataRecord,
  writeMetadataRecord,
} from '../../../broker/core/metadata/metadata-record.ts';

type Checksum = (bytes: Uint8Array, start: number, end: number) => number;

export interface PlainPoint {
  readonly timeMs: number;
  readonly metadata: readonly MetadataRecord[];
  readonly partitions: readonly SavedPartition[];
}

const version = 1;

export function encodePoint({ timeMs, metadata, partitions }: PlainPoint, crc32c: Checksum): Uint8Array {
  const writer = new Writer();
  writer.int16(version);
  writer.int64(timeMs);
  writer.int32(metadata.length);
  for (const record of metadata) {
    const one = new Writer(128);
    writeMetadataRecord(one, record);
    writer.blob(one.toBytes());
  }
  writer.int32(partitions.length);
  for (const saved of partitions) writeSavedPartition(writer, saved, 0);
  writer.uint32(0);
  const bytes = writer.toBytes();
  const end = bytes.length - 4;
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(end, crc32c(bytes, 0, end));
  return bytes;
}

/** Returns undefined if the bytes are damaged. Throws ProtocolError if they are intact, but have a newer format. */
export function decodePoint(bytes: Uint8Array, crc32c: Checksum): PlainPoint | undefined {
  const end = bytes.length - 4;
  if (end <= 0 || new Reader(bytes, end).uint32() !== crc32c(bytes, 0, end)) return undefined;
  const reader = new Reader(bytes, 0, end, Infinity);
  const found = reader.int16();
  if (found !== version) throw new ProtocolError(`version ${found} of restore points is not known`);
  return {
    timeMs: reader.int64(),
    metadata: Array.from({ length: reader.arrayLength() }, () => readMetadataRecord(reader.blob())),
    partitions: Array.from({ length: reader.arrayLength() }, () => readSavedPartition(reader, 0)),
  };
}
