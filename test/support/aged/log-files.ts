/**
 * The files beside the segments of an aged log, as release 0.3.0 wrote them. The encoders of the product are not used, because
 * these files must not change with it.
 */
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { Writer } from '../../../common/protocol/writer.ts';

export type NumberPairs = readonly (readonly [number, number])[];

/** A file of a partition. */
export interface AgedFile {
  readonly name: string;
  /** The rest of the file is a hole. */
  readonly parts: readonly (readonly [position: number, bytes: Uint8Array])[];
  readonly size: number;
  /** No broker writes to this file, so all logs of a data folder share it by hard links. */
  readonly isShared?: boolean;
  /** Release 0.3.0 did not write this file. */
  readonly isOnlyInKafka?: boolean;
}

/** The files of a partition, and its fields in `caudal-recovery-checkpoint`. */
export interface AgedLog {
  readonly files: readonly AgedFile[];
  readonly point: {
    readonly offset: number;
    readonly segment: number;
    readonly position: number;
    readonly firstTimestamp: number;
    readonly snapshot: number;
    readonly logStartOffset: number;
    readonly cleanedOffset: number;
    readonly epochs: NumberPairs;
    readonly aborted?: NumberPairs;
  };
}

export interface AgedBatch {
  readonly offset: number;
  readonly timestamp: number;
  readonly producerId: number;
  readonly sequence: number;
}

export const nameAt = (offset: number, suffix: string): string => String(offset).padStart(20, '0') + suffix;

export const wholeFile = (name: string, bytes: Uint8Array): AgedFile => ({
  name,
  parts: [[0, bytes]],
  size: bytes.length,
});

/** The text of Kafka's checkpoint files. */
export const checkpointText = (rows: readonly (readonly (string | number)[])[]): string =>
  ['0', rows.length, ...rows.map((row) => row.join(' ')), ''].join('\n');

/** Both indexes of a segment whose batches have one record each. They have an entry for each batch but the first. */
export function indexFiles(base: number, timestamps: readonly number[], batchBytes: number): AgedFile[] {
  const offsets = new Writer(8 * timestamps.length);
  const times = new Writer(12 * timestamps.length);
  for (let batch = 1; batch < timestamps.length; batch++) {
    offsets.int32(batch);
    offsets.int32(batch * batchBytes);
    times.int64(timestamps[batch]!);
    times.int32(batch);
  }
  return [
    wholeFile(nameAt(base, '.index'), offsets.toBytes()),
    wholeFile(nameAt(base, '.timeindex'), times.toBytes()),
  ];
}

/** A list of aborted transactions of two offsets each, which follow the first batch of a segment. */
export function abortsFile(
  base: number,
  producerId: number,
  count: number,
): { readonly file: AgedFile; readonly checksum: number } {
  const entryBytes = 34;
  const writer = new Writer(count * entryBytes);
  for (let first = base + 1; first < base + 2 * count; first += 2) {
    writer.int16(0);
    for (const field of [producerId, first, first + 1, first + 2]) writer.int64(field);
  }
  const bytes = writer.toBytes();
  let checksum = 0;
  for (let at = 0; at < bytes.length; at += entryBytes)
    checksum = (Math.imul(checksum, 31) + nodeCrc32c(bytes, at, at + entryBytes)) >>> 0;
  return { file: wholeFile(nameAt(base, '.txnindex'), bytes), checksum };
}

/** The producer snapshot at `end`. `last` has one batch of each producer, and `older` the batches that a retry may repeat too. */
export function snapshotFile(end: number, last: readonly AgedBatch[], older: readonly AgedBatch[]): AgedFile {
  const writer = new Writer(4096);
  writer.int16(1);
  writer.uint32(0);
  writer.int32(last.length);
  for (const { producerId, sequence, offset, timestamp } of last) {
    writer.int64(producerId);
    writer.int16(0);
    writer.int32(sequence);
    writer.int64(offset);
    writer.int32(0);
    writer.int64(timestamp);
    writer.int32(-1);
    writer.int64(-1);
  }
  writer.int32(older.length);
  for (const { producerId, sequence, offset, timestamp } of older) {
    writer.int64(producerId);
    for (const field of [sequence, sequence]) writer.int32(field);
    for (const field of [offset, offset, timestamp]) writer.int64(field);
  }
  const bytes = Buffer.from(writer.toBytes());
  bytes.writeUInt32BE(nodeCrc32c(bytes, 6, bytes.length), 2);
  return wholeFile(nameAt(end, '.snapshot'), bytes);
}
