// Snapshots of producer state, in Kafka's format: `<offset>.snapshot` holds the state before `offset`.
//
//   version i16 = 1 | crc u32, CRC-32C from the byte after it | count i32 | entries of
//   producerId i64, producerEpoch i16, lastSequence i32, lastOffset i64, offsetDelta i32, timestamp i64,
//   coordinatorEpoch i32, currentTxnFirstOffset i64
//
// An entry has only the last batch of a producer. A retry may repeat an older batch, which recovery does not scan if it is below
// the recovery point. So the older kept batches follow. The checksum covers them too. Kafka's reader stops before them.
//
//   count i32 | batches, in the order of the entries and oldest first, of
//   producerId i64, baseSequence i32, lastSequence i32, baseOffset i64, lastOffset i64, timestamp i64

import type { Offset } from '../../../common/base/brand.ts';
import type { KeptBatch, ProducerEntry, ProducerList } from '../../core/partition/producer-state.ts';
import { sequenceAdd } from '../../core/partition/producer-state.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { WorkBudget } from '../../../common/port/turn-budget.ts';

const snapshotVersion = 1;
const crcEnd = 6;
const sequences = 2 ** 31;

const headerBytes = 10;
const entryBytes = 46;
const olderBatchBytes = 40;
const entriesPerStep = 256;

function writeEntry(writer: Writer, entry: ProducerEntry): void {
  const last = entry.batches.at(-1);
  writer.int64(entry.producerId);
  writer.int16(entry.producerEpoch);
  writer.int32(last?.lastSequence ?? -1);
  writer.int64(last?.lastOffset ?? -1);
  writer.int32(last === undefined ? 0 : last.lastOffset - last.baseOffset);
  writer.int64(entry.lastTimestamp);
  writer.int32(entry.coordinatorEpoch);
  writer.int64(entry.currentTxnFirstOffset);
}

function writeOlderBatches(writer: Writer, { producerId, batches }: ProducerEntry): void {
  for (const batch of batches.slice(0, -1)) {
    writer.int64(producerId);
    writer.int32(batch.baseSequence);
    writer.int32(batch.lastSequence);
    writer.int64(batch.baseOffset);
    writer.int64(batch.lastOffset);
    writer.int64(batch.timestamp);
  }
}

/** The file in pieces of some kilobytes, so that it is never in memory as a whole. Each piece has at least 4 bytes, or none. */
export function* snapshotPieces(entries: ProducerList, checksum: number): Generator<Uint8Array> {
  const newWriter = (): Writer =>
    new Writer(headerBytes + entryBytes * Math.min(entries.length, entriesPerStep));
  let writer = newWriter();
  let older = 0;
  function* each(write: (entry: ProducerEntry) => void): Generator<Uint8Array> {
    let count = 0;
    for (const entry of entries) {
      write(entry);
      if (++count % entriesPerStep !== 0) continue;
      yield writer.toBytes();
      writer = newWriter();
    }
  }
  writer.int16(snapshotVersion);
  writer.uint32(checksum);
  writer.int32(entries.length);
  yield* each((entry) => {
    writeEntry(writer, entry);
    older += Math.max(0, entry.batches.length - 1);
  });
  if (older > 0) {
    writer.int32(older);
    yield* each((entry) => writeOlderBatches(writer, entry));
  }
  yield writer.toBytes();
}

export function encodeProducerSnapshot(entries: ProducerList, crc32c: Crc32c): Uint8Array {
  const writer = new Writer(headerBytes);
  for (const piece of snapshotPieces(entries, 0)) writer.raw(piece);
  const bytes = writer.toBytes();
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(2, crc32c(bytes, crcEnd, bytes.length));
  return bytes;
}

export async function snapshotChecksum(
  entries: ProducerList,
  crc32c: Crc32c,
  budget: WorkBudget,
): Promise<number> {
  let checksum: number | undefined;
  for (const piece of snapshotPieces(entries, 0)) {
    if (checksum === undefined) {
      checksum = crc32c(piece, crcEnd, piece.length);
      continue;
    }
    if (budget.isSpent()) await budget.nextSlice();
    if (piece.length === 0) continue;
    // A CRC continues an earlier one if that is added, by XOR, to its first four bytes.
    const view: DataView = new DataView(piece.buffer, piece.byteOffset);
    view.setInt32(0, view.getInt32(0, true) ^ checksum, true);
    checksum = crc32c(piece, 0, piece.length);
  }
  return checksum!;
}

/** Returns undefined if the bytes are damaged or have another version. It does not decode the entries. */
export function verifiedChecksum(bytes: Uint8Array, crc32c: Crc32c): number | undefined {
  if (bytes.length < headerBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const checksum = crc32c(bytes, crcEnd, bytes.length);
  return view.getInt16(0) === snapshotVersion && view.getUint32(2) === checksum ? checksum : undefined;
}

/** Returns a function that takes the older batches of the next entry. */
function olderBatches(reader: Reader): (producerId: number) => KeptBatch[] {
  const readId = (): number | undefined => (reader.remaining > 0 ? reader.int64() : undefined);
  let nextId = readId();
  return (producerId) => {
    const batches: KeptBatch[] = [];
    for (; nextId === producerId; nextId = readId())
      batches.push({
        baseSequence: reader.int32(),
        lastSequence: reader.int32(),
        baseOffset: reader.int64() as Offset,
        lastOffset: reader.int64() as Offset,
        timestamp: reader.int64(),
      });
    return batches;
  };
}

function readEntry(reader: Reader, takeOlder: (producerId: number) => KeptBatch[]): ProducerEntry {
  const producerId = reader.int64();
  const producerEpoch = reader.int16();
  const lastSequence = reader.int32();
  const lastOffset = reader.int64();
  const offsetDelta = reader.int32();
  const timestamp = reader.int64();
  const coordinatorEpoch = reader.int32();
  const currentTxnFirstOffset = reader.int64();
  const baseSequence = sequenceAdd(lastSequence, sequences - offsetDelta) % sequences;
  const batch = {
    baseSequence,
    lastSequence,
    baseOffset: (lastOffset - offsetDelta) as Offset,
    lastOffset: lastOffset as Offset,
    timestamp,
  };
  return {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    batches: takeOlder(producerId).concat(lastSequence < 0 ? [] : [batch]),
    currentTxnFirstOffset,
    lastTimestamp: timestamp,
  };
}

/**
 * Returns undefined when the bytes are damaged or have another version. The caller then uses an older snapshot or scans the log.
 * The list reads its entries from `bytes`, which must not change.
 */
export function decodeProducerSnapshot(bytes: Uint8Array, crc32c: Crc32c): ProducerList | undefined {
  if (verifiedChecksum(bytes, crc32c) === undefined) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const length = view.getUint32(crcEnd);
  const entriesEnd = headerBytes + entryBytes * length;
  const hasOlder = bytes.length >= entriesEnd + 4;
  const olderStart = hasOlder ? entriesEnd + 4 : entriesEnd;
  const olderCount = hasOlder ? view.getUint32(entriesEnd) : 0;
  if (bytes.length !== olderStart + olderBatchBytes * olderCount) return undefined;
  return {
    length,
    *[Symbol.iterator]() {
      const reader = new Reader(bytes, headerBytes, entriesEnd);
      const takeOlder = olderBatches(new Reader(bytes, olderStart, bytes.length));
      while (reader.remaining > 0) yield readEntry(reader, takeOlder);
    },
  };
}
