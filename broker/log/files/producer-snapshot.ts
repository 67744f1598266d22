// Snapshots of producer state, in Kafka's format: `<offset>.snapshot` holds the state before `offset`.
//
//   version i16 = 1 | crc u32, CRC-32C from the byte after it | count i32 | entries of
//   producerId i64, producerEpoch i16, lastSequence i32, lastOffset i64, offsetDelta i32, timestamp i64,
//   coordinatorEpoch i32, currentTxnFirstOffset i64
//
// An entry has only the last batch of a producer. A retry may repeat an older batch, which recovery does not scan if it is below
// the recovery point. So the older kept batches follow. The checksum covers them too. Kafka's reader stops before them.
//
//   count i32 | batches, oldest first, of
//   producerId i64, baseSequence i32, lastSequence i32, baseOffset i64, lastOffset i64, timestamp i64

import type { Offset } from '../../../common/base/brand.ts';
import type { KeptBatch, ProducerEntry } from '../../core/partition/producer-state.ts';
import { sequenceAdd } from '../../core/partition/producer-state.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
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

/** Yields where the work may pause. */
function* encodingSteps(entries: readonly ProducerEntry[], crc32c: Crc32c): Generator<void, Uint8Array> {
  const older = entries.reduce((sum, { batches }) => sum + Math.max(0, batches.length - 1), 0);
  const writer = new Writer(headerBytes + entryBytes * entries.length + 4 + olderBatchBytes * older);
  function* each(write: typeof writeEntry): Generator<void> {
    for (let index = 0; index < entries.length; index++) {
      write(writer, entries[index]!);
      if ((index + 1) % entriesPerStep === 0) yield;
    }
  }
  writer.int16(snapshotVersion);
  writer.uint32(0);
  writer.int32(entries.length);
  yield* each(writeEntry);
  if (older > 0) {
    writer.int32(older);
    yield* each(writeOlderBatches);
  }
  const bytes = writer.toBytes();
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(2, crc32c(bytes, crcEnd, bytes.length));
  return bytes;
}

export function encodeProducerSnapshot(entries: Iterable<ProducerEntry>, crc32c: Crc32c): Uint8Array {
  const steps = encodingSteps([...entries], crc32c);
  for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value;
}

export async function encodeSnapshotInSlices(
  entries: readonly ProducerEntry[],
  crc32c: Crc32c,
  budget: WorkBudget,
): Promise<Uint8Array> {
  const steps = encodingSteps(entries, crc32c);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    if (budget.isSpent()) await budget.nextSlice();
  }
}

/** Returns undefined if the bytes are damaged or have another version. It does not decode the entries. */
export function verifiedChecksum(bytes: Uint8Array, crc32c: Crc32c): number | undefined {
  if (bytes.length < headerBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const checksum = crc32c(bytes, crcEnd, bytes.length);
  return view.getInt16(0) === snapshotVersion && view.getUint32(2) === checksum ? checksum : undefined;
}

/** Adds the older batches to the entries, if the snapshot has any. */
function withOlderBatches(reader: Reader, entries: readonly ProducerEntry[]): ProducerEntry[] {
  const older = new Map<number, KeptBatch[]>();
  const count = reader.remaining === 0 ? 0 : reader.arrayLength();
  for (let left = count; left > 0; left--) {
    const producerId = reader.int64();
    const batch = {
      baseSequence: reader.int32(),
      lastSequence: reader.int32(),
      baseOffset: reader.int64() as Offset,
      lastOffset: reader.int64() as Offset,
      timestamp: reader.int64(),
    };
    const own = older.get(producerId);
    if (own === undefined) older.set(producerId, [batch]);
    else own.push(batch);
  }
  return entries.map((entry) => ({
    ...entry,
    batches: [...(older.get(entry.producerId) ?? []), ...entry.batches],
  }));
}

function readEntry(reader: Reader): ProducerEntry {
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
    batches: lastSequence < 0 ? [] : [batch],
    currentTxnFirstOffset,
    lastTimestamp: timestamp,
  };
}

/**
 * Returns undefined when the bytes are damaged or have another version. The caller then uses an older snapshot or scans the log.
 */
export function decodeProducerSnapshot(bytes: Uint8Array, crc32c: Crc32c): ProducerEntry[] | undefined {
  try {
    // The number of producers is unlimited: the limit for requests does not apply to our own files.
    const reader = new Reader(bytes, 0, bytes.length, Number.POSITIVE_INFINITY);
    if (reader.int16() !== snapshotVersion) return undefined;
    if (reader.uint32() !== crc32c(bytes, crcEnd, bytes.length)) return undefined;
    const entries: ProducerEntry[] = [];
    for (let left = reader.arrayLength(); left > 0; left--) entries.push(readEntry(reader));
    const whole = withOlderBatches(reader, entries);
    return reader.remaining === 0 ? whole : undefined;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
